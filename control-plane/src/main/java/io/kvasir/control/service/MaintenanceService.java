package io.kvasir.control.service;

import io.grpc.stub.StreamObserver;
import io.kvasir.control.log.CommandLog;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.placement.plan.PlacementLimits;
import io.kvasir.control.reconcile.LevelUpgrade;
import io.kvasir.control.reconcile.LiveCluster;
import io.kvasir.control.state.Command;
import io.kvasir.model.Limits;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.v1.ChangeControlPlaneRequest;
import io.kvasir.proto.v1.ChangeControlPlaneResponse;
import io.kvasir.proto.v1.CheckHealthRequest;
import io.kvasir.proto.v1.DescribeZonesRequest;
import io.kvasir.proto.v1.Diagnostics;
import io.kvasir.proto.v1.FinalizeUpgradeRequest;
import io.kvasir.proto.v1.FinalizeUpgradeResponse;
import io.kvasir.proto.v1.GetDiagnosticsRequest;
import io.kvasir.proto.v1.HealthReport;
import io.kvasir.proto.v1.MaintenanceGrpc;
import io.kvasir.proto.v1.RaiseReplicationFactorRequest;
import io.kvasir.proto.v1.RaiseReplicationFactorResponse;
import io.kvasir.proto.v1.RecoverClusterRequest;
import io.kvasir.proto.v1.RecoverClusterResponse;
import io.kvasir.proto.v1.RecoverPartitionsRequest;
import io.kvasir.proto.v1.RecoverPartitionsResponse;
import io.kvasir.proto.v1.ScrubPartitionsRequest;
import io.kvasir.proto.v1.ScrubPartitionsResponse;
import io.kvasir.proto.v1.SetLeaderZoneRequest;
import io.kvasir.proto.v1.Zones;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Supplier;

/// The kvasir.v1.Maintenance service.
public final class MaintenanceService extends MaintenanceGrpc.MaintenanceImplBase {
    private static final long REPORTS_POLL_MILLIS = 50;

    private final LiveCluster cluster;
    private final LeaderGate gate;
    private final CommandLog commands;
    private final RecoveryCalls recovery;
    private final Servers servers;
    private final Supplier<List<String>> olderRouters;
    private final Voters voters;
    private final Supplier<PlacementLimits> limits;

    /// The membership of the control planes' Raft group.
    public interface Voters {
        /// Adds or removes a voter. Returns false, without an effect, if another leader must do it.
        boolean change(NodeId id, boolean adds) throws InterruptedException;
    }

    public MaintenanceService(
            LiveCluster cluster,
            LeaderGate gate,
            CommandLog commands,
            Servers servers,
            Supplier<List<String>> olderRouters,
            Voters voters,
            Supplier<PlacementLimits> limits) {
        this.olderRouters = olderRouters;
        this.voters = voters;
        this.servers = servers;
        this.limits = limits;
        this.cluster = cluster;
        this.gate = gate;
        this.commands = commands;
        this.recovery = new RecoveryCalls(cluster, gate, commands, servers.heartbeats());
    }

    @Override
    public void checkHealth(CheckHealthRequest request, StreamObserver<HealthReport> reply) {
        asLeader(reply, () -> servers.health(limits.get()));
    }

    /// Needs no leader, because an outage is when diagnostics are wanted.
    @Override
    public void getDiagnostics(GetDiagnosticsRequest request, StreamObserver<Diagnostics> reply) {
        Calls.respond(reply, () -> servers.inspect(request));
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

    @Override
    public void scrubPartitions(
            ScrubPartitionsRequest request, StreamObserver<ScrubPartitionsResponse> reply) {
        asLeader(
                reply,
                () -> cluster.scrubs().request(cluster.snapshot(), request.getPartitionsList()));
    }

    @Override
    public void finalizeUpgrade(
            FinalizeUpgradeRequest request, StreamObserver<FinalizeUpgradeResponse> reply) {
        asLeader(reply, this::raiseLevel);
    }

    private FinalizeUpgradeResponse raiseLevel() throws InterruptedException {
        long requestedNanos = cluster.nowNanos();
        while (!cluster.snapshot().state().level().has(Level.OF_BUILD)) {
            gate.requireLeading();
            Optional<Command> raise =
                    LevelUpgrade.finalization(
                            cluster.snapshot(), olderRouters.get(), requestedNanos);
            if (raise.isPresent()) {
                Calls.run(commands, gate, raise.get());
            } else {
                Thread.sleep(REPORTS_POLL_MILLIS);
            }
        }
        return FinalizeUpgradeResponse.newBuilder().setLevel(Level.OF_BUILD.value()).build();
    }

    @Override
    public void changeControlPlane(
            ChangeControlPlaneRequest request, StreamObserver<ChangeControlPlaneResponse> reply) {
        String id = request.hasAdd() ? request.getAdd() : request.getRemove();
        asLeader(
                reply,
                () -> {
                    if (cluster.snapshot().state().registry().exists()) {
                        throw new RequestFailedException(
                                ErrorCode.PRECONDITION_FAILED,
                                "this cluster chooses its control planes itself; see `kvasir machine --help`");
                    }
                    if (!voters.change(new NodeId(id), request.hasAdd())) {
                        throw gate.notLeading("the leader has changed");
                    }
                    return ChangeControlPlaneResponse.getDefaultInstance();
                });
    }

    @Override
    public void raiseReplicationFactor(
            RaiseReplicationFactorRequest request,
            StreamObserver<RaiseReplicationFactorResponse> reply) {
        asLeader(reply, () -> raiseFactor(request.getFactor()));
    }

    private synchronized RaiseReplicationFactorResponse raiseFactor(int factor)
            throws InterruptedException {
        ClusterSnapshot snapshot = cluster.snapshot();
        int now = limits.get().replicationFactor(snapshot.state());
        int max = snapshot.zones().isStretched() ? now : Limits.REPLICAS_MAX;
        if (factor < now || factor > max) {
            throw new InvalidArgumentException(
                    "the replication factor is %d and can only rise, up to %d; %d is out of range"
                            .formatted(now, max, factor));
        }
        if (factor > now) {

            int nodes = snapshot.placeableNodes().size();
            if (nodes < factor) {
                boolean isNew =
                        snapshot.observed().isRecent(snapshot.nowNanos(), snapshot.silenceMax());
                throw new RequestFailedException(
                        isNew ? ErrorCode.UNAVAILABLE : ErrorCode.PRECONDITION_FAILED,
                        "a replication factor of %d needs as many live nodes, but there are %d; start more"
                                .formatted(factor, nodes));
            }
            Calls.run(commands, gate, new Command.RaiseReplicationFactor(factor));
        }
        return RaiseReplicationFactorResponse.getDefaultInstance();
    }

    /// A deposed leader receives no heartbeats, and would take all nodes for dead.
    private <T> void asLeader(StreamObserver<T> reply, Callable<T> call) {
        Calls.respond(
                reply,
                () -> {
                    gate.passReadBarrier();
                    return call.call();
                });
    }
}
