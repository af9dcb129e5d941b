package io.kvasir.node.proposer;

import io.kvasir.model.Bytes;
import io.kvasir.model.cluster.Level;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.bulk.Tombstones;
import io.kvasir.node.partition.command.Command;
import io.kvasir.node.partition.command.CommandOutcome;
import io.kvasir.node.partition.command.LoadCommand;
import io.kvasir.node.partition.command.WriteCommand;
import io.kvasir.node.partition.command.WriteOutcome;
import io.kvasir.node.partition.evaluation.Commands;
import io.kvasir.node.partition.evaluation.ItemChanges;
import io.kvasir.node.partition.evaluation.LockQueue;
import io.kvasir.node.partition.format.HybridTime;
import io.kvasir.node.partition.log.Deletions;
import io.kvasir.node.partition.log.Entry;
import io.kvasir.node.partition.log.EntryBuilder;
import io.kvasir.node.proposer.EntryChain.Evaluated;
import io.kvasir.node.proposer.EntryChain.InFlight;
import io.kvasir.node.proposer.Submission.Operation;
import io.kvasir.node.queue.FairQueue;
import io.kvasir.node.store.CorruptionException;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.StoreClosedException;
import io.kvasir.replication.AppendResult;
import io.kvasir.replication.Leadership;
import io.kvasir.replication.Outcome;
import io.kvasir.replication.ReplicatedLog;
import io.kvasir.replication.log.Burst;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The single writer of a partition's leader. It drains the queued operations, evaluates them in
/// order against the store and its own in-flight results, and proposes them as one log entry (group
/// commit). While an entry is in flight, operations accumulate for the next, so batches grow with
/// the load. The next entry is pipelined if the one in flight has few operations or is full.
///
/// Operations wait in a [FairQueue], so tables take turns and each keeps its order. System commands
/// go before all of them.
///
/// The fields after `leading` belong to the thread that runs the loop; `scheduled` admits only one
/// at a time.
public final class Proposer {
    static final int ENTRIES_IN_FLIGHT_MAX = 2;

    /// With so few operations in flight, there is no load to batch. Waiting anyway makes entries
    /// only 10% fuller, which gains nothing.
    private static final int FEW_OPERATIONS = 4;

    static final int OPERATIONS_PER_ENTRY_MAX = 512;
    static final int OPERATIONS_WAITING_MAX = 8192;
    static final int EVALUATIONS_MAX = 4;
    static final int ENTRY_BYTES_MAX = 1 << 20;

    /// The limit for an entry with a single operation, whose change records may hold old and new
    /// images.
    static final int LARGE_ENTRY_BYTES_MAX = 4 << 20;

    private static final int LOG_OVERHEAD_BYTES = 4096;
    private static final int ROUNDS_PER_TURN_MAX = 8;
    private static final Duration LOCK_TIMER = Duration.ofMillis(50);

    private final ReplicatedLog log;
    private final LedPartition partition;
    private final Executor pool;
    private final ProposerClock clock;
    private final LeaderClock leaderClock;
    private final ProposerMetrics metrics;
    private final Supplier<Level> level;
    private final ItemSizeCache sizes;
    private final OperationEvaluator evaluator;

    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final FairQueue<Operation> arrivals =
            new FairQueue<>(OPERATIONS_WAITING_MAX, operation -> operation.keyspace);
    private final Queue<SystemCommand.Pending> systemArrivals = new ConcurrentLinkedQueue<>();
    private final Queue<Event> events = new ConcurrentLinkedQueue<>();
    private final IndexBacklogs indexBacklogs = new IndexBacklogs();
    private volatile boolean leading;

    /// Operations that have left `arrivals`: those to evaluate again, and the one that is next.
    private final Deque<Operation> first = new ArrayDeque<>();

    private final LockQueue<Operation> lockQueue = new LockQueue<>();
    private boolean lockTimerRuns;
    private @Nullable EntryChain chain;
    private long numbersTerm;
    private long lastNumber;
    private long hybridTime;

    /// A message to the loop from another thread.
    private sealed interface Event {
        record LeadershipChanged(Leadership leadership) implements Event {}

        record Resolved(InFlight inFlight, AppendResult result) implements Event {}

        record LockTimer() implements Event {}
    }

