package io.kvasir.control.observed;

import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.partition.PartitionId;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/// An immutable view of the reports that the leader has received since its election.
public final class Observed {
    /// A node whose disk has hung for this long counts as dead, so that its replicas are replaced.
    private static final long HUNG_NANOS_MAX = Duration.ofMinutes(1).toNanos();

    private final long sinceNanos;
    private final TreePMap<NodeId, NodeReport> reports;
    private final TreePMap<NodeId, ClockReading> promptClocks;
    private final TreePMap<PartitionId, GroupReport> groups;
    private final RivalLeaders rivals;
    private final ControlPlanePoll controlPlanes;
    private final SlowNodes slowNodes;
    private final TreePSet<NodeId> avoided;

    private Observed(
            long sinceNanos,
            TreePMap<NodeId, NodeReport> reports,
            TreePMap<NodeId, ClockReading> promptClocks,
            TreePMap<PartitionId, GroupReport> groups,
            RivalLeaders rivals,
            ControlPlanePoll controlPlanes,
            SlowNodes slowNodes,
            TreePSet<NodeId> avoided) {
        this.slowNodes = slowNodes;
        this.avoided = avoided;
        this.sinceNanos = sinceNanos;
        this.reports = reports;
        this.promptClocks = promptClocks;
        this.groups = groups;
        this.rivals = rivals;
        this.controlPlanes = controlPlanes;
    }

    /// An empty view.
    ///
    /// @param nowNanos the start of observation on the leader's monotonic clock
    public static Observed since(long nowNanos) {
        return new Observed(
                nowNanos,
                TreePMap.empty(),
                TreePMap.empty(),
                TreePMap.empty(),
                RivalLeaders.NONE,
                ControlPlanePoll.NONE,
                SlowNodes.NONE,
                TreePSet.empty());
    }

    public Observed with(NodeReport report) {
        NodeId node = report.node().id();
        TreePMap<PartitionId, GroupReport> changed = withoutLostLeaders(report);
        for (ReplicaReport replica : report.replicas()) {
            if (!replica.isLeader()) {
                continue;
            }
            @Nullable GroupReport known = changed.get(replica.partition());
            GroupReport reported = GroupReport.of(node, replica);
            boolean newer = known == null || reported.term() >= known.term();
            if (newer && !reported.equals(known)) {
                changed = changed.plus(replica.partition(), reported);
            }
        }
        return new Observed(
                sinceNanos,
                reports.plus(node, report),
                withPromptClock(report),
                changed,
                rivals.with(report, reports, groups),
                controlPlanes,
                slowNodes,
                isStopping(report) ? avoided.plus(node) : avoided);
    }

    private static boolean isStopping(NodeReport report) {
        return report.delays().filter(NodeDelays::stopping).isPresent();
    }

    /// This view with a new verdict on the live nodes.
    ///
    /// @param avoidsSlow whether slow nodes are avoided, or only reported
    /// @param resting the nodes in maintenance
    public Observed judged(
            long nowNanos, Duration silenceMax, boolean avoidsSlow, List<NodeId> resting) {
        List<NodeReport> alive =
                reports.values().stream()
                        .filter(each -> nowNanos - each.atNanos() <= silenceMax.toNanos())
                        .toList();
        SlowNodes verdict = slowNodes.next(alive, isRecent(nowNanos, silenceMax));
        TreePSet<NodeId> shunned = TreePSet.from(avoidsSlow ? verdict.slow().keySet() : Set.of());
        for (NodeReport report : reports.values()) {
            shunned = isStopping(report) ? shunned.plus(report.node().id()) : shunned;
        }
        return new Observed(
                sinceNanos,
                reports,
                promptClocks,
                groups,
                rivals,
                controlPlanes,
                verdict,
                shunned.plusAll(resting));
    }

    public SlowNodes slowNodes() {
        return slowNodes;
    }

    /// The nodes that are slow, stopping or in maintenance. They get no leaders, no eventual reads
    /// and, if there is a choice, no replicas.
    public Set<NodeId> avoided() {
        return avoided;
    }

