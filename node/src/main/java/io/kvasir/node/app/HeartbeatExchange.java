package io.kvasir.node.app;

import io.kvasir.model.cluster.Node;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.node.capacity.CapacityMeters;
import io.kvasir.node.feed.IndexFeeder;
import io.kvasir.node.proposer.ClusterClock;
import io.kvasir.node.replica.Replica;
import io.kvasir.node.replica.Replicas;
import io.kvasir.node.scrub.Scrubber;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.internal.v1.HeartbeatRequest;
import io.kvasir.proto.internal.v1.HeartbeatResponse;
import io.kvasir.proto.internal.v1.NodeDelays;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The content of a node's heartbeats. It builds a report from the node's components, and hands the
/// control plane's response to them.
public final class HeartbeatExchange {
    /// How long interim heartbeats stand in for the regular one. After that the node stops
    /// reporting, so that the control plane replaces a node that cannot carry out assignments.
    private static final Duration INTERIM_MAX = Duration.ofMinutes(1);

    private final Node node;
    private final Replicas replicas;
    private final IndexFeeder indexes;
    private final Scrubber scrubber;
    private final CapacityMeters capacity;
    private final ClusterClock clusterClock;
    private final ClusterMembership membership;
    private final Assignments assignments;
    private final KeyspaceSurvey survey;
    private final Map<Replica, ReplicaSampler> samplers = new HashMap<>();

    /// Adds what the node reports about its process and its disk.
    private final Consumer<HeartbeatRequest.Builder> diagnostics;

    /// Held for a call to the control plane, and never while waiting for the disk.
    private final ReentrantLock calling = new ReentrantLock();

    private final HeartbeatDeltas deltas = new HeartbeatDeltas();
    private @Nullable HeartbeatRequest last;
    private Map<PartitionId, ReplicaSample> lastSamples = Map.of();
    private long lastNanos;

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
        this.survey = new KeyspaceSurvey(replicas);
        this.diagnostics = diagnostics;
    }

    /// Exchanges a regular heartbeat, whose report and assignments may wait for the disk.
    public void reportTo(ControlPlaneLink link) {
        boolean withInventory = link.isRejected();
        SequencedMap<PartitionId, ReplicaSample> samples = sample(withInventory);
        HeartbeatRequest.Builder report = report(link, withInventory);
        long sentNanos = link.nanoTime();
        Optional<HeartbeatResponse> response;
        calling.lock();
        try {
            last = report.build();
            lastSamples = samples;
            response = deltas.exchange(report, samples, link::report);
            lastNanos = link.nanoTime();
        } finally {
            calling.unlock();
        }
        response.ifPresent(received -> accept(received, sentNanos));
    }

    /// Sends an interim heartbeat, which needs no disk, if the regular one is overdue. The
    /// assignments in its response are ignored, because its report may show a round of actions that
    /// is only half done.
    void reportIfOverdue(ControlPlaneLink link, Duration overdue, Supplier<NodeDelays> delays) {
        calling.lock();
        try {
            long sentNanos = link.nanoTime();
            if (last == null
                    || last.hasInventory()
                    || sentNanos - lastNanos < overdue.toNanos()
                    || sentNanos - lastNanos > INTERIM_MAX.toNanos()) {
                return;
            }
            ReplicaId self = new ReplicaId(node.id(), node.storageId());
            HeartbeatRequest.Builder report =
                    last.toBuilder()
                            .clearUses()
                            .addAllUses(capacity.report())
                            .clearHotKeys()
                            .setDelays(delays.get());
            membership.report(report);
            deltas.exchange(report, Reports.interim(replicas, self, lastSamples), link::report)
                    .filter(response -> response.getCluster() == report.getCluster())
                    .ifPresent(response -> acceptInMemory(response, sentNanos));
        } finally {
            calling.unlock();
        }
    }

    private SequencedMap<PartitionId, ReplicaSample> sample(boolean detailed) {
        ReplicaId self = new ReplicaId(node.id(), node.storageId());
        long nowMs = clusterClock.millis();
        samplers.keySet().retainAll(Set.copyOf(replicas.all()));
        return Reports.all(
                replicas,
                replica ->
                        samplers.computeIfAbsent(
                                        replica, _ -> new ReplicaSampler(replica, self, indexes))
                                .sample(nowMs, detailed));
    }

    private HeartbeatRequest.Builder report(ControlPlaneLink link, boolean withInventory) {
        HeartbeatRequest.Builder report =
                HeartbeatRequest.newBuilder()
                        .setNode(ClusterCodec.toWire(node))
                        .putAllScrubs(scrubber.reports())
                        .addAllUses(capacity.report())
                        .addAllHotKeys(capacity.reportHotKeys())
                        .setReplicasRoom(replicas.replicaCapacity());
        diagnostics.accept(report);
        membership.report(report);
        if (withInventory) {
            survey.latest(link::nanoTime)
                    .ifPresent(keyspaces ->
                            report.setInventory(
                                    RecoveryReports.inventory(replicas, assignments).toBuilder()
                                            .putAllKeyspaces(keyspaces)));
        }
        return report;
    }

    private void acceptInMemory(HeartbeatResponse response, long sentNanos) {
        clusterClock.update(response.getNowMs(), response.getNowLagMsMax(), sentNanos);
        capacity.accept(response.getSharesList());
        replicas.pacer().onPeerShare(response.getPeerShare());
    }

    /// @param sentNanos when the heartbeat was sent
    void accept(HeartbeatResponse response, long sentNanos) {
        if (membership.isOwn(response)) {
            survey.forget();
            acceptInMemory(response, sentNanos);
            assignments.accept(
                    response.toBuilder()
                            .clearShares()
                            .clearPeerShare()
                            .clearScrubs()
                            .clearBaseline()
                            .build());
            scrubber.lead(response.getScrubsMap());
        }
    }
}
