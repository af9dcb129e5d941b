package io.kvasir.control.placement;

import io.kvasir.control.placement.balance.LeaderBalance;
import io.kvasir.control.placement.balance.LeaderLoadBalance;
import io.kvasir.control.placement.balance.LeaderRelocation;
import io.kvasir.control.placement.balance.LeaderZone;
import io.kvasir.control.placement.balance.ProjectedUsage;
import io.kvasir.control.placement.balance.ReplicaBalance;
import io.kvasir.control.placement.balance.ReplicaLoadBalance;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.placement.plan.ElasticLimits;
import io.kvasir.control.placement.plan.Moves;
import io.kvasir.control.placement.plan.Overview;
import io.kvasir.control.placement.plan.PlacementLimits;
import io.kvasir.control.placement.plan.Plan;
import io.kvasir.control.placement.plan.Saturation;
import io.kvasir.control.placement.plan.Targets;
import io.kvasir.control.placement.repair.NodeEvacuation;
import io.kvasir.control.placement.repair.ReplicaRepair;
import io.kvasir.control.placement.repair.ZoneSpread;
import io.kvasir.control.placement.split.MergePlanner;
import io.kvasir.control.placement.split.SplitPlanner;
import io.kvasir.control.placement.split.SplitSize;
import java.util.random.RandomGenerator;

/// The placement planner, which turns a snapshot into a plan. It is deterministic for a given
/// snapshot and random seed.
public final class Planner {
    private Planner() {}

    public static Plan plan(
            ClusterSnapshot snapshot, PlacementLimits limits, RandomGenerator random) {
        Plan.Draft draft = new Plan.Draft(limits.actionsMax());
        Overview overview = Overview.of(snapshot);
        if (overview.partitions().isEmpty()) {
            InitialPlacement.plan(overview, limits, random, draft);
            return draft.finish();
        }
        draft.underReplicated(overview.underReplicated(limits.replicationFactor(snapshot.state())));
        Moves moves = Moves.of(overview, limits.elastic().movesMax());
        Targets targets = new Targets(overview, draft);
        ReplicaRepair.plan(overview, limits, moves, targets, draft);
        NodeEvacuation.plan(overview, limits.elastic(), moves, targets, draft);
        LeaderZone.plan(overview, draft);
        // Each of the following stages runs only if the earlier ones planned nothing, because it
        // must see the state that their actions leave.
        if (!draft.hasActions()) {
            ZoneSpread.plan(overview, moves, targets, draft);
        }
        // Do not rebalance until all nodes have reported, because one that has not would look
        // empty.
        boolean balances = limits.elastic().automaticBalance() && !overview.hasUnreportedNodes();
        ElasticLimits elastic = Saturation.of(overview, limits.elastic()).limits();
        ProjectedUsage holdings = ProjectedUsage.of(overview, elastic);
        if (!draft.hasActions() && balances) {
            ReplicaBalance.plan(overview, holdings, moves, elastic, draft);
        }
        if (!draft.hasActions() && balances) {
            ReplicaLoadBalance.plan(overview, holdings, moves, elastic, draft);
        }
        if (!draft.hasActions()) {
            LeaderBalance.plan(overview, draft);
        }
        if (!draft.hasActions() && balances) {
            LeaderRelocation.plan(overview, holdings, moves, elastic, draft);
        }
        if (!draft.hasActions() && balances) {
            LeaderLoadBalance.plan(overview, elastic, draft);
        }
        if (limits.elastic().automaticSplit()) {
            long bytesMax = SplitSize.of(overview, limits);
            draft.splitThresholdBytes(bytesMax);
            SplitPlanner.plan(overview, limits.elastic(), bytesMax, draft);
        }
        MergePlanner.plan(overview, limits, draft);
        return draft.finish();
    }
}
