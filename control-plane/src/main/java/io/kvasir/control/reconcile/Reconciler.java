package io.kvasir.control.reconcile;

import io.kvasir.control.log.CommandLog;
import io.kvasir.control.log.CommandResult;
import io.kvasir.control.observed.SlowNodes.Outlier;
import io.kvasir.control.operation.OperationHistory;
import io.kvasir.control.operation.OperationReasons;
import io.kvasir.control.placement.Planner;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.placement.plan.PlacementLimits;
import io.kvasir.control.placement.plan.Plan;
import io.kvasir.control.placement.plan.PlannedCommand;
import io.kvasir.control.state.Command;
import io.kvasir.control.state.MinimumLevel;
import io.kvasir.control.state.Reply;
import io.kvasir.model.cluster.ClusterId;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.runtime.time.Timers;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The loop in which the control plane's leader moves the cluster towards its desired state.
///
/// Moving a replica or splitting a partition takes from seconds to hours, and the leader can fail
/// at any point of it. A leader that remembered its progress would lose that progress with its
/// memory. Instead, each round compares the state in the log with the nodes' latest heartbeats, and
/// derives the next commands from the difference.
///
/// On a follower the loop does nothing, and while a recovery is rebuilding the state it submits no
/// commands. Otherwise a round takes one snapshot, and submits commands that:
///
/// 1. record work that the heartbeats show as finished ([Confirmations]);
/// 2. repair tables whose rules no partition has ([LostRules]);
/// 3. raise the cluster level, if all servers support a higher one ([LevelUpgrade]);
/// 4. start new repairs, moves, splits and merges ([Planner]).
///
/// Invariants:
///
/// - Rounds do not overlap. The next one begins only when every command of this one has a result.
/// - No command is retried as such. If it was rejected, or its outcome is unknown, the next round
///   submits it again only if the new snapshot still calls for it.
/// - The pause between rounds is 200 ms, or four times the planning time if that is longer. Until
///   the first partitions exist, it is 25 ms.
///
/// Example: the planner requests a split of partition 4, which is at epoch 2. The partition splits,
/// and the control plane's leader crashes before it learns of that. Its successor finds the pending
/// split in the state, and epoch 3 in the heartbeat of the partition's leader. Its next round
/// submits `FinishSplit`, as the old leader would have done.
public final class Reconciler implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Reconciler.class);
    private static final Duration PERIOD = Duration.ofMillis(200);

    /// The period until the first partitions exist: a new cluster serves nothing before that.
    private static final Duration STARTUP_PERIOD = Duration.ofMillis(25);

    /// The pause between rounds as a multiple of the last planning time, so that planning uses at
    /// most a fifth of a CPU at any cluster size.
    private static final int PAUSE_FACTOR = 4;

    private static final Duration JUDGE_PERIOD = Duration.ofMillis(900);

    private final LiveCluster cluster;
    private final Supplier<PlacementLimits> limits;
    private final RandomGenerator random;
    private final CommandLog commands;
    private final InstantSource clock;
    private final Timers timers;
    private final LostRules lostRules = new LostRules();
    private final OperationReasons reasons = new OperationReasons();
    private final Runnable stop;
    private volatile Plan lastPlan = Plan.EMPTY;
    private volatile OperationHistory operations = OperationHistory.EMPTY;
    private volatile Duration planning = Duration.ZERO;
    private long judgedNanos;

    /// Starts the loop.
    public Reconciler(
            LiveCluster cluster,
            Supplier<PlacementLimits> limits,
            RandomGenerator random,
            CommandLog commands,
            InstantSource clock,
            Timers timers) {
        this.cluster = cluster;
        this.limits = limits;
        this.random = random;
        this.commands = commands;
        this.clock = clock;
        this.timers = timers;
        this.judgedNanos = cluster.nowNanos();
        this.stop = timers.start("control-reconcile", this::run);
    }

    public PlacementLimits limits() {
        return limits.get();
    }

    /// The last round's actions and rejections.
    public Plan lastPlan() {
        return lastPlan;
    }

    /// The last round's planning time; zero on a follower.
    public Duration planning() {
        return planning;
    }

    static Duration rest(Duration planning) {
        Duration due = planning.multipliedBy(PAUSE_FACTOR);
        return due.compareTo(PERIOD) > 0 ? due : PERIOD;
    }

    private void run() {
        try {
            while (true) {
                planning = Duration.ZERO;
                if (cluster.isLeading()) {
                    roundOrReport();
                } else {
                    lastPlan = Plan.EMPTY;
                    operations = operations.withoutRunning();
                }
                timers.sleep(isStarting() ? STARTUP_PERIOD : rest(planning));
            }
        } catch (InterruptedException closing) {
            LOG.debug("Reconciler stopped");
        }
    }

    private boolean isStarting() {
        return planning.multipliedBy(PAUSE_FACTOR).compareTo(PERIOD) < 0
                && cluster.snapshot().state().partitions().isEmpty();
    }

    /// A failed round is safe to skip: the next one decides from scratch.
    private void roundOrReport() throws InterruptedException {
        try {
            round();
        } catch (RuntimeException bug) {
            LOG.error("Reconciliation round failed; retrying in the next round", bug);
        }
    }

    /// The running operations, and those that have ended under this leader. They reflect every
    /// committed command, also one that no round has seen yet.
    public OperationHistory operations() {
        return operationsIn(cluster.snapshot());
    }

    private OperationHistory operationsIn(ClusterSnapshot snapshot) {
        return operations.observed(
                snapshot, limits().replicationFactor(snapshot.state()), reasons, clock.instant());
    }

    /// Logs why a command is about to be submitted, and keeps that for the operation that it
    /// begins.
    public void announce(Command command, String reason) {
        LOG.info("{}: {}", command.getClass().getSimpleName(), reason);
        LOG.debug("{}", command);
        reasons.record(command, reason, clock.instant());
    }

    private void judgeNodes() {
        if (cluster.nowNanos() - judgedNanos < JUDGE_PERIOD.toNanos()) {
            return;
        }
        judgedNanos = cluster.nowNanos();
        Map<NodeId, Outlier> before = cluster.snapshot().observed().slowNodes().slow();
        cluster.judgeNodes(limits().elastic().automaticBalance());
        Map<NodeId, Outlier> after = cluster.snapshot().observed().slowNodes().slow();
        after.forEach((node, outlier) -> {
            if (!before.containsKey(node)) {
                LOG.warn("Node {} is slow: {}", node, outlier.describe());
            }
        });
        before.keySet().stream()
                .filter(node -> !after.containsKey(node))
                .forEach(node -> LOG.info("Node {} no longer counts as slow", node));
    }

    private void round() throws InterruptedException {
        judgeNodes();
        ClusterSnapshot snapshot = cluster.snapshot();
        if (snapshot.state().isRecovering()) {
            return;
        }
        long begun = cluster.nowNanos();
        operations = operationsIn(snapshot);
        List<CompletableFuture<CommandResult>> results = new ArrayList<>();
        for (Command command : Confirmations.of(snapshot, clock.instant())) {
            if (MinimumLevel.allows(snapshot.state(), command)) {
                LOG.info("Confirmed by heartbeats: {}", command);
                results.add(commands.submit(command));
            }
        }
        for (Command.RepairRules repair : lostRules.repairs(snapshot, clock.instant())) {
            LOG.warn(
                    "No partition has the rules of table {}. Its indexes are rebuilt; its stream and"
                            + " change log lack all changes so far",
                    repair.name());
            results.add(commands.submit(repair));
        }
        LevelUpgrade level = LevelUpgrade.of(snapshot);
        if (level.to().compareTo(snapshot.state().level()) > 0) {
            LOG.info("All servers support cluster level {}", level.to());
            results.add(
                    commands.submit(new Command.RaiseLevel(level.to(), ClusterId.draw(random))));
        }
        Plan plan = Planner.plan(snapshot, limits(), random);
        planning = Duration.ofNanos(cluster.nowNanos() - begun);
        for (PlannedCommand action : plan.actions()) {
            if (!MinimumLevel.allows(snapshot.state(), action.command())) {
                continue;
            }
            announce(action.command(), action.reason());
            results.add(commands.submit(action.command()));
        }
        lastPlan = plan;
        for (CompletableFuture<CommandResult> result : results) {
            await(result);
        }
    }

    private void await(CompletableFuture<CommandResult> result) throws InterruptedException {
        switch (timers.await(result)) {
            case CommandResult.Replied(Reply.Refused(var failure)) ->
                    LOG.info("Command rejected: {}", failure.message());
            case CommandResult.Replied _ -> {}
            case CommandResult.NotLeader(String reason) ->
                    LOG.debug("Command rejected: {}", reason);
            case CommandResult.Overloaded(String reason) ->
                    LOG.info("Command rejected: {}", reason);
            case CommandResult.Unknown(String reason) ->
                    LOG.info("Command outcome unknown: {}", reason);
        }
    }

    @Override
    public void close() {
        stop.run();
    }
}
