package io.kvasir.control.placement.balance;

import io.kvasir.control.placement.plan.ElasticLimits;
import io.kvasir.control.placement.plan.Moves;
import io.kvasir.control.placement.plan.Overview;
import io.kvasir.control.placement.plan.Overview.PartitionView;
import io.kvasir.control.placement.plan.Plan;
import io.kvasir.control.placement.plan.PlannedCommand;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A balancer for disk usage. A replica moves from the fullest node to the emptiest if that narrows
/// their gap. Each move lowers the sum of squares, so it converges. Nothing moves near the mean, so
/// drifting sizes cause no churn.
///
/// A node with nothing to move is not retried in the same plan, since other moves only narrow the
/// gaps. A plan therefore costs its moves plus one look at each overfull node.
public final class ReplicaBalance {
    /// The largest fraction of the gap between two nodes that a move may transfer.
    private static final double GAP_SHARE_MAX = 0.75;

    /// The emptiest nodes tried per zone. The first may already hold the partitions that fit.
    private static final int TRIED_OF_ZONE_MAX = 3;

    private final Overview overview;
    private final ProjectedUsage holdings;
    private final Moves moves;
    private final Plan.Draft draft;
    private final ElasticLimits limits;
    private final TreeSet<NodeUsage> givers = new TreeSet<>(NodeUsage.EMPTIEST_FIRST);
    private final TreeMap<String, TreeSet<NodeUsage>> takersByZone = new TreeMap<>();

    private ReplicaBalance(
            Overview overview,
            ProjectedUsage holdings,
            Moves moves,
            ElasticLimits limits,
            Plan.Draft draft) {
        this.overview = overview;
        this.holdings = holdings;
        this.moves = moves;
        this.draft = draft;
        this.limits = limits;
    }

    public static void plan(
            Overview overview,
            ProjectedUsage holdings,
            Moves moves,
            ElasticLimits limits,
            Plan.Draft draft) {
        ReplicaBalance balance = new ReplicaBalance(overview, holdings, moves, limits, draft);
        holdings.all().forEach(balance::sort);
        balance.shedReplicas();
    }

    private void sort(NodeUsage each) {
        if (each.bytes > holdings.mostBytes()) {
            givers.add(each);
        } else if (each.bytes < holdings.meanBytes() && each.capacity > 0) {
            takers(each.node.zone()).add(each);
        }
    }

    private Set<NodeUsage> takers(String zone) {
        return takersByZone.computeIfAbsent(zone, _ -> new TreeSet<>(NodeUsage.EMPTIEST_FIRST));
    }

    private void shedReplicas() {
        while (moves.isAllowed() && !draft.isFull()) {
            @Nullable NodeUsage from = givers.pollLast();
            if (from == null) {
                return;
            }
            if (moveFrom(from)) {
                sort(from);
            }
        }
    }

    private boolean moveFrom(NodeUsage from) {
        for (NodeUsage to : takers()) {
            @Nullable PartitionView best = nearestToHalf(from, to);
            if (best != null) {
                move(best, from, to);
                return true;
            }
        }
        return false;
    }

    /// The emptiest nodes of each zone, emptiest first.
    private List<NodeUsage> takers() {
        List<NodeUsage> found = new ArrayList<>();
        for (TreeSet<NodeUsage> zone : takersByZone.values()) {
            int tried = 0;
            for (Iterator<NodeUsage> each = zone.iterator();
                    each.hasNext() && tried < TRIED_OF_ZONE_MAX; ) {
                NodeUsage to = each.next();
                if (moves.mayReceive(to.node.id())) {
                    found.add(to);
                    tried++;
                } else {
                    each.remove();
                }
            }
        }
        found.sort(NodeUsage.EMPTIEST_FIRST);
        return found;
    }

    /// The movable partition closest in size to half the gap, preferring one that does not overload
    /// the receiver.
    private @Nullable PartitionView nearestToHalf(NodeUsage from, NodeUsage to) {
        long gap = from.bytes - to.bytes;
        @Nullable PartitionView best = null;
        boolean bestFits = false;
        long bestDistance = Long.MAX_VALUE;
        List<PartitionView> movable = holdings.movable(from);
        draft.examined(movable.size());
        for (PartitionView seen : movable) {
            long distance = Math.abs(ProjectedUsage.weight(seen) - gap / 2);
            boolean fits = to.heat + limits.replicaHeat(seen) <= holdings.mostHeat();
            boolean isNearer = fits == bestFits ? distance < bestDistance : fits;
            if (isNearer
                    && ProjectedUsage.weight(seen) <= gap * GAP_SHARE_MAX
                    && overview.mayBalanceTo(to.node.id(), seen.entry())
                    && !moves.isMoving(seen.entry())
                    && overview.keepsZones(seen.entry(), from.node.id(), to.node.zone())) {
                best = seen;
                bestFits = fits;
                bestDistance = distance;
            }
        }
        return best;
    }

    private void move(PartitionView seen, NodeUsage from, NodeUsage to) {
        draft.add(
                new PlannedCommand(
                        Moves.balancing(overview, seen.entry(), from.node.id(), to.node),
                        "node "
                                + from.node.id()
                                + " is assigned "
                                + from.bytes
                                + " bytes, but node "
                                + to.node.id()
                                + " only "
                                + to.bytes));
        moves.add(seen.entry(), to.node.id());
        takers(to.node.zone()).remove(to);
        from.give(ProjectedUsage.weight(seen), limits.replicaHeat(seen), to);
        sort(to);
    }
}
