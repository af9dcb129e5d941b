package io.kvasir.replication.ratis;

import io.kvasir.model.cluster.DiskPressure;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.replication.GroupId;
import io.kvasir.replication.LocalDisk;
import io.kvasir.replication.LogPosition;
import io.kvasir.replication.ReplicationMetrics;
import io.kvasir.replication.StateMachine;
import io.kvasir.replication.ratis.convert.RatisNames;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.jspecify.annotations.Nullable;

/// The flush schedule of a state machine. It runs one flush at a time and tracks the durable
/// position, up to which the log may be purged.
///
/// Replicas of a partition apply the same entries and would flush at the same index, and partitions
/// that a node opened together would flush at the same time. The first flush is therefore
/// staggered, so that neither a majority nor one disk runs all flushes at once.
final class FlushSchedule {
    /// The snapshot reported to Ratis. It has only a position, because the state machine owns the
    /// files.
    record Durable(TermIndex position) implements SnapshotInfo {
        @Override
        public TermIndex getTermIndex() {
            return position;
        }

        @Override
        public List<FileInfo> getFiles() {
            return List.of();
        }
    }

    /// The golden ratio's fraction of 2³².
    private static final int GOLDEN_RATIO = 0x9E3779B9;

    private final GroupId group;
    private final StateMachine state;
    private final RatisConfig.Flush limits;
    private final RetainedEntries kept;
    private final LocalDisk disk;
    private final LongConsumer onDurable;
    private final FatalHandler fatal;
    private final ReplicationMetrics metrics;
    private volatile @Nullable Durable durable;

    // Written in the replica's turns; the timer thread only reads.
    private volatile long entries;
    private volatile long bytes;

    /// The fraction of the limits that triggers the next flush: 1, except for the first flush.
    private volatile double share;

    private volatile boolean running;
    private volatile long startedNanos;
    private long replacements;

    /// @param share the fraction of the limits that triggers the first flush; above 0, at most 1
    /// @param onDurable receives the durable index when it advances; must not block
    FlushSchedule(
            GroupId group,
            StateMachine state,
            RatisConfig.Flush limits,
            double share,
            RatisConfig.Retention kept,
            LocalDisk disk,
            LongConsumer onDurable,
            FatalHandler fatal,
            ReplicationMetrics metrics) {
        this.group = group;
        this.state = state;
        this.limits = limits;
        this.share = share;
        this.kept = new RetainedEntries(kept);
        this.disk = disk;
        this.onDurable = onDurable;
        this.fatal = fatal;
        this.metrics = metrics;
        this.startedNanos = System.nanoTime();
        set(state.durablePosition());
    }

    @Nullable Durable durable() {
        return durable;
    }

    long durableIndex() {
        Durable present = durable;
        return present == null ? 0 : present.getIndex();
    }

    /// The fraction for a replica's first flush, spread widely for consecutive node and partition
    /// ids.
    static double firstShare(GroupId group, NodeId node) {
        int spread = (31 * group.hashCode() + node.hashCode()) * GOLDEN_RATIO;
        return ((spread >>> 1) + 1.0) / (1L << 31);
    }

    /// The last index that may be purged: it is durable and not retained for lagging followers.
    long purgeableIndex(long retainedEntriesMax) {
        return Math.min(durableIndex(), kept.first(state.stateBytes(), retainedEntriesMax) - 1);
    }

    private void set(LogPosition position) {
        TermIndex termIndex = RatisNames.termIndex(position);
        durable = termIndex == null ? null : new Durable(termIndex);
    }

    /// Call within a turn, after each entry.
    @SuppressWarnings("NonAtomicVolatileUpdate") // one writer
    void applied(long index, int entryBytes) {
        kept.applied(index, entryBytes);
        entries++;
        bytes += entryBytes;
        if (entries >= share * limits.entries() || bytes >= share * limits.logBytes()) {
            start();
        }
    }

    boolean isDiskTight() {
        return disk.pressure().isAtLeast(DiskPressure.TIGHT);
    }

    /// Whether the flush interval has elapsed, or a flush would free log space that the disk needs.
    boolean isDue(long nowNanos) {
        return entries > 0
                && !running
                && disk.mayFlush()
                && (nowNanos - startedNanos >= share * limits.interval().toNanos()
                        || (bytes >= RetainedEntries.PIECE_BYTES && isDiskTight()));
    }

    /// Call within a turn.
    void start() {
        if (running || !disk.mayFlush()) {
            return;
        }
        long begun = System.nanoTime();
        long generation;
        synchronized (this) {
            running = true;
            startedNanos = begun;
            generation = replacements;
        }
        entries = 0;
        bytes = 0;
        share = 1;
        CompletableFuture<LogPosition> flush = state.flush();
        var _ = flush.whenComplete((position, error) -> ended(generation, begun, position, error));
    }

    private void ended(
            long generation,
            long begunNanos,
            @Nullable LogPosition position,
            @Nullable Throwable error) {
        if (error != null || position == null) {
            running = false;
            fatal.fatal(
                    group + ": the state machine failed to flush",
                    error == null ? new IllegalStateException("no position") : error);
            return;
        }
        boolean risen;
        synchronized (this) {
            risen = generation == replacements && position.index() > durableIndex();
            if (risen) {
                set(position);
            }
            running = false;
        }
        metrics.flushed(group, System.nanoTime() - begunNanos);
        if (risen) {
            onDurable.accept(position.index());
        }
    }

    /// Records that a durable snapshot replaced the state. Flushes started earlier are ignored.
    synchronized void replaced(LogPosition position) {
        replacements++;
        set(position);
    }
}
