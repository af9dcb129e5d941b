package io.kvasir.node.proposer;

import io.kvasir.model.Bytes;
import io.kvasir.model.cluster.Level;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.command.WriteOutcome;
import io.kvasir.node.partition.evaluation.Commands;
import io.kvasir.node.partition.evaluation.ItemChanges;
import io.kvasir.node.partition.format.HybridTime;
import io.kvasir.node.partition.log.Deletions;
import io.kvasir.node.partition.log.Entry;
import io.kvasir.node.partition.log.EntryBuilder;
import io.kvasir.node.proposer.EntryChain.Evaluated;
import io.kvasir.node.proposer.EntryChain.InFlight;
import io.kvasir.node.proposer.Submission.Operation;
import io.kvasir.node.store.Mutation;
import io.kvasir.replication.ReplicatedLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The composer of a leader's log entries. It evaluates queued work in order against the store and
/// the in-flight entries, assigns versions and entry numbers, and ends an entry at its size limits.
/// Confined to the proposer's loop.
final class EntryComposer {
    private static final int OPERATIONS_PER_ENTRY_MAX = 512;
    private static final int ENTRY_BYTES_MAX = 1 << 20;

    /// The limit for an entry with a single operation, whose change records may hold old and new
    /// images.
    static final int LARGE_ENTRY_BYTES_MAX = 4 << 20;

    private static final int LOG_OVERHEAD_BYTES = 4096;

    private final ReplicatedLog log;
    private final LedPartition partition;
    private final ProposalQueue queue;
    private final ProposerClock clock;
    private final LeaderClock leaderClock;
    private final ItemSizeCache sizes;
    private final ProposerMetrics metrics;
    private final OperationEvaluator evaluator;

    /// The term within which `lastNumber` counts.
    private long numbersTerm;

    private long lastNumber;
    private long hybridTime;

    EntryComposer(
            ReplicatedLog log,
            LedPartition partition,
            ProposalQueue queue,
            ProposerClock clock,
            LeaderClock leaderClock,
            ProposerMetrics metrics,
            Supplier<Level> level,
            ItemSizeCache sizes) {
        this.log = log;
        this.partition = partition;
        this.queue = queue;
        this.clock = clock;
        this.leaderClock = leaderClock;
        this.sizes = sizes;
        this.metrics = metrics;
        this.evaluator = new OperationEvaluator(clock, leaderClock, metrics, level);
    }

    /// Starts a new chain from the applied state.
    EntryChain newChain(long term) {
        if (numbersTerm != term) {
            numbersTerm = term;
            lastNumber = 0;
        }
        queue.unparkAll();
        PartitionState state = partition.state();
        lastNumber = Math.max(lastNumber, state.numberWithin(term));
        hybridTime = Math.max(hybridTime, state.hybridTime());
        return new EntryChain(partition, sizes, term, state.numberWithin(term));
    }

    /// Evaluates the next system command, or else as many operations as fit one entry.
    ///
    /// @return the chain's next entry, which the caller must append; null if there is none
    @Nullable InFlight next(EntryChain chain) {
        PartitionState state = partition.state();
        EntryBuilder builder = builder();
        List<Evaluated> evaluated = new ArrayList<>();
        SystemCommand.Pending system = queue.pollSystem(chain.inFlight == 0);
        try {
            boolean something =
                    system == null
                            ? evaluateWaiting(chain, state, builder, evaluated)
                            : evaluate(system, chain, state, builder);
            if (!something) {
                return null;
            }
            builder.addLast(chain.counts(lastNumber + 1, state, system != null));
        } catch (RuntimeException e) {
            evaluated.forEach(each -> each.operation().respond(WriteFailures.notLeader()));
            if (system != null) {
                system.done().complete(false);
            }
            throw e;
        }
        lastNumber++;
        Entry entry =
                new Entry(
                        chain.term,
                        lastNumber,
                        chain.last,
                        state.epoch(),
                        hybridTime,
                        builder.mutations());
        chain.last = lastNumber;
        return new InFlight(chain, state, entry, evaluated, system, clock.nanos().getAsLong());
    }

    private EntryBuilder builder() {
        int max = Math.min(ENTRY_BYTES_MAX - LOG_OVERHEAD_BYTES, log.entryBytesMax());
        return new EntryBuilder(max, Math.min(LARGE_ENTRY_BYTES_MAX, log.entryBytesMax()));
    }

