package io.kvasir.control.service;

import io.grpc.stub.StreamObserver;
import io.kvasir.control.capacity.CapacityShares;
import io.kvasir.control.capacity.HotKeys;
import io.kvasir.control.log.CommandLog;
import io.kvasir.control.observed.NodeHealth;
import io.kvasir.control.observed.NodeReport;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.reconcile.Assignment;
import io.kvasir.control.reconcile.LiveCluster;
import io.kvasir.control.state.ClusterState;
import io.kvasir.control.state.Command;
import io.kvasir.model.Plural;
import io.kvasir.model.cluster.ClusterId;
import io.kvasir.model.cluster.Node;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.internal.v1.ControlPlaneGrpc;
import io.kvasir.proto.internal.v1.HeartbeatRequest;
import io.kvasir.proto.internal.v1.HeartbeatResponse;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Optional;
import java.util.function.IntSupplier;

/// The kvasir.internal.v1.ControlPlane service, which receives node heartbeats and responds with
/// assignments.
public final class HeartbeatService extends ControlPlaneGrpc.ControlPlaneImplBase {
    private final LiveCluster cluster;
    private final CommandLog commands;
    private final LeaderGate gate;
    private final IntSupplier underReplicated;
    private final CapacityShares shares;
    private final HotKeys hotKeys;
    private final TlsReports tls;
    private final LastHeartbeats last;
    private final HeartbeatBaselines baselines;
    private final Counter heartbeats;
    private final PeerShares peerShares = new PeerShares();

    /// @param underReplicated the count from the last plan
    public HeartbeatService(
            LiveCluster cluster,
            CommandLog commands,
            LeaderGate gate,
            IntSupplier underReplicated,
            CapacityShares shares,
            HotKeys hotKeys,
            TlsReports tls,
            LastHeartbeats last,
            HeartbeatBaselines baselines,
            MeterRegistry meters) {
        this.cluster = cluster;
        this.commands = commands;
        this.gate = gate;
        this.underReplicated = underReplicated;
        this.shares = shares;
        this.hotKeys = hotKeys;
        this.tls = tls;
        this.last = last;
        this.baselines = baselines;
        this.heartbeats =
                Counter.builder("kvasir.control.heartbeats")
                        .description("Heartbeats handled by this control plane as leader")
                        .register(meters);
    }

    @Override
    public void heartbeat(HeartbeatRequest request, StreamObserver<HeartbeatResponse> reply) {
        Calls.respond(reply, () -> respond(request));
    }

    HeartbeatResponse respond(HeartbeatRequest request) throws InterruptedException {
        gate.requireLeading();
        NodeReport report = baselines.decode(request, cluster.nowNanos()).orElse(null);
        if (report == null) {
            return HeartbeatResponse.newBuilder().setBaselineUnknown(true).build();
        }
        admit(request, report);
        cluster.recordReport(report);
        hotKeys.record(request.getHotKeysList(), report.atNanos());
        cluster.consumed().record(report.node().id(), request.getUsesList(), report.atNanos());
        heartbeats.increment();
        ClusterSnapshot snapshot = cluster.snapshot();
        if (snapshot.state().isRecovering()) {
            throw ClusterGuard.recovering();
        }
        tls.recordNode(report.node().id(), request.getTls(), snapshot.state().nodes().keySet());
        HeartbeatResponse assigned =
                NodeReports.toWire(
                        snapshot,
                        report,
                        Assignment.of(snapshot, report),
                        underReplicated.getAsInt());
        return assigned.toBuilder()
                .setPeerShare(
                        peerShares.exchange(request, assigned.getNodesList(), report.atNanos()))
                .setCluster(clusterToJoin(snapshot.state(), request))
                .putAllScrubs(
                        cluster.scrubs()
                                .exchange(snapshot, report.node().id(), request.getScrubsMap()))
                .addAllShares(
                        shares.allocate(
                                snapshot.state(),
                                report.node().id(),
                                request.getUsesList(),
                                report.atNanos()))
                .setBaseline(baselines.acknowledge(request, report, snapshot.state()))
                .build();
    }

