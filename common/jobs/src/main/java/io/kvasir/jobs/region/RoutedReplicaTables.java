package io.kvasir.jobs.region;

import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.model.table.managed.ManagedState;
import io.kvasir.model.table.managed.Replication;
import io.kvasir.proto.TableSettingsCodec;
import io.kvasir.proto.v1.CreateTableRequest;
import io.kvasir.proto.v1.UpdateTableRequest;
import io.kvasir.routing.Caller;
import io.kvasir.routing.ManagedTables;
import io.kvasir.routing.RoutingCore;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/// The `ReplicaTables` of a router.
public final class RoutedReplicaTables implements ReplicaTables {
    private final RoutingCore core;
    private final ManagedTables tables;

    /// Opened and replaced at each change of the map.
    private final AtomicReference<CountDownLatch> mapChange =
            new AtomicReference<>(new CountDownLatch(1));

    public RoutedReplicaTables(RoutingCore core) {
        this.core = core;
        this.tables = new ManagedTables(core);
        var _ = core.cache().watch(_ -> mapChange.getAndSet(new CountDownLatch(1)).countDown());
    }

    @Override
    public Optional<Table> describe(TableName name) {
        return tables.find(name, caller());
    }

    @Override
    public Optional<Table> cached(TableName name) {
        return core.map().table(name);
    }

    @Override
    public void awaitChange(TableName name, Optional<Table> known, Duration timeMax)
            throws InterruptedException {
        CountDownLatch next = mapChange.get();
        if (cached(name).equals(known)) {
            var _ = next.await(timeMax.toNanos(), TimeUnit.NANOSECONDS);
        }
    }

    @Override
    public Table create(CreateTableRequest definition, Replication replication) {
        return tables.create(
                definition,
                ManagedState.NONE
                        .withFill(UUID.randomUUID().toString())
                        .withReplication(replication),
                caller());
    }

    @Override
    public Table update(Table table, UpdateTableRequest settings, Replication replication) {
        return tables.replicate(
                table, replication, TableSettingsCodec.fromWire(settings), caller());
    }

    @Override
    public void open(Table table) {
        var _ = tables.finishFill(table, caller());
    }

    @Override
    public void delete(Table table) {
        var _ = tables.delete(table, caller());
    }

    private static Caller caller() {
        return Caller.anonymous("Replicate", Region.deadline());
    }
}
