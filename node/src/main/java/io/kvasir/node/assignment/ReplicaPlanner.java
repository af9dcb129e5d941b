package io.kvasir.node.assignment;

import io.kvasir.model.cluster.DiskPressure;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.node.partition.Merging;
import io.kvasir.node.partition.SplitManifest;
import io.kvasir.node.partition.TableRules;
import io.kvasir.replication.FollowerProgress;
import io.kvasir.replication.Member;
import io.kvasir.replication.ReplicaStatus;
import io.kvasir.replication.ReplicaStatus.Role;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A planner that compares desired with actual replica state and returns actions. Whether a step is
/// done is decided from observed state alone.
public final class ReplicaPlanner {
    /// A follower this close to the commit index has caught up.
    public static final long CAUGHT_UP_ENTRIES = 256;

    /// Each drop takes a few hundred bytes of a log entry.
    private static final int DROPS_PER_ENTRY_MAX = 1000;

    /// Several times the Raft heartbeat interval.
    static final long FOLLOWER_SILENT_NANOS_MAX = Duration.ofSeconds(3).toNanos();

    /// A replica of a merged partition that has had no leader contact for this long missed the
    /// merge while it was down.
    public static final Duration FORGOTTEN = Duration.ofMinutes(1);

    private final ReplicaId self;
    private final long forgottenNanos;

    /// @param self this node with its current storage id
    public ReplicaPlanner(ReplicaId self) {
        this(self, FORGOTTEN);
    }

    /// @param forgotten overrides `FORGOTTEN`
    public ReplicaPlanner(ReplicaId self, Duration forgotten) {
        this.self = self;
        this.forgottenNanos = forgotten.toNanos();
    }

    /// Plans with no partitions known to be merged away.
    public List<Action> plan(
            SequencedMap<PartitionId, Desired> desired,
            long desiredAgeNanos,
            SequencedMap<PartitionId, ActualReplica> replicas) {
        return plan(desired, Set.of(), desiredAgeNanos, replicas);
    }

    /// @param desired all replicas that this node should hold
    /// @param gone partitions that were merged into others
    /// @param desiredAgeNanos the age of the assignments
    /// @param replicas all replicas that this node holds
    public List<Action> plan(
            SequencedMap<PartitionId, Desired> desired,
            Set<PartitionId> gone,
            long desiredAgeNanos,
            SequencedMap<PartitionId, ActualReplica> replicas) {
        List<Action> actions = new ArrayList<>();
        Set<PartitionId> expected = new TreeSet<>(desired.keySet());
        for (Desired wanted : desired.sequencedValues()) {
            wanted.split().ifPresent(split -> expected.add(split.child()));
            ActualReplica actual = replicas.get(wanted.partition().id());
            if (!wanted.partition().replicas().contains(self) && !isLeader(actual)) {
                // The control plane also sends a partition to the node that last reported leading
                // it, even if that node should hold no replica. Another node may lead by now while
                // this one still votes, so the replica is removed only once it is released.
                if (actual != null && wanted.released()) {
                    actions.add(new Action.Remove(wanted.partition().id()));
                }
            } else if (actual == null) {
                start(wanted, replicas, actions);
            } else if (actual.status().isPresent() && actual.status().get().leadership().ready()) {
                lead(wanted, actual, actual.status().get(), actions);
            }
        }
        for (Map.Entry<PartitionId, ActualReplica> each : replicas.sequencedEntrySet()) {
            boolean isGone = gone.contains(each.getKey());
            boolean merged =
                    isGone && each.getValue().state().isSealed() && !isFollowed(each.getValue());
            if (!expected.contains(each.getKey())
                    && (merged || isOut(each.getValue(), isGone, desiredAgeNanos))) {
                actions.add(new Action.Remove(each.getKey()));
            }
        }
        return actions;
    }

    /// Whether the replica leads and has responsive followers. The leader of a merged partition is
    /// removed last, or a member that has yet to apply the seal would have no leader.
    private static boolean isFollowed(ActualReplica replicas) {
        return isLeader(replicas)
                && replicas.status().orElseThrow().followers().values().stream()
                        .anyMatch(follower -> follower.silentNanos() <= FOLLOWER_SILENT_NANOS_MAX);
    }

    private static boolean isLeader(@Nullable ActualReplica replicas) {
        return replicas != null
                && replicas.status().isPresent()
                && replicas.status().get().role() == Role.LEADER;
    }

    private void start(
            Desired wanted,
            SequencedMap<PartitionId, ActualReplica> replicas,
            List<Action> actions) {
        if (wanted.bootstrap()) {
            boolean leads = wanted.preferredLeader().filter(self.node()::equals).isPresent();
            actions.add(new Action.StartInitial(wanted.partition(), leads));
        } else if (!isCreatedByParent(wanted, replicas)) {
            actions.add(new Action.Join(wanted.partition()));
        }
    }

