package io.kvasir.control.placement.balance;

import io.kvasir.control.placement.plan.Overview;
import io.kvasir.control.placement.plan.Overview.PartitionView;
import io.kvasir.control.placement.plan.Plan;
import io.kvasir.control.placement.plan.PlannedCommand;
import io.kvasir.control.state.Command;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.partition.ReplicaId;
import java.util.Comparator;
import java.util.function.Predicate;

/// The planner that moves leaders into the leader zone. The leader balancers then stay within that
/// zone.
public final class LeaderZone {
    private LeaderZone() {}

    public static void plan(Overview overview, Plan.Draft draft) {
        String zone = overview.snapshot().leaderZone();
        if (zone.isEmpty()) {
            return;
        }
        LeaderCounts counts = new LeaderCounts(overview);
        Predicate<NodeId> isInside = node -> overview.zone(node).equals(zone);
        for (PartitionView seen : overview.partitions()) {
            if (draft.isFull()) {
                return;
            }
            if (seen.entry().preferredLeader().filter(isInside).isEmpty()) {
                seen.entry().replicas().stream()
                        .filter(seen::mayLead)
                        .map(ReplicaId::node)
                        .filter(isInside.and(counts::isCounted))
                        .min(Comparator.comparingInt(counts::of))
                        .ifPresent(to ->
                                draft.add(
                                        new PlannedCommand(
                                                new Command.PreferLeader(seen.id(), to),
                                                "node " + to + " is in the leader zone " + zone)));
            }
        }
    }
}
