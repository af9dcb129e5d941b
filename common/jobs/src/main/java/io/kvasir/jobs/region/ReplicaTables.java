package io.kvasir.jobs.region;

import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.model.table.managed.Replication;
import io.kvasir.proto.v1.CreateTableRequest;
import io.kvasir.proto.v1.UpdateTableRequest;
import java.time.Duration;
import java.util.Optional;

/// The local control plane's tables. Calls block for a bounded time and throw
/// `RequestFailedException`.
public interface ReplicaTables {
    /// Reads a table linearizably.
    Optional<Table> describe(TableName name);

    /// Reads a table from the router's map, which may be outdated.
    Optional<Table> cached(TableName name);

    /// Blocks until [#cached] may return something else than `known`, or the time is over.
    default void awaitChange(TableName name, Optional<Table> known, Duration timeMax)
            throws InterruptedException {}

    /// Creates a table that stays CREATING until [#open].
    Table create(CreateTableRequest definition, Replication replication);

    /// Changes settings and replication atomically. Fails with PRECONDITION_FAILED unless the
    /// revision follows the stored one.
    Table update(Table table, UpdateTableRequest settings, Replication replication);

    /// Lets a created table serve requests. Idempotent.
    void open(Table table);

    /// Deletes this table, but no other of its name.
    void delete(Table table);
}
