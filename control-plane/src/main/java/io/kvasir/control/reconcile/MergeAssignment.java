package io.kvasir.control.reconcile;

import io.kvasir.control.observed.GroupReport;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.state.MergeEntry;
import io.kvasir.control.state.PartitionEntry;
import io.kvasir.model.partition.Partition;
import java.util.Optional;

/// The merge instruction for the left partition, sent once the right one exists on its nodes.
///
/// @param right the neighbour, with its last known leader and its epoch when the merge was
///   requested
public record MergeAssignment(MergeEntry entry, Partition right) {
    static Optional<MergeAssignment> of(ClusterSnapshot snapshot, MergeEntry entry) {
        return snapshot.state()
                .partition(entry.right())
                .filter(right -> entry.abandoned() || allReplicasExist(snapshot, right))
                .map(right ->
                        new MergeAssignment(
                                entry,
                                new Partition(
                                        right.id(),
                                        entry.rightEpoch(),
                                        right.range(),
                                        right.replicas(),
                                        snapshot.group(right.id()).map(GroupReport::leader))));
    }

    /// Whether all replicas of the right partition exist, if a split created it. Each node creates
    /// its replica of a split's child from the parent's data, so a merge must not give those keys
    /// back to the parent before then. If the partition is already sealed, the merge has begun and
    /// must continue, so the result is true.
    private static boolean allReplicasExist(ClusterSnapshot snapshot, PartitionEntry right) {
        Optional<GroupReport> group = snapshot.group(right.id());
        return right.origin().isEmpty()
                || group.flatMap(GroupReport::seal).isPresent()
                || (group.isPresent()
                        && right.replicas().stream()
                                .allMatch(replica ->
                                        snapshot.observed()
                                                .replica(replica.node(), right.id())
                                                .isPresent()));
    }
}
