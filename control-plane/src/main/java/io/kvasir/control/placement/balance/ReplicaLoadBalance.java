package io.kvasir.control.placement.balance;

import io.kvasir.control.placement.plan.ElasticLimits;
import io.kvasir.control.placement.plan.Moves;
import io.kvasir.control.placement.plan.Overview;
import io.kvasir.control.placement.plan.Overview.PartitionView;
import io.kvasir.control.placement.plan.Plan;
import io.kvasir.control.placement.plan.PlannedCommand;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A balancer for replica load. A busy replica moves from a node far above the mean to one of the
/// idlest, in exchange for an idler replica if disk usage would otherwise become uneven. It
/// preserves the result of `ReplicaBalance` and moves only followers.
public final class ReplicaLoadBalance {
    /// Bounds on the search per plan: overloaded nodes, replicas for each, and candidate nodes per
    /// zone.
    private static final int NODES_TRIED_MAX = 32;

    private static final int GIVEN_TRIED_MAX = 16;
    private static final int TRIED_OF_ZONE_MAX = 3;

    private final Overview overview;
    private final ProjectedUsage holdings;
    private final Moves moves;
    private final ElasticLimits limits;
    private final Plan.Draft draft;

    private ReplicaLoadBalance(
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
    }

    public static void plan(
            Overview overview,
            ProjectedUsage holdings,
            Moves moves,
            ElasticLimits limits,
            Plan.Draft draft) {
        new ReplicaLoadBalance(overview, holdings, moves, limits, draft).exchange();
    }

    private void exchange() {
        List<NodeUsage> tooMuch =
                holdings.all().stream()
                        .filter(each -> each.heat > holdings.mostHeat() && !each.isHeatRising)
                        .sorted(NodeUsage.IDLEST_FIRST.reversed())
                        .limit(NODES_TRIED_MAX)
                        .toList();
        if (tooMuch.isEmpty()) {
            return;
        }
        List<NodeUsage> idlest = idlest();
        for (NodeUsage from : tooMuch) {
            if (draft.left() < 2 || !moves.isAllowed(2)) {
                return;
            }
            best(from, idlest)
                    .ifPresent(exchange -> {
                        order(from, exchange);
                        idlest.remove(exchange.to());
                    });
        }
    }

    /// The idlest few nodes of each zone.
    private List<NodeUsage> idlest() {
        Map<String, Integer> tried = new HashMap<>();
        List<NodeUsage> found = new ArrayList<>();
        for (NodeUsage each : holdings.all().stream().sorted(NodeUsage.IDLEST_FIRST).toList()) {
            if (!each.isHeatRising
                    && each.capacity > 0
                    && moves.mayReceive(each.node.id())
                    && tried.merge(each.node.zone(), 1, Integer::sum) <= TRIED_OF_ZONE_MAX) {
                found.add(each);
            }
        }
        return found;
    }

    private Optional<Exchange<NodeUsage>> best(NodeUsage from, List<NodeUsage> idlest) {
        List<PartitionView> busiest =
                holdings.movable(from).stream()
                        .filter(seen -> mayLeave(seen, from))
                        .sorted(
                                Comparator.comparingDouble(
                                                (PartitionView seen) -> -limits.replicaHeat(seen))
                                        .thenComparing(PartitionView::id))
                        .limit(GIVEN_TRIED_MAX)
                        .toList();
        @Nullable Exchange<NodeUsage> best = null;
        for (NodeUsage to : idlest) {
            for (PartitionView given : busiest) {
                if (mayMove(given, from, to)) {
                    best = better(best, from, to, given);
                }
            }
        }
        return Optional.ofNullable(best);
    }

    private boolean mayLeave(PartitionView seen, NodeUsage from) {
        return !moves.isMoving(seen.entry())
                && !seen.entry().preferredLeader().equals(Optional.of(from.node.id()));
    }

    private boolean mayMove(PartitionView seen, NodeUsage from, NodeUsage to) {
        return overview.mayBalanceTo(to.node.id(), seen.entry())
                && overview.keepsZones(seen.entry(), from.node.id(), to.node.zone());
    }

    private @Nullable Exchange<NodeUsage> better(
            @Nullable Exchange<NodeUsage> known,
            NodeUsage from,
            NodeUsage to,
            PartitionView given) {
        double heat = limits.replicaHeat(given);
        double alone = gain(heat, from, to);
        @Nullable Exchange<NodeUsage> best = known;
        if (Exchange.isBetter(alone, best) && keepsEven(from, to, ProjectedUsage.weight(given))) {
            best = new Exchange<>(to, given, null, alone);
        }
        if (from.capacity == 0 || !moves.mayReceive(from.node.id())) {
            return best;
        }
        List<PartitionView> theirs = holdings.movable(to);
        draft.examined(theirs.size());
        for (PartitionView returned : theirs) {
            double gain = gain(heat - limits.replicaHeat(returned), from, to);
            if (Exchange.isBetter(gain, best)
                    && mayLeave(returned, to)
                    && mayMove(returned, to, from)
                    && keepsEven(
                            from,
                            to,
                            ProjectedUsage.weight(given) - ProjectedUsage.weight(returned))) {
                best = new Exchange<>(to, given, returned, gain);
            }
        }
        return best;
    }

    /// 0 if the move would overload the receiver, which would soon have to shed the data again.
    private double gain(double moved, NodeUsage from, NodeUsage to) {
        return to.heat + moved <= holdings.mostHeat()
                ? Exchange.gain(moved, from.heat - to.heat)
                : 0;
    }

    /// Whether the move leaves neither node overfull, unless it already was and does not grow.
    private boolean keepsEven(NodeUsage from, NodeUsage to, long bytes) {
        return isEven(from.bytes, -bytes) && isEven(to.bytes, bytes);
    }

    private boolean isEven(long held, long more) {
        return more <= 0 || held + more <= holdings.mostBytes();
    }

    private void order(NodeUsage from, Exchange<NodeUsage> exchange) {
        NodeUsage to = exchange.to();
        String reason =
                String.format(
                        Locale.ROOT,
                        "the replica load of node %s is %.1f times the split threshold,"
                                + " that of node %s %.1f times",
                        from.node.id(),
                        from.heat,
                        to.node.id(),
                        to.heat);
        move(exchange.given(), from, to, reason);
        if (exchange.returned() != null) {
            move(exchange.returned(), to, from, reason);
        }
    }

    private void move(PartitionView seen, NodeUsage from, NodeUsage to, String reason) {
        draft.add(
                new PlannedCommand(
                        Moves.balancing(overview, seen.entry(), from.node.id(), to.node), reason));
        moves.add(seen.entry(), to.node.id());
        from.give(ProjectedUsage.weight(seen), limits.replicaHeat(seen), to);
    }
}
