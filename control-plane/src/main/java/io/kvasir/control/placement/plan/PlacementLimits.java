package io.kvasir.control.placement.plan;

import io.kvasir.control.state.ClusterState;
import io.kvasir.model.Limits;

/// The placement settings and the limit on a plan's size.
///
/// @param replicationFactor replicas per partition
/// @param initialNodes nodes that must be alive before the initial partitions are created
/// @param initialPartitions number of initial partitions; 0 means one per node
/// @param actionsMax actions per plan
/// @param elastic thresholds for automatic splits, merges and rebalancing
public record PlacementLimits(
        int replicationFactor,
        int initialNodes,
        int initialPartitions,
        int actionsMax,
        ElasticLimits elastic) {
    /// The initial partitions must fit in one log entry of about 1 MB.
    public static final int INITIAL_PARTITIONS_MAX = 2_048;

    public PlacementLimits(
            int replicationFactor, int initialNodes, int initialPartitions, int actionsMax) {
        this(replicationFactor, initialNodes, initialPartitions, actionsMax, ElasticLimits.DEFAULT);
    }

    public PlacementLimits {
        require("replicationFactor", replicationFactor, 1, Limits.REPLICAS_MAX);
        require("initialNodes", initialNodes, replicationFactor, Integer.MAX_VALUE);
        require("initialPartitions", initialPartitions, 0, INITIAL_PARTITIONS_MAX);
        require("actionsMax", actionsMax, 1, Integer.MAX_VALUE);
    }

    /// The cluster's factor, which the setting can raise but not lower.
    public int replicationFactor(ClusterState state) {
        return Math.max(replicationFactor, state.replicationFactor());
    }

    private static void require(String name, int value, int min, int max) {
        if (value < min || value > max) {
            throw new IllegalArgumentException(
                    name + " is " + value + "; it must be from " + min + " to " + max);
        }
    }
}
