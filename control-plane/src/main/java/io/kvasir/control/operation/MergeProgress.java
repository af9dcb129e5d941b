package io.kvasir.control.operation;

import io.kvasir.control.observed.GroupReport;
import io.kvasir.control.observed.ReplicaLoad;
import io.kvasir.control.observed.ReplicaReport;
import io.kvasir.control.observed.Seal;
import io.kvasir.control.operation.ClusterOperation.Kind;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.state.MergeEntry;
import io.kvasir.control.state.PartitionEntry;
import io.kvasir.model.partition.ReplicaId;
import java.util.Optional;
import java.util.TreeSet;

/// The progress of a merge, from the reports of both partitions' leaders.
final class MergeProgress {
    private MergeProgress() {}

    static ClusterOperation operation(ClusterSnapshot snapshot, MergeEntry merge) {
        long merged =
                snapshot.group(merge.left())
                        .flatMap(group -> snapshot.observed().replica(group.leader(), merge.left()))
                        .map(ReplicaReport::load)
                        .map(ReplicaLoad::copiedBytes)
                        .orElse(0L);
        return new ClusterOperation(
                        Kind.MERGE,
                        merge.left().toString(),
                        "absorbs " + merge.right(),
                        step(snapshot, merge, merged),
                        merge.orderedAt(),
                        Optional.empty(),
                        merged,
                        merged == 0 ? 0 : Math.max(merged, snapshot.storedBytes(merge.right())),
                        later ->
                                Ending.Outcome.doneIf(
                                        later.state().partition(merge.right()).isEmpty()))
                .because(merge.reason());
    }

    private static String step(ClusterSnapshot snapshot, MergeEntry merge, long mergedBytes) {
        Optional<GroupReport> left = snapshot.group(merge.left());
        Optional<GroupReport> right = snapshot.group(merge.right());
        Optional<PartitionEntry> entry = snapshot.state().partition(merge.left());
        if (left.isEmpty() || entry.isEmpty()) {
            return "waiting for a leader of " + merge.left();
        }
        if (left.get().epoch().compareTo(merge.leftEpoch()) > 0) {
            return "is decided; waiting for the partition map update";
        }
        if (merge.abandoned()) {
            return "is abandoned; waiting for node " + left.get().leader() + " to confirm";
        }
        if (right.isEmpty()) {
            return "waiting for a leader of " + merge.right();
        }
        if (right.get().seal().equals(Optional.of(new Seal(merge.left(), merge.leftEpoch())))) {
            return merge.right() + " is sealed; node " + left.get().leader() + " is merging it";
        }
        if (mergedBytes > 0) {
            return "node "
                    + left.get().leader()
                    + " is copying "
                    + merge.right()
                    + ", which still serves requests";
        }
        if (!ClusterOperations.isSame(left.get().members(), entry.get().replicas())) {
            return "waiting for its membership change";
        }
        TreeSet<ReplicaId> behind = new TreeSet<>(entry.get().replicas());
        behind.removeAll(left.get().caughtUp());
        return behind.isEmpty()
                ? "node " + left.get().leader() + " will merge it"
                : "waiting for " + behind + " to catch up";
    }
}
