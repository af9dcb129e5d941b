package io.kvasir.routing.node;

import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.partition.Partition;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.routing.map.ClusterMap;
import io.kvasir.routing.map.MapCache;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.random.RandomGenerator;

/// The selector of the replica to which a request is sent.
public final class ReplicaSelector {
    private final MapCache cache;
    private final StorageNodes nodes;
    private final String zone;
    private final BiPredicate<PartitionId, NodeId> lags;
    private final RandomGenerator random;

    /// @param zone the caller's zone; if empty, all nodes count as local
    /// @param lags whether a partition's replica on a node recently reported lag
    public ReplicaSelector(
            MapCache cache,
            StorageNodes nodes,
            String zone,
            BiPredicate<PartitionId, NodeId> lags,
            RandomGenerator random) {
        this.cache = cache;
        this.nodes = nodes;
        this.zone = zone;
        this.lags = lags;
        this.random = random;
    }

    /// The last known leader. Without one, tries the map's hint first and then the replicas in
    /// turn, which redirect to the leader.
    ///
    /// @param failures the request's failures so far
    public Optional<NodeConnection> leader(Partition partition, int failures) {
        ClusterMap map = cache.map();
        Optional<NodeId> presumed = cache.leader(partition.id());
        if (presumed.isEmpty() && failures == 0) {
            // The map may have changed while the request was queued.
            presumed =
                    map.at(partition.range().start())
                            .filter(now -> now.id().equals(partition.id()))
                            .orElse(partition)
                            .leader();
        }
        Optional<NodeConnection> connection =
                presumed.isEmpty() ? Optional.empty() : nodes.connection(map, presumed.get());
        if (connection.isPresent() && !connection.get().isAvoided()) {
            return connection;
        }
        List<NodeConnection> held = connections(map, partition);
        List<NodeConnection> responsive =
                held.stream().filter(candidate -> !candidate.isAvoided()).toList();
        List<NodeConnection> candidates = responsive.isEmpty() ? held : responsive;
        return candidates.isEmpty()
                ? connection
                : Optional.of(candidates.get(failures % candidates.size()));
    }

    /// The best replica for an eventual read.
    public Optional<NodeConnection> any(Partition partition) {
        ClusterMap map = cache.map();
        List<NodeConnection> held = connections(map, partition);
        if (held.size() <= 1) {
            return held.isEmpty() ? Optional.empty() : Optional.of(held.getFirst());
        }
        List<NodeLoad> loads = new ArrayList<>(held.size());
        for (int i = 0; i < held.size(); i++) {
            NodeConnection connection = held.get(i);
            boolean near = zone.isEmpty() || zone.equals(connection.node().zone());
            NodeId node = connection.node().id();
            loads.add(connection.load(near, lags.test(partition.id(), node), map.isAvoided(node)));
        }
        return Optional.of(held.get(TargetChoice.choose(loads, random)));
    }

    private List<NodeConnection> connections(ClusterMap map, Partition partition) {
        List<NodeConnection> held = new ArrayList<>(partition.replicas().size());
        for (int i = 0; i < partition.replicas().size(); i++) {
            Optional<NodeConnection> connection =
                    nodes.connection(map, partition.replicas().get(i).node());
            if (connection.isPresent()) {
                held.add(connection.get());
            }
        }
        return held;
    }
}
