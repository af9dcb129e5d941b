package io.kvasir.control.placement.split;

import io.kvasir.control.placement.plan.Overview;
import io.kvasir.control.placement.plan.Overview.PartitionView;
import io.kvasir.control.placement.plan.PlacementLimits;

/// The size threshold for splits: `split-size`, or less if that is too coarse to balance disks. If
/// every node holds all data, splits cannot improve disk balance.
public final class SplitSize {
    /// Partitions per node's data, so that nodes differ by only a few percent.
    static final int PIECES_PER_NODE = 16;

    /// Smaller partitions are quick to copy whole.
    static final long BYTES_MIN = 10L << 30;

    /// A lost node's partitions are re-replicated in parallel, so the cap gives a large node more
    /// parallelism than `PIECES_PER_NODE` would.
    static final long BYTES_MAX = 100L << 30;

    private SplitSize() {}

    /// In bytes; never above `split-size`.
    public static long of(Overview overview, PlacementLimits limits) {
        int nodes = overview.placeableNodes().size();
        if (nodes <= limits.replicationFactor(overview.snapshot().state())) {
            return limits.elastic().splitBytes();
        }
        double stored = 0;
        for (PartitionView seen : overview.partitions()) {
            stored += (double) seen.storedBytes() * seen.entry().replicas().size();
        }
        long piece = (long) (stored / nodes / PIECES_PER_NODE);
        return Math.min(limits.elastic().splitBytes(), Math.clamp(piece, BYTES_MIN, BYTES_MAX));
    }
}