    /// @param level supplies the cluster feature version
    /// @param sizes shared by all proposers of the node
    public Proposer(
            ReplicatedLog log,
            LedPartition partition,
            Executor pool,
            ProposerClock clock,
            ProposerMetrics metrics,
            Supplier<Level> level,
            ItemSizeCache sizes) {
        this.log = log;
        this.partition = partition;
        this.pool = pool;
        this.clock = clock;
        this.leaderClock = new LeaderClock(clock);
        this.metrics = metrics;
        this.level = level;
        this.sizes = sizes;
        this.evaluator = new OperationEvaluator(clock, leaderClock, metrics);
    }

    /// @param deadlineNanos on the monotonic clock; operations not evaluated by then are dropped
    /// @return completes with one outcome per command, never exceptionally
    public CompletableFuture<WriteReply> submit(List<WriteCommand> commands, long deadlineNanos) {
        return submit(commands, deadlineNanos, null);
    }

    /// @param wait null to reject writes to locked items at once
    public CompletableFuture<WriteReply> submit(
            List<WriteCommand> commands, long deadlineNanos, @Nullable LockWait wait) {
        return submitted(commands, deadlineNanos, wait)
                .thenApply(reply ->
                        new WriteReply(
                                reply.outcomes().stream().map(WriteOutcome.class::cast).toList(),
                                reply.appliedIndex()));
    }

    /// @return completes with the step's outcome, never exceptionally
    public CompletableFuture<StepReply> submit(Command step, long deadlineNanos) {
        return submit(step, deadlineNanos, null);
    }

    /// @param wait null to reject actions on locked items at once
    public CompletableFuture<StepReply> submit(
            Command step, long deadlineNanos, @Nullable LockWait wait) {
        return submitted(List.of(step), deadlineNanos, wait)
                .thenApply(
                        reply -> new StepReply(reply.outcomes().getFirst(), reply.appliedIndex()));
    }

    /// @return completes with one outcome per command, never exceptionally
    public CompletableFuture<List<CommandOutcome>> load(
            List<LoadCommand> commands, long deadlineNanos, @Nullable LockWait wait) {
        return submitted(commands, deadlineNanos, wait)
                .thenApply(
                        reply -> reply.outcomes().stream().map(WriteFailures::ofConflict).toList());
    }

    private CompletableFuture<Submission.Reply> submitted(
            List<? extends Command> commands, long deadlineNanos, @Nullable LockWait wait) {
        Submission submission = new Submission(commands, deadlineNanos, wait);
        if (!acceptsCommands()) {
            WriteOutcome failure =
                    leading
                            ? WriteFailures.rejected(
                                    "the node has just started and is waiting for the cluster time")
                            : WriteFailures.notLeader();
            submission.operations().forEach(operation -> operation.answer(failure));
            return submission.reply();
        }
        List<Operation> admitted = indexBacklogs.admitted(submission.operations());
        List<Operation> rejected = arrivals.addAll(admitted);
        schedule();
        if (!rejected.isEmpty()) {
            metrics.rejectedFull.increment(rejected.size());
            rejected.forEach(each -> each.answer(WriteFailures.queueFull(each.keyspace)));
        }
        return submission.reply();
    }

