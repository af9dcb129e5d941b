package io.kvasir.control.placement.reason;

import io.kvasir.control.observed.NodeHealth;
import io.kvasir.control.observed.NodeReport;
import io.kvasir.control.observed.ReplicaReport;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.placement.plan.ElasticLimits;
import io.kvasir.control.placement.plan.Moves;
import io.kvasir.control.placement.plan.Overview;
import io.kvasir.control.placement.plan.Overview.PartitionView;
import io.kvasir.control.placement.plan.PlacementLimits;
import io.kvasir.control.placement.plan.Plan;
import io.kvasir.control.placement.plan.Rejection;
import io.kvasir.control.placement.plan.Targets;
import io.kvasir.control.placement.repair.ReplicaRepair;
import io.kvasir.control.placement.repair.ZoneSpread;
import io.kvasir.control.placement.split.SplitPlanner;
import io.kvasir.control.state.Departure;
import io.kvasir.control.state.PartitionEntry;
import io.kvasir.model.cluster.Node;
import io.kvasir.model.partition.ReplicaId;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SequencedSet;

/// An explanation of the planner's decisions for one partition. It is computed on demand, because a
/// plan keeps only a bounded number of rejections.
public final class PlanExplainer {
    private static final double SURPLUS_PERCENT = 5;

    private final ClusterSnapshot snapshot;
    private final PlacementLimits limits;
    private final Overview overview;
    private final PartitionView seen;
    private final SequencedSet<String> reasons = new LinkedHashSet<>();

    private PlanExplainer(ClusterSnapshot snapshot, PlacementLimits limits, PartitionEntry entry) {
        this.snapshot = snapshot;
        this.limits = limits;
        this.overview = Overview.of(snapshot, entry);
        this.seen = overview.partitions().getFirst();
    }

    /// The plan's rejections for the partition.
    public static List<String> of(Plan plan, PartitionEntry entry) {
        String subject = entry.id().toString();
        return plan.rejections().stream()
                .filter(each -> each.subject().equals(subject))
                .map(PlanExplainer::text)
                .toList();
    }

    /// The full explanation, starting with the last plan's rejections.
    public static List<String> of(
            ClusterSnapshot snapshot, PlacementLimits limits, Plan last, PartitionEntry entry) {
        PlanExplainer why = new PlanExplainer(snapshot, limits, entry);
        why.reasons.addAll(of(last, entry));
        why.replicas();
        why.zones();
        why.split(last.splitThresholdBytes());
        why.leader();
        why.balance();
        return new ArrayList<>(why.reasons);
    }

    private static String text(Rejection rejection) {
        return rejection.candidate() + ": " + rejection.reason();
    }

    private void replicas() {
        Plan.Draft draft = new Plan.Draft(1);
        Moves moves = Moves.of(overview, limits.elastic().movesMax());
        ReplicaRepair.plan(overview, limits, moves, new Targets(overview, draft), draft);
        report("repair", draft.finish());
        if (seen.isSettled()) {
            int count = seen.entry().replicas().size();
            reasons.add(
                    "repair: "
                            + (count == 1
                                    ? "its only replica is"
                                    : "all " + count + " replicas are")
                            + " present and caught up");
            return;
        }
        for (ReplicaId replica : seen.entry().replicas()) {
            if (overview.health(replica.node()) != NodeHealth.ALIVE) {
                reasons.add("repair: node " + replica.node() + " sends no heartbeats");
            } else if (seen.group() != null && !seen.group().isFollowedBy(replica)) {
                reasons.add(
                        "repair: " + replica.node() + " is receiving a snapshot or catching up");
            }
        }
    }

    private void zones() {
        Plan.Draft draft = new Plan.Draft(1);
        Moves moves = Moves.of(overview, limits.elastic().movesMax());
        ZoneSpread.plan(overview, moves, new Targets(overview, draft), draft);
        report("zones", draft.finish());
    }

