package io.kvasir.node.feed;

import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.Epoch;
import io.kvasir.node.replica.Replica;
import java.util.concurrent.CompletableFuture;

/// Read barriers that wait for global indexes to catch up.
@FunctionalInterface
public interface IndexBarriers {
    /// The changes that an index must reflect.
    ///
    /// @param index the index's keyspace
    /// @param epoch the table partition's epoch when the version was read
    /// @param version the last version required, inclusive
    record Requirement(KeyspaceId table, KeyspaceId index, Epoch epoch, long version) {}

    /// @param leader the leader of one of the table's partitions
    /// @return true once the index reflects the changes; false on timeout, or earlier if this
    ///   replica stops feeding the index
    CompletableFuture<Boolean> pass(Replica leader, Requirement wanted, long nanosMax);
}
