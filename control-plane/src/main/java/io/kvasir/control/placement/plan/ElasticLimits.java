package io.kvasir.control.placement.plan;

import io.kvasir.control.observed.PartitionLoad;
import io.kvasir.control.observed.ReplicaLoad;
import io.kvasir.control.placement.plan.Overview.PartitionView;
import java.time.Duration;

/// The thresholds for automatic splits, merges, repair and rebalancing.
///
/// @param automaticSplit whether partitions split automatically
/// @param automaticBalance whether replicas are rebalanced automatically
/// @param splitBytes a larger partition is split even if that does not help disk balance
/// @param splitReadUnits,splitWriteUnits sustained units per second at which a partition splits
/// @param splitSettle how long statistics are ignored after a partition's range changed
/// @param repairAfter a node silent for longer is lost, and its replicas are rebuilt elsewhere
/// @param movesMax concurrent replica moves in the cluster
/// @param merge the thresholds for merges
public record ElasticLimits(
        boolean automaticSplit,
        boolean automaticBalance,
        long splitBytes,
        double splitReadUnits,
        double splitWriteUnits,
        Duration splitSettle,
        Duration repairAfter,
        int movesMax,
        MergeLimits merge) {
    /// A merged partition's load must stay below this fraction of the split threshold, or it would
    /// soon split again.
    private static final double MERGED_SHARE_MAX = 0.25;

    public static final ElasticLimits DEFAULT =
            new ElasticLimits(
                    true,
                    true,
                    10L << 30,
                    30_000,
                    10_000,
                    Duration.ofSeconds(20),
                    Duration.ofMinutes(5),
                    8,
                    MergeLimits.DEFAULT);

    ElasticLimits withLoadThresholdsTimes(double factor) {
        return new ElasticLimits(
                automaticSplit,
                automaticBalance,
                splitBytes,
                splitReadUnits * factor,
                splitWriteUnits * factor,
                splitSettle,
                repairAfter,
                movesMax,
                merge);
    }

    /// The size limit for the right partition of a merge.
    public long mergeBytesMax() {
        return Math.min(merge.bytesMax(), mergedBytesMax(splitBytes));
    }

    /// The limit for the combined size of two partitions to merge.
    ///
    /// @param splitThresholdBytes the size at which the result would split
    public static long mergedBytesMax(long splitThresholdBytes) {
        return splitThresholdBytes / 2;
    }

    /// The limit for their combined read load.
    public double mergedReadUnitsMax() {
        return splitReadUnits * MERGED_SHARE_MAX;
    }

    public double mergedWriteUnitsMax() {
        return splitWriteUnits * MERGED_SHARE_MAX;
    }

    /// The load on a partition's leader, where 1 is the split threshold.
    public double heat(PartitionView seen) {
        return heat(seen.load().leader());
    }

    /// The part of that load which a leadership transfer would move.
    public double leadershipHeat(PartitionView seen) {
        return seen.load().leadershipReadUnits() / splitReadUnits
                + seen.load().writeUnits() / splitWriteUnits;
    }

    double heat(ReplicaLoad load) {
        return load.readUnits() / splitReadUnits + load.writeUnits() / splitWriteUnits;
    }

    /// The load that a partition puts on each of its replicas, as a fraction of the split
    /// thresholds. Every replica applies all writes, and is assumed to serve an equal share of the
    /// reads, so the result does not depend on which one leads.
    public double replicaHeat(PartitionView seen) {
        PartitionLoad load = seen.load();
        int replicas = Math.max(1, seen.entry().replicas().size());
        return load.readUnits() / splitReadUnits / replicas + load.writeUnits() / splitWriteUnits;
    }

    public ElasticLimits {
        if (splitBytes < 1 || splitReadUnits <= 0 || splitWriteUnits <= 0 || movesMax < 1) {
            throw new IllegalArgumentException(
                    "split at "
                            + splitBytes
                            + " bytes, "
                            + splitReadUnits
                            + " read and "
                            + splitWriteUnits
                            + " write units, with "
                            + movesMax
                            + " moves; each must be positive");
        }
    }
}