    /// Whether a local parent replica will create the child from its own keys. Starting the child
    /// empty instead would cost a voter, and losing two would cost the quorum.
    private static boolean isCreatedByParent(
            Desired wanted, SequencedMap<PartitionId, ActualReplica> replicas) {
        if (wanted.origin().isEmpty()) {
            return false;
        }
        ActualReplica parent = replicas.get(wanted.origin().get().parent());
        if (parent == null) {
            return false;
        }
        SplitManifest split = parent.state().splits().get(wanted.partition().id());
        return split == null
                ? parent.state().epoch().compareTo(wanted.origin().get().parentEpoch()) < 0
                : split.isPending();
    }

    /// Whether an unassigned replica is no longer a member of its group. A replica without a leader
    /// may be the group's last survivor, so it is removed only if a recent assignment says that the
    /// partition is gone. Otherwise it waits until a leader confirms its removal and the assignment
    /// releases it.
    private boolean isOut(ActualReplica replicas, boolean isGone, long desiredAgeNanos) {
        if (replicas.status().isEmpty()) {
            return true;
        }
        ReplicaStatus status = replicas.status().get();
        boolean member = status.members().stream().anyMatch(each -> each.replica().equals(self));
        return switch (status.role()) {
            // A stopped log reports no members, whether it was removed or has failed.
            case STOPPED -> isGone;
            case LEADER -> false;
            case FOLLOWER, CANDIDATE, LEARNER ->
                    !member
                            || (isGone
                                    && status.leaderContactAgeNanos() >= forgottenNanos
                                    && desiredAgeNanos < forgottenNanos / 2);
        };
    }

    private void lead(
            Desired wanted, ActualReplica replicas, ReplicaStatus status, List<Action> actions) {
        PartitionId partition = wanted.partition().id();
        // Tables outside the range are skipped. An assignment from before a split still lists them,
        // and would bring back the drop markers and rules that were pruned since.
        List<KeyspaceId> toDrop =
                wanted.droppedKeyspaces().stream()
                        .filter(replicas.state()::overlaps)
                        .filter(keyspace -> !replicas.state().isDropped(keyspace))
                        .limit(DROPS_PER_ENTRY_MAX)
                        .toList();
        if (!toDrop.isEmpty()) {
            actions.add(new Action.DropKeyspaces(partition, toDrop));
        }
        wanted.rules()
                .forEach((keyspace, rules) -> {
                    Optional<TableRules> known = replicas.state().tables().rules(keyspace);
                    if (replicas.state().overlaps(keyspace)
                            && (known.isEmpty() || known.get().version() < rules.version())) {
                        actions.add(new Action.SetRules(partition, keyspace, rules));
                    }
                });
        if (wanted.merge().isPresent()
                && wanted.merge().get().abandon()
                && wanted.merge().get().epoch().equals(replicas.state().epoch())) {
            actions.add(new Action.AbandonMerge(partition, wanted.merge().get()));
        }
        if (wanted.unseal().isPresent()
                && wanted.unseal().get().equals(replicas.state().merging().orElse(null))) {
            actions.add(new Action.Unseal(partition, wanted.unseal().get()));
        }
        List<ReplicaId> members = status.members().stream().map(Member::replica).toList();
        if (isMergeDue(wanted, replicas, members, status)) {
            actions.add(new Action.Merge(partition, wanted.merge().orElseThrow()));
            return;
        }
        List<ReplicaId> next = nextMembers(members, wanted.members(), status);
        if (next != null) {
            actions.add(new Action.ChangeMembers(partition, next));
            return;
        }
        if (isSplitDue(wanted, replicas, members, status)) {
            actions.add(new Action.Split(partition, wanted.split().orElseThrow()));
            return;
        }
        boolean leaving = !wanted.members().isEmpty() && !wanted.members().contains(self);
        ReplicaId to = transferTarget(wanted, members, status, leaving);
        if (to != null) {
            actions.add(new Action.TransferLeadership(partition, to));
        }
    }

    /// Requires all members to be caught up, because the child starts with only those that are.
    private boolean isSplitDue(
            Desired wanted, ActualReplica replicas, List<ReplicaId> members, ReplicaStatus status) {
        return wanted.split().isPresent()
                && wanted.split().get().epoch().equals(replicas.state().epoch())
                && new TreeSet<>(members).equals(new TreeSet<>(wanted.members()))
                && allCaughtUp(members, status);
    }

