package io.kvasir.control.operation;

import io.kvasir.control.observed.GroupReport;
import io.kvasir.control.observed.NodeHealth;
import io.kvasir.control.operation.ClusterOperation.Kind;
import io.kvasir.control.operation.Ending.Outcome;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.state.MergeEntry;
import io.kvasir.control.state.PartitionEntry;
import io.kvasir.control.state.SplitEntry;
import io.kvasir.control.state.TableEntry;
import io.kvasir.control.state.TableTrait;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.ReplicaId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// A scan that derives the running operations from a cluster snapshot, except for `ReplicaChanges`.
public final class ClusterOperations {
    /// How long after a split a leaderless child still counts as part of the operation.
    private static final Duration CHILD_WATCHED = Duration.ofMinutes(5);

    private final ClusterSnapshot snapshot;
    private final Instant now;
    private final Set<ClusterOperation.Key> running;
    private final List<ClusterOperation> found = new ArrayList<>();

    private ClusterOperations(
            ClusterSnapshot snapshot, Instant now, Set<ClusterOperation.Key> running) {
        this.running = running;
        this.snapshot = snapshot;
        this.now = now;
    }

    public static List<ClusterOperation> of(ClusterSnapshot snapshot, Instant now) {
        return of(snapshot, now, Set.of());
    }

    /// @param running the operations that were running at the last scan
    static List<ClusterOperation> of(
            ClusterSnapshot snapshot, Instant now, Set<ClusterOperation.Key> running) {
        ClusterOperations operations = new ClusterOperations(snapshot, now, running);
        snapshot.state().splits().values().forEach(operations::split);
        snapshot.state()
                .merges()
                .values()
                .forEach(merge -> operations.found.add(of(snapshot, merge)));
        snapshot.state().partitions().values().forEach(operations::partition);
        for (TableEntry entry : snapshot.state().catalog().having(TableTrait.INDEXING)) {
            operations.found.addAll(BackfillProgress.operations(snapshot, entry.table(), now));
        }
        return operations.found;
    }

    /// The status of a split, from the request until the child serves.
    public static ClusterOperation of(ClusterSnapshot snapshot, SplitEntry split) {
        return new ClusterOperation(
                        Kind.SPLIT,
                        split.parent().toString(),
                        splitGoal(split.child()),
                        step(snapshot, split),
                        split.orderedAt(),
                        Optional.empty(),
                        0,
                        0,
                        created(split.child()))
                .because(split.reason());
    }

    /// The status of a merge, from the request until it ends.
    public static ClusterOperation of(ClusterSnapshot snapshot, MergeEntry merge) {
        return MergeProgress.operation(snapshot, merge);
    }

    private static String splitGoal(PartitionId child) {
        return child + " takes over a part of its keys";
    }

    static String leaderGoal(NodeId node) {
        return "node " + node + " leads";
    }

    private void split(SplitEntry split) {
        found.add(of(snapshot, split));
    }

    private static String step(ClusterSnapshot snapshot, SplitEntry split) {
        Optional<GroupReport> group = snapshot.group(split.parent());
        Optional<PartitionEntry> entry = snapshot.state().partition(split.parent());
        if (group.isEmpty() || entry.isEmpty()) {
            return "waiting for a leader of " + split.parent();
        }
        if (group.get().epoch().compareTo(split.epoch()) > 0) {
            return "is split; waiting for the partition map update";
        }
        if (!isSame(group.get().members(), entry.get().replicas())) {
            return "waiting for its membership change";
        }
        TreeSet<ReplicaId> behind = new TreeSet<>(entry.get().replicas());
        behind.removeAll(group.get().caughtUp());
        return behind.isEmpty()
                ? "node " + group.get().leader() + " will split it"
                : "waiting for " + behind + " to catch up";
    }

    private void partition(PartitionEntry entry) {
        Optional<GroupReport> group = snapshot.group(entry.id());
        if (group.isEmpty()) {
            child(entry);
            return;
        }
        Optional<NodeId> preferred =
                snapshot.wantedLeader(entry)
                        .filter(node -> snapshot.health(node) == NodeHealth.ALIVE)
                        .filter(node ->
                                group.get().caughtUp().stream()
                                        .anyMatch(each -> each.node().equals(node)));
        if (preferred.isPresent() && !preferred.get().equals(group.get().leader())) {
            found.add(
                    new ClusterOperation(
                                    Kind.LEADER,
                                    entry.id().toString(),
                                    leaderGoal(preferred.get()),
                                    "node " + group.get().leader() + " will transfer leadership",
                                    now,
                                    Optional.empty(),
                                    0,
                                    0,
                                    later -> transferred(later, entry.id(), preferred.get()))
                            .because("it is the preferred leader"));
        }
    }

    /// A split runs until its child has a leader. A child without one continues only a split that
    /// was running: it may also have lost its leader, or not yet have reported to a new control
    /// plane.
    private void child(PartitionEntry entry) {
        boolean young =
                entry.origin().isPresent()
                        && running.contains(
                                new ClusterOperation.Key(
                                        Kind.SPLIT,
                                        entry.origin().get().parent().toString(),
                                        splitGoal(entry.id())))
                        && entry.rangeSince().plus(CHILD_WATCHED).isAfter(now)
                        && snapshot.observed().group(entry.id()).isEmpty();
        if (young) {
            found.add(
                    new ClusterOperation(
                            Kind.SPLIT,
                            entry.origin().get().parent().toString(),
                            splitGoal(entry.id()),
                            entry.id() + " has yet to elect a leader",
                            entry.rangeSince(),
                            Optional.empty(),
                            0,
                            0,
                            created(entry.id())));
        }
    }

    private static Ending created(PartitionId child) {
        return later -> Outcome.doneIf(later.state().partition(child).isPresent());
    }

    private static Outcome transferred(ClusterSnapshot snapshot, PartitionId id, NodeId to) {
        Optional<NodeId> leader = snapshot.group(id).map(GroupReport::leader);
        Optional<NodeId> wanted = snapshot.state().partition(id).flatMap(snapshot::wantedLeader);
        return leader.isEmpty() && wanted.equals(Optional.of(to))
                ? Outcome.OPEN
                : Outcome.doneIf(leader.equals(Optional.of(to)));
    }

    static boolean isSame(List<ReplicaId> some, List<ReplicaId> others) {
        return some.size() == others.size() && some.containsAll(others);
    }
}
