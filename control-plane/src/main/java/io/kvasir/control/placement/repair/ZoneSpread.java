package io.kvasir.control.placement.repair;

import io.kvasir.control.placement.plan.Moves;
import io.kvasir.control.placement.plan.Overview;
import io.kvasir.control.placement.plan.Overview.PartitionView;
import io.kvasir.control.placement.plan.Plan;
import io.kvasir.control.placement.plan.PlannedCommand;
import io.kvasir.control.placement.plan.Targets;
import io.kvasir.control.state.PartitionEntry;
import io.kvasir.model.cluster.Node;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.partition.ReplicaId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The planner that spreads out replicas which share a zone while another zone has none, for
/// example after a zone outage or after a zone was added.
public final class ZoneSpread {
    private final Overview overview;
    private final Moves moves;
    private final Targets targets;
    private final Plan.Draft draft;
    private final Set<String> zones = new TreeSet<>();

    private ZoneSpread(Overview overview, Moves moves, Targets targets, Plan.Draft draft) {
        this.overview = overview;
        this.moves = moves;
        this.targets = targets;
        this.draft = draft;
    }

    public static void plan(Overview overview, Moves moves, Targets targets, Plan.Draft draft) {
        ZoneSpread spread = new ZoneSpread(overview, moves, targets, draft);
        overview.placeableNodes().forEach(node -> spread.zones.add(node.zone()));
        if (spread.zones.size() < 2) {
            return;
        }
        for (PartitionView seen : overview.partitions()) {
            if (draft.isFull() || !moves.isAllowed()) {
                return;
            }
            spread.consider(seen);
        }
    }

    private void consider(PartitionView seen) {
        PartitionEntry entry = seen.entry();
        @Nullable ReplicaId from = oneTooMany(entry);
        if (from == null
                || !seen.isSettled()
                || moves.isMoving(entry)
                || overview.snapshot().state().rangeChange(entry.id()).isPresent()) {
            return;
        }
        Optional<Node> to =
                targets.takeIn(
                        zone -> !isIn(zone, entry),
                        moves::mayReceive,
                        node ->
                                !overview.isAvoided(node.id())
                                        && overview.mayReceive(node.id(), entry));
        if (to.isEmpty()) {
            draft.reject(
                    entry.id(),
                    from,
                    "the zones that lack a replica have no node that is ready and has capacity for one");
            return;
        }
        draft.add(
                new PlannedCommand(
                        Moves.replacing(entry, from.node(), to.get()),
                        "zone "
                                + overview.zone(from.node())
                                + " holds several replicas, zone "
                                + to.get().zone()
                                + " none"));
        moves.add(entry, to.get().id());
    }

    /// A replica that shares its zone with another, preferably not the preferred leader; null if
    /// the replicas span as many zones as possible.
    private @Nullable ReplicaId oneTooMany(PartitionEntry entry) {
        List<ReplicaId> replicas = entry.replicas();
        @Nullable ReplicaId found = null;
        int apart = 0;
        for (int i = 0; i < replicas.size(); i++) {
            if (!hasEarlier(replicas, i)) {
                apart++;
            } else if (found == null || isWantedLeader(entry, found.node())) {
                found = replicas.get(i);
            }
        }
        return apart < zones.size() ? found : null;
    }

    private boolean hasEarlier(List<ReplicaId> replicas, int index) {
        String zone = overview.zone(replicas.get(index).node());
        for (int i = 0; i < index; i++) {
            if (overview.zone(replicas.get(i).node()).equals(zone)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isWantedLeader(PartitionEntry entry, NodeId node) {
        return entry.preferredLeader().equals(Optional.of(node));
    }

    private boolean isIn(String zone, PartitionEntry entry) {
        for (ReplicaId replica : entry.replicas()) {
            if (overview.zone(replica.node()).equals(zone)) {
                return true;
            }
        }
        return false;
    }
}
