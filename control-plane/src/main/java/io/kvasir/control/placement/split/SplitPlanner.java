package io.kvasir.control.placement.split;

import io.kvasir.control.observed.GroupReport;
import io.kvasir.control.observed.PartitionLoad;
import io.kvasir.control.observed.ReplicaReport;
import io.kvasir.control.placement.plan.ElasticLimits;
import io.kvasir.control.placement.plan.Overview;
import io.kvasir.control.placement.plan.Overview.PartitionView;
import io.kvasir.control.placement.plan.Plan;
import io.kvasir.control.placement.plan.PlannedCommand;
import io.kvasir.control.placement.plan.Saturation;
import io.kvasir.control.state.Command;
import io.kvasir.control.state.PartitionEntry;
import io.kvasir.control.state.SplitEntry;
import io.kvasir.model.Bytes;
import io.kvasir.model.cluster.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The planner for splits of partitions that are too large or too busy, or that warm throughput
/// calls for. Each node splits one partition at a time.
public final class SplitPlanner {
    /// After a split, the nodes recount each half's items and delete the other half's TTL records.
    /// They get one `split-settle` period for each [#SETTLED_BYTES] of a half before another large
    /// split, which would inherit the records that are not deleted yet.
    private static final long SETTLED_BYTES = SplitSize.BYTES_MIN / 4;

    private static final long SETTLE_PERIODS_MAX = 180;

    private final Overview overview;
    private final ElasticLimits limits;
    private final Plan.Draft draft;
    private final Set<NodeId> splitting = new TreeSet<>();

    /// The nodes with a replica of a large partition that is being split, or has just been.
    private final Set<NodeId> settling = new TreeSet<>();

    private final double idlestCpuLoad;
    private final Saturation saturation;
    private final long bytesMax;
    private final SplitCapacity capacity;
    private final WarmSplits warm;

    private SplitPlanner(Overview overview, ElasticLimits limits, long bytesMax, Plan.Draft draft) {
        this.overview = overview;
        this.limits = limits;
        this.draft = draft;
        this.idlestCpuLoad = overview.idlestCpuLoad();
        this.saturation = Saturation.of(overview, limits);
        this.bytesMax = bytesMax;
        this.capacity = new SplitCapacity(overview);
        this.warm = new WarmSplits(overview.snapshot(), limits);
    }

    /// @param bytesMax the size threshold for a split
    public static void plan(
            Overview overview, ElasticLimits limits, long bytesMax, Plan.Draft draft) {
        SplitPlanner planner = new SplitPlanner(overview, limits, bytesMax, draft);
        for (SplitEntry split : overview.snapshot().state().splits().values()) {
            overview.snapshot()
                    .group(split.parent())
                    .ifPresent(group -> planner.splitting.add(group.leader()));
        }
        List<PartitionView> ordered = new ArrayList<>();
        List<PartitionView> oversized = new ArrayList<>();
        for (PartitionView seen : overview.partitions()) {
            (seen.storedBytes() < bytesMax ? ordered : oversized).add(seen);
            if (planner.isSettling(seen)) {
                planner.occupy(seen.entry());
            }
        }
        oversized.sort(Comparator.comparingLong(PartitionView::storedBytes).reversed());
        ordered.addAll(oversized);
        for (PartitionView seen : ordered) {
            if (draft.isFull()) {
                return;
            }
            planner.consider(seen);
        }
    }

    private boolean isSettling(PartitionView seen) {
        long periods = Math.min(seen.storedBytes() / SETTLED_BYTES, SETTLE_PERIODS_MAX);
        return periods > 0
                && (isFresh(seen.entry(), periods)
                        || overview.snapshot().state().split(seen.entry().id()).isPresent());
    }

    private boolean isFresh(PartitionEntry entry, long periods) {
        // The timestamp comes from an earlier leader's clock, which may have been ahead.
        Duration age = Duration.between(entry.rangeSince(), overview.snapshot().now()).abs();
        return age.compareTo(limits.splitSettle().multipliedBy(periods)) < 0;
    }

    private void occupy(PartitionEntry entry) {
        entry.replicas().forEach(replica -> settling.add(replica.node()));
    }

