package io.kvasir.control.health;

import io.kvasir.control.health.MachineSummary.Finding;
import io.kvasir.control.observed.GroupReport;
import io.kvasir.control.observed.NodeHealth;
import io.kvasir.control.observed.NodeReport;
import io.kvasir.control.observed.SlowNodes.Outlier;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.placement.plan.PlacementLimits;
import io.kvasir.control.placement.plan.ZonePolicy;
import io.kvasir.control.reconcile.LevelUpgrade;
import io.kvasir.control.state.PartitionEntry;
import io.kvasir.control.state.StreamGap;
import io.kvasir.control.state.TableEntry;
import io.kvasir.control.state.TableTrait;
import io.kvasir.model.Plural;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.cluster.Node;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.proto.HealthAdvice;
import io.kvasir.proto.HealthReports;
import io.kvasir.proto.v1.HealthProblem;
import io.kvasir.proto.v1.HealthReport;
import io.kvasir.proto.v1.MachineStatus.State;
import io.kvasir.replication.ReplicaStatus;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/// The health verdict that the command, the console and the metric share.
public final class ClusterHealth {
    /// A disk is nearly full if its free space is below both this fraction and
    /// [#DISK_FREE_BYTES_MIN], or so low that its node may be rejecting writes.
    private static final double DISK_FREE_SHARE_MIN = 0.05;

    private static final long DISK_FREE_BYTES_MIN = 5L << 30;

    /// Bounds the search for affected tables.
    private static final int PARTITIONS_SEARCHED_MAX = 100;

    private static final String CHECK_AGAIN = "check again in a few seconds";

    private final ClusterSnapshot snapshot;
    private final PlacementLimits limits;
    private final MachineSummary machines;
    private final List<HealthProblem> problems = new ArrayList<>();

    private ClusterHealth(ClusterSnapshot snapshot, PlacementLimits limits) {
        this.snapshot = snapshot;
        this.limits = limits;
        machines = new MachineSummary(snapshot);
    }

    /// @param snapshot that of the control plane's leader
    /// @param reported the problems that [OrphanedData], routers, scrubs and the poll of the
    ///   control planes find
    public static HealthReport of(
            ClusterSnapshot snapshot, PlacementLimits limits, Collection<HealthProblem> reported) {
        ClusterHealth health = new ClusterHealth(snapshot, limits);
        health.checkServers();
        snapshot.observed().slowNodes().slow().forEach(health::addSlow);
        if (snapshot.state().isRecoverable()) {
            health.problems.add(
                    HealthReports.unavailable(
                            "no-partitions",
                            "the control plane has no partitions",
                            "start "
                                    + Plural.of(limits.initialNodes(), "node")
                                    + " for a new cluster, or run `kvasir cluster recover` if the control plane has lost its state"));
        } else {
            health.checkLevel();
            health.checkPartitions();
            DamagedPartitions.problem(snapshot).ifPresent(health.problems::add);
            health.problems.addAll(SplitMembership.ofPartitions(snapshot));
        }
        health.checkRegions();
        health.checkStreams();
        health.noteHeldLevel();
        snapshot.inMaintenance().forEach(health::noteMaintenance);
        health.problems.addAll(reported);
        health.requirePoll();
        HealthReport report =
                HealthAdvice.fitted(
                        HealthReports.of(health.problems),
                        snapshot.state().registry().deployment());
        return report.hasSummary()
                ? health.machines.addTo(report, limits.replicationFactor(snapshot.state()))
                : report;
    }

    private void checkServers() {
        List<NodeId> dead = undrained(NodeHealth.DEAD);
        List<NodeId> unseen = undrained(NodeHealth.UNKNOWN);
        List<NodeId> full = nodes(this::isNearlyFull);
        List<String> silent =
                snapshot.observed().controlPlanes().levels().entrySet().stream()
                        .filter(each -> each.getValue().isEmpty())
                        .map(Map.Entry::getKey)
                        .toList();
        add(
                "node-down",
                "node",
                dead,
                "down",
                "start the node; if it is gone for good, run `kvasir node drain` and `kvasir node remove`");
        add(
                "control-plane-down",
                "control plane",
                silent,
                "down",
                "start it, with an empty data directory if its disk is lost; if it is gone for good, run `kvasir control-plane remove`");
        add(
                "disk-full",
                "node",
                full,
                "with a nearly full disk",
                "delete data, enlarge the disk or add nodes; a partition rejects writes unless most of its replicas have free space");
        add(
                "starting",
                "node",
                unseen,
                "not yet seen by the control plane's new leader",
                CHECK_AGAIN);
        machines.record(Finding.DOWN, dead, "");
        machines.record(Finding.DOWN, deadMembers(), "");
        machines.record(Finding.CONTROL_PLANE_DOWN, silent, "");
        machines.record(Finding.DISK_FULL, full, "");
        machines.record(Finding.UNSEEN, unseen, "");
    }

