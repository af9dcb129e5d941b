package io.kvasir.control.placement.balance;

import io.kvasir.control.placement.plan.Overview;
import io.kvasir.control.placement.plan.Overview.PartitionView;
import io.kvasir.control.placement.plan.Plan;
import io.kvasir.control.placement.plan.PlannedCommand;
import io.kvasir.control.state.Command;
import io.kvasir.control.state.PartitionEntry;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.ReplicaId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// A balancer for leader counts. If a node leads too many or too few partitions, a leader
/// preference moves to a node that leads at least two fewer and has a caught-up replica. Each move
/// narrows the spread, so it converges.
///
/// If no such pair is left, it searches for the shortest chain of transfers through intermediate
/// nodes. The last transfer is issued first, so a plan that stops halfway increases no intermediate
/// node's count.
public final class LeaderBalance {
    /// Bounds the cost of the chain search per plan.
    private static final int NODES_VISITED_MAX = 1_000;

    private final Overview overview;
    private final Plan.Draft draft;
    private final LeaderCounts counts;
    private final Set<NodeId> onPath = new HashSet<>();
    private int visited;

    private LeaderBalance(Overview overview, Plan.Draft draft) {
        this.overview = overview;
        this.draft = draft;
        this.counts = new LeaderCounts(overview);
    }

    public static void plan(Overview overview, Plan.Draft draft) {
        LeaderBalance balance = new LeaderBalance(overview, draft);
        for (PartitionView seen : overview.partitions()) {
            if (draft.isFull()) {
                return;
            }
            balance.consider(seen);
        }
        if (!draft.hasActions()) {
            balance.transferAlongPaths();
        }
    }

    /// Whether balancing would immediately undo a leader transfer because the new leader would lead
    /// too many partitions.
    public static boolean isTakenBack(Overview overview, PartitionId partition, NodeId to) {
        LeaderCounts counts = new LeaderCounts(overview);
        Optional<NodeId> from = leading(overview, partition);
        return from.isPresent()
                && !from.get().equals(to)
                && counts.isCounted(from.get())
                && counts.share().isUneven(counts.of(to) + 1, counts.of(from.get()) - 1);
    }

    private static Optional<NodeId> leading(Overview overview, PartitionId partition) {
        return overview.partition(partition).flatMap(seen -> seen.entry().preferredLeader());
    }

    /// A transfer in the opposite direction that compensates for a leader transfer.
    ///
    /// @param ordered partitions that operators transferred recently, most recent last; chosen only
    ///   if there are no others
    public static Optional<Command.PreferLeader> inReturn(
            Overview overview, PartitionId partition, NodeId to, List<PartitionId> ordered) {
        Optional<NodeId> from = leading(overview, partition);
        if (from.isEmpty()) {
            return Optional.empty();
        }
        return overview.partitionsOn(to).stream()
                .filter(seen -> seen.entry().preferredLeader().equals(Optional.of(to)))
                .filter(seen ->
                        seen.entry().replicas().stream()
                                .anyMatch(replica ->
                                        replica.node().equals(from.get()) && seen.mayLead(replica)))
                .min(Comparator.comparingInt(seen -> ordered.indexOf(seen.id())))
                .map(seen -> new Command.PreferLeader(seen.id(), from.get()));
    }

    private void consider(PartitionView seen) {
        PartitionEntry entry = seen.entry();
        Optional<NodeId> from = entry.preferredLeader();
        if (from.isEmpty() || seen.group() == null) {
            return;
        }
        int here = counts.of(from.get());
        if (here < 2) {
            return;
        }
        List<NodeId> lighter = new ArrayList<>();
        for (ReplicaId replica : entry.replicas()) {
            int there = counts.isCounted(replica.node()) ? counts.of(replica.node()) : here;
            if (counts.share().isUneven(here, there)) {
                if (seen.mayLead(replica)) {
                    lighter.add(replica.node());
                } else {
                    draft.reject(entry.id(), replica, "it has not caught up, and cannot lead yet");
                }
            }
        }
        lighter.stream()
                .min(Comparator.comparingInt(counts::of))
                .ifPresent(to -> move(entry, from.get(), to));
    }

    private void move(PartitionEntry entry, NodeId from, NodeId to) {
        draft.add(
                new PlannedCommand(
                        new Command.PreferLeader(entry.id(), to),
                        "node "
                                + from
                                + " is the preferred leader of "
                                + counts.of(from)
                                + " partitions, but node "
                                + to
                                + " of only "
                                + counts.of(to)));
        counts.move(from, to);
    }

    private void transferAlongPaths() {
        for (NodeId node : counts.tooMany()) {
            if (draft.isFull() || visited >= NODES_VISITED_MAX) {
                return;
            }
            if (!onPath.contains(node)) {
                transferAlong(shortestPath(node));
            }
        }
    }

    /// A possible leader transfer.
    private record Step(PartitionEntry entry, NodeId from, NodeId to) {}

    /// Searches for the shortest chain of leadership transfers from this node to one that leads at
    /// least two partitions fewer. Returns its steps in reverse order, or none if it finds no
    /// chain.
    private List<Step> shortestPath(NodeId from) {
        int fewEnough = counts.of(from) - 2;
        Map<NodeId, Step> reachedBy = new HashMap<>();
        Deque<NodeId> next = new ArrayDeque<>(List.of(from));
        while (!next.isEmpty() && visited < NODES_VISITED_MAX) {
            visited++;
            for (Step step : steps(next.remove())) {
                NodeId to = step.to();
                if (to.equals(from) || onPath.contains(to) || reachedBy.containsKey(to)) {
                    continue;
                }
                reachedBy.put(to, step);
                if (counts.of(to) <= fewEnough) {
                    return tracePath(reachedBy, to);
                }
                next.add(to);
            }
        }
        return List.of();
    }

    private List<Step> steps(NodeId from) {
        List<PartitionView> held = overview.partitionsOn(from);
        draft.examined(held.size());
        List<Step> steps = new ArrayList<>();
        for (PartitionView seen : held) {
            if (!seen.entry().preferredLeader().equals(Optional.of(from))) {
                continue;
            }
            for (ReplicaId replica : seen.entry().replicas()) {
                if (counts.isCounted(replica.node()) && seen.mayLead(replica)) {
                    steps.add(new Step(seen.entry(), from, replica.node()));
                }
            }
        }
        return steps;
    }

    private static List<Step> tracePath(Map<NodeId, Step> reachedBy, NodeId last) {
        List<Step> way = new ArrayList<>();
        for (Step step = reachedBy.get(last); step != null; step = reachedBy.get(step.from())) {
            way.add(step);
        }
        return way;
    }

    private void transferAlong(List<Step> way) {
        for (Step step : way) {
            if (draft.isFull()) {
                return;
            }
            onPath.add(step.from());
            onPath.add(step.to());
            move(step.entry(), step.from(), step.to());
        }
    }
}