    /// @param bytesMax the size threshold for a split
    private void split(long bytesMax) {
        Optional<String> change = snapshot.state().rangeChange(seen.id());
        if (change.isPresent()) {
            reasons.add("split: " + change.get());
            return;
        }
        Plan.Draft draft = new Plan.Draft(1);
        SplitPlanner.plan(overview, limits.elastic(), bytesMax, draft);
        Plan plan = draft.finish();
        if (!limits.elastic().automaticSplit()) {
            reasons.add("split: manual only, since automatic-split is off");
        }
        report("split", plan);
        if (plan.actions().isEmpty() && plan.rejections().isEmpty() && seen.leader() != null) {
            reasons.add(figures(seen.leader(), limits.elastic(), bytesMax));
        }
    }

    private String figures(ReplicaReport leader, ElasticLimits limits, long bytesMax) {
        String size =
                bytesMax == Long.MAX_VALUE
                        ? "bytes, which a split would not distribute better"
                        : String.format(Locale.ROOT, "of %,d bytes", bytesMax);
        return String.format(
                Locale.ROOT,
                "split: it holds %,d %s; it takes %.0f of %.0f read and %.0f of %.0f write"
                        + " units a second",
                leader.storedBytes(),
                size,
                seen.load().readUnits(),
                limits.splitReadUnits(),
                leader.load().writeUnits(),
                limits.splitWriteUnits());
    }

    private void leader() {
        if (seen.group() == null) {
            reasons.add("leader: no live leader has reported the group");
        } else if (seen.entry().preferredLeader().equals(Optional.of(seen.group().leader()))) {
            reasons.add("leader: node " + seen.group().leader() + " leads, as wanted");
        } else {
            seen.entry()
                    .preferredLeader()
                    .ifPresent(wanted ->
                            reasons.add(
                                    "leader: node "
                                            + wanted
                                            + " will take over"
                                            + (overview.isAvoided(wanted)
                                                    ? " once it is no longer slow or stopping"
                                                    : "")));
        }
        if (seen.leader() != null) {
            reasons.add(
                    String.format(
                            Locale.ROOT,
                            "load: the load on its leader is %.2f times the split" + " threshold%s",
                            limits.elastic().heat(seen),
                            seen.isLoadRising()
                                    ? ", and the measurement is still warming up"
                                    : ""));
        }
    }

    private void balance() {
        if (!limits.elastic().automaticBalance()) {
            reasons.add(
                    "move: replicas move only for repairs, drains and operators, since"
                            + " automatic-balance is off");
            return;
        }
        long sum = 0;
        long fullest = 0;
        int count = 0;
        for (Node node : overview.placeableNodes()) {
            long held = snapshot.observed().report(node.id()).map(PlanExplainer::held).orElse(0L);
            sum += held;
            count++;
            if (seen.entry().isOn(node.id())) {
                fullest = Math.max(fullest, held);
            }
        }
        reasons.add(
                String.format(
                        Locale.ROOT,
                        "move: the fullest of its nodes holds %,d bytes, the mean is %,d; from"
                                + " %.0f%% above the mean, replicas are moved off a node",
                        fullest,
                        count == 0 ? 0 : sum / count,
                        SURPLUS_PERCENT));
        for (Departure departure : seen.entry().departures()) {
            if (departure.isRecent(snapshot.now())) {
                reasons.add(
                        "move: rebalancing moved it off node "
                                + departure.node()
                                + " at "
                                + departure.at()
                                + " and will not move it back for "
                                + Departure.KEPT.toMinutes()
                                + " minutes");
            }
        }
    }

    private static long held(NodeReport report) {
        return report.replicas().stream().mapToLong(ReplicaReport::storedBytes).sum();
    }

    private void report(String part, Plan plan) {
        plan.actions().forEach(each -> reasons.add(part + ": is due, " + each.reason()));
        plan.rejections().forEach(each -> reasons.add(text(each)));
    }
}