    /// All nodes can report to a new leader before its first poll of the control planes. Until then
    /// it does not know that its predecessor is down, so it must not call the cluster healthy.
    private void requirePoll() {
        if (snapshot.observed().controlPlanes().levels().isEmpty()
                && HealthReports.of(problems).getVerdict() == HealthReport.Verdict.HEALTHY) {
            String reason = "the control plane's new leader has not yet polled the control planes";
            problems.add(HealthReports.degraded("starting", reason, CHECK_AGAIN));
        }
    }

    private List<NodeId> undrained(NodeHealth health) {
        return nodes(node -> snapshot.health(node.id()) == health && !isDrained(node.id()));
    }

    /// Unlike a separate node, a member is missed even if it is drained or has never registered.
    private List<NodeId> deadMembers() {
        return snapshot.state().registry().machines().stream()
                .filter(each -> each.getState() != State.REMOVED)
                .map(each -> new NodeId(each.getId()))
                .filter(node -> snapshot.health(node) == NodeHealth.DEAD)
                .toList();
    }

    private void addSlow(NodeId node, Outlier outlier) {
        machines.record(Finding.SLOW, List.of(node), ": " + outlier.describe());
        add(
                "node-slow",
                "node",
                List.of(node),
                "slow: " + outlier.describe(),
                "check the node's machine, or drain it; "
                        + (snapshot.observed().avoided().contains(node)
                                ? "requests avoid it until it has been well for a while"
                                : "requests still use it, since automatic-balance is off"));
    }

    private boolean isDrained(NodeId node) {
        return snapshot.state().draining().contains(node) && snapshot.state().replicasOn(node) == 0;
    }

    private boolean isNearlyFull(Node node) {
        return snapshot.health(node.id()) == NodeHealth.ALIVE
                && snapshot.observed()
                        .report(node.id())
                        .map(NodeReport::capacity)
                        .filter(disk ->
                                (disk.diskFreeShare() < DISK_FREE_SHARE_MIN
                                                && disk.diskFreeBytes() < DISK_FREE_BYTES_MIN)
                                        || disk.diskFreeBytes() < disk.resumeBytes())
                        .isPresent();
    }

    private void checkPartitions() {
        List<PartitionEntry> leaderless = new ArrayList<>();
        List<PartitionId> unreported = new ArrayList<>();
        List<PartitionId> underReplicated = new ArrayList<>();
        for (PartitionEntry entry : snapshot.state().partitions().values()) {
            Optional<GroupReport> group =
                    snapshot.group(entry.id()).filter(each -> !each.members().isEmpty());
            if (group.isPresent()) {
                long sound =
                        group.get().caughtUp().stream()
                                .filter(each -> !snapshot.isCorrupt(entry.id(), each))
                                .count();
                if (sound < limits.replicationFactor(snapshot.state())) {
                    underReplicated.add(entry.id());
                }
            } else if (entry.replicas().stream().anyMatch(each -> mayHaveLeader(entry, each))) {
                unreported.add(entry.id());
            } else {
                leaderless.add(entry);
            }
        }
        if (!leaderless.isEmpty()) {
            problems.add(
                    HealthReports.noLeader(
                            leaderless.stream().map(PartitionEntry::id).toList(),
                            leaderless.stream()
                                    .limit(PARTITIONS_SEARCHED_MAX)
                                    .flatMap(each ->
                                            snapshot.state().tablesIn(each.range()).stream())
                                    .distinct()
                                    .toList()));
        }
        add(
                "leader-unreported",
                "partition",
                unreported,
                "with a leader that has not reported",
                "check again in a few seconds, then check the nodes' connections to the control plane");
        add(
                "under-replicated",
                "partition",
                underReplicated,
                "under-replicated, with fewer than "
                        + limits.replicationFactor(snapshot.state())
                        + " caught-up replicas",
                snapshot.placeableNodes().size() < limits.replicationFactor(snapshot.state())
                        ? "start or add a node, and stop no other"
                        : "stop no other node until the repair ends; `kvasir operations` shows its progress");
    }

