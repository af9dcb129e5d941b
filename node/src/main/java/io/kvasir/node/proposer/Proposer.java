package io.kvasir.node.proposer;

import io.kvasir.model.Bytes;
import io.kvasir.model.Invariant;
import io.kvasir.model.batch.BatchScope;
import io.kvasir.model.cluster.DiskPressure;
import io.kvasir.model.cluster.Level;
import io.kvasir.node.partition.command.CommandOutcome;
import io.kvasir.node.partition.command.LeaderCommand;
import io.kvasir.node.partition.command.LoadCommand;
import io.kvasir.node.partition.command.WriteCommand;
import io.kvasir.node.partition.command.WriteOutcome;
import io.kvasir.node.proposer.EntryChain.Evaluated;
import io.kvasir.node.proposer.EntryChain.InFlight;
import io.kvasir.node.proposer.Submission.Operation;
import io.kvasir.node.store.CorruptionException;
import io.kvasir.node.store.StoreClosedException;
import io.kvasir.node.store.StoreReader.Tier;
import io.kvasir.replication.AppendResult;
import io.kvasir.replication.Leadership;
import io.kvasir.replication.Outcome;
import io.kvasir.replication.ReplicatedLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The single writer of a partition's leader, which turns queued operations into log entries and
/// returns their outcomes.
///
/// A conditional write must see every write before it, but replicating an entry takes a round trip
/// and a disk sync. With one write per entry and one entry at a time, that latency would limit a
/// partition's throughput. The proposer instead evaluates all queued operations in order, against
/// the store and the results of its own entries in flight, and proposes them as one entry (group
/// commit). Operations accumulate while an entry is in flight, so batches grow with the load.
///
/// It is in one of these states:
///
/// - *Not leading*: it rejects all operations.
/// - *Ready*: it proposes as soon as there is work. No entry is in flight, or only one that is
///   *small* (at most four operations) or *full* (at a size limit). Waiting for such an entry would
///   hardly improve the batching.
/// - *Waiting*: two entries are in flight, or one that is neither small nor full.
/// - *Blocked*: an exclusive entry, such as a split, is in flight, or is next and waits for the
///   entries before it.
/// - *Broken*: an entry took no effect or has an unknown outcome, so later entries may rest on a
///   wrong state. When all entries in flight have a result, a new [EntryChain] starts from the
///   applied state.
///
/// Invariants:
///
/// - Every operation gets exactly one outcome.
/// - The outcome of an operation in an entry, even a failed condition, is returned only after that
///   entry has been applied. Until then it may depend on writes that never take effect.
/// - An operation is retried in a new entry only if its previous entry certainly took no effect. It
///   is tried in at most four entries.
/// - If an entry's outcome is unknown, each of its operations that changes the store reports an
///   unknown outcome. The others are rejected.
///
/// Example: a put arrives at an idle partition and is proposed at once. So is a second, because the
/// entry in flight is small. A hundred more arrive and wait, because two entries are in flight.
/// When the first entry has been applied, the hundred become one entry. Later operations wait for
/// that entry to be applied, and form the next batch.
///
/// This class runs the loop: it follows leadership, decides when to propose, and completes or
/// retries operations when their entry has a result. [ProposalQueue] orders the waiting work, and
/// [EntryComposer] turns it into entries. `chain` and `composer` belong to the thread that runs the
/// loop; `scheduled` admits only one such thread at a time.
public final class Proposer {
    private static final int ENTRIES_IN_FLIGHT_MAX = 2;

    /// The next entry does not wait for one that has at most this many operations. So few show that
    /// there is little load to batch, and waiting would make entries only 10% fuller.
    private static final int FEW_OPERATIONS = 4;

    private static final int EVALUATIONS_MAX = 4;
    private static final int ROUNDS_PER_TURN_MAX = 8;
    private static final long NO_TIMEOUT_NANOS = Long.MAX_VALUE / 2;

    private final ReplicatedLog log;
    private final LedPartition partition;
    private final Executor pool;
    private final ProposerClock clock;
    private final LeaderClock leaderClock;
    private final ProposerMetrics metrics;
    private final Supplier<Level> level;
    private final ProposalQueue queue;
    private final EntryComposer composer;

    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final Queue<Event> events = new ConcurrentLinkedQueue<>();
    private final IndexBacklogs indexBacklogs = new IndexBacklogs();
    private volatile boolean leading;
    private volatile DiskAdmission space = DiskAdmission.NONE;
    private @Nullable EntryChain chain;

    /// A message to the loop from another thread.
    private sealed interface Event {
        record LeadershipChanged(Leadership leadership) implements Event {}

        record Resolved(InFlight inFlight, AppendResult result) implements Event {}

        record LockTimer() implements Event {}

        record Prefetched() implements Event {}
    }

