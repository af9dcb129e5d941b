package io.kvasir.control.service;

import io.grpc.stub.StreamObserver;
import io.kvasir.control.log.CommandLog;
import io.kvasir.control.reconcile.ClusterTime;
import io.kvasir.control.reconcile.LiveCluster;
import io.kvasir.control.state.ClusterState;
import io.kvasir.control.state.Command;
import io.kvasir.control.state.History;
import io.kvasir.control.state.TableEntry;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.table.JobTable;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.model.table.managed.ManagedState;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.ManagedCodec;
import io.kvasir.proto.TableSettingsCodec;
import io.kvasir.proto.internal.v1.CreateManagedRequest;
import io.kvasir.proto.internal.v1.GetTimeRequest;
import io.kvasir.proto.internal.v1.GetTimeResponse;
import io.kvasir.proto.internal.v1.ManagedChange;
import io.kvasir.proto.internal.v1.ManagedTablesGrpc;
import io.kvasir.proto.internal.v1.MarkStateRequest;
import io.kvasir.proto.internal.v1.MarkStateResponse;
import io.kvasir.proto.v1.DescribeTableRequest;
import io.kvasir.proto.v1.TableResponse;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;

/// The kvasir.internal.v1.ManagedTables service, which is linearizable like [TablesService].
final class ManagedTablesService extends ManagedTablesGrpc.ManagedTablesImplBase {
    private final TablesService tables;
    private final CommandLog commands;
    private final TableSizes sizes;
    private final StrongRegions regions;
    private final LeaderGate gate;
    private final Supplier<ClusterState> state;
    private final TableWaits waits;
    private final InstantSource clock;
    private final LiveCluster cluster;

    ManagedTablesService(
            TablesService tables,
            CommandLog commands,
            TableSizes sizes,
            StrongRegions regions,
            LeaderGate gate,
            Supplier<ClusterState> state,
            TableWaits waits,
            InstantSource clock,
            LiveCluster cluster) {
        this.cluster = cluster;
        this.tables = tables;
        this.commands = commands;
        this.sizes = sizes;
        this.regions = regions;
        this.gate = gate;
        this.state = state;
        this.waits = waits;
        this.clock = clock;
    }

    @Override
    public void createManaged(CreateManagedRequest request, StreamObserver<TableResponse> reply) {
        respond(
                reply,
                () -> {
                    JobTable.requireOther(new TableName(request.getTable().getTable()));
                    ManagedState managed = ManagedCodec.fromWire(request.getManaged());
                    return waits.awaitManaged(
                            tables.create(request.getTable(), managed.fill().orElse(""), managed));
                });
    }

    @Override
    public void changeManaged(ManagedChange request, StreamObserver<TableResponse> reply) {
        respond(
                reply,
                () -> {
                    var update =
                            new Command.UpdateTable(
                                    JobTable.requireOther(
                                            new TableName(request.getUpdate().getTable())),
                                    TableSettingsCodec.fromWire(request.getUpdate()),
                                    clock.instant());
                    requireNewRegions(update.name(), request.getStrongReplicas());

                    Table changed = tables.run(new Command.ChangeManaged(update, request));
                    return request.hasFinishFill() ? waits.awaitCreated(changed) : changed;
                });
    }

    private void requireNewRegions(TableName name, ManagedChange.StrongReplicas change)
            throws InterruptedException {
        if (change.getExpectedCount() > 0 || change.getWantedCount() == 0) {
            return;
        }
        gate.passReadBarrier();
        Optional<TableEntry> entry = state.get().presentTable(name);
        if (entry.isPresent()) {
            regions.requireAvailable(
                    entry.get().table(),
                    change.getWantedList().stream().map(each -> each.getRegion()).toList());
        }
    }

    @Override
    public void describeManaged(DescribeTableRequest request, StreamObserver<TableResponse> reply) {
        respond(
                reply,
                () -> {
                    gate.passReadBarrier();
                    return state.get()
                            .table(new TableName(request.getTable()))
                            .orElseThrow(() ->
                                    new RequestFailedException(
                                            ErrorCode.TABLE_NOT_FOUND,
                                            "Table not found: " + request.getTable()))
                            .table();
                });
    }

    @Override
    public void getTime(GetTimeRequest request, StreamObserver<GetTimeResponse> reply) {
        Calls.respond(
                reply,
                () -> {
                    gate.requireLeading();
                    long now = ClusterTime.of(cluster.snapshot()).map(ClusterTime::ms).orElse(0L);
                    return GetTimeResponse.newBuilder().setNowMs(now).build();
                });
    }

    @Override
    public void markState(MarkStateRequest request, StreamObserver<MarkStateResponse> reply) {
        Calls.respond(
                reply,
                () -> {
                    gate.passReadBarrier();
                    var command =
                            new Command.MarkState(
                                    request.getHistory(),
                                    request.getMarkersList(),
                                    ThreadLocalRandom.current().nextLong(),
                                    clock.instant());
                    Calls.run(commands, gate, command);
                    gate.passReadBarrier();
                    return History.response(state.get(), command);
                });
    }

    private void respond(StreamObserver<TableResponse> reply, Callable<Table> call) {
        Calls.respond(
                reply,
                () -> {
                    gate.requireLeading();
                    waits.awaitLevel();
                    // The response has the stored capacity, not the units that auto scaling
                    // computes. Those must not be copied to backups and other regions.
                    return TableResponse.newBuilder()
                            .setTable(
                                    ClusterCodec.toWire(regions.withStatus(sizes.of(call.call()))))
                            .build();
                });
    }
}