    private void consider(PartitionView seen) {
        PartitionEntry entry = seen.entry();
        GroupReport group = seen.group();
        ReplicaReport leader = seen.leader();
        if (group == null
                || leader == null
                || entry.isForming()
                || overview.snapshot().state().rangeChange(entry.id()).isPresent()) {
            return;
        }
        boolean relieves = saturation.callsForSplit(seen, group.leader());
        Cause cause =
                warm.of(entry.id())
                        .map(split ->
                                new Cause(
                                        false,
                                        "warm throughput",
                                        split.reason(),
                                        Optional.of(split.at())))
                        .orElseGet(() -> cause(leader, seen.load(), relieves));
        if (cause == null) {
            return;
        }
        String obstacle = obstacle(seen, group, leader, cause, relieves);
        if (obstacle != null) {
            draft.reject(entry.id(), "split for its " + cause.what(), obstacle);
            return;
        }
        splitting.add(group.leader());
        capacity.take(entry);
        occupy(entry);
        draft.add(
                new PlannedCommand(
                        new Command.SplitPartition(
                                entry.id(),
                                cause.at(),
                                cause.byLoad(),
                                cause.reason(),
                                overview.snapshot().now()),
                        cause.reason()));
    }

    /// @param at the split key; empty if the partition's leader chooses it
    private record Cause(boolean byLoad, String what, String reason, Optional<Bytes> at) {
        Cause(boolean byLoad, String what, String reason) {
            this(byLoad, what, reason, Optional.empty());
        }
    }

    private @Nullable Cause cause(ReplicaReport leader, PartitionLoad load, boolean relieves) {
        if (load.writeUnits() >= limits.splitWriteUnits()) {
            return load("write", load.writeUnits(), limits.splitWriteUnits());
        }
        if (load.readUnits() >= limits.splitReadUnits()) {
            return load("read", load.readUnits(), limits.splitReadUnits());
        }
        if (relieves && leader.storedBytes() < bytesMax) {
            return new Cause(
                    true,
                    "load",
                    String.format(
                            Locale.ROOT,
                            "a node is saturated, and %.0f read and %.0f write units a second are over a quarter of what this leader can serve",
                            load.leader().readUnits(),
                            load.writeUnits()));
        }
        if (leader.storedBytes() >= bytesMax) {
            return new Cause(
                    false,
                    "size",
                    "it holds "
                            + leader.storedBytes()
                            + " bytes; the split threshold is "
                            + bytesMax);
        }
        return null;
    }

    private static Cause load(String kind, double units, double limit) {
        return new Cause(
                true,
                "load",
                String.format(
                        Locale.ROOT,
                        "it uses %.0f %s units a second; the split threshold is %.0f",
                        units,
                        kind,
                        limit));
    }

    /// Why the partition cannot be split now; null if it can.
    private @Nullable String obstacle(
            PartitionView seen,
            GroupReport group,
            ReplicaReport leader,
            Cause cause,
            boolean relieves) {
        if (cause.byLoad() && !leader.load().unsplittableReason().isEmpty()) {
            return leader.load().unsplittableReason();
        }
        if (cause.byLoad()
                && !seen.load().isSampledByLeader()
                && cause(leader, PartitionLoad.of(leader.load()), relieves) == null) {
            return "its leader serves too few of the reads to choose a split key";
        }
        // Without idle processors, a split cannot raise throughput. It would only add cost, because
        // more logs mean fewer writes per entry.
        if (cause.byLoad() && !relieves && idlestCpuLoad > Saturation.SPARE) {
            return String.format(
                    Locale.ROOT,
                    "no node has spare CPU: the idlest machine is %.0f%% busy",
                    100 * idlestCpuLoad);
        }
        if (isFresh(seen.entry(), 1)) {
            return "its range changed less than "
                    + limits.splitSettle().toSeconds()
                    + " s ago, so its statistics are stale";
        }
        if (splitting.contains(group.leader())) {
            return "node " + group.leader() + " is splitting another partition";
        }

        if (!cause.byLoad()
                && leader.storedBytes() >= SplitSize.BYTES_MIN
                && seen.entry().replicas().stream()
                        .anyMatch(each -> settling.contains(each.node()))) {
            return "one of its nodes is cleaning up after another large split";
        }
        return seen.isSettled()
                ? capacity.obstacle(seen.entry()).orElse(null)
                : "its replicas are being changed, or have not caught up";
    }
}