    /// @param diskReads loads the records that operations need into the cache
    /// @param level supplies the cluster feature version
    /// @param sizes shared by all proposers of the node
    public Proposer(
            ReplicatedLog log,
            LedPartition partition,
            Executor pool,
            Executor diskReads,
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
        PrefetchQueue prefetches =
                new PrefetchQueue(
                        diskReads,
                        key -> partition.head(key, Tier.DISK),
                        () -> post(new Event.Prefetched()));
        this.queue =
                new ProposalQueue(prefetches, clock.timers(), () -> post(new Event.LockTimer()));
        this.composer =
                new EntryComposer(log, partition, queue, clock, leaderClock, metrics, level, sizes);
    }

    /// @param deadlineNanos on the monotonic clock; operations not evaluated by then are dropped
    /// @return completes with one outcome per command, never exceptionally
    public CompletableFuture<WriteOutcomes> submit(
            List<WriteCommand> commands, long deadlineNanos) {
        return submit(commands, deadlineNanos, null);
    }

    /// @param wait null to reject writes to locked items at once
    public CompletableFuture<WriteOutcomes> submit(
            List<WriteCommand> commands, long deadlineNanos, @Nullable LockWait wait) {
        return submitted(commands, deadlineNanos, wait)
                .thenApply(reply ->
                        new WriteOutcomes(
                                reply.outcomes().stream().map(WriteOutcome.class::cast).toList(),
                                reply.appliedIndex(),
                                reply.replicationNanos()));
    }

    /// @return completes with the step's outcome, never exceptionally
    public CompletableFuture<StepReply> submit(LeaderCommand step, long deadlineNanos) {
        return submit(step, deadlineNanos, null);
    }

    /// @param wait null to reject actions on locked items at once
    public CompletableFuture<StepReply> submit(
            LeaderCommand step, long deadlineNanos, @Nullable LockWait wait) {
        return submitted(List.of(step), deadlineNanos, wait)
                .thenApply(reply ->
                        new StepReply(
                                reply.outcomes().getFirst(),
                                reply.appliedIndex(),
                                reply.replicationNanos()));
    }

    /// @return completes with one outcome per command, never exceptionally
    public CompletableFuture<List<CommandOutcome>> load(
            List<LoadCommand> commands, long deadlineNanos, @Nullable LockWait wait) {
        return submitted(commands, deadlineNanos, wait)
                .thenApply(
                        reply -> reply.outcomes().stream().map(WriteFailures::ofConflict).toList());
    }

    private CompletableFuture<Submission.Reply> submitted(
            List<? extends LeaderCommand> commands, long deadlineNanos, @Nullable LockWait wait) {
        Submission submission = new Submission(commands, deadlineNanos, wait);
        if (!acceptsCommands()) {
            WriteOutcome failure =
                    leading
                            ? WriteFailures.rejected(
                                    "the node has just started and is waiting for the cluster time")
                            : WriteFailures.notLeader();
            submission.operations().forEach(operation -> operation.respond(failure));
            return submission.reply();
        }
        List<Operation> rejected = queue.addAll(admitted(submission));
        schedule();
        if (!rejected.isEmpty()) {
            metrics.rejectedFull.increment(rejected.size());
            rejected.forEach(each -> each.respond(WriteFailures.queueFull(each.keyspace)));
        }
        return submission.reply();
    }

    private List<Operation> admitted(Submission submission) {
        return indexBacklogs.admitted(space.admitted(submission.operations(), log));
    }

    /// Applies the admission control for puts of some items to a system command that does work for
    /// a client. The first item decides, so that a large command cannot starve. The others only use
    /// up the headroom of lagging indexes.
    ///
    /// @param keys the global keys of at least one item
    /// @return the rejection; empty if the command may be submitted
    public Optional<WriteOutcome.Failed> admitAsPuts(List<Bytes> keys) {
        List<Submission> puts = keys.stream().map(Proposer::emptyPut).toList();
        Submission first = puts.getFirst();
        if (admitted(first).isEmpty()) {
            return Optional.of((WriteOutcome.Failed) first.reply().join().outcomes().getFirst());
        }
        puts.stream().skip(1).forEach(this::admitted);
        return Optional.empty();
    }

    private static Submission emptyPut(Bytes key) {
        WriteCommand put =
                new WriteCommand(
                        key,
                        Optional.empty(),
                        new WriteCommand.Change.Put(Bytes.EMPTY, 0),
                        Optional.empty(),
                        WriteCommand.ReturnedAttributes.NONE,
                        false);
        return new Submission(List.of(put), 0, null);
    }

    /// @return completes with whether the command took effect, never exceptionally
    public CompletableFuture<Boolean> submit(SystemCommand command) {
        return submit(command, clock.nanos().getAsLong() + NO_TIMEOUT_NANOS);
    }

