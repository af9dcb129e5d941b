package io.kvasir.node.app;

import io.kvasir.node.feed.IndexFeeder;
import io.kvasir.node.pacing.BackgroundPacer.Priority;
import io.kvasir.node.replica.ChangeLogQuota;
import io.kvasir.node.replica.Replica;
import io.kvasir.node.replica.Replicas;
import io.kvasir.node.store.cache.ItemCache;
import io.kvasir.replication.ReplicaStatus;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Locale;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;

/// Metrics aggregated over all replicas on this node.
final class NodeMetrics {
    private final Replicas replicas;

    private NodeMetrics(Replicas replicas) {
        this.replicas = replicas;
    }

    static void bind(MeterRegistry registry, ChangeLogQuota quota) {
        Gauge.builder("kvasir.node.changes.bytes", quota::bytes)
                .description("Disk space of the changes that streams and change logs retain")
                .register(registry);
        FunctionCounter.builder("kvasir.node.changes.trims", quota, ChangeLogQuota::trims)
                .description("Requests to discard changes early, because of their size")
                .register(registry);
    }

    static void bind(MeterRegistry registry, Replicas replicas) {
        NodeMetrics metrics = new NodeMetrics(replicas);
        for (ReplicaStatus.Role role : ReplicaStatus.Role.values()) {
            Gauge.builder("kvasir.node.replicas", metrics, its -> its.count(role))
                    .description("Replicas on this node, by role")
                    .tag("role", role.name().toLowerCase(Locale.ROOT))
                    .strongReference(true)
                    .register(registry);
        }
        Gauge.builder("kvasir.node.background.share", () -> replicas.pacer().share(Priority.NORMAL))
                .description("Share of its full speed at which background work may run")
                .register(registry);
        Gauge.builder("kvasir.node.replicas.quarantined", metrics, NodeMetrics::quarantined)
                .description("Replicas quarantined because of corruption")
                .strongReference(true)
                .register(registry);
        Gauge.builder("kvasir.node.replicas.room", replicas, Replicas::replicaCapacity)
                .description("Additional replicas that fit in this node's memory")
                .strongReference(true)
                .register(registry);
        FunctionCounter.builder("kvasir.expiry.deleted", replicas, Replicas::expiredItems)
                .description("Items that this node deleted by TTL")
                .register(registry);
        Gauge.builder("kvasir.raft.apply.lag.entries", metrics, NodeMetrics::applyLag)
                .description("Committed but unapplied entries, maximum over local replicas")
                .strongReference(true)
                .register(registry);
        Gauge.builder("kvasir.raft.follower.lag.entries", metrics, NodeMetrics::followerLag)
                .description(
                        "Committed entries not yet acknowledged by the slowest"
                                + " follower of a partition led here")
                .strongReference(true)
                .register(registry);
        Gauge.builder("kvasir.raft.leader.contact.age", metrics, NodeMetrics::contactAge)
                .description(
                        "Time since contact with the leader (on a leader, with a quorum),"
                                + " maximum over local replicas")
                .baseUnit("seconds")
                .strongReference(true)
                .register(registry);
        Gauge.builder("kvasir.raft.committed.entries", metrics, NodeMetrics::committed)
                .description("Sum of the commit indexes of all replicas here")
                .strongReference(true)
                .register(registry);
        Gauge.builder("kvasir.proposer.queue.operations", metrics, NodeMetrics::waiting)
                .description("Operations queued for evaluation, over all partitions")
                .strongReference(true)
                .register(registry);
    }

    /// @param nowMs the cluster time, which timestamps changes
    static void bind(MeterRegistry registry, IndexFeeder indexes, LongSupplier nowMs) {
        Gauge.builder("kvasir.index.lag", indexes, each -> indexLag(each, nowMs.getAsLong()))
                .description(
                        "Age of the oldest change in partitions led here that a global index does"
                                + " not show yet")
                .baseUnit("seconds")
                .strongReference(true)
                .register(registry);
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

    static void bind(MeterRegistry registry, DelayProbes probes) {
        Gauge.builder("kvasir.node.delay", () -> probes.syncNanos() / 1e9)
                .tag("cause", "syncs")
                .baseUnit("seconds")
                .register(registry);
        Gauge.builder("kvasir.node.delay", () -> probes.pauseNanos() / 1e9)
                .tag("cause", "pauses")
                .baseUnit("seconds")
                .register(registry);
    }
}
