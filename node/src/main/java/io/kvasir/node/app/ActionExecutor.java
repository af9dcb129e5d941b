package io.kvasir.node.app;

import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.Partition;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.node.assignment.Action;
import io.kvasir.node.assignment.Desired;
import io.kvasir.node.assignment.MergeCommand;
import io.kvasir.node.assignment.ReplicaPlanner;
import io.kvasir.node.assignment.SplitCommand;
import io.kvasir.node.partition.Merging;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.maintenance.Maintenance;
import io.kvasir.node.proposer.SystemCommand;
import io.kvasir.node.replica.MergeTask;
import io.kvasir.node.replica.MergeWork;
import io.kvasir.node.replica.MoveSteps;
import io.kvasir.node.replica.Replica;
import io.kvasir.node.replica.Replicas;
import java.util.ArrayList;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The executor of the reconciler's actions, in sequential rounds on one thread. Long actions run
/// in the background, one per partition, and the next round observes their results.
public final class ActionExecutor {
    private static final Logger LOG = LoggerFactory.getLogger(ActionExecutor.class);

    /// The most replicas that one round creates. Each takes tens of milliseconds on the heartbeat's
    /// thread, so many more would delay the next heartbeat.
    private static final int MADE_PER_ROUND_MAX = 16;

    private final Replicas replicas;
    private final ReplicaPlanner reconciler;
    private final LeadershipTransfers handOvers;
    private final Assignments assignments;
    private final PartitionWork work;

    /// Tracks changes of table rules. It is separate from `work`, so that a client that waits for
    /// such a change does not also wait for the partition's other long actions.
    private final PartitionWork rulesWork;

    private final Memberships memberships;
    private final Joins joins;
    private final PartitionSplitter splitter;
    private final MergeWork merges;
    private final Executor merging;
    private final Runnable finished;
    private volatile boolean leaving;

    /// @param background runs tasks that block on disk I/O
    /// @param moves notified of the steps that leaders take
    /// @param merging runs merges, which block until they finish
    /// @param finished triggers an immediate heartbeat when an action that the control plane awaits
    ///   has finished
    public ActionExecutor(
            ReplicaPlanner reconciler,
            LeadershipTransfers handOvers,
            Replicas replicas,
            Assignments assignments,
            Executor background,
            MoveSteps moves,
            MergeWork merges,
            Executor merging,
            Runnable finished) {
        this.replicas = replicas;
        this.reconciler = reconciler;
        this.handOvers = handOvers;
        this.assignments = assignments;
        this.work = new PartitionWork(replicas);
        this.rulesWork = new PartitionWork(replicas);
        this.memberships = new Memberships(replicas, assignments, work, moves);
        this.joins = new Joins(replicas, finished);
        this.splitter = new PartitionSplitter(replicas, work, background);
        this.merges = merges;
        this.merging = merging;
        this.finished = finished;
    }

    public void round(long nowNanos) {
        if (leaving) {
            return;
        }
        assignments.retired().stream()
                .filter(each -> replicas.get(each) != null)
                .forEach(replicas::remove);
        work.forgetDone();
        rulesWork.forgetDone();

        var desired = assignments.desired();
        if (desired.isPresent()) {
            desired.get().sequencedValues().forEach(splitter::prepare);
            List<Action> actions =
                    reconciler.plan(
                            desired.get(),
                            assignments.gone(),
                            assignments.ageNanos(nowNanos),
                            Reports.actual(replicas));
            carryOut(actions, nowNanos);
        }
        desired.ifPresent(this::removeStopped);
        desired.ifPresent(this::forgetOthers);
    }

    /// Prepares for shutdown by transferring every leadership, so that clients need not wait for
    /// elections. No further actions run afterwards.
    ///
    /// @return completes when every transfer has succeeded or failed
    CompletableFuture<Void> handOverAll() {
        leaving = true;
        return handOvers.all(assignments.advice());
    }

    /// Drops the state of unassigned partitions, which would otherwise accumulate.
    private void forgetOthers(SequencedMap<PartitionId, Desired> desired) {
        work.forgetOthers(desired.keySet());
        joins.forgetOthers(desired.keySet());
        splitter.forgetOthers(desired.sequencedValues());
    }

    /// Removes the replicas that failed to open, once the control plane confirms that they were
    /// replaced. A missing assignment is not enough, because the replica may hold the last copy of
    /// its data.
    private void removeStopped(SequencedMap<PartitionId, Desired> desired) {
        for (PartitionId partition : replicas.stopped()) {
            Desired wanted = desired.get(partition);
            if (wanted == null
                    ? assignments.retired().contains(partition)
                            || assignments.gone().contains(partition)
                    : wanted.released()) {
                replicas.remove(partition);
            }
        }
    }

    /// Actions that this round skips are planned again by the next.
    private void carryOut(List<Action> actions, long nowNanos) {
        Set<PartitionId> made = made(actions);
        replicas.prepare(made);
        memberships.retain(actions);
        List<Action.TransferLeadership> transfers = new ArrayList<>();
        for (Action action : actions) {
            boolean now =
                    switch (action) {
                        case Action.StartInitial(Partition partition, var _) ->
                                made.contains(partition.id());
                        case Action.Join(Partition partition) -> made.contains(partition.id());
                        case Action.Split(PartitionId partition, var _) ->
                                !memberships.isChanging(partition);
                        case Action.Merge(PartitionId partition, var _) ->
                                !memberships.isChanging(partition);
                        case Action.TransferLeadership(PartitionId partition, var _) ->
                                !memberships.isChanging(partition);
                        default -> true;
                    };
            if (now) {
                carryOut(action, transfers);
            }
        }
        handOvers.round(transfers, assignments.advice(), work, nowNanos);
    }

