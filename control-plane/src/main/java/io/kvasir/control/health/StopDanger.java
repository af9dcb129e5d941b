package io.kvasir.control.health;

import io.kvasir.control.observed.GroupReport;
import io.kvasir.control.observed.NodeDelays;
import io.kvasir.control.observed.NodeHealth;
import io.kvasir.control.observed.NodeReport;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.state.PartitionEntry;
import io.kvasir.model.cluster.Deployment;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.proto.HealthReports;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// The reason why a node is not safe to stop: some partitions would accept no writes without it.
/// Nodes in maintenance count as stopped already.
///
/// @param partitions how many are affected
/// @param lasting whether it remains even once all leaders are elected and replicas have caught up
public record StopDanger(String reason, int partitions, boolean lasting) {
    /// How much a replica can contribute to a quorum, from worst to best:
    ///
    /// - `OUT`: it is lost or corrupt, or its node is dead, stopping or in maintenance.
    /// - `FULL`: its node's disk is so full that it may reject writes.
    /// - `BEHIND`: it is not known to have caught up with a leader.
    /// - `FIT`: none of these.
    private enum Fitness {
        OUT,
        FULL,
        BEHIND,
        FIT
    }

    /// Empty if writes would continue.
    public static Optional<StopDanger> of(ClusterSnapshot snapshot, NodeId node) {
        return Stream.of(Fitness.OUT, Fitness.FULL, Fitness.BEHIND)
                .flatMap(unfit -> without(snapshot, node, unfit).stream())
                .findFirst();
    }

    /// The danger if only replicas that are better than `unfit` count.
    private static Optional<StopDanger> without(
            ClusterSnapshot snapshot, NodeId node, Fitness unfit) {
        Set<NodeId> blamed = new TreeSet<>();
        List<PartitionId> endangered = new ArrayList<>();
        for (PartitionEntry entry : snapshot.state().partitions().values()) {
            // Use the members that the leader reports, because a replica that is moving away still
            // counts for the quorum. A replica that is assigned to the node but is not a member yet
            // counts as one, because it may join at any moment.
            List<ReplicaId> members =
                    snapshot.group(entry.id())
                            .filter(GroupReport::isReady)
                            .map(GroupReport::members)
                            .orElse(entry.replicas());
            List<ReplicaId> others =
                    members.stream().filter(each -> !each.node().equals(node)).toList();
            if (others.size() == members.size() && !entry.isOn(node)) {
                continue;
            }
            long fit =
                    others.stream()
                            .filter(each ->
                                    fitness(snapshot, entry.id(), each).compareTo(unfit) > 0)
                            .count();
            if (2 * fit <= others.size() + 1) {
                endangered.add(entry.id());
                others.stream()
                        .filter(each -> fitness(snapshot, entry.id(), each) == unfit)
                        .forEach(each -> blamed.add(each.node()));
            }
        }
        if (endangered.isEmpty()) {
            return Optional.empty();
        }
        String reason =
                "not safe to stop %s: %s would %s"
                        .formatted(
                                node,
                                HealthReports.named("partition", endangered),
                                effect(unfit, blamed, snapshot.state().registry().deployment()));
        return Optional.of(new StopDanger(reason, endangered.size(), unfit != Fitness.BEHIND));
    }

    private static String effect(Fitness unfit, Set<NodeId> blamed, Deployment deployment) {
        String nodes = HealthReports.named("node", blamed);
        if (blamed.isEmpty()) {
            return "have no quorum, since there are too few replicas; " + deployment.addReplicas();
        }
        if (unfit == Fitness.FULL) {
            return "reject writes, since the disk is nearly full on "
                    + nodes
                    + "; free space there first. If most disks are full, enlarge them without maintenance, stopping one node at a time with SIGTERM";
        }
        return "have no quorum, since "
                + nodes
                + (unfit == Fitness.OUT
                        ? " may be down, corrupt or in maintenance"
                        : " may be down or behind");
    }

    private static Fitness fitness(
            ClusterSnapshot snapshot, PartitionId partition, ReplicaId replica) {
        Optional<NodeReport> report = snapshot.observed().report(replica.node());
        if (snapshot.health(replica.node()) == NodeHealth.DEAD
                || report.flatMap(NodeReport::delays).filter(NodeDelays::stopping).isPresent()
                || snapshot.maintenanceEnd(replica.node()).isPresent()
                || snapshot.isLost(replica)
                || snapshot.isCorrupt(partition, replica)) {
            return Fitness.OUT;
        }
        if (report.map(NodeReport::capacity)
                .filter(disk -> disk.diskFreeBytes() < disk.resumeBytes())
                .isPresent()) {
            return Fitness.FULL;
        }
        boolean follows =
                snapshot.group(partition).filter(group -> group.isFollowedBy(replica)).isPresent();
        return follows && report.isPresent() ? Fitness.FIT : Fitness.BEHIND;
    }
}
