package io.kvasir.control.placement.balance;

import io.kvasir.control.placement.plan.ElasticLimits;
import io.kvasir.control.placement.plan.Overview;
import io.kvasir.control.placement.plan.Overview.PartitionView;
import io.kvasir.model.cluster.Node;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.partition.ReplicaId;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/// The projected usage of all placeable nodes, counting moves in flight as done.
public final class ProjectedUsage {
    /// The base weight of a partition: even an empty one costs threads and memory.
    public static final long PARTITION_BYTES = 16L << 20;

    /// A node above the mean by this factor is overfull.
    private static final double SURPLUS = 1.05;

    private final Overview overview;
    private final SequencedMap<NodeId, NodeUsage> byNode = new LinkedHashMap<>();
    private final double meanBytes;
    private final double mostHeat;

    private ProjectedUsage(Overview overview, ElasticLimits limits) {
        this.overview = overview;
        for (Node node : overview.placeableNodes()) {
            byNode.put(node.id(), new NodeUsage(node, overview.replicaCapacity(node.id())));
        }
        for (PartitionView seen : overview.partitions()) {
            add(seen, weight(seen), limits.replicaHeat(seen));
        }
        meanBytes = mean(each -> each.bytes);
        mostHeat = Exchange.most(mean(each -> each.heat));
    }

    public static ProjectedUsage of(Overview overview, ElasticLimits limits) {
        return new ProjectedUsage(overview, limits);
    }

    private void add(PartitionView seen, long bytes, double heat) {
        for (ReplicaId replica : seen.entry().replicas()) {
            @Nullable NodeUsage on = byNode.get(replica.node());
            if (on != null) {
                on.bytes += bytes;
                on.heat += heat;
                on.isHeatRising |= seen.isLoadRising();
            }
        }
    }

    static long weight(PartitionView seen) {
        return seen.storedBytes() + PARTITION_BYTES;
    }

    /// All nodes, ordered by id.
    Collection<NodeUsage> all() {
        return Collections.unmodifiableCollection(byNode.values());
    }

    private double mean(ToDoubleFunction<NodeUsage> figure) {
        return byNode.values().stream().mapToDouble(figure).average().orElse(0);
    }

    /// Null if the node is not placeable.
    @Nullable NodeUsage of(NodeId node) {
        return byNode.get(node);
    }

    /// The mean over all nodes; 0 if there are none.
    double meanBytes() {
        return meanBytes;
    }

    /// The size above which a node sheds replicas.
    double mostBytes() {
        return meanBytes * SURPLUS;
    }

    /// The load above which a node sheds replicas.
    double mostHeat() {
        return mostHeat;
    }

    /// The partitions that may move away from the node.
    List<PartitionView> movable(NodeUsage from) {
        @Nullable List<PartitionView> known = from.movable;
        if (known == null) {
            known = overview.partitionsOn(from.node.id());
            known.removeIf(seen ->
                    !seen.isSettled()
                            || overview.snapshot().state().rangeChange(seen.id()).isPresent());
            from.movable = known;
        }
        return known;
    }
}