    /// The replicas to create in this round, limited by count and memory. Logs those that do not
    /// fit in memory.
    private Set<PartitionId> made(List<Action> actions) {
        List<PartitionId> wanted =
                actions.stream()
                        .flatMap(action ->
                                switch (action) {
                                    case Action.StartInitial(Partition partition, var _) ->
                                            Stream.of(partition);
                                    case Action.Join(Partition partition)
                                            when joins.prepare(partition) ->
                                            Stream.of(partition);
                                    default -> Stream.<Partition>empty();
                                })
                        .map(Partition::id)
                        .toList();
        int capacity = wanted.isEmpty() ? 0 : replicas.replicaCapacity();
        wanted.stream()
                .skip(capacity)
                .forEach(partition -> work.warnOnce(partition, PartitionWork.NO_CAPACITY));
        return wanted.stream()
                .limit(Math.min(capacity, MADE_PER_ROUND_MAX))
                .collect(Collectors.toSet());
    }

    private void carryOut(Action action, List<Action.TransferLeadership> transfers) {
        switch (action) {
            case Action.StartInitial(Partition partition, boolean leads) ->
                    memberships.found(partition, leads);
            case Action.Join(Partition partition) -> joins.start(partition);
            case Action.Remove(PartitionId partition) -> remove(partition);
            case Action.ChangeMembers(PartitionId partition, List<ReplicaId> members) ->
                    memberships.change(partition, members);
            case Action.TransferLeadership transfer -> transfers.add(transfer);
            case Action.Split(PartitionId partition, SplitCommand command) ->
                    splitter.begin(partition, command);
            case Action.Merge(PartitionId partition, MergeCommand command) ->
                    work.begin(partition, replica -> merge(replica, command));
            case Action.AbandonMerge(PartitionId partition, MergeCommand command) ->
                    with(partition, replica -> merges.abandon(replica, task(command)));
            case Action.Unseal(PartitionId partition, Merging.Sealed seal) ->
                    with(partition, replica -> merges.unseal(replica, seal));
            case Action.DropKeyspaces(PartitionId partition, var keyspaces) ->
                    work.begin(partition, replica -> drop(replica, keyspaces));
            case Action.SetRules(PartitionId partition, var keyspace, TableRules rules) ->
                    (isResizing(partition) ? work : rulesWork)
                            .begin(partition, replica -> setRules(replica, keyspace, rules));
        }
    }

    private boolean isResizing(PartitionId partition) {
        return assignments
                .desired()
                .map(desired -> desired.get(partition))
                .filter(wanted -> wanted.split().isPresent() || wanted.merge().isPresent())
                .isPresent();
    }

    private CompletableFuture<?> setRules(Replica replica, KeyspaceId keyspace, TableRules rules) {
        CompletableFuture<?> set =
                replica.proposer()
                        .submit(
                                SystemCommand.exclusive((state, nowMs, view) ->
                                        Maintenance.setRules(
                                                state, keyspace, rules, replicas.level())));
        // Report only if the rules were applied. Each report starts another round, so reporting a
        // failure would retry it in a loop without a pause.
        var _ =
                set.thenRun(() ->
                        replica.state()
                                .tables()
                                .rules(keyspace)
                                .filter(applied -> applied.version() >= rules.version())
                                .ifPresent(applied -> rulesApplied(replica, applied)));
        return set;
    }

    /// Reports the new rules at once. If they need a TTL backfill, this starts it ahead of the next
    /// sweep, because a client that enables TTL on a small table waits for it.
    private void rulesApplied(Replica replica, TableRules rules) {
        finished.run();
        if (rules.ttl().filter(rule -> rule.walk().isPresent()).isPresent()) {
            var _ = replicas.sweeps().backfillTtl(replica).thenRun(finished);
        }
    }

    private void remove(PartitionId partition) {
        Replica replica = replicas.get(partition);
        if (replica != null && replica.state().isSealed()) {
            merges.releasing(partition);
        }
        replicas.remove(partition);
    }

    private CompletableFuture<?> merge(Replica replica, MergeCommand command) {
        LOG.info("{} is starting to merge {}", replica.partition(), command.right().id());
        return CompletableFuture.runAsync(
                () -> {
                    if (merges.run(replica, task(command))) {
                        finished.run();
                    }
                },
                merging);
    }

    private CompletableFuture<?> drop(Replica replica, List<KeyspaceId> keyspaces) {
        CompletableFuture<?> dropped =
                replica.proposer()
                        .submit(
                                // An exclusive entry, so that later writes see that the tables are
                                // dropped.
                                SystemCommand.exclusive((state, nowMs, view) ->
                                        keyspaces.stream()
                                                .flatMap(keyspace ->
                                                        Maintenance.dropKeyspace(state, keyspace)
                                                                .stream())
                                                .toList()))
                        .thenCompose(done -> PartitionWork.propagateCommit(replica, done));
        // `finished` starts the next round, which must find this action complete. So it runs after
        // the returned future, and not as a stage of it.
        var _ = dropped.thenRun(finished);
        return dropped;
    }

    private static MergeTask task(MergeCommand command) {
        return new MergeTask(command.epoch(), command.right(), command.bytesMax());
    }

    private void with(PartitionId partition, Consumer<Replica> order) {
        Replica replica = replicas.get(partition);
        if (replica != null) {
            order.accept(replica);
        }
    }
}