    /// @param deadlineNanos on the monotonic clock; a command not evaluated by then is dropped
    public CompletableFuture<Boolean> submit(SystemCommand command, long deadlineNanos) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        boolean fits = command.isExclusive() || space.disk().pressure() != DiskPressure.EXHAUSTED;
        if (acceptsCommands() && fits) {
            queue.add(new SystemCommand.Pending(command, deadlineNanos, done));
            schedule();
        } else {
            done.complete(false);
        }
        return done;
    }

    /// Whether the replica leads and its node has the cluster time. Until then, a command would
    /// take its version from the machine's clock, and a version in the future is permanent. The
    /// cluster must also have the minimum level, because entries have the formats of that level.
    public boolean acceptsCommands() {
        return leading && clock.isSet().getAsBoolean() && level.get().has(Level.MINIMUM);
    }

    public void admitBy(DiskAdmission admission) {
        space = admission;
    }

    public void onLeadership(Leadership leadership) {
        post(new Event.LeadershipChanged(leadership));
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
    public long ttlSeconds() {
        return clock.ttlSeconds().getAsLong();
    }

    /// Returns the indexes that are throttling writes.
    public IndexBacklogs indexBacklogs() {
        return indexBacklogs;
    }

    public int waiting() {
        return queue.size();
    }

    private void post(Event event) {
        events.add(event);
        schedule();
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
                case Event.LockTimer _ -> queue.onLockTimer(clock.nanos().getAsLong());
                case Event.Prefetched _ -> queue.onPrefetched();
            }
        }
        if (!leading) {
            queue.rejectAll();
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

    private boolean canPropose() {
        EntryChain current = chain;
        boolean work = queue.hasWork();
        if (!leading || current == null) {
            return work;
        }
        // An exclusive entry changes the partition's metadata, so it waits until all earlier
        // entries have resolved.
        return work
                && !current.broken
                && !current.blocked
                && (current.inFlight == 0 || !queue.isExclusiveNext())
                && (current.inFlight == 0
                        || (current.mayFollow && current.inFlight < ENTRIES_IN_FLIGHT_MAX));
    }

    private void onChanged(Leadership leadership) {
        if (!leadership.ready()) {
            stopLeading();
        } else if (!leading || chain == null || chain.term != leadership.term()) {
            metrics.elections.increment();
            leaderClock.start();
            chain = composer.newChain(leadership.term());
            leading = true;
        }
    }

    private void stopLeading() {
        leading = false;
        leaderClock.stop();
        EntryChain old = chain;
        chain = null;
        if (old != null) {
            for (List<Operation> operations : old.retries.values()) {
                operations.forEach(operation -> operation.respond(WriteFailures.notLeader()));
            }
            old.retries.clear();
        }
        queue.rejectAll();
    }

    private void propose() {
        EntryChain current = chain;
        InFlight next = current == null ? null : composer.next(current);
        if (next != null) {
            append(next);
        }
    }

    private void append(InFlight inFlight) {
        EntryChain current = inFlight.chain();
        int others = current.inFlight++;
        try {
            EntryInvariants.check(inFlight, others);
        } catch (Invariant.Violation violation) {
            // Reject the entry and continue: it was never appended, so it has done no harm. Ending
            // the process would not help, because the next leader would evaluate the same work.
            partition.report(violation);
            onResolved(inFlight, new AppendResult.Rejected("its entry violates an invariant"));
            return;
        }
        current.mayFollow = current.full || inFlight.operations().size() <= FEW_OPERATIONS;
        byte[] bytes = inFlight.entry().encode();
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
        boolean alone = inFlight.system() == null && events.isEmpty() && !queue.hasArrivals();
        if (alone && scheduled.compareAndSet(false, true)) {
            run(() -> onResolved(inFlight, result));
        } else {
            post(new Event.Resolved(inFlight, result));
        }
    }

    private void onResolved(InFlight inFlight, AppendResult result) {
        EntryChain current = inFlight.chain();
        current.inFlight--;
        long tookNanos = clock.nanos().getAsLong() - inFlight.proposedAtNanos();
        inFlight.operations().forEach(each -> each.operation().replicated(tookNanos));
        switch (result) {
            case AppendResult.Committed(var position, Outcome.Applied _) -> {
                metrics.commit.record(tookNanos, TimeUnit.NANOSECONDS);
                current.overlay.applied(inFlight.entry());
                // Responses to the same call then share a message.
                BatchScope.run(() -> {
                    for (Evaluated each : inFlight.operations()) {
                        each.operation().respond(each.outcome(), position.index());
                    }
                });
                finishSystem(inFlight, true);
            }
            case AppendResult.Committed(var _, Outcome.Ignored(String reason)) ->
                    onWithoutEffect(inFlight, reason);
            case AppendResult.Rejected(String reason) -> onWithoutEffect(inFlight, reason);
            case AppendResult.Unknown(String reason) -> {
                current.broken = true;
                for (Evaluated each : inFlight.operations()) {
                    each.operation()
                            .respond(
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
            if (inFlight.isExclusive()) {
                inFlight.chain().blocked = false;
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
                operation.respond(
                        leading ? WriteFailures.rejected(reason) : WriteFailures.notLeader());
            } else if (operation.attempts >= EVALUATIONS_MAX) {
                operation.respond(WriteFailures.rejected(reason));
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
        broken.retries.sequencedValues().reversed().forEach(queue::addFirst);
        chain = composer.newChain(broken.term);
    }
}
