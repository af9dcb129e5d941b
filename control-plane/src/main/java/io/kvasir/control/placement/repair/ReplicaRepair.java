package io.kvasir.control.placement.repair;

import io.kvasir.control.observed.GroupReport;
import io.kvasir.control.observed.NodeHealth;
import io.kvasir.control.placement.plan.Moves;
import io.kvasir.control.placement.plan.Overview;
import io.kvasir.control.placement.plan.Overview.PartitionView;
import io.kvasir.control.placement.plan.PlacementLimits;
import io.kvasir.control.placement.plan.Plan;
import io.kvasir.control.placement.plan.PlannedCommand;
import io.kvasir.control.placement.plan.Targets;
import io.kvasir.control.state.Command;
import io.kvasir.control.state.PartitionEntry;
import io.kvasir.model.Plural;
import io.kvasir.model.cluster.Node;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.partition.ReplicaId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The planner that replaces lost and corrupt replicas, and adds replicas to partitions that have
/// too few. Replicas on nodes that are merely silent are left to [NodeEvacuation].
///
/// A replica is *lost* if its node has come back with another storage id, that is, with an empty
/// disk. It has forgotten its log and its votes, so it must never vote again under the same
/// identity. A *corrupt* replica still has its log, and may hold entries that the others lack.
///
/// A repair takes two commands. No progress is stored: each round finds the partition in one of
/// these states.
///
/// - It has a lost replica, which is removed from the assignment.
/// - It has a corrupt replica, which is removed once the others have caught up. Its node then
///   deletes it. If the partition is also short of replicas, and a node can take one, the new one
///   is added first.
/// - It has too few replicas, and its leader reports other members than the assigned ones. The
///   planner waits for that change to finish.
/// - It has too few replicas, and the members are the assigned ones. One replica is added,
///   preferably in a zone that has none.
///
/// Invariants:
///
/// - Nothing changes in a partition that is forming, is being merged or has no ready leader.
/// - The last replica of a partition is never removed.
/// - A corrupt replica is removed only if all the others have caught up, or if sound replicas that
///   follow the leader are a majority.
///
/// Example: a partition is on nodes A, B and C, and C returns with a new disk. The planner assigns
/// the partition to A and B, and the leader removes C's old replica from the group. Once the leader
/// reports just A and B, the planner adds a third replica. That may be on C again, under its new
/// storage id.
public final class ReplicaRepair {
    private final Overview overview;
    private final PlacementLimits limits;
    private final int factor;
    private final Moves moves;
    private final Targets targets;
    private final Plan.Draft draft;

    private ReplicaRepair(
            Overview overview,
            PlacementLimits limits,
            Moves moves,
            Targets targets,
            Plan.Draft draft) {
        this.overview = overview;
        this.limits = limits;
        this.factor = limits.replicationFactor(overview.snapshot().state());
        this.moves = moves;
        this.targets = targets;
        this.draft = draft;
    }

    public static void plan(
            Overview overview,
            PlacementLimits limits,
            Moves moves,
            Targets targets,
            Plan.Draft draft) {
        ReplicaRepair repair = new ReplicaRepair(overview, limits, moves, targets, draft);
        for (PartitionView seen : overview.partitions()) {
            if (draft.isFull()) {
                return;
            }
            repair.consider(seen);
        }
    }

    private void consider(PartitionView seen) {
        PartitionEntry entry = seen.entry();
        Optional<ReplicaId> lost = firstLost(entry).or(() -> firstCorrupt(seen));
        boolean complete = entry.replicas().size() >= factor;
        if (lost.isEmpty() && complete) {
            noteSilentNodes(entry);
            return;
        }
        String subject = entry.id().toString();
        if (overview.snapshot().state().mergeOf(entry.id()).isPresent()) {
            draft.reject(subject, entry.replicas(), "it is being merged with a neighbour");
            return;
        }
        if (entry.isForming()) {
            draft.reject(subject, entry.replicas(), "the group has not formed yet");
            return;
        }
        GroupReport group = seen.group();
        if (group == null || !group.isReady()) {
            draft.reject(subject, entry.replicas(), "no live leader has reported the group");
            return;
        }
        if (lost.isPresent() && overview.isLost(lost.get())) {
            remove(entry, lost.get(), group, "the disk contents of " + lost.get() + " are gone");
        } else if (lost.isPresent()
                && (complete
                        || !group.members().contains(lost.get())
                        || !(targets.isAny(mayHold(entry)) || isVacating(entry)))) {
            removeCorrupt(entry, lost.get(), group);
        } else {
            add(entry, group);
        }
    }

    /// Whether a node still has a corrupt replica that was removed from the partition. Once it has
    /// deleted that, it can take a new replica, which should happen before the next corrupt one is
    /// removed.
    private boolean isVacating(PartitionEntry entry) {
        return overview.snapshot().aliveNodes().stream()
                .anyMatch(node ->
                        !entry.isOn(node.id())
                                && overview.isCorrupt(
                                        entry.id(), new ReplicaId(node.id(), node.storageId())));
    }

    private void noteSilentNodes(PartitionEntry entry) {
        for (ReplicaId replica : entry.replicas()) {
            if (overview.health(replica.node()) == NodeHealth.DEAD) {
                draft.reject(
                        entry.id(),
                        replica,
                        "its node is silent; the replica is kept until repair-after has passed");
            }
        }
    }

