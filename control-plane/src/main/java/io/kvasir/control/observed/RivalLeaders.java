package io.kvasir.control.observed;

import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.partition.PartitionId;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/// An immutable record of the partitions in which two leaders claim different members.
///
/// Raft's safety rests on any two quorums having a member in common. A replica that has returned to
/// an earlier membership breaks that: it can be elected without the others, and both sides then
/// acknowledge writes. Its term may be higher or lower than theirs, so the leader with the highest
/// term alone shows nothing unusual.
///
/// Two such claims are normal for a moment. When a replica moves away from its leader, the deposed
/// leader's last heartbeat has the old members, and its successor's has the new ones. A claim is
/// therefore *disputed* from its first heartbeat that contradicts another leader's, and the dispute
/// counts only once it is *lasting*: both leaders have sent their claims ten seconds later.
///
/// Invariants:
///
/// - A dispute ends with the node's first heartbeat that contradicts no other leader.
/// - Silence proves nothing. A claim is forgotten after five seconds without a heartbeat, so a
///   leader that has died or paused causes no lasting dispute.
/// - A heartbeat costs time in proportion to the replicas that it reports.
///
/// Example: A reports every second that it leads the members A, and from second 3 on, B reports
/// that it leads A, B and C. The dispute begins at second 3, and is lasting from second 13. Had A
/// reported itself as a follower at second 4, or nothing at all, it would have ended.
public final class RivalLeaders {
    /// Longer than a deposed leader takes to notice that it has no quorum.
    public static final Duration LASTING = Duration.ofSeconds(10);

    private static final long GAP_NANOS_MAX = LASTING.toNanos() / 2;

    static final RivalLeaders NONE = new RivalLeaders(TreePMap.empty());

    /// Two leaders of one partition, in the order of their ids.
    public record Rivals(GroupReport first, GroupReport second) {}

    private record Dispute(NodeId rival, long sinceNanos) {}

    /// The disputed claims in each node's last heartbeat.
    private final TreePMap<NodeId, TreePMap<PartitionId, Dispute>> disputes;

    private RivalLeaders(TreePMap<NodeId, TreePMap<PartitionId, Dispute>> disputes) {
        this.disputes = disputes;
    }

    /// @param reports each node's last heartbeat before this one
    /// @param groups the leaders with the highest terms before this heartbeat
    RivalLeaders with(
            NodeReport report,
            Map<NodeId, NodeReport> reports,
            Map<PartitionId, GroupReport> groups) {
        NodeId node = report.node().id();
        Map<PartitionId, Dispute> before =
                isRecent(reports.get(node), report.atNanos())
                        ? disputes.getOrDefault(node, TreePMap.empty())
                        : Map.of();
        TreePMap<PartitionId, Dispute> after = TreePMap.empty();
        for (ReplicaReport replica : report.replicas()) {
            if (!replica.isLeader()) {
                continue;
            }
            PartitionId partition = replica.partition();
            @Nullable Dispute known = before.get(partition);
            Optional<NodeId> rival =
                    candidates(node, known, groups.get(partition))
                            .filter(each -> isRecent(reports.get(each), report.atNanos()))
                            .filter(each ->
                                    rivals(partition, report, reports.get(each)).isPresent())
                            .findFirst();
            if (rival.isPresent()) {
                long sinceNanos = known == null ? report.atNanos() : known.sinceNanos();
                after = after.plus(partition, new Dispute(rival.get(), sinceNanos));
            }
        }
        return new RivalLeaders(
                after.isEmpty() ? disputes.minus(node) : disputes.plus(node, after));
    }

    /// Returns the nodes that may be this node's rival: the one from its existing dispute, and the
    /// leader with the highest term. The latter is not enough: if two leaders have equal terms, the
    /// one that reported last counts as the highest, and that may be this node.
    private static Stream<NodeId> candidates(
            NodeId node, @Nullable Dispute known, @Nullable GroupReport highest) {
        return Stream.concat(
                        Stream.ofNullable(known).map(Dispute::rival),
                        Stream.ofNullable(highest).map(GroupReport::leader))
                .filter(each -> !each.equals(node));
    }

    /// The lasting disputes, one for each partition.
    SortedMap<PartitionId, Rivals> lasting(Map<NodeId, NodeReport> reports, long nowNanos) {
        SortedMap<PartitionId, Rivals> lasting = new TreeMap<>();
        for (var ofNode : disputes.entrySet()) {
            @Nullable NodeReport own = reports.get(ofNode.getKey());
            ofNode.getValue()
                    .forEach((partition, dispute) -> {
                        @Nullable NodeReport other = reports.get(dispute.rival());
                        if (confirms(own, dispute, nowNanos)
                                && confirms(other, dispute, nowNanos)) {
                            rivals(partition, own, other)
                                    .ifPresent(rivals -> lasting.putIfAbsent(partition, rivals));
                        }
                    });
        }
        return lasting;
    }

    private static boolean confirms(@Nullable NodeReport report, Dispute dispute, long nowNanos) {
        return report != null
                && isRecent(report, nowNanos)
                && report.atNanos() - dispute.sinceNanos() >= LASTING.toNanos();
    }

    private static boolean isRecent(@Nullable NodeReport report, long nowNanos) {
        return report != null && nowNanos - report.atNanos() <= GAP_NANOS_MAX;
    }

    /// Empty unless both nodes lead the partition, with different members.
    private static Optional<Rivals> rivals(
            PartitionId partition, @Nullable NodeReport one, @Nullable NodeReport other) {
        @Nullable GroupReport a = claim(partition, one);
        @Nullable GroupReport b = claim(partition, other);
        if (a == null || b == null || Set.copyOf(a.members()).equals(Set.copyOf(b.members()))) {
            return Optional.empty();
        }
        return Optional.of(
                a.leader().compareTo(b.leader()) < 0 ? new Rivals(a, b) : new Rivals(b, a));
    }

    private static @Nullable GroupReport claim(PartitionId partition, @Nullable NodeReport report) {
        if (report == null) {
            return null;
        }
        @Nullable ReplicaReport replica = report.byPartition().get(partition);
        return replica != null && replica.isLeader() && !replica.members().isEmpty()
                ? GroupReport.of(report.node().id(), replica)
                : null;
    }
}
