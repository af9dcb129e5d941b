package io.kvasir.node.proposer;

import io.kvasir.model.cluster.Level;
import io.kvasir.replication.ReplicatedLog;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/// The factory of a node's proposers, which share their threads, clock and cache of item sizes.
public final class ProposerFactory {
    private final Executor pool;
    private final Executor diskReads;
    private final ProposerClock clock;
    private final ProposerMetrics metrics;
    private final Supplier<Level> level;
    private final DiskAdmission admission;
    private final ItemSizeCache sizes = ItemSizeCache.forHeap();

    /// @param pool runs the proposers, which rarely block on disk I/O
    /// @param diskReads loads the records that writes need into the cache
    /// @param level the cluster feature version, which limits the formats stored
    public ProposerFactory(
            Executor pool,
            Executor diskReads,
            ProposerClock clock,
            ProposerMetrics metrics,
            Supplier<Level> level,
            DiskAdmission admission) {
        this.pool = pool;
        this.diskReads = diskReads;
        this.clock = clock;
        this.metrics = metrics;
        this.level = level;
        this.admission = admission;
    }

    public Proposer create(ReplicatedLog log, LedPartition partition) {
        Proposer proposer =
                new Proposer(log, partition, pool, diskReads, clock, metrics, level, sizes);
        proposer.admitBy(admission);
        return proposer;
    }

    public ProposerClock clock() {
        return clock;
    }

    public Level level() {
        return level.get();
    }
}
