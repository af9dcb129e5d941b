package io.kvasir.control.reconcile;

import io.kvasir.control.observed.GroupReport;
import io.kvasir.control.observed.NodeHealth;
import io.kvasir.control.observed.NodeReport;
import io.kvasir.control.observed.ReplicaReport;
import io.kvasir.control.observed.Seal;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.state.ClusterState;
import io.kvasir.control.state.PartitionEntry;
import io.kvasir.control.state.SplitEntry;
import io.kvasir.control.state.TableEntry;
import io.kvasir.model.cluster.Node;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.ReplicaId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;

/// A node's instructions for one partition: to hold a replica and, if it leads, how to change the
/// group. The response to a heartbeat carries them.
///
/// The cluster state says only where a partition's replicas should be. Getting there takes steps on
/// several nodes in a safe order, and any response can be lost. Assignments are therefore not
/// stored or acknowledged. They are computed for each response from the desired replicas and the
/// latest reports, and a node can follow the same assignment any number of times.
///
/// A replica passes through these stages:
///
/// - *Desired*: its node is told to hold it, and starts it. The group's leader is not yet told to
///   add it.
/// - *Running*: its node has reported it, so the leader is told to make it a member.
/// - *Leaving*: it is no longer desired, but the leader still reports it as a member.
/// - *Released*: it is neither desired nor a member, so its node may delete it.
///
/// Invariants:
///
/// - A replica is added to the group only after its node has reported it as running.
/// - The member that it replaces stays until then, unless both are on the same node, which has lost
///   its disk.
/// - The group is not changed while its members are unknown, while the health of a desired
///   replica's node is unknown, or while all desired replicas are corrupt.
///
/// Example: a partition is on nodes A, B and C, A leads it, and the planner moves C's replica to D.
/// At first, A is told to keep the members A, B and C, while D starts an empty replica. Once D has
/// reported that replica, A is told that the members are A, B and D. A adds D, which receives a
/// snapshot, and then removes C. When A reports a group without C, the replica on C is released.
///
/// @param members the group's next configuration; empty for no instruction
/// @param dropped keyspaces of deleted tables and indexes, whose items must be removed
/// @param rules tables whose rules have not reached all partitions yet
/// @param split the pending split
/// @param merge the pending merge with the right neighbour
/// @param unseal a seal to lift because its merge will not happen
/// @param released the node has left the group and may delete its replica
public record Assignment(
        PartitionEntry partition,
        Optional<NodeId> leader,
        List<ReplicaId> members,
        List<KeyspaceId> dropped,
        List<TableEntry> rules,
        Optional<SplitEntry> split,
        Optional<MergeAssignment> merge,
        Optional<Seal> unseal,
        boolean released) {
    public Assignment {
        members = List.copyOf(members);
        dropped = List.copyOf(dropped);
        rules = List.copyOf(rules);
    }

    /// All assignments of a node: the partitions that it should hold under its current storage id,
    /// and those that it still leads and must hand over. They depend only on the snapshot and are
    /// idempotent.
    public static List<Assignment> of(ClusterSnapshot snapshot, NodeReport report) {
        Node node = report.node();
        ReplicaId self = new ReplicaId(node.id(), node.storageId());
        Map<PartitionId, PartitionEntry> entries = new TreeMap<>();
        for (PartitionEntry entry : snapshot.state().partitionsOn(node.id())) {
            if (entry.replicas().contains(self)) {
                entries.put(entry.id(), entry);
            }
        }
        Set<PartitionId> released = new TreeSet<>();
        for (ReplicaReport replica : report.replicas()) {
            if (isReleased(snapshot, replica, self)) {
                released.add(replica.partition());
            }
            if (!replica.members().isEmpty() || released.contains(replica.partition())) {
                snapshot.state()
                        .partition(replica.partition())
                        .ifPresent(entry -> entries.put(entry.id(), entry));
            }
        }
        ClusterState state = snapshot.state();
        Map<PartitionId, List<KeyspaceId>> dropping =
                byPartition(
                        state,
                        state.droppingTables().stream()
                                .flatMap(table -> table.dropped().stream())
                                .toList(),
                        keyspace -> keyspace);
        Map<PartitionId, List<TableEntry>> changing =
                byPartition(state, state.changingTables(), each -> each.table().keyspace());
        List<Assignment> assignments = new ArrayList<>();
        for (PartitionEntry entry : entries.values()) {
            assignments.add(
                    new Assignment(
                            entry,
                            snapshot.group(entry.id()).map(GroupReport::leader),
                            members(snapshot, entry),
                            dropping.getOrDefault(entry.id(), List.of()),
                            // A partition that replaces one without a quorum is copied from a
                            // survivor, which may have missed any change of rules. So it gets the
                            // rules of all its tables.
                            entry.isReplacing()
                                    ? state.catalog().withRulesIn(entry.range())
                                    : changing.getOrDefault(entry.id(), List.of()),
                            snapshot.state().split(entry.id()),
                            snapshot.state()
                                    .merge(entry.id())
                                    .flatMap(merge -> MergeAssignment.of(snapshot, merge)),
                            unseal(snapshot, entry),
                            released.contains(entry.id())));
        }
        return assignments;
    }

    /// The partition's seal, if its merge never happened and never will: the partition is still in
    /// the map, while its neighbour has a later epoch or was itself merged away. A completed merge
    /// changes both in one entry, so even a stale state cannot unseal wrongly.
    private static Optional<Seal> unseal(ClusterSnapshot snapshot, PartitionEntry entry) {
        return snapshot.group(entry.id())
                .flatMap(GroupReport::seal)
                .filter(seal -> {
                    Optional<PartitionEntry> into = snapshot.state().partition(seal.into());
                    return into.isPresent()
                            ? into.get().epoch().compareTo(seal.intoEpoch()) > 0
                            : snapshot.state().isGone(seal.into());
                });
    }

    /// The members that the group's leader should aim for. Empty, which means no change, until the
    /// nodes of all desired replicas have reported. Otherwise a new control plane leader would
    /// mistake a replica that has just joined for one that is not running yet, and remove it.
    private static List<ReplicaId> members(ClusterSnapshot snapshot, PartitionEntry entry) {
        boolean mayRunUnreported =
                entry.replicas().stream()
                        .anyMatch(each -> snapshot.health(each.node()) == NodeHealth.UNKNOWN);
        // If all desired replicas are corrupt, change nothing: a member that is about to be removed
        // may hold the last sound copy.
        boolean noneIsSound =
                entry.replicas().stream().allMatch(each -> snapshot.isCorrupt(entry.id(), each));
        if (mayRunUnreported || noneIsSound) {
            return List.of();
        }
        List<ReplicaId> present =
                snapshot.group(entry.id()).map(GroupReport::members).orElse(List.of());
        // Sort new replicas on dead nodes last. A leader adds replicas in this order, and would
        // otherwise wait for the dead one forever.
        List<ReplicaId> wanted = new ArrayList<>(entry.replicas());
        wanted.sort(
                Comparator.comparing(each ->
                        !present.contains(each)
                                && snapshot.health(each.node()) == NodeHealth.DEAD));
        return members(wanted, present, replica -> runs(snapshot, entry, replica));
    }

    /// The group's next configuration. A replica is added only once its node reports it running: a
    /// leader that contacts it during startup can wait forever. Until all are running, the only
    /// members removed are the old identities of wiped nodes. The result is empty while the current
    /// configuration is unknown, since nodes that have yet to report would look like non-members.
    ///
    /// @param present the current configuration; empty if the leader has not reported it
    /// @param runs whether a replica is known to be running
    static List<ReplicaId> members(
            List<ReplicaId> wanted, List<ReplicaId> present, Predicate<ReplicaId> runs) {
        if (present.isEmpty()) {
            return List.of();
        }
        List<ReplicaId> ready =
                wanted.stream().filter(each -> present.contains(each) || runs.test(each)).toList();
        if (ready.size() == wanted.size()) {
            return wanted;
        }
        List<ReplicaId> members = new ArrayList<>(ready);
        for (ReplicaId member : present) {
            boolean replaced = wanted.stream().anyMatch(each -> each.node().equals(member.node()));
            if (!replaced) {
                members.add(member);
            }
        }
        return members;
    }

    private static boolean runs(ClusterSnapshot snapshot, PartitionEntry entry, ReplicaId replica) {
        return snapshot.observed()
                .report(replica.node())
                .filter(report -> report.node().storageId().equals(replica.storage()))
                .map(report -> report.byPartition().containsKey(entry.id()))
                .orElse(false);
    }

    /// Whether the replica is neither desired nor, according to its leader, a member. The node then
    /// gets an assignment without itself and deletes the replica.
    private static boolean isReleased(
            ClusterSnapshot snapshot, ReplicaReport replica, ReplicaId self) {
        Optional<GroupReport> group = snapshot.group(replica.partition());
        Optional<PartitionEntry> entry = snapshot.state().partition(replica.partition());
        return group.isPresent()
                && entry.isPresent()
                && !entry.get().isOn(self.node())
                && !group.get().members().isEmpty()
                && group.get().members().stream()
                        .noneMatch(member -> member.node().equals(self.node()));
    }

    private static <T> Map<PartitionId, List<T>> byPartition(
            ClusterState state, List<T> all, Function<T, KeyspaceId> keyspace) {
        Map<PartitionId, List<T>> grouped = new HashMap<>();
        for (T each : all) {
            for (PartitionEntry entry :
                    state.overlapping(GlobalKey.keyspaceRange(keyspace.apply(each)))) {
                grouped.computeIfAbsent(entry.id(), _ -> new ArrayList<>()).add(each);
            }
        }
        return grouped;
    }
}
