package io.kvasir.control.placement.balance;

import io.kvasir.control.placement.plan.ElasticLimits;
import io.kvasir.control.placement.plan.Moves;
import io.kvasir.control.placement.plan.Overview;
import io.kvasir.control.placement.plan.Overview.PartitionView;
import io.kvasir.control.placement.plan.Plan;
import io.kvasir.control.placement.plan.PlannedCommand;
import io.kvasir.model.cluster.NodeId;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A balancer that moves a replica together with its leadership. If a node leads too many
/// partitions and cannot transfer any, the smallest moves to the node with the fewest leaders. This
/// happens when small partitions stay together after large ones moved to new nodes.
public final class LeaderRelocation {
    /// The number of candidate nodes tried.
    private static final int TRIED_MAX = 8;

    private final Overview overview;
    private final ProjectedUsage holdings;
    private final Moves moves;
    private final ElasticLimits limits;
    private final Plan.Draft draft;
    private final LeaderCounts counts;

    private LeaderRelocation(
            Overview overview,
            ProjectedUsage holdings,
            Moves moves,
            ElasticLimits limits,
            Plan.Draft draft) {
        this.overview = overview;
        this.holdings = holdings;
        this.moves = moves;
        this.limits = limits;
        this.draft = draft;
        this.counts = new LeaderCounts(overview);
    }

    public static void plan(
            Overview overview,
            ProjectedUsage holdings,
            Moves moves,
            ElasticLimits limits,
            Plan.Draft draft) {
        new LeaderRelocation(overview, holdings, moves, limits, draft).relocate();
    }

    private void relocate() {
        for (NodeId from : counts.tooMany()) {
            if (draft.isFull() || !moves.isAllowed()) {
                return;
            }
            @Nullable NodeUsage holding = holdings.of(from);
            if (holding != null) {
                relocateFrom(holding);
            }
        }
    }

    private void relocateFrom(NodeUsage from) {
        List<PartitionView> smallest =
                holdings.movable(from).stream()
                        .filter(seen -> !moves.isMoving(seen.entry()))
                        .filter(seen ->
                                seen.entry().preferredLeader().equals(Optional.of(from.node.id())))
                        .sorted(
                                Comparator.comparingLong(ProjectedUsage::weight)
                                        .thenComparing(PartitionView::id))
                        .toList();
        if (smallest.isEmpty()) {
            return;
        }
        for (NodeUsage to : fewestLeaders(from, ProjectedUsage.weight(smallest.getFirst()))) {
            draft.examined(smallest.size());
            @Nullable PartitionView given = firstThatFits(smallest, from, to);
            if (given != null) {
                move(given, from, to);
                return;
            }
        }
    }

    /// Considers only nodes with capacity for `weight`.
    private List<NodeUsage> fewestLeaders(NodeUsage from, long weight) {
        int fewEnough = counts.of(from.node.id()) - 2;
        return holdings.all().stream()
                .filter(to -> counts.isCounted(to.node.id()))
                .filter(to -> counts.of(to.node.id()) <= fewEnough)
                .filter(to -> to.bytes + weight <= holdings.mostBytes())
                .filter(to -> to.capacity > 0 && moves.mayReceive(to.node.id()))
                .sorted(
                        Comparator.comparingInt((NodeUsage to) -> counts.of(to.node.id()))
                                .thenComparing(NodeUsage.EMPTIEST_FIRST))
                .limit(TRIED_MAX)
                .toList();
    }

    private @Nullable PartitionView firstThatFits(
            List<PartitionView> smallest, NodeUsage from, NodeUsage to) {
        for (PartitionView seen : smallest) {
            if (to.bytes + ProjectedUsage.weight(seen) > holdings.mostBytes()) {
                return null;
            }
            if (to.heat + limits.replicaHeat(seen) <= holdings.mostHeat()
                    && overview.mayBalanceTo(to.node.id(), seen.entry())
                    && overview.keepsZones(seen.entry(), from.node.id(), to.node.zone())) {
                return seen;
            }
        }
        return null;
    }

    private void move(PartitionView seen, NodeUsage from, NodeUsage to) {
        NodeId giver = from.node.id();
        NodeId receiver = to.node.id();
        draft.add(
                new PlannedCommand(
                        Moves.balancing(overview, seen.entry(), giver, to.node),
                        "node "
                                + giver
                                + " is the preferred leader of "
                                + counts.of(giver)
                                + " partitions, but node "
                                + receiver
                                + " of only "
                                + counts.of(receiver)
                                + "; no node that leads fewer has a replica of them"));
        moves.add(seen.entry(), receiver);
        counts.move(giver, receiver);
        from.give(ProjectedUsage.weight(seen), limits.replicaHeat(seen), to);
    }
}
