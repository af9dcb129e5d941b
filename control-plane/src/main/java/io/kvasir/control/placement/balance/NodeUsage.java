package io.kvasir.control.placement.balance;

import io.kvasir.control.placement.plan.Overview.PartitionView;
import io.kvasir.model.cluster.Node;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A node's projected disk usage and load, updated as the plan moves replicas.
final class NodeUsage {
    static final Comparator<NodeUsage> EMPTIEST_FIRST =
            Comparator.comparingLong((NodeUsage each) -> each.bytes)
                    .thenComparing(each -> each.node.id());

    static final Comparator<NodeUsage> IDLEST_FIRST =
            Comparator.comparingDouble((NodeUsage each) -> each.heat)
                    .thenComparing(each -> each.node.id());

    final Node node;
    long bytes;

    /// The load of its replicas; see `ElasticLimits.replicaHeat`.
    double heat;

    /// Whether the load measurement of any replica is still warming up.
    boolean isHeatRising;

    /// How many more replicas fit in memory.
    int capacity;

    /// The replicas that may move away; computed lazily.
    @Nullable List<PartitionView> movable;

    NodeUsage(Node node, int capacity) {
        this.node = node;
        this.capacity = capacity;
    }

    void give(long weight, double load, NodeUsage to) {
        bytes -= weight;
        heat -= load;
        to.bytes += weight;
        to.heat += load;
        to.capacity--;
    }
}
