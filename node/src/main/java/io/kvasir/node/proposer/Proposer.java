package io.kvasir.node.proposer;

import io.kvasir.model.Bytes;
import io.kvasir.model.Invariant;
import io.kvasir.model.batch.BatchPacer;
import io.kvasir.model.batch.BatchScope;
import io.kvasir.model.cluster.DiskPressure;
import io.kvasir.model.cluster.Level;
import io.kvasir.node.partition.command.CommandOutcome;
import io.kvasir.node.partition.command.LeaderCommand;
import io.kvasir.node.partition.command.LoadCommand;
import io.kvasir.node.partition.command.WriteCommand;
import io.kvasir.node.partition.command.WriteOutcome;
import io.kvasir.node.partition.log.Entry;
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
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntToLongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The single writer of a partition's leader, which turns queued operations into log entries and
/// returns their outcomes.
///
/// A conditional write must see every write before it, but replicating an entry takes a round trip
/// and a disk sync. With one write per entry and one entry at a time, that latency would limit a
/// partition's throughput. The proposer instead evaluates all queued operations in order, against
/// the store and the results of its own entries in flight, and proposes them as one entry (group
/// commit). A [BatchPacer] spreads about four entries over the time of a commit. Operations
/// accumulate between them, so batches grow with the load, but none waits for another's commit.
///
/// It is in one of these states:
///
/// - *Not leading*: it rejects all operations.
/// - *Ready*: it proposes as soon as there is work.
/// - *Waiting*: operations collect until the pacer's wait is over or an entry has a result. That
///   takes at most a quarter of a commit, or 1 ms, unless the entries in flight are at a limit.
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
/// Example: commits take 40 ms. A put arrives at an idle partition and is proposed at once, and so
/// are the next three. If puts keep arriving, the entries move apart until one begins every 10 ms,
/// with all puts that have arrived since the one before.
///
/// This class runs the loop: it follows leadership, decides when to propose, and completes or
/// retries operations when their entry has a result. [ProposalQueue] orders the waiting work, and
/// [EntryComposer] turns it into entries. `chain` and `composer` belong to the thread that runs the
/// loop; `scheduled` admits only one such thread at a time.
public final class Proposer {
    /// Only a log that has stalled for over a second reaches this limit.
    private static final int ENTRIES_IN_FLIGHT_MAX = 32;

    /// No entry follows once this much is in flight.
    private static final int BYTES_IN_FLIGHT_MAX = 3 << 20;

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
    private final Runnable turns = this::turns;
    private final Runnable loop = this::runTurns;

    /// The entries without a result, oldest first. Guarded by itself.
    private final Queue<Appended> unresolved = new ArrayDeque<>(4);

    private final IndexBacklogs indexBacklogs = new IndexBacklogs();
    private volatile boolean leading;
    private volatile DiskAdmission space = DiskAdmission.NONE;
    private @Nullable EntryChain chain;

    /// An entry in the log.
    private static final class Appended {
        final InFlight inFlight;

        /// Its number in the chain's pacer.
        final long batch;

        final byte[] bytes;

        Appended(InFlight inFlight, long batch, byte[] bytes) {
            this.inFlight = inFlight;
            this.batch = batch;
            this.bytes = bytes;
        }
    }

    /// A message to the loop from another thread.
    private sealed interface Event {
        record LeadershipChanged(Leadership leadership) implements Event {}

        record Resolved(Appended appended, AppendResult result) implements Event {}

        record PacerTimer() implements Event {}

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
        return submit(commands, _ -> deadlineNanos, wait);
    }

    /// @param deadlineNanos returns the deadline of the command at an index
    public CompletableFuture<WriteOutcomes> submit(
            List<WriteCommand> commands, IntToLongFunction deadlineNanos, @Nullable LockWait wait) {
        return submitted(commands, deadlineNanos, wait)
                .thenApply(reply ->
                        new WriteOutcomes(
                                ofWrites(reply.outcomes()),
                                reply.appliedIndex(),
                                reply.replicationNanos()));
    }

    private static List<WriteOutcome> ofWrites(List<CommandOutcome> outcomes) {
        return Arrays.asList(outcomes.toArray(new WriteOutcome[0]));
    }

    /// @return completes with the step's outcome, never exceptionally
    public CompletableFuture<StepReply> submit(LeaderCommand step, long deadlineNanos) {
        return submit(step, deadlineNanos, null);
    }

    /// @param wait null to reject actions on locked items at once
    public CompletableFuture<StepReply> submit(
            LeaderCommand step, long deadlineNanos, @Nullable LockWait wait) {
        return submitted(List.of(step), _ -> deadlineNanos, wait)
                .thenApply(reply ->
                        new StepReply(
                                reply.outcomes().getFirst(),
                                reply.appliedIndex(),
                                reply.replicationNanos()));
    }