    /// A merge starts only if the membership is settled and all members have caught up. Once
    /// started, it resumes without waiting for any member, because the neighbour may be sealed, and
    /// serves no requests until the merge ends.
    private boolean isMergeDue(
            Desired wanted, ActualReplica replicas, List<ReplicaId> members, ReplicaStatus status) {
        return wanted.merge().isPresent()
                && !wanted.merge().get().abandon()
                && wanted.merge().get().epoch().equals(replicas.state().epoch())
                && (replicas.state().merging().orElse(null) instanceof Merging.Receiving
                        || (new TreeSet<>(members).equals(new TreeSet<>(wanted.members()))
                                && allCaughtUp(members, status)));
    }

    /// The membership one step closer to the desired one; null if no step can be taken now.
    private @Nullable List<ReplicaId> nextMembers(
            List<ReplicaId> members, List<ReplicaId> wanted, ReplicaStatus status) {
        if (wanted.isEmpty()) {
            return null;
        }
        for (ReplicaId add : wanted) {
            if (members.contains(add)) {
                continue;
            }
            // A wiped peer must never vote under its old id: remove that, then add the new one.
            ReplicaId old = sameNode(members, add.node());
            return old != null ? without(members, old) : with(members, add);
        }
        for (ReplicaId member : members) {
            if (!wanted.contains(member)
                    && !member.equals(self)
                    && isRemovable(member, wanted, status)) {
                return without(members, member);
            }
        }
        return null;
    }

    /// Whether an unwanted member may be removed now. It always may once all desired members have
    /// caught up.
    ///
    /// A silent member may go as soon as a majority of the desired members has caught up, because
    /// it enlarges the quorum without contributing to it. A responsive member does contribute, so
    /// it stays until the desired members that have caught up are a majority of the present group.
    private boolean isRemovable(ReplicaId member, List<ReplicaId> wanted, ReplicaStatus status) {
        long caughtUp =
                wanted.stream()
                        .filter(each -> each.equals(self) || isCaughtUp(each, status))
                        .count();
        FollowerProgress follower = status.followers().get(member);
        boolean silent = follower == null || follower.silentNanos() > FOLLOWER_SILENT_NANOS_MAX;
        return caughtUp == wanted.size()
                || 2 * caughtUp > (silent ? wanted.size() : status.members().size());
    }

    private static @Nullable ReplicaId sameNode(List<ReplicaId> members, NodeId node) {
        for (ReplicaId member : members) {
            if (member.node().equals(node)) {
                return member;
            }
        }
        return null;
    }

    private static List<ReplicaId> with(List<ReplicaId> members, ReplicaId added) {
        List<ReplicaId> next = new ArrayList<>(members);
        next.add(added);
        return next;
    }

    private static List<ReplicaId> without(List<ReplicaId> members, ReplicaId removed) {
        List<ReplicaId> next = new ArrayList<>(members);
        next.remove(removed);
        return next;
    }

    private boolean allCaughtUp(List<ReplicaId> replicas, ReplicaStatus status) {
        for (ReplicaId replica : replicas) {
            if (!replica.equals(self) && !isCaughtUp(replica, status)) {
                return false;
            }
        }
        return true;
    }

    /// Whether a follower has joined, is responsive, and is known to be close to the commit index.
    /// Transferring leadership to a dead follower would block all writes until the transfer times
    /// out.
    public static boolean isCaughtUp(ReplicaId replica, ReplicaStatus status) {
        FollowerProgress follower = status.followers().get(replica);
        // A follower that is low on disk space may not be sent the rest.
        long behindMax = status.disk(replica).isAtLeast(DiskPressure.LOW) ? 0 : CAUGHT_UP_ENTRIES;
        return follower != null
                && !follower.joining()
                && follower.silentNanos() <= FOLLOWER_SILENT_NANOS_MAX
                // The match index is 0 for an empty follower, and until one has answered this
                // leader.
                && follower.matchIndex() >= Math.min(1, status.commitIndex())
                && follower.matchIndex() + behindMax >= status.commitIndex();
    }

    private @Nullable ReplicaId transferTarget(
            Desired wanted, List<ReplicaId> members, ReplicaStatus status, boolean leaving) {
        NodeId preferred = wanted.preferredLeader().orElse(null);
        if (preferred != null && !preferred.equals(self.node())) {
            ReplicaId to = sameNode(members, preferred);
            if (to != null
                    && wanted.members().contains(to)
                    && isCaughtUp(to, status)
                    && !status.disk(to).isAtLeast(DiskPressure.FULL)) {
                return to;
            }
        }
        if (leaving && status.role() == Role.LEADER) {
            for (ReplicaId member : wanted.members()) {
                if (members.contains(member) && isCaughtUp(member, status)) {
                    return member;
                }
            }
        }
        return null;
    }
}
