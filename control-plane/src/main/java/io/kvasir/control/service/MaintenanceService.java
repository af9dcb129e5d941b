package io.kvasir.control.service;

import io.grpc.stub.StreamObserver;
import io.kvasir.control.log.CommandLog;
import io.kvasir.control.reconcile.LiveCluster;
import io.kvasir.proto.v1.DescribeZonesRequest;
import io.kvasir.proto.v1.MaintenanceGrpc;
import io.kvasir.proto.v1.RecoverClusterRequest;
import io.kvasir.proto.v1.RecoverClusterResponse;
import io.kvasir.proto.v1.RecoverPartitionsRequest;
import io.kvasir.proto.v1.RecoverPartitionsResponse;
import io.kvasir.proto.v1.SetLeaderZoneRequest;
import io.kvasir.proto.v1.Zones;
import java.util.concurrent.Callable;

/// The kvasir.v1.Maintenance service.
public final class MaintenanceService extends MaintenanceGrpc.MaintenanceImplBase {
    private final LiveCluster cluster;
    private final LeaderGate gate;
    private final CommandLog commands;
    private final RecoveryCalls recovery;

    public MaintenanceService(
            LiveCluster cluster, LeaderGate gate, CommandLog commands, LastHeartbeats heartbeats) {
        this.cluster = cluster;
        this.gate = gate;
        this.commands = commands;
        this.recovery = new RecoveryCalls(cluster, gate, commands, heartbeats);
    }

    @Override
    public void recoverCluster(
            RecoverClusterRequest request, StreamObserver<RecoverClusterResponse> reply) {
        asLeader(reply, () -> recovery.recoverCluster(request));
    }

    @Override
    public void recoverPartitions(
            RecoverPartitionsRequest request, StreamObserver<RecoverPartitionsResponse> reply) {
        asLeader(reply, () -> recovery.recoverPartitions(request));
    }

    @Override
    public void describeZones(DescribeZonesRequest request, StreamObserver<Zones> reply) {
        asLeader(reply, () -> ZoneCalls.describe(cluster.snapshot()));
    }

    @Override
    public void setLeaderZone(SetLeaderZoneRequest request, StreamObserver<Zones> reply) {
        asLeader(
                reply,
                () -> {
                    Calls.run(
                            commands,
                            gate,
                            ZoneCalls.setLeaderZone(cluster.snapshot(), request.getZone()));
                    return ZoneCalls.describe(cluster.snapshot());
                });
    }

    /// A deposed leader receives no heartbeats, and would take all nodes for dead.
    private <T> void asLeader(StreamObserver<T> reply, Callable<T> call) {
        Calls.answer(
                reply,
                () -> {
                    gate.fence();
                    return call.call();
                });
    }
}