    private void admit(HeartbeatRequest request, NodeReport report) throws InterruptedException {
        ClusterState state = cluster.snapshot().state();
        if (state.isRecoverable()) {
            last.record(request, report.atNanos());
            if (state.isRecovering()
                    || (request.getCluster() != 0 && !report.replicas().isEmpty())) {
                throw rejected(
                        report.node(),
                        "it belongs to cluster "
                                + new ClusterId(request.getCluster())
                                + ", but this control plane is empty; if it has lost its state, follow docs/DISASTER-RECOVERY.md");
            }
        }
        rejectIncompatibleNode(state, request, report);
        register(report.node());
        last.record(request, report.atNanos());
    }

    /// A node keeps its cluster id for good, so it gets none while a recovery may still replace the
    /// id.
    private static long clusterToJoin(ClusterState state, HeartbeatRequest request) {
        return state.isRecoverable() && request.getCluster() == 0
                ? 0
                : state.id().map(ClusterId::value).orElse(0L);
    }

    /// Partition and keyspace ids repeat across clusters, so a node of another cluster would apply
    /// this cluster's assignments to its own data.
    private static void rejectIncompatibleNode(
            ClusterState state, HeartbeatRequest request, NodeReport report) {
        Node node = report.node();
        if (!report.level().has(state.buildLevelMin())) {
            throw rejected(
                    node,
                    "its build supports only cluster level "
                            + report.level()
                            + ", but the cluster needs level "
                            + state.buildLevelMin()
                            + "; start it with a newer version");
        }
        if (state.id().isEmpty()) {
            return;
        }
        ClusterId own = state.id().get();
        if (request.getCluster() != 0 && request.getCluster() != own.value()) {
            throw rejected(
                    node,
                    "it belongs to cluster "
                            + new ClusterId(request.getCluster())
                            + ", but this is cluster "
                            + own
                            + "; check its control-planes setting");
        }
        boolean isKnown =
                state.node(node.id())
                        .filter(known -> known.storageId().equals(node.storageId()))
                        .isPresent();
        if (request.getCluster() == 0 && !isKnown && !report.replicas().isEmpty()) {
            throw rejected(
                    node,
                    "it holds "
                            + Plural.of(report.replicas().size(), "replica")
                            + " but was never a member of cluster "
                            + own
                            + "; check its control-planes setting");
        }
    }

    private static RequestFailedException rejected(Node node, String reason) {
        return new RequestFailedException(
                ErrorCode.PRECONDITION_FAILED, "node " + node.id() + " is refused: " + reason);
    }

    private void register(Node node) throws InterruptedException {
        ClusterSnapshot snapshot = cluster.snapshot();
        Optional<Node> known = snapshot.state().node(node.id());
        if (known.isPresent() && known.get().equals(node)) {
            return;
        }
        known.ifPresent(before -> rejectDuplicateId(snapshot, before, node));
        Calls.run(commands, gate, new Command.RegisterNode(node));
    }

    /// Two processes with one node id would each look like a wiped instance of the other, and their
    /// replicas would be replaced endlessly. The registered one keeps the id until it is dead.
    private static void rejectDuplicateId(ClusterSnapshot snapshot, Node before, Node node) {
        boolean twin =
                !before.storageId().equals(node.storageId())
                        && snapshot.health(node.id()) != NodeHealth.DEAD;
        if (twin) {
            throw new RequestFailedException(
                    ErrorCode.PRECONDITION_FAILED,
                    "node id "
                            + node.id()
                            + " is in use: its storage id was "
                            + before.storageId()
                            + " and is now "
                            + node.storageId()
                            + "; a wiped node is admitted once its previous instance counts as dead");
        }
    }
}
