package io.kvasir.chaos.cluster;

import io.kvasir.proto.v1.DescribeClusterResponse;
import io.kvasir.proto.v1.NodeStatus;
import io.kvasir.proto.v1.PartitionStatus;
import io.kvasir.proto.v1.ReplicaStatus;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// A check that every partition has a leader and all its replicas, each on an available disk,
/// serving and caught up.
public final class ReplicaHealth {
    private static final int REPLICATION_MAX = 3;

    private ReplicaHealth() {}

    /// @param entriesBehindMax the lag at which a replica still counts as caught up; 0 when idle.
    ///   Leader and follower report at different times, so under load a healthy replica appears to
    ///   lag
    /// @return the first problem found; empty if the cluster is healthy
    public static Optional<String> lacks(DescribeClusterResponse cluster, long entriesBehindMax) {
        for (NodeStatus node : cluster.getNodesList()) {
            if (!node.getAlive()) {
                return Optional.of(node.getNode().getId() + " is not alive");
            }
        }
        if (cluster.getPartitionsCount() == 0) {
            return Optional.of("there is no partition");
        }
        Set<String> disks =
                cluster.getNodesList().stream()
                        .map(node -> node.getNode().getId() + "." + node.getNode().getStorageId())
                        .collect(Collectors.toSet());
        int replication = Math.min(REPLICATION_MAX, disks.size());
        return cluster.getPartitionsList().stream()
                .map(partition -> lacks(partition, disks, replication, entriesBehindMax))
                .flatMap(Optional::stream)
                .findFirst();
    }

    private static Optional<String> lacks(
            PartitionStatus partition, Set<String> disks, int replication, long entriesBehindMax) {
        String name = "partition " + partition.getPartition().getId();
        if (partition.getPartition().getLeader().isEmpty()) {
            return Optional.of(name + " has no leader");
        }
        if (partition.getPartition().getReplicasCount() != replication) {
            return Optional.of(
                    name + " has replicas " + partition.getPartition().getReplicasList());
        }
        for (String replica : partition.getPartition().getReplicasList()) {
            if (!disks.contains(replica)) {
                return Optional.of(name + " has replica " + replica + ", whose disk is gone");
            }
            if (!serves(partition, replica, entriesBehindMax)) {
                return Optional.of(name + ": replica " + replica + " has not caught up");
            }
        }
        return Optional.empty();
    }

    /// Whether every partition would keep a serving majority if a node lost its disk now.
    ///
    /// @param node the node's name
    /// @param entriesBehindMax see `lacks`
    public static boolean bearsLossOf(
            String node, DescribeClusterResponse cluster, long entriesBehindMax) {
        return cluster.getPartitionsList().stream()
                .allMatch(partition ->
                        2 * soundBesides(node, partition, entriesBehindMax)
                                > partition.getPartition().getReplicasCount());
    }

    /// Why the cluster has not yet replaced a killed node as the leader of its partitions.
    public static Optional<String> stillReliesOn(String node, DescribeClusterResponse cluster) {
        if (cluster.getNodesList().stream()
                .anyMatch(each -> each.getAlive() && each.getNode().getId().equals(node))) {
            return Optional.of(node + " counts as alive");
        }
        return cluster.getPartitionsList().stream()
                .filter(each ->
                        each.getAppliedIndex() == 0
                                || List.of("", node).contains(each.getPartition().getLeader()))
                .map(each -> "partition " + each.getPartition().getId() + " has no new leader")
                .findFirst();
    }

    /// The first replica on another node that has not applied all that its leader had applied at an
    /// earlier time.
    public static Optional<String> lagsBehind(
            DescribeClusterResponse earlier, String node, DescribeClusterResponse cluster) {
        for (PartitionStatus partition : cluster.getPartitionsList()) {
            long id = partition.getPartition().getId();
            long target =
                    earlier.getPartitionsList().stream()
                            .filter(each -> each.getPartition().getId() == id)
                            .mapToLong(PartitionStatus::getAppliedIndex)
                            .findAny()
                            .orElse(0);
            for (String replica : partition.getPartition().getReplicasList()) {
                if (!replica.startsWith(node + ".")
                        && !serves(partition, replica, partition.getAppliedIndex() - target)) {
                    return Optional.of(
                            "partition " + id + ": replica " + replica + " lacks entry " + target);
                }
            }
        }
        return Optional.empty();
    }

    private static long soundBesides(
            String node, PartitionStatus partition, long entriesBehindMax) {
        return partition.getPartition().getReplicasList().stream()
                .filter(replica -> !replica.startsWith(node + "."))
                .filter(replica -> serves(partition, replica, entriesBehindMax))
                .count();
    }

    /// Checks the leader's report too, because a joining replica already reports itself as
    /// follower.
    private static boolean serves(
            PartitionStatus partition, String replica, long entriesBehindMax) {
        long least = partition.getAppliedIndex() - entriesBehindMax;
        return !partition.getLaggingList().contains(replica)
                && partition.getReplicasList().stream()
                        .anyMatch(status -> serves(status, replica, least));
    }

    private static boolean serves(ReplicaStatus status, String replica, long least) {
        return status.getReplica().equals(replica)
                && (status.getRole().equals("LEADER") || status.getRole().equals("FOLLOWER"))
                && status.getAppliedIndex() >= least;
    }
}
