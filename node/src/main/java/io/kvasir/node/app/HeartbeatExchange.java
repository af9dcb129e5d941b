package io.kvasir.node.app;

import io.kvasir.model.cluster.Node;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.node.capacity.CapacityMeters;
import io.kvasir.node.feed.IndexFeeder;
import io.kvasir.node.proposer.ClusterClock;
import io.kvasir.node.replica.Replicas;
import io.kvasir.node.scrub.Scrubber;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.internal.v1.HeartbeatRequest;
import io.kvasir.proto.internal.v1.HeartbeatResponse;
import java.util.function.Consumer;

/// The content of a node's heartbeats. It builds a report from the node's components, and hands the
/// control plane's response to them.
public final class HeartbeatExchange {
    private final Node node;
    private final Replicas replicas;
    private final IndexFeeder indexes;
    private final Scrubber scrubber;
    private final CapacityMeters capacity;
    private final ClusterClock clusterClock;
    private final ClusterMembership membership;
    private final Assignments assignments;

    /// Adds what the node reports about its process and its disk.
    private final Consumer<HeartbeatRequest.Builder> diagnostics;

    public HeartbeatExchange(
            Node node,
            Replicas replicas,
            IndexFeeder indexes,
            Scrubber scrubber,
            CapacityMeters capacity,
            ClusterClock clusterClock,
            ClusterMembership membership,
            Assignments assignments,
            Consumer<HeartbeatRequest.Builder> diagnostics) {
        this.node = node;
        this.replicas = replicas;
        this.indexes = indexes;
        this.scrubber = scrubber;
        this.capacity = capacity;
        this.clusterClock = clusterClock;
        this.membership = membership;
        this.assignments = assignments;
        this.diagnostics = diagnostics;
    }

    public void reportTo(ControlPlaneLink link) {
        long sentNanos = link.nanoTime();
        link.report(report(link.isRejected())).ifPresent(response -> accept(response, sentNanos));
    }

    private HeartbeatRequest.Builder report(boolean withInventory) {
        HeartbeatRequest.Builder report =
                HeartbeatRequest.newBuilder()
                        .setNode(ClusterCodec.toWire(node))
                        .addAllReplicas(
                                Reports.wire(
                                        replicas,
                                        new ReplicaId(node.id(), node.storageId()),
                                        indexes,
                                        clusterClock.millis(),
                                        withInventory))
                        .putAllScrubs(scrubber.reports())
                        .addAllUses(capacity.report())
                        .addAllHotKeys(capacity.reportHotKeys())
                        .setReplicasRoom(replicas.replicaCapacity());
        diagnostics.accept(report);
        membership.report(report);
        if (withInventory) {
            report.setInventory(RecoveryReports.inventory(replicas, assignments));
        }
        return report;
    }

    /// @param sentNanos when the heartbeat was sent
    void accept(HeartbeatResponse response, long sentNanos) {
        if (membership.isOwn(response)) {
            clusterClock.update(response.getNowMs(), response.getNowLagMsMax(), sentNanos);
            capacity.accept(response.getSharesList());
            assignments.accept(response.toBuilder().clearShares().clearScrubs().build());
            scrubber.lead(response.getScrubsMap());
        }
    }
}
