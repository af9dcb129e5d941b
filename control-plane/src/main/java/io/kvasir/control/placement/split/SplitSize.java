package io.kvasir.control.placement.split;

import io.kvasir.control.placement.plan.Overview;
import io.kvasir.control.placement.plan.Overview.PartitionView;
import io.kvasir.control.placement.plan.PlacementLimits;

/// The size threshold for splits: `split-size`, or less if that is too coarse to balance disks. If
/// every node holds all data, splits cannot improve disk balance.
public final class SplitSize {
    /// The number of partitions into which one node's data is divided. With this many, rebalancing
    /// can bring the nodes within a few percent of each other.
    static final int PIECES_PER_NODE = 16;

    /// The lower bound of the computed threshold. A smaller partition is quick to copy, so it need
    /// not be split.
    static final long BYTES_MIN = 10L << 30;

    /// The upper bound of the computed threshold. It gives a large node more than `PIECES_PER_NODE`
    /// partitions. They are re-replicated in parallel if the node is lost, so more of them shorten
    /// the repair.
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
