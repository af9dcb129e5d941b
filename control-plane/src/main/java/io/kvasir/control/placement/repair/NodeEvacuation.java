package io.kvasir.control.placement.repair;

import io.kvasir.control.observed.GroupReport;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.placement.plan.ElasticLimits;
import io.kvasir.control.placement.plan.Moves;
import io.kvasir.control.placement.plan.Overview;
import io.kvasir.control.placement.plan.Overview.PartitionView;
import io.kvasir.control.placement.plan.Plan;
import io.kvasir.control.placement.plan.PlannedCommand;
import io.kvasir.control.placement.plan.Targets;
import io.kvasir.control.state.PartitionEntry;
import io.kvasir.model.cluster.Node;
import io.kvasir.model.cluster.NodeId;
import java.util.Optional;

/// The planner that moves replicas off lost nodes, then off draining ones. The new replica is added
/// before the old one is removed, so the replica count never drops.
public final class NodeEvacuation {
    private final Overview overview;
    private final ElasticLimits limits;
    private final Moves moves;
    private final Targets targets;
    private final Plan.Draft draft;

    private NodeEvacuation(
            Overview overview,
            ElasticLimits limits,
            Moves moves,
            Targets targets,
            Plan.Draft draft) {
        this.overview = overview;
        this.limits = limits;
        this.moves = moves;
        this.targets = targets;
        this.draft = draft;
    }

    public static void plan(
            Overview overview,
            ElasticLimits limits,
            Moves moves,
            Targets targets,
            Plan.Draft draft) {
        NodeEvacuation evacuation = new NodeEvacuation(overview, limits, moves, targets, draft);
        for (Node node : overview.snapshot().state().nodes().values()) {
            if (evacuation.isLost(node.id())) {
                evacuation.evacuate(
                        node.id(),
                        "node " + node.id() + " has been silent for longer than repair-after",
                        true);
            }
        }
        for (NodeId node : overview.snapshot().state().draining()) {
            evacuation.evacuate(node, "node " + node + " is draining", false);
        }
    }

    private boolean isLost(NodeId node) {
        ClusterSnapshot snapshot = overview.snapshot();
        return snapshot.observed().silentNanos(node, snapshot.nowNanos())
                > Math.max(limits.repairAfter().toNanos(), snapshot.silenceMax().toNanos());
    }

    /// @param silent the node sends no heartbeats; it may still be replicating, if it is or was cut
    ///   off from the control plane only
    private void evacuate(NodeId from, String reason, boolean silent) {
        for (PartitionView seen : overview.partitionsOn(from)) {
            if (draft.isFull()) {
                return;
            }
            if (silent && isAwaited(seen, from)) {
                draft.reject(seen.id(), from, "the node is in maintenance");
            } else if (silent && isFollowed(seen, from)) {
                draft.reject(
                        seen.id(),
                        from,
                        "the node sends no heartbeats, but its replica still follows the leader");
            } else {
                consider(seen, from, reason);
            }
        }
    }

    /// Whether the replica on a silent node is kept because the node is in maintenance. This
    /// applies only if the replica is a member of its group, or the members are unknown. A replica
    /// that is still being copied may be the replacement for another lost one, and that repair must
    /// not wait.
    private boolean isAwaited(PartitionView seen, NodeId node) {
        GroupReport group = seen.group();
        return overview.snapshot().maintenanceEnd(node).isPresent()
                && (group == null || group.hasMemberOn(node));
    }

    private static boolean isFollowed(PartitionView seen, NodeId node) {
        GroupReport group = seen.group();
        return group != null
                && seen.entry().replicas().stream()
                        .anyMatch(each -> each.node().equals(node) && group.isFollowedBy(each));
    }

    private void consider(PartitionView seen, NodeId from, String reason) {
        PartitionEntry entry = seen.entry();
        GroupReport group = seen.group();
        if (entry.isForming() || group == null || !group.isReady()) {
            draft.reject(entry.id(), from, "no live leader has reported the group");
            return;
        }
        if (overview.snapshot().state().mergeOf(entry.id()).isPresent()) {
            draft.reject(entry.id(), from, "it is being merged with a neighbour");
            return;
        }
        if (moves.isMoving(entry) || waitsForOthers(seen, group, from)) {
            draft.reject(entry.id(), from, "another membership change is in progress");
            return;
        }
        if (!moves.isAllowed()) {
            draft.reject(entry.id(), from, "the limit of concurrent moves (moves-max) is reached");
            return;
        }
        Optional<Node> to = target(entry, from);
        if (to.isEmpty()) {
            draft.reject(
                    entry.id(),
                    from,
                    "no live node without a replica of it has capacity for one more and"
                            + " is ready to receive it");
            return;
        }
        draft.add(new PlannedCommand(Moves.replacing(entry, from, to.get()), reason));
        moves.add(entry, to.get().id());
        overview.given(to.get().id(), entry);
    }

    /// Whether the move must wait for the partition's other replicas. A replica that works is moved
    /// only once all others are caught up or lost. Replacing one that does not work can only
    /// strengthen the quorum, so that does not wait for lagging members, only for replicas that are
    /// still joining.
    private boolean waitsForOthers(PartitionView seen, GroupReport group, NodeId from) {
        boolean works = isFollowed(seen, from);
        return seen.entry().replicas().stream()
                .filter(each -> !each.node().equals(from) && !group.isFollowedBy(each))
                .filter(each -> !isLost(each.node()) || isAwaited(seen, each.node()))
                .anyMatch(each -> works || !group.members().contains(each));
    }

    private Optional<Node> target(PartitionEntry entry, NodeId from) {
        return targets.take(
                zone -> overview.keepsZones(entry, from, zone),
                moves::mayReceive,
                node -> overview.mayReceive(node.id(), entry));
    }
}