    /// Whether a replica may have a leader that the control plane does not know of. A leader that
    /// is cut off from the control plane sends no heartbeats but still serves clients, and its
    /// followers still report that they follow it.
    private boolean mayHaveLeader(PartitionEntry entry, ReplicaId replica) {
        return switch (snapshot.health(replica.node())) {
            case UNKNOWN -> true;
            case DEAD -> false;
            case ALIVE ->
                    snapshot.observed()
                            .replica(replica.node(), entry.id())
                            .filter(report -> report.role() == ReplicaStatus.Role.FOLLOWER)
                            .isPresent();
        };
    }

    private void checkRegions() {
        ZonePolicy zones = snapshot.zones();
        if (!zones.isStretched()) {
            return;
        }
        add(
                "region-down",
                "region",
                zones.regions().stream()
                        .filter(region ->
                                nodes(node ->
                                                node.zone().equals(region)
                                                        && snapshot.health(node.id())
                                                                != NodeHealth.DEAD)
                                        .isEmpty())
                        .toList(),
                "without a running node",
                "start nodes with that zone; other regions do not take over its replicas");
        add(
                "outside-regions",
                "node",
                nodes(node -> !zones.admits(node) && !isDrained(node.id())),
                "in none of the regions " + zones.regions(),
                "correct the node's setting zone, or drain it");
        add(
                "shared-region",
                "partition",
                snapshot.state().partitions().values().stream()
                        .filter(this::sharesRegion)
                        .map(PartitionEntry::id)
                        .toList(),
                "with two replicas in one region",
                "give every region enough nodes; the replicas then move by themselves");
    }

    private void checkStreams() {
        add(
                "stream-gap",
                "table",
                snapshot.state().catalog().having(TableTrait.STREAM_GAP).stream()
                        .map(TableEntry::table)
                        .flatMap(table ->
                                StreamGap.end(table).stream()
                                        .map(end -> table.name() + " (until " + end + ")"))
                        .toList(),
                "with a gap in the stream, which recorded no changes",
                "give its consumers the current items from a scan; then disable the stream and enable it again, or remove its tag "
                        + StreamGap.TAG);
    }

    private void checkLevel() {
        Level level = snapshot.state().level();
        if (!level.has(Level.MINIMUM)) {
            List<String> blockers = LevelUpgrade.ignoringHold(snapshot).waitsFor();
            problems.add(
                    HealthReports.unavailable(
                            "level-too-low",
                            "the cluster serves no requests until it rises from level %s to %s%s"
                                    .formatted(
                                            level,
                                            Level.MINIMUM,
                                            blockers.isEmpty()
                                                    ? ""
                                                    : ": " + String.join(", ", blockers)),
                            "start those servers with this release, with an empty data directory if a disk is lost; or remove them with `kvasir control-plane remove`, or `kvasir node drain` and `kvasir node remove`"));
        }
    }

    /// Reports that the cluster level is held. This does not change the verdict, because an
    /// operator may hold the level for days.
    private void noteHeldLevel() {
        if (!snapshot.levelHolders().isEmpty() && snapshot.state().level().has(Level.MINIMUM)) {
            String holders = HealthReports.named("control plane", snapshot.levelHolders());
            String reason = "the level is held at " + snapshot.state().level() + " by " + holders;
            String next = "run `kvasir cluster finalize-upgrade`, or roll back";
            notice("level-held", reason, next);
        }
    }

    private void noteMaintenance(NodeId node) {
        Instant end = snapshot.maintenanceEnd(node).orElseThrow();
        machines.record(Finding.MAINTENANCE, List.of(node), " until " + end);
        notice(
                "node-maintenance",
                "node " + node + " is in maintenance until " + end,
                "run `kvasir node end-maintenance " + node + "` when it is back");
    }

    private void notice(String code, String reason, String nextStep) {
        HealthProblem problem = HealthReports.degraded(code, reason, nextStep);
        problems.add(problem.toBuilder().setVerdict(HealthReport.Verdict.HEALTHY).build());
    }

    private boolean sharesRegion(PartitionEntry entry) {
        return entry.replicas().stream()
                        .map(each -> snapshot.state().node(each.node()).map(Node::zone))
                        .distinct()
                        .count()
                < entry.replicas().size();
    }

    private List<NodeId> nodes(Predicate<Node> condition) {
        return snapshot.state().nodes().values().stream().filter(condition).map(Node::id).toList();
    }

    private void add(String code, String noun, List<?> subjects, String finding, String nextStep) {
        if (!subjects.isEmpty()) {
            problems.add(
                    HealthReports.degraded(
                            code, HealthReports.named(noun, subjects) + " " + finding, nextStep));
        }
    }
}