    /// @return completes with whether the command took effect, never exceptionally
    public CompletableFuture<Boolean> submit(SystemCommand command) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        if (acceptsCommands()) {
            systemArrivals.add(new SystemCommand.Pending(command, done));
            schedule();
        } else {
            done.complete(false);
        }
        return done;
    }

    /// Whether the replica leads and its node has the cluster time. Until then, a command would
    /// take its version from the machine's clock, and a version in the future is permanent.
    public boolean acceptsCommands() {
        return leading && clock.isSet().getAsBoolean();
    }

    public void onLeadership(Leadership leadership) {
        events.add(new Event.LeadershipChanged(leadership));
        schedule();
    }

    /// Returns the clock that timestamps tokens, locks and transaction records.
    public LeaderClock clock() {
        return leaderClock;
    }

    /// Returns the cluster time that dates versions, in milliseconds since 1970.
    public long wallMillis() {
        return clock.wallMillis().getAsLong();
    }

    /// Returns the time for TTL, in seconds since 1970, or 0 if unknown.
    public long expirySeconds() {
        return clock.expirySeconds().getAsLong();
    }

    /// Returns the indexes that are throttling writes.
    public IndexBacklogs indexBacklogs() {
        return indexBacklogs;
    }

    public int waiting() {
        return arrivals.size();
    }

    private void schedule() {
        if (scheduled.compareAndSet(false, true)) {
            pool.execute(() -> run(this::turns));
        }
    }

    private void run(Runnable work) {
        try {
            work.run();
        } catch (RuntimeException | Error e) {
            partition.fail(e);
        } finally {
            scheduled.set(false);
            if (!events.isEmpty() || canPropose()) {
                schedule();
            }
        }
    }

    private void turns() {
        for (int round = 0; round < ROUNDS_PER_TURN_MAX && turn(); round++) {}
    }

    /// @return whether more work may be ready immediately
    private boolean turn() {
        for (Event event = events.poll(); event != null; event = events.poll()) {
            switch (event) {
                case Event.LeadershipChanged(Leadership leadership) -> onChanged(leadership);
                case Event.Resolved(InFlight inFlight, AppendResult result) ->
                        onResolved(inFlight, result);
                case Event.LockTimer _ -> {
                    lockTimerRuns = false;
                    evaluateNext(lockQueue.expiredAt(clock.nanos().getAsLong()));
                    startLockTimer();
                }
            }
        }
        if (!leading) {
            answerAllWaiting();
            return false;
        }
        if (!canPropose()) {
            return false;
        }
        try {
            propose();
        } catch (CorruptionException e) {
            partition.quarantine(e);
            stopLeading();
        } catch (StoreClosedException e) {
            stopLeading();
        }
        return true;
    }

    private void startLockTimer() {
        if (!lockTimerRuns && !lockQueue.isEmpty()) {
            lockTimerRuns = true;
            clock.timers()
                    .schedule(
                            LOCK_TIMER,
                            () -> {
                                events.add(new Event.LockTimer());
                                schedule();
                            });
        }
    }

    private void evaluateNext(List<Operation> operations) {
        for (int i = operations.size() - 1; i >= 0; i--) {
            first.addFirst(operations.get(i));
        }
    }

    private boolean canPropose() {
        EntryChain current = chain;
        boolean work = !first.isEmpty() || !arrivals.isEmpty() || !systemArrivals.isEmpty();
        if (!leading || current == null) {
            return work;
        }
        return work
                && !current.broken
                && !current.fenced
                && (current.inFlight == 0 || !isFenceNext())
                && (current.inFlight == 0
                        || (current.mayFollow && current.inFlight < ENTRIES_IN_FLIGHT_MAX));
    }

    /// A fence changes the partition's metadata, so it is evaluated only after all earlier entries
    /// have resolved.
    private boolean isFenceNext() {
        SystemCommand.Pending next = systemArrivals.peek();
        return next != null && next.command().isFence();
    }

    private void onChanged(Leadership leadership) {
        if (!leadership.ready()) {
            stopLeading();
        } else if (!leading || chain == null || chain.term != leadership.term()) {
            if (numbersTerm != leadership.term()) {
                numbersTerm = leadership.term();
                lastNumber = 0;
            }
            leaderClock.start();
            begin(leadership.term());
            leading = true;
        }
    }

    /// Starts a new chain from the applied state.
    private void begin(long term) {
        evaluateNext(lockQueue.drain());
        PartitionState state = partition.state();
        chain = new EntryChain(partition, sizes, term, state.numberWithin(term));
        lastNumber = Math.max(lastNumber, state.numberWithin(term));
        hybridTime = Math.max(hybridTime, state.hybridTime());
    }

    private void stopLeading() {
        leading = false;
        leaderClock.stop();
        EntryChain old = chain;
        chain = null;
        if (old != null) {
            old.retries.values().forEach(operations -> operations.forEach(this::answerNotLeader));
            old.retries.clear();
        }
        answerAllWaiting();
    }

    private void answerAllWaiting() {
        evaluateNext(lockQueue.drain());
        for (Operation next = poll(); next != null; next = poll()) {
            next.answer(WriteFailures.notLeader());
        }
        for (var next = systemArrivals.poll(); next != null; next = systemArrivals.poll()) {
            next.done().complete(false);
        }
    }

    private void answerNotLeader(Operation operation) {
        operation.answer(WriteFailures.notLeader());
    }

    private @Nullable Operation poll() {
        return first.isEmpty() ? arrivals.poll() : first.poll();
    }

    /// Takes the operation out of `arrivals`, where another thread could still displace it.
    private @Nullable Operation peek() {
        Operation next = poll();
        if (next != null) {
            first.addFirst(next);
        }
        return next;
    }

    private void propose() {
        EntryChain current = chain;
        if (current == null) {
            return;
        }
        PartitionState state = partition.state();
        EntryBuilder builder = builder();
        List<Evaluated> evaluated = new ArrayList<>();
        SystemCommand.Pending system = systemArrivals.poll();
        try {
            boolean something =
                    system == null
                            ? evaluateWaiting(current, state, builder, evaluated)
                            : evaluate(system, current, state, builder);
            if (!something) {
                return;
            }
            builder.addLast(current.counts(lastNumber + 1, state, system != null));
        } catch (RuntimeException e) {
            evaluated.forEach(each -> answerNotLeader(each.operation()));
            if (system != null) {
                system.done().complete(false);
            }
            throw e;
        }
        Entry entry =
                new Entry(
                        current.term,
                        lastNumber + 1,
                        current.last,
                        state.epoch(),
                        hybridTime,
                        builder.mutations());
        append(new InFlight(current, entry, evaluated, system, clock.nanos().getAsLong()));
    }

    /// Allows large entries only once all replicas can read them.
    private EntryBuilder builder() {
        int max = Math.min(ENTRY_BYTES_MAX - LOG_OVERHEAD_BYTES, log.entryBytesMax());
        return new EntryBuilder(
                max,
                level.get().has(Level.STREAMS)
                        ? Math.min(LARGE_ENTRY_BYTES_MAX, log.entryBytesMax())
                        : max);
    }

    private boolean evaluate(
            SystemCommand.Pending system,
            EntryChain current,
            PartitionState state,
            EntryBuilder builder) {
        if (state.isSealed() && !system.command().isForSealed()) {
            system.done().complete(false);
            return false;
        }
        hybridTime = Math.max(hybridTime, system.command().hybridTimeMin());
        PartitionState seen = state;
        if (system.command().isFence()) {
            // A fence gets its own version, from which its change applies.
            hybridTime = HybridTime.next(hybridTime, clock.wallMillis().getAsLong());
            seen = state.asOf(hybridTime);
        }
        Function<Bytes, @Nullable Bytes> all = current.view(state);
        List<Mutation> mutations = system.command().evaluate(seen, leaderClock.nowMs(), all);
        if (system.command().expiresItems()) {
            hybridTime = HybridTime.next(hybridTime, clock.wallMillis().getAsLong());
            mutations = Deletions.dated(mutations, hybridTime);
            mutations =
                    ItemChanges.withChangeRecords(state.tables(), hybridTime, true, mutations, all);
            mutations = Tombstones.atLevel(level.get(), mutations);
        }
        if (mutations.isEmpty()
                || !builder.tryAdd(mutations, current.countsBytesMax(state, mutations))) {
            system.done().complete(mutations.isEmpty());
            return false;
        }
        current.add(lastNumber + 1, state, mutations);
        if (system.command().isFence()) {
            current.fence();
            // After a split or a seal, locks are released in another partition.
            evaluateNext(lockQueue.drain());
        }
        return true;
    }

    /// @return whether any operation was evaluated
    private boolean evaluateWaiting(
            EntryChain current,
            PartitionState state,
            EntryBuilder builder,
            List<Evaluated> evaluated) {
        for (Operation next = peek();
                next != null
                        && evaluated.size() < OPERATIONS_PER_ENTRY_MAX
                        && !current.hasManyTables();
                next = peek()) {
            // Read the clock for each operation: with a slow disk, some arrived after this loop
            // began.
            long wallMs = clock.wallMillis().getAsLong();
            long nowNanos = clock.nanos().getAsLong();
            List<Operation> woken = List.of();
            WriteOutcome early = evaluator.rejection(next, state, nowNanos, wallMs);
            if (early == null) {
                long version = HybridTime.next(hybridTime, next.command.observedVersion(), wallMs);
                Commands.Result evaluation =
                        evaluator.evaluate(
                                next.command,
                                version,
                                state,
                                current.overlay.mayLock(),
                                current.view(state));
                List<Mutation> mutations = Tombstones.atLevel(level.get(), evaluation.mutations());
                int bytesBefore = builder.bytes();
                if (next.waitsIn(lockQueue, evaluation, nowNanos)) {
                    startLockTimer();
                } else if (builder.tryAdd(mutations, current.countsBytesMax(state, mutations))) {
                    woken = lockQueue.releasedBy(mutations);
                    arrivals.charge(next, builder.bytes() - bytesBefore);
                    hybridTime = version;
                    current.add(lastNumber + 1, state, mutations);
                    evaluated.add(new Evaluated(next, evaluation.outcome(), !mutations.isEmpty()));
                } else if (evaluated.isEmpty()) {
                    early = WriteFailures.tooLargeForAnEntry(builder.bytesOfOneMax());
                } else {
                    current.full = true;
                    return true;
                }
            }
            poll();
            evaluateNext(woken);
            if (early != null) {
                next.answer(early);
            }
        }
        current.full = evaluated.size() == OPERATIONS_PER_ENTRY_MAX || current.hasManyTables();
        return !evaluated.isEmpty();
    }

    private void append(InFlight inFlight) {
        EntryChain current = inFlight.chain();
        lastNumber = inFlight.entry().number();
        current.last = lastNumber;
        current.inFlight++;
        current.mayFollow = current.full || inFlight.operations().size() <= FEW_OPERATIONS;
        byte[] bytes = inFlight.entry().encode(level.get());
        metrics.batchOperations.record(inFlight.operations().size());
        metrics.entryBytes.record(bytes.length);
        var _ =
                CommitSpans.append(log, partition.state().partition(), inFlight, bytes)
                        .whenComplete((result, failure) ->
                                resolved(
                                        inFlight,
                                        failure == null
                                                ? result
                                                : new AppendResult.Unknown(
                                                        String.valueOf(failure))));
    }

    /// If the proposer is otherwise idle, the thread that applied the entry also completes its
    /// operations. It must not run anything else: evaluation may read the disk, and the callbacks
    /// of a system command may be slow.
    private void resolved(InFlight inFlight, AppendResult result) {
        boolean alone =
                inFlight.system() == null
                        && events.isEmpty()
                        && arrivals.isEmpty()
                        && systemArrivals.isEmpty();
        if (alone && scheduled.compareAndSet(false, true)) {
            run(() -> onResolved(inFlight, result));
        } else {
            events.add(new Event.Resolved(inFlight, result));
            schedule();
        }
    }

    private void onResolved(InFlight inFlight, AppendResult result) {
        EntryChain current = inFlight.chain();
        current.inFlight--;
        switch (result) {
            case AppendResult.Committed(var position, Outcome.Applied _) -> {
                metrics.commit.record(
                        clock.nanos().getAsLong() - inFlight.proposedAtNanos(),
                        TimeUnit.NANOSECONDS);
                current.overlay.applied(inFlight.entry());
                // Responses to the same call then share a message.
                Burst.run(() -> {
                    for (Evaluated each : inFlight.operations()) {
                        each.operation().answer(each.outcome(), position.index());
                    }
                });
                finishSystem(inFlight, true);
            }
            case AppendResult.Committed(var _, Outcome.Ignored(String reason)) ->
                    onWithoutEffect(inFlight, reason);
            case AppendResult.Refused(String reason) -> onWithoutEffect(inFlight, reason);
            case AppendResult.Unknown(String reason) -> {
                current.broken = true;
                for (Evaluated each : inFlight.operations()) {
                    each.operation()
                            .answer(
                                    each.changes()
                                            ? WriteFailures.unknown(reason)
                                            : WriteFailures.rejected(reason));
                }
                finishSystem(inFlight, false);
            }
        }
        if (current == chain && current.broken && current.inFlight == 0) {
            restart(current);
        }
    }

    private static void finishSystem(InFlight inFlight, boolean done) {
        if (inFlight.system() != null) {
            if (inFlight.system().command().isFence()) {
                inFlight.chain().fenced = false;
            }
            inFlight.system().done().complete(done);
        }
    }

    /// The entry took no effect, so its operations can be evaluated again on the actual state.
    private void onWithoutEffect(InFlight inFlight, String reason) {
        EntryChain current = inFlight.chain();
        current.broken = true;
        finishSystem(inFlight, false);
        List<Operation> retries = new ArrayList<>();
        for (Evaluated each : inFlight.operations()) {
            Operation operation = each.operation();
            operation.attempts++;
            if (current != chain) {
                operation.answer(
                        leading ? WriteFailures.rejected(reason) : WriteFailures.notLeader());
            } else if (operation.attempts >= EVALUATIONS_MAX) {
                operation.answer(WriteFailures.rejected(reason));
            } else {
                retries.add(operation);
            }
        }
        if (!retries.isEmpty()) {
            metrics.repeated.increment(retries.size());
            current.retries.put(inFlight.entry().number(), retries);
        }
    }

    private void restart(EntryChain broken) {
        broken.retries.sequencedValues().reversed().forEach(this::evaluateNext);
        begin(broken.term);
    }
}
