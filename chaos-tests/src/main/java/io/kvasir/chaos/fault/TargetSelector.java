package io.kvasir.chaos.fault;

import io.kvasir.chaos.cluster.ClusterWatch;
import io.kvasir.chaos.cluster.DisposableCluster;
import io.kvasir.chaos.cluster.ReplicaHealth;
import io.kvasir.launcher.ServerProcess;
import io.kvasir.proto.v1.PartitionStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/// A selector of fault targets by their current role.
final class TargetSelector {
    private final DisposableCluster cluster;
    private final ClusterWatch watch;
    private final RandomGenerator random;

    TargetSelector(DisposableCluster cluster, ClusterWatch watch, RandomGenerator random) {
        this.cluster = cluster;
        this.watch = watch;
        this.random = random;
    }

    /// Whether the cluster loses no data if this node's disk is wiped.
    boolean canLose(ServerProcess node) {
        return watch.now()
                .filter(now ->
                        ReplicaHealth.bearsLossOf(node.id(), now, FaultDriver.ENTRIES_BEHIND_MAX))
                .isPresent();
    }

    /// The leader of a random partition, or any node if no leader is known.
    ServerProcess leader() {
        List<PartitionStatus> partitions =
                watch.last().map(last -> last.getPartitionsList()).orElse(List.of());
        int drawn = random.nextInt(Math.max(1, partitions.size()));
        int otherwise = random.nextInt(cluster.nodes().size());
        Optional<String> leader =
                partitions.stream()
                        .skip(drawn)
                        .map(partition -> partition.getPartition().getLeader())
                        .findFirst()
                        .filter(name -> !name.isEmpty());
        return leader.map(cluster::server).orElse(cluster.nodes().get(otherwise));
    }

    /// The names of a leader and of one of its followers, or of any other node if none is known.
    List<String> leaderAndFollower() {
        ServerProcess leader = leader();
        List<String> followers =
                watch.last().stream()
                        .flatMap(last -> last.getPartitionsList().stream())
                        .map(PartitionStatus::getPartition)
                        .filter(partition -> partition.getLeader().equals(leader.id()))
                        .flatMap(partition -> OperatorFaults.nodesOf(partition).stream())
                        .filter(node -> !node.equals(leader.id()))
                        .map(node -> cluster.server(node).name())
                        .toList();
        int drawn = random.nextInt(Math.max(1, followers.size()));
        return List.of(
                leader.name(),
                followers.isEmpty() ? nodesBut(leader).getFirst().name() : followers.get(drawn));
    }

    /// The node that leads the fewest partitions.
    ServerProcess follower() {
        var leaders = watch.leadersByNode();
        int start = random.nextInt(cluster.nodes().size());
        ServerProcess best = cluster.nodes().get(start);
        for (int i = 1; i < cluster.nodes().size(); i++) {
            ServerProcess node = cluster.nodes().get((start + i) % cluster.nodes().size());
            if (leaders.getOrDefault(node.id(), 0L) < leaders.getOrDefault(best.id(), 0L)) {
                best = node;
            }
        }
        return best;
    }

    /// More than half of the nodes.
    List<ServerProcess> majority() {
        List<ServerProcess> nodes = new ArrayList<>(cluster.nodes());
        int wanted = nodes.size() / 2 + 1;
        while (nodes.size() > wanted) {
            nodes.remove(random.nextInt(nodes.size()));
        }
        return nodes;
    }

    ServerProcess controlPlaneLeader() {
        int otherwise = random.nextInt(cluster.controlPlanes().size());
        return watch.controlPlaneLeader()
                .map(cluster::server)
                .orElse(cluster.controlPlanes().get(otherwise));
    }

    /// One of these nodes, or any leader if there is none.
    ServerProcess oneOf(List<String> names) {
        return names.isEmpty() ? leader() : cluster.server(names.get(random.nextInt(names.size())));
    }

    ServerProcess router() {
        return cluster.routers().get(random.nextInt(cluster.routers().size()));
    }

    ServerProcess node() {
        return cluster.nodes().get(random.nextInt(cluster.nodes().size()));
    }

    List<ServerProcess> nodesBut(ServerProcess one) {
        return cluster.nodes().stream().filter(node -> !node.name().equals(one.name())).toList();
    }
}
