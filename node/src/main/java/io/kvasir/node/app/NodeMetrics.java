package io.kvasir.node.app;

import io.kvasir.node.feed.IndexFeeder;
import io.kvasir.node.pacing.BackgroundPacer.Priority;
import io.kvasir.node.proposer.ClusterClock;
import io.kvasir.node.replica.ChangeLogQuota;
import io.kvasir.node.replica.Replica;
import io.kvasir.node.replica.Replicas;
import io.kvasir.node.replica.Sweeps;
import io.kvasir.node.store.cache.ItemCache;
import io.kvasir.replication.ReplicaStatus;
import io.kvasir.runtime.http.Gauges;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Locale;
import java.util.function.ToLongFunction;

/// Metrics aggregated over all replicas on this node.
final class NodeMetrics {
    private final MeterRegistry registry;
    private final Gauges gauges;
    private final Replicas replicas;

    NodeMetrics(MeterRegistry registry, Replicas replicas) {
        this.registry = registry;
        this.gauges = new Gauges(registry);
        this.replicas = replicas;
    }

    void bind(IndexFeeder indexes, ClusterClock clock, DelayProbes probes, ChangeLogQuota quota) {
        bindReplicas();
        gauges.add("kvasir.node.changes.bytes", "Disk space of retained changes", quota::bytes);
        FunctionCounter.builder("kvasir.node.changes.trims", quota, ChangeLogQuota::trims)
                .description("Requests to discard changes early, because of their size")
                .register(registry);
        gauges.seconds(
                "kvasir.clock.offset",
                "How far the machine's clock is ahead of the cluster time",
                () -> clock.offsetMillis() / 1e3);
        gauges.seconds(
                "kvasir.index.lag",
                "Age of the oldest change that a global index does not show yet",
                () -> indexLag(indexes, clock.millis()));
        String delay = "kvasir.node.delay";
        gauges.seconds(delay, "Probed delays", () -> probes.syncNanos() / 1e9, "cause", "syncs");
        gauges.seconds(delay, "Probed delays", () -> probes.pauseNanos() / 1e9, "cause", "pauses");
    }

    private void bindReplicas() {
        for (ReplicaStatus.Role role : ReplicaStatus.Role.values()) {
            String name = role.name().toLowerCase(Locale.ROOT);
            gauges.add("kvasir.node.replicas", "Replicas by role", () -> count(role), "role", name);
        }
        gauges.add(
                "kvasir.node.background.share",
                "Share of its full speed at which background work may run",
                () -> replicas.pacer().share(Priority.NORMAL));
        gauges.add("kvasir.node.replicas.quarantined", "Corrupt replicas", this::quarantined);
        gauges.add("kvasir.node.replicas.room", "Replicas that fit", replicas::replicaCapacity);
        FunctionCounter.builder("kvasir.expiry.deleted", replicas.sweeps(), Sweeps::expiredItems)
                .description("Items that this node deleted by TTL")
                .register(registry);
        gauges.add("kvasir.raft.apply.lag.entries", "Most unapplied entries", this::applyLag);
        gauges.add("kvasir.raft.follower.lag.entries", "Largest follower lag", this::followerLag);
        gauges.seconds(
                "kvasir.raft.leader.contact.age",
                "Longest time since contact with a leader or, on a leader, with a quorum",
                this::contactAge);
        gauges.add("kvasir.raft.committed.entries", "Sum of the commit indexes", this::committed);
        gauges.add("kvasir.proposer.queue.operations", "Queued writes", this::waiting);
    }

    private static double indexLag(IndexFeeder indexes, long nowMs) {
        long since = indexes.behindSinceMs();
        return since == 0 ? 0 : Math.max(0, nowMs - since) / 1e3;
    }

    static void bind(MeterRegistry registry, ItemCache items) {
        FunctionCounter.builder("kvasir.item.cache.hits", items, cache -> cache.stats().hitCount())
                .description("Single-item reads served from the item cache")
                .register(registry);
        FunctionCounter.builder(
                        "kvasir.item.cache.misses", items, cache -> cache.stats().missCount())
                .description("Single-item reads that missed the item cache")
                .register(registry);
    }

    private long count(ReplicaStatus.Role role) {
        return replicas.all().stream().filter(each -> each.status().role() == role).count();
    }

    private long quarantined() {
        return replicas.all().stream().filter(each -> each.quarantine().isPresent()).count();
    }

    private long applyLag() {
        return max(status -> status.commitIndex() - status.appliedIndex());
    }

    private long followerLag() {
        return max(status ->
                status.followers().values().stream()
                        .mapToLong(follower -> status.commitIndex() - follower.matchIndex())
                        .max()
                        .orElse(0));
    }

    /// Excludes stopped replicas, which another metric covers.
    private double contactAge() {
        return max(status ->
                status.role() == ReplicaStatus.Role.STOPPED ? 0 : status.leaderContactAgeNanos())
                / 1e9;
    }

    private long max(ToLongFunction<ReplicaStatus> of) {
        return replicas.all().stream()
                .map(Replica::status)
                .mapToLong(of)
                .map(lag -> Math.max(0, lag))
                .max()
                .orElse(0);
    }

    private long committed() {
        return replicas.all().stream().mapToLong(each -> each.status().commitIndex()).sum();
    }

    private long waiting() {
        return replicas.all().stream().mapToLong(each -> each.proposer().waiting()).sum();
    }
}