    /// @return completes with one outcome per command, never exceptionally
    public CompletableFuture<List<CommandOutcome>> load(
            List<LoadCommand> commands, long deadlineNanos, @Nullable LockWait wait) {
        return submitted(commands, _ -> deadlineNanos, wait)
                .thenApply(
                        reply -> reply.outcomes().stream().map(WriteFailures::ofConflict).toList());
    }

    private CompletableFuture<Submission.Reply> submitted(
            List<? extends LeaderCommand> commands,
            IntToLongFunction deadlineNanos,
            @Nullable LockWait wait) {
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
        return new Submission(List.of(put), _ -> 0, null);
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

    public Level level() {
        return level.get();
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

    /// Equals `Entry.decode`, but does not copy an entry that this proposer has built. The log
    /// hands back the same array while it has the entry in memory.
    @SuppressWarnings("ReferenceEquality")
    public Entry decode(Bytes bytes) {
        Appended oldest;
        synchronized (unresolved) {
            oldest = unresolved.peek();
        }
        return oldest != null && oldest.bytes == bytes.array()
                ? oldest.inFlight.entry()
                : Entry.decode(bytes);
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
            pool.execute(loop);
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

    private void runTurns() {
        run(turns);
    }

    private void turns() {
        for (int round = 0; round < ROUNDS_PER_TURN_MAX && turn(); round++) {}
    }

    /// @return whether more work may be ready immediately
    private boolean turn() {
        for (Event event = events.poll(); event != null; event = events.poll()) {
            switch (event) {
                case Event.LeadershipChanged(Leadership leadership) -> onChanged(leadership);
                case Event.Resolved(Appended appended, AppendResult result) ->
                        onResolved(appended, result);
                case Event.PacerTimer _ -> {}
                case Event.LockTimer _ -> queue.onLockTimer(clock.nanos().getAsLong());
                case Event.Prefetched _ -> queue.onPrefetched();
            }
        }
        if (!leading) {
            queue.rejectAll();
            return false;
        }
        EntryChain current = chain;
        if (current != null) {
            current.waits = false;
        }
        if (!canPropose() || (current != null && waitsForPacer(current))) {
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

    private boolean waitsForPacer(EntryChain current) {
        BatchPacer pacer = current.pacer;
        long now = clock.nanos().getAsLong();
        long wait = pacer.waitNanos(now);
        if (wait > 0 && pacer.needsTimer(now, wait)) {
            clock.timers().schedule(Duration.ofNanos(wait), () -> post(new Event.PacerTimer()));
        }
        current.waits = wait > 0;
        return current.waits;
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
                && !current.waits
                && current.inFlight < ENTRIES_IN_FLIGHT_MAX
                && current.bytesInFlight < BYTES_IN_FLIGHT_MAX;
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
            onResolved(
                    new Appended(inFlight, 0, new byte[0]),
                    new AppendResult.Rejected("its entry violates an invariant"));
            return;
        }
        byte[] bytes = inFlight.entry().encode();
        boolean full = current.full && inFlight.system() == null;
        long batch =
                current.pacer.begin(inFlight.proposedAtNanos(), inFlight.operations().size(), full);
        current.bytesInFlight += bytes.length;
        Appended appended = new Appended(inFlight, batch, bytes);
        synchronized (unresolved) {
            unresolved.add(appended);
        }
        metrics.batchOperations.record(inFlight.operations().size());
        metrics.entryBytes.record(bytes.length);
        var _ =
                CommitSpans.append(log, partition.state().partition(), inFlight, bytes)
                        .whenComplete((result, failure) ->
                                resolved(
                                        appended,
                                        failure == null
                                                ? result
                                                : new AppendResult.Unknown(
                                                        String.valueOf(failure))));
    }

    /// If the proposer is otherwise idle, the thread that applied the entry also completes its
    /// operations. It must not run anything else: evaluation may read the disk, and the callbacks
    /// of a system command may be slow.
    private void resolved(Appended appended, AppendResult result) {
        synchronized (unresolved) {
            unresolved.remove(appended);
        }
        boolean alone =
                appended.inFlight.system() == null && events.isEmpty() && !queue.hasArrivals();
        if (alone && scheduled.compareAndSet(false, true)) {
            run(() -> onResolved(appended, result));
        } else {
            post(new Event.Resolved(appended, result));
        }
    }

    private void onResolved(Appended appended, AppendResult result) {
        InFlight inFlight = appended.inFlight;
        EntryChain current = inFlight.chain();
        current.inFlight--;
        current.bytesInFlight -= appended.bytes.length;
        current.pacer.end(appended.batch);
        current.waits = false;
        long tookNanos = clock.nanos().getAsLong() - inFlight.proposedAtNanos();
        for (Evaluated each : inFlight.operations()) {
            each.operation().replicated(tookNanos);
        }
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
