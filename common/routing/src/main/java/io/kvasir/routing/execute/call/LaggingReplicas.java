package io.kvasir.routing.execute.call;

import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.partition.PartitionId;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// A short-lived set of replicas that reported lag. Eventual reads avoid them.
///
/// A replica is added when it rejects a read. The replica in this process would get nearly all
/// reads until then, so it is also added when its responses stay stale. One stale response proves
/// nothing, because an idle replica asks its leader for the commit index only after a read.
final class LaggingReplicas {
    private static final long AVOID_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final int REPLICAS_MAX = 4096;

    /// A replica that is in use confirms its freshness every 500 ms.
    private static final long STALE_MILLIS = 1_000;

    /// The time that a stale replica has for a confirmation.
    private static final long CONFIRM_MILLIS = 500;

    private record Replica(PartitionId partition, NodeId node) {}

    private final ConcurrentHashMap<Replica, Long> until = new ConcurrentHashMap<>();

    /// The time of the first of a local replica's consecutive stale responses.
    private final ConcurrentHashMap<PartitionId, Long> staleSince = new ConcurrentHashMap<>();

    private final LongSupplier nanoTime;

    LaggingReplicas(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    void add(PartitionId partition, NodeId node) {
        if (until.size() >= REPLICAS_MAX) {
            until.clear();
        }
        until.put(new Replica(partition, node), nanoTime.getAsLong() + AVOID_NANOS);
    }

    /// Records a response of the replica in this process.
    void onLocalRead(PartitionId partition, NodeId node, long stalenessMillis) {
        if (stalenessMillis <= STALE_MILLIS) {
            staleSince.remove(partition);
            return;
        }
        if (staleSince.size() >= REPLICAS_MAX) {
            staleSince.clear();
        }
        long now = nanoTime.getAsLong();
        long since = staleSince.computeIfAbsent(partition, unused -> now);
        long elapsedMillis = TimeUnit.NANOSECONDS.toMillis(now - since);
        if (stalenessMillis < STALE_MILLIS + elapsedMillis) {
            // It has been confirmed meanwhile, and has been idle since.
            staleSince.put(partition, now);
        } else if (elapsedMillis >= CONFIRM_MILLIS) {
            add(partition, node);
        }
    }

    boolean contains(PartitionId partition, NodeId node) {
        if (until.isEmpty()) {
            return false;
        }
        Replica replica = new Replica(partition, node);
        @Nullable Long end = until.get(replica);
        if (end != null && end - nanoTime.getAsLong() <= 0) {
            until.remove(replica, end);
            return false;
        }
        return end != null;
    }
}
