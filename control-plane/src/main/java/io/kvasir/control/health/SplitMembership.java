package io.kvasir.control.health;

import static java.util.Objects.requireNonNull;

import io.kvasir.control.observed.GroupReport;
import io.kvasir.control.observed.RivalLeaders.Rivals;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.state.PartitionEntry;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.proto.HealthReports;
import io.kvasir.proto.v1.HealthProblem;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The health problem of a Raft group whose two leaders keep claiming different members. The
/// verdict is unavailable, because neither side serves the writes that the other has acknowledged.
public final class SplitMembership {
    /// One faulty node can split thousands of partitions.
    private static final int DESCRIBED_MAX = 5;

    /// A leader's view of its group, in the ids of servers.
    ///
    /// @param following the members that replicate its log, itself included
    public record Side(String leader, SortedSet<String> members, SortedSet<String> following) {
        /// A side whose followers are not known.
        public static Side of(String leader, Collection<ReplicaId> members) {
            return new Side(leader, ids(members), new TreeSet<>(Set.of(leader)));
        }

        private static Side of(GroupReport group) {
            Side side = of(group.leader().value(), group.members());
            side.following.addAll(ids(group.caughtUp()));
            return side;
        }

        private String describe() {
            return leader + " with members " + members;
        }
    }

    private SplitMembership() {}

    static List<HealthProblem> ofPartitions(ClusterSnapshot snapshot) {
        var rivals = snapshot.observed().rivalLeaders(snapshot.nowNanos());
        List<PartitionEntry> split =
                rivals.keySet().stream()
                        .flatMap(id -> snapshot.state().partition(id).stream())
                        .toList();
        int more = split.size() - DESCRIBED_MAX;
        String rest = more > 0 ? "; " + split.size() + " partitions are split in all" : "";
        return split.stream()
                .limit(DESCRIBED_MAX)
                .map(entry -> ofPartition(entry, requireNonNull(rivals.get(entry.id())), rest))
                .toList();
    }

    /// Describes a split partition, and advises stopping the side whose members differ more from
    /// the assigned replicas. An exact match is not required, because during a move neither side
    /// may have one.
    private static HealthProblem ofPartition(PartitionEntry entry, Rivals rivals, String rest) {
        Side first = Side.of(rivals.first());
        Side second = Side.of(rivals.second());
        SortedSet<String> assigned = ids(entry.replicas());
        long lead = distance(first.members(), assigned) - distance(second.members(), assigned);
        return problem(
                "partition " + entry.id(),
                first,
                second,
                "; it is assigned to " + assigned + rest,
                lead == 0
                        ? "the side that does not have the assigned members"
                        : lead > 0 ? only(first, second) : only(second, first));
    }

    /// Describes a split of the control planes' own group. It has no assigned members to compare
    /// the sides with. But if one side's members are a subset of the other's, that side has the
    /// membership from before the group grew, and is the one to stop.
    public static HealthProblem ofControlPlanes(Side first, Side second) {
        return problem(
                "the control plane",
                first,
                second,
                "",
                second.members().containsAll(first.members())
                        ? only(first, second)
                        : first.members().containsAll(second.members())
                                ? only(second, first)
                                : "the side that does not have the intended voters");
    }

    private static HealthProblem problem(
            String group, Side first, Side second, String detail, String toStop) {
        return HealthReports.unavailable(
                "split-membership",
                "%s has two leaders, %s and %s%s"
                        .formatted(group, first.describe(), second.describe(), detail),
                "stop "
                        + toStop
                        + " now with SIGKILL (under `kvasir start`, the whole process), prevent a restart, and keep the data directory: writes that only this side acknowledged exist nowhere else; see docs/DISASTER-RECOVERY.md#split-membership");
    }

    /// Names the servers to stop in order to end `side`: its leader, and those of its followers
    /// that do not also follow `other`.
    private static String only(Side side, Side other) {
        return side.following().stream()
                .filter(id -> id.equals(side.leader()) || !other.following().contains(id))
                .collect(Collectors.joining(" and "));
    }

    /// The number of ids that are in only one of the sets.
    private static long distance(Set<String> one, Set<String> other) {
        return Stream.concat(one.stream(), other.stream())
                .filter(id -> one.contains(id) != other.contains(id))
                .count();
    }

    private static SortedSet<String> ids(Collection<ReplicaId> replicas) {
        return replicas.stream()
                .map(each -> each.node().value())
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