    private TreePMap<NodeId, ClockReading> withPromptClock(NodeReport report) {
        NodeId node = report.node().id();
        return report(node)
                .flatMap(NodeReport::clock)
                .flatMap(before ->
                        report.clock()
                                .filter(now -> now.vouchesFor(before))
                                .map(before::confirmedBy))
                .map(confirmed -> promptClocks.plus(node, confirmed))
                .orElse(promptClocks);
    }

    public Observed withControlPlanes(ControlPlanePoll poll) {
        return new Observed(
                sinceNanos, reports, promptClocks, groups, rivals, poll, slowNodes, avoided);
    }

    /// Has no levels until the control planes have been polled.
    public ControlPlanePoll controlPlanes() {
        return controlPlanes;
    }

    /// Drops the groups that the node led and no longer reports leading.
    private TreePMap<PartitionId, GroupReport> withoutLostLeaders(NodeReport report) {
        NodeId node = report.node().id();
        TreePMap<PartitionId, GroupReport> changed = groups;
        @Nullable NodeReport before = reports.get(node);
        if (before == null) {
            return changed;
        }
        for (ReplicaReport replica : before.replicas()) {
            @Nullable GroupReport known = changed.get(replica.partition());
            boolean led = known != null && known.leader().equals(node);
            @Nullable ReplicaReport after = report.byPartition().get(replica.partition());
            if (led && (after == null || !after.isLeader())) {
                changed = changed.minus(replica.partition());
            }
        }
        return changed;
    }

    public Optional<NodeReport> report(NodeId node) {
        return Optional.ofNullable(reports.get(node));
    }

    /// The node's last clock reading that is confirmed to have arrived promptly.
    public Optional<ClockReading> promptClock(NodeId node) {
        return Optional.ofNullable(promptClocks.get(node));
    }

    public Optional<ReplicaReport> replica(NodeId node, PartitionId partition) {
        return report(node).map(report -> report.byPartition().get(partition));
    }

    public Optional<GroupReport> group(PartitionId partition) {
        return Optional.ofNullable(groups.get(partition));
    }

    /// Groups whose leader is known.
    public NavigableMap<PartitionId, GroupReport> groups() {
        return groups;
    }

    /// The partitions in which two leaders keep claiming different members.
    public SortedMap<PartitionId, RivalLeaders.Rivals> rivalLeaders(long nowNanos) {
        return rivals.lasting(reports, nowNanos);
    }

    /// Whether no group changed between the two views. O(1), because reports that change no group
    /// keep the same map instance.
    @SuppressWarnings("ReferenceEquality")
    public boolean hasSameGroups(Observed other) {
        return groups == other.groups;
    }

    /// The time since the node's last heartbeat, or since observation began if there was none.
    public long silentNanos(NodeId node, long nowNanos) {
        @Nullable NodeReport last = reports.get(node);
        return nowNanos - (last == null ? sinceNanos : lastWorkedNanos(last));
    }

    /// Returns when the node was last known to work, which is normally the time of its last
    /// heartbeat. If its disk has hung for longer than [#HUNG_NANOS_MAX], it is when the hang
    /// began. That applies only to a node that is judged slow, so not if most nodes' disks hang.
    private long lastWorkedNanos(NodeReport last) {
        long syncNanos = 1000 * last.delays().map(NodeDelays::syncMicros).orElse(0L);
        boolean hangs =
                syncNanos > HUNG_NANOS_MAX && slowNodes.slow().containsKey(last.node().id());
        return last.atNanos() - (hangs ? syncNanos : 0);
    }

    /// @param silenceMax the heartbeat timeout
    public NodeHealth health(NodeId node, long nowNanos, Duration silenceMax) {
        @Nullable NodeReport last = reports.get(node);
        if (last != null && nowNanos - lastWorkedNanos(last) <= silenceMax.toNanos()) {
            return NodeHealth.ALIVE;
        }
        return isRecent(nowNanos, silenceMax) ? NodeHealth.UNKNOWN : NodeHealth.DEAD;
    }

    /// Whether observation began so recently that a live node may not have reported yet.
    public boolean isRecent(long nowNanos, Duration silenceMax) {
        return nowNanos - sinceNanos <= silenceMax.toNanos();
    }
}
