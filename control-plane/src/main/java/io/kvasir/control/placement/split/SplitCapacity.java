package io.kvasir.control.placement.split;

import io.kvasir.control.placement.plan.Overview;
import io.kvasir.control.state.PartitionEntry;
import io.kvasir.control.state.SplitEntry;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.partition.ReplicaId;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// The memory that nodes have for splits. A split adds a replica to every node that holds the
/// partition, and a node without memory for it could not continue.
public final class SplitCapacity {
    private final Overview overview;

    /// The replicas that pending splits will add.
    private final Map<NodeId, Integer> coming = new HashMap<>();

    public SplitCapacity(Overview overview) {
        this.overview = overview;
        for (SplitEntry split : overview.snapshot().state().splits().values()) {
            overview.snapshot().state().partition(split.parent()).ifPresent(this::take);
        }
    }

    /// Reserves capacity for splitting a partition.
    void take(PartitionEntry parent) {
        parent.replicas().forEach(replica -> coming.merge(replica.node(), 1, Integer::sum));
    }

    /// Why the partition cannot be split; empty if all its nodes have the memory.
    public Optional<String> obstacle(PartitionEntry parent) {
        return parent.replicas().stream()
                .map(ReplicaId::node)
                .filter(node -> overview.replicaCapacity(node) <= coming.getOrDefault(node, 0))
                .findFirst()
                .map(node ->
                        "node " + node + " has no memory for one more replica: raise its heap");
    }
}