    private Optional<ReplicaId> firstLost(PartitionEntry entry) {
        for (ReplicaId replica : entry.replicas()) {
            if (overview.isLost(replica)) {
                return Optional.of(replica);
            }
        }
        return Optional.empty();
    }

    /// Returns the corrupt replica to remove first. One that still follows its leader is chosen
    /// last, because the quorum may need it.
    private Optional<ReplicaId> firstCorrupt(PartitionView seen) {
        Optional<ReplicaId> following = Optional.empty();
        for (ReplicaId replica : seen.entry().replicas()) {
            if (overview.isCorrupt(seen.id(), replica)) {
                if (seen.group() == null || !seen.group().isFollowedBy(replica)) {
                    return Optional.of(replica);
                }
                following = following.or(() -> Optional.of(replica));
            }
        }
        return following;
    }

    /// Removes a corrupt replica once all other replicas, or a majority of sound ones, have caught
    /// up. Until then it may hold entries that they lack.
    private void removeCorrupt(PartitionEntry entry, ReplicaId corrupt, GroupReport group) {
        boolean othersHaveAll =
                entry.replicas().stream()
                        .filter(replica -> !replica.equals(corrupt))
                        .allMatch(replica -> group.caughtUp().contains(replica));
        long sound =
                entry.replicas().stream()
                        .filter(each ->
                                group.isFollowedBy(each) && !overview.isCorrupt(entry.id(), each))
                        .count();
        if (othersHaveAll || 2 * sound > group.members().size()) {
            remove(entry, corrupt, group, corrupt + " is damaged");
        } else {
            draft.reject(
                    entry.id(), corrupt, "it is damaged, and the others have not caught up yet");
        }
    }

    private void remove(PartitionEntry entry, ReplicaId lost, GroupReport group, String reason) {
        List<ReplicaId> left =
                Stream.concat(
                                entry.replicas().stream().filter(replica -> !replica.equals(lost)),
                                replaced(entry, group).stream())
                        .toList();
        if (left.isEmpty()) {
            draft.reject(entry.id(), lost, "it is the only replica, and its data is lost");
            return;
        }
        draft.add(
                new PlannedCommand(
                        new Command.ChangeReplicas(
                                entry.id(), entry.replicas(), left, preferred(entry, left)),
                        reason));
    }

    /// The member that the lost replica was meant to replace, if it is still healthy and caught up.
    private Optional<ReplicaId> replaced(PartitionEntry entry, GroupReport group) {
        return group.members().stream()
                .filter(member -> !entry.isOn(member.node()) && group.isFollowedBy(member))
                .filter(member -> overview.health(member.node()) == NodeHealth.ALIVE)
                .filter(member -> !overview.isLost(member))
                .filter(member -> !overview.isCorrupt(entry.id(), member))
                .findFirst();
    }

    private Optional<NodeId> preferred(PartitionEntry entry, List<ReplicaId> left) {
        Optional<NodeId> known = entry.preferredLeader();
        boolean stays =
                known.isPresent()
                        && left.stream().anyMatch(replica -> replica.node().equals(known.get()));
        return stays ? known : Optional.of(left.getFirst().node());
    }

    private void add(PartitionEntry entry, GroupReport group) {
        if (!new TreeSet<>(group.members()).equals(new TreeSet<>(entry.replicas()))) {
            draft.reject(
                    entry.id(),
                    "a new replica",
                    "a membership change is in progress, from "
                            + group.members()
                            + " to "
                            + entry.replicas());
            return;
        }
        // Replicas that are added only because the replication factor was raised are subject to
        // `moves-max`. Otherwise all partitions would be copied at once.
        boolean grows = entry.replicas().size() >= limits.replicationFactor();
        if (grows && !moves.isAllowed()) {
            draft.reject(
                    entry.id(),
                    "a new replica",
                    "the limit of concurrent moves (moves-max) is reached");
            return;
        }
        Optional<Node> target = target(entry);
        if (target.isEmpty()) {
            draft.reject(
                    entry.id(),
                    "a new replica",
                    "no live node without a replica of it has capacity for one more");
            return;
        }
        Node node = target.get();
        List<ReplicaId> grown = new ArrayList<>(entry.replicas());
        grown.add(new ReplicaId(node.id(), node.storageId()));
        overview.given(node.id(), entry);
        if (grows) {
            moves.add(entry, node.id());
        }
        draft.add(
                new PlannedCommand(
                        new Command.ChangeReplicas(
                                entry.id(), entry.replicas(), grown, entry.preferredLeader()),
                        Plural.of(entry.replicas().size(), "replica")
                                + " of "
                                + factor
                                + "; node "
                                + node.id()
                                + " is the eligible node with the fewest replicas"));
    }

    private Optional<Node> target(PartitionEntry entry) {
        Set<String> zones = new TreeSet<>();
        entry.replicas().forEach(replica -> zones.add(overview.zone(replica.node())));
        zones.remove("");
        return targets.take(zone -> !zones.contains(zone), _ -> true, mayHold(entry));
    }

    /// The nodes that may get the new replica.
    private Predicate<Node> mayHold(PartitionEntry entry) {
        return node -> overview.mayReceive(node.id(), entry);
    }
}
