package io.kvasir.control.operation;

import io.kvasir.control.observed.GroupReport;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.state.PartitionEntry;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.ReplicaId;
import java.util.List;

/// The state of a move or repair. It is carried from one scan to the next, so that the operation
/// remains the same through all its steps and through changes of the partition's leader.
///
/// @param version that of the cluster state in which it was first seen
/// @param joining the new replicas that do not vote yet
/// @param leaving the members that are no longer assigned
record ReplicaChange(
        PartitionId partition, long version, List<ReplicaId> joining, List<ReplicaId> leaving)
        implements Ending {
    /// The state after a ready leader's report.
    ReplicaChange next(PartitionEntry entry, GroupReport group) {
        // A leader lists a new member before its addition has committed. A joining replica
        // therefore counts as joined only once the leader also lists it as caught up.
        return new ReplicaChange(
                partition,
                version,
                entry.replicas().stream()
                        .filter(each ->
                                joining.contains(each)
                                        ? !group.isFollowedBy(each)
                                        : !group.members().contains(each))
                        .toList(),
                group.members().stream().filter(each -> !entry.replicas().contains(each)).toList());
    }

    /// Whether the partition still has the replicas that the change was waiting for.
    boolean isWanted(PartitionEntry entry) {
        return entry.replicas().containsAll(joining);
    }

    @Override
    public Outcome in(ClusterSnapshot snapshot) {
        return Outcome.doneIf(
                snapshot.state().partition(partition).filter(this::isWanted).isPresent());
    }
}