    private boolean evaluate(
            SystemCommand.Pending system,
            EntryChain chain,
            PartitionState state,
            EntryBuilder builder) {
        if (system.deadlineNanos() - clock.nanos().getAsLong() <= 0
                || (state.isSealed() && !system.command().isForSealed())) {
            system.done().complete(false);
            return false;
        }
        hybridTime = Math.max(hybridTime, system.command().hybridTimeMin());
        PartitionState seen = state;
        if (system.command().isExclusive()) {
            // An exclusive entry gets its own version, from which its change applies.
            hybridTime = HybridTime.next(hybridTime, clock.wallMillis().getAsLong());
            seen = state.asOf(hybridTime);
        }
        Function<Bytes, @Nullable Bytes> all = chain.view(state);
        List<Mutation> mutations = system.command().evaluate(seen, leaderClock.nowMs(), all);
        if (system.command().expiresItems()) {
            hybridTime = HybridTime.next(hybridTime, clock.wallMillis().getAsLong());
            mutations = Deletions.dated(mutations, hybridTime);
            mutations =
                    ItemChanges.withChangeRecords(state.tables(), hybridTime, true, mutations, all);
        }
        if (mutations.isEmpty()
                || !builder.tryAdd(mutations, chain.countsBytesMax(state, mutations))) {
            system.done().complete(mutations.isEmpty());
            return false;
        }
        chain.add(lastNumber + 1, state, mutations);
        if (system.command().isExclusive()) {
            chain.block();
            // Evaluate the operations that wait for locks again. After a split or a seal, their
            // locks may be released in another partition, which would not wake them.
            queue.unparkAll();
        }
        return true;
    }

    /// @return whether any operation was evaluated
    private boolean evaluateWaiting(
            EntryChain chain,
            PartitionState state,
            EntryBuilder builder,
            List<Evaluated> evaluated) {
        for (Operation next = queue.peek();
                next != null
                        && evaluated.size() < OPERATIONS_PER_ENTRY_MAX
                        && !chain.hasManyTables();
                next = queue.peek()) {
            // Read the clock for each operation: with a slow disk, some arrived after this loop
            // began.
            long wallMs = clock.wallMillis().getAsLong();
            long nowNanos = clock.nanos().getAsLong();
            List<Operation> woken = List.of();
            boolean isFirstTurn = queue.beginTurn(next);
            WriteOutcome early = evaluator.rejection(next, state, nowNanos, wallMs);
            if (early == null) {
                long version = HybridTime.next(hybridTime, next.command.observedVersion(), wallMs);
                Commands.Result evaluation =
                        isFirstTurn
                                ? evaluateIfCached(next, version, chain, state)
                                : evaluate(next, version, chain, state, chain.view(state));
                if (evaluation == null || queue.parkIfLocked(next, evaluation, nowNanos)) {
                    queue.poll();
                    continue;
                }
                List<Mutation> mutations = evaluation.mutations();
                int bytesBefore = builder.bytes();
                if (builder.tryAdd(mutations, chain.countsBytesMax(state, mutations))) {
                    woken = queue.releasedBy(mutations);
                    queue.charge(next, builder.bytes() - bytesBefore);
                    hybridTime = version;
                    chain.add(lastNumber + 1, state, mutations);
                    evaluated.add(new Evaluated(next, evaluation.outcome(), !mutations.isEmpty()));
                } else if (evaluated.isEmpty()) {
                    early = WriteFailures.tooLargeForAnEntry(builder.bytesOfOneMax());
                } else {
                    chain.full = true;
                    return true;
                }
            }
            queue.poll();
            queue.addFirst(woken);
            if (early != null) {
                next.respond(early);
            }
        }
        chain.full = evaluated.size() == OPERATIONS_PER_ENTRY_MAX || chain.hasManyTables();
        return !evaluated.isEmpty();
    }

    /// @return null if the operation waits for its records to be read from the disk
    private Commands.@Nullable Result evaluateIfCached(
            Operation operation, long version, EntryChain chain, PartitionState state) {
        Set<Bytes> misses = chain.misses();
        Commands.Result evaluation = null;
        try {
            evaluation = evaluate(operation, version, chain, state, chain.cachedView(state));
            chain.addCountingMisses(state, evaluation.mutations());
        } catch (RuntimeException e) {
            // Records that were not cached appeared absent, so the evaluation may have failed on a
            // state that cannot really occur. It is repeated once they are loaded.
            if (misses.isEmpty()) {
                throw e;
            }
        }
        if (!misses.isEmpty()) {
            metrics.prefetched.increment();
        }
        return queue.parkIfUncached(operation, misses) ? null : evaluation;
    }

    private Commands.Result evaluate(
            Operation operation,
            long version,
            EntryChain chain,
            PartitionState state,
            Function<Bytes, @Nullable Bytes> view) {
        return evaluator.evaluate(operation.command, version, state, chain.overlay.mayLock(), view);
    }
}
