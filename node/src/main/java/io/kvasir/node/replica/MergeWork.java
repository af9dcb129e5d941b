package io.kvasir.node.replica;

import io.kvasir.model.Bytes;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.node.partition.Merging.Receiving;
import io.kvasir.node.partition.Merging.Sealed;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.bulk.Cuts;
import io.kvasir.node.partition.format.KeyRanges;
import io.kvasir.node.partition.index.IndexFeeds;
import io.kvasir.node.partition.index.UndeliveredChanges;
import io.kvasir.node.partition.maintenance.StrayEntries;
import io.kvasir.node.partition.split.Merges;
import io.kvasir.node.proposer.SystemCommand;
import io.kvasir.node.replica.MergeSteps.Step;
import io.kvasir.node.replica.SealedSource.TooLargeException;
import io.kvasir.node.store.CorruptionException;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.StoreClosedException;
import io.kvasir.node.store.StoreException;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The merge procedure, run by the left partition's leader:
///
/// 1. It logs the start of the merge.
/// 2. It replicates a snapshot of the neighbour, which still serves, through its own log. The
///    records lie outside its range, so they are invisible.
/// 3. The neighbour's leader seals the neighbour, and later changes are replicated the same way.
/// 4. It finds the first change that each global index lacks from either side.
/// 5. One entry extends the range.
///
/// After an interrupted attempt, the next leader resumes from the stored records. Blocking.
public final class MergeWork {
    private static final Logger LOG = LoggerFactory.getLogger(MergeWork.class);
    private static final long ENTRY_SECONDS_MAX = 30;
    private static final long ATTEMPTS = 1L << 48;

    private final SealedSource source;
    private final MergeSteps steps;
    private final Timer done;
    private final Timer brokenOff;
    private final RandomGenerator random;

    /// @param random generates attempt ids, which keep different leaders' attempts apart
    public MergeWork(
            SealedSource source, MergeSteps steps, MeterRegistry meters, RandomGenerator random) {
        this.random = random;
        this.source = source;
        this.steps = steps;
        this.done = timer(meters, "done");
        this.brokenOff = timer(meters, "broken_off");
    }

    private static Timer timer(MeterRegistry meters, String outcome) {
        return Timer.builder("kvasir.node.merge")
                .description("Time that a leader took to merge its partition's neighbour")
                .tag("outcome", outcome)
                .publishPercentileHistogram()
                .register(meters);
    }

    /// @return whether the partition now owns both ranges
    public boolean run(Replica left, MergeTask task) {
        long begunNanos = System.nanoTime();
        boolean merged = attempt(left, task);
        (merged ? done : brokenOff).record(System.nanoTime() - begunNanos, TimeUnit.NANOSECONDS);
        return merged;
    }

    private boolean attempt(Replica left, MergeTask task) {
        try {
            return new Attempt(left, task, random.nextLong(1, ATTEMPTS)).run();
        } catch (TooLargeException e) {
            LOG.info("{} aborts the merge of its neighbour: {}", left.partition(), e.getMessage());
            abandon(left, task);
        } catch (IOException | MergeInterruptedException e) {
            LOG.info("{} failed to merge its neighbour: {}", left.partition(), e.getMessage());
        } catch (StoreClosedException e) {
            LOG.debug("{} was removed while merging its neighbour", left.partition());
        } catch (CorruptionException e) {
            left.quarantine(e);
        } catch (StoreException e) {
            left.fail(e);
        }
        return false;
    }

    /// Logs that the merge is aborted, unless it has already completed.
    public void abandon(Replica left, MergeTask task) {
        var _ =
                left.proposer()
                        .submit(
                                SystemCommand.exclusive((state, nowMs, view) ->
                                        Merges.abandon(state, task.epoch())))
                        .thenAccept(done -> {
                            PartitionState now = left.state();
                            if (now.epoch().compareTo(task.epoch()) > 0
                                    && !now.range().overlaps(task.right().range())) {
                                steps.reached(Step.ABANDONED, left.partition());
                            }
                        });
    }

    /// Logs that a sealed partition serves again.
    public void unseal(Replica right, Sealed seal) {
        var _ =
                right.proposer()
                        .submit(
                                SystemCommand.exclusive(
                                        new ForSealed((state, nowMs, view) ->
                                                Merges.unseal(state, seal))))
                        .thenAccept(done -> {
                            if (!right.state().isSealed()) {
                                LOG.info(
                                        "{} is unsealed: its merge was aborted", right.partition());
                                steps.reached(Step.UNSEALED, right.partition());
                            }
                        });
    }

    /// Signals that this node's replica of a merged partition is about to be removed.
    public void releasing(PartitionId right) {
        steps.reached(Step.RELEASED, right);
    }

    private record ForSealed(SystemCommand command) implements SystemCommand {
        @Override
        public List<Mutation> evaluate(
                PartitionState state, long nowMs, Function<Bytes, @Nullable Bytes> view) {
            return command.evaluate(state, nowMs, view);
        }

        @Override
        public boolean isForSealed() {
            return true;
        }
    }

    /// An interruption of an attempt: leadership changed or the merge was aborted.
    private static final class MergeInterruptedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        MergeInterruptedException(String message) {
            super(message);
        }
    }

    private final class Attempt {
        private final Replica left;
        private final MergeTask task;
        private final long number;
        private long records;
        private long sealedNanos = System.nanoTime();

        Attempt(Replica left, MergeTask task, long number) {
            this.left = left;
            this.task = task;
            this.number = number;
        }

        boolean run() throws IOException {
            long begunNanos = System.nanoTime();
            requireFewNotes();
            // Rewind the feed positions that are ahead of the partition's version. This must come
            // first: the merge raises the version, and such a position would then look valid.
            for (KeyspaceId table : KeyRanges.sharedTables(left.state().range())) {
                log((state, _, view) -> IndexFeeds.rewind(state, table, view));
            }
            for (long each : Merges.attemptsToBegin(task.right().range(), number)) {
                log((state, _, _) ->
                        Merges.begin(
                                state,
                                task.epoch(),
                                task.right().id(),
                                task.right().range(),
                                each));
            }
            requireMergedIn();
            steps.reached(Step.BEGUN, left.partition());
            MergedRecords.Copy right = pull();
            steps.reached(Step.ABSORBED, left.partition());
            log(
                    SystemCommand.exclusive(
                            new Finish(number, records, right.state(), resumeAt(right))));
            if (!left.state().range().contains(task.right().range())) {
                throw new MergeInterruptedException("its last entry took no effect");
            }
            steps.reached(Step.MERGED, left.partition());
            // A ReadIndex round sends followers the commit index before the next heartbeat.
            var _ = left.log().readBarrier();
            LOG.info(
                    "{} has merged {}: {} records in {} ms, sealed for {} ms",
                    left.partition(),
                    task.right().id(),
                    records,
                    TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begunNanos),
                    TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - sealedNanos));
            return true;
        }

        /// Rejects the merge if this store has too many records that could be [StrayEntries] of the
        /// neighbour's range. Replicas may have to scan them all while applying the merge's first
        /// entry, which would stall other partitions.
        private void requireFewNotes() throws TooLargeException {
            long bytes =
                    StrayEntries.places(task.right().range()).stream()
                            .mapToLong(left.store()::storedBytes)
                            .sum();
            if (bytes > task.bytesMax()) {
                throw new TooLargeException(
                        "its TTL records and the index pointers of a split item collection take "
                                + bytes
                                + " bytes; the limit is "
                                + task.bytesMax());
            }
        }

        /// Returns where the indexes of the table that both partitions hold resume. The version is
        /// first raised above all copied records, so that an index can resume after them.
        private Map<KeyspaceId, Bytes> resumeAt(MergedRecords.Copy right) {
            Bytes boundary = task.right().range().start();
            if (!right.undelivered().hasIndexes()
                    && !new UndeliveredChanges(left.state(), boundary).hasIndexes()) {
                return Map.of();
            }
            log(SystemCommand.exclusive(new RaiseVersion(right.state().hybridTime())));
            UndeliveredChanges own = new UndeliveredChanges(left.state(), boundary);
            own.addAll(left.store());
            return UndeliveredChanges.resumePositions(own, right.undelivered());
        }

        /// @return the neighbour's sealed snapshot
        private MergedRecords.Copy pull() throws IOException {
            MergedRecords merged =
                    new MergedRecords(task.right().range(), seal(), left.store(), this::mergeIn);
            MergedRecords.Copy copy = take(merged, /* ahead= */ true);
            if (!copy.isSealed()) {

                steps.reached(Step.COPIED, left.partition());
                requireMergedIn();
                sealedNanos = System.nanoTime();
                copy = take(merged, /* ahead= */ false);
            }
            PartitionState right = copy.state();
            if (!copy.isSealed()
                    || !right.partition().equals(task.right().id())
                    || !right.range().equals(task.right().range())) {
                throw new IOException("unexpected neighbour snapshot: " + right);
            }
            return copy;
        }

        /// Rejects the merge if its last entry, which carries the tables' rules, would be too large
        /// for the log. Otherwise the neighbour would be sealed for a merge that cannot commit.
        private void requireFewTables(PartitionState right) throws TooLargeException {
            if (!Merges.fitsOneEntry(left.state(), right)) {
                throw new TooLargeException(
                        "the rules of its tables do not fit into one log entry");
            }
        }

        private Sealed seal() {
            return new Sealed(left.partition(), task.epoch());
        }

        private MergedRecords.Copy take(MergedRecords merged, boolean ahead) throws IOException {
            MergedRecords.Copy copy = merged.nextCopy();
            ReplicaImport incoming = new ReplicaImport(copy);
            pull(
                    new SealedSource.Request(
                            task.right().id(),
                            task.right().epoch(),
                            seal(),
                            task.bytesMax(),
                            ahead),
                    incoming);
            incoming.finished();
            copy.commit();
            requireFewTables(copy.state());
            return copy;
        }

        /// Tries the last known leader first, then the other replicas, one of which may lead by
        /// now.
        private void pull(SealedSource.Request request, ReplicaImport copy) throws IOException {
            List<NodeId> nodes = new ArrayList<>();
            task.right().leader().ifPresent(nodes::add);
            for (ReplicaId replica : task.right().replicas()) {
                if (!nodes.contains(replica.node())) {
                    nodes.add(replica.node());
                }
            }
            IOException last = new IOException("no replica of its neighbour is known");
            for (NodeId node : nodes) {
                try {
                    source.pull(node, request, copy);
                    return;
                } catch (TooLargeException e) {
                    throw e;
                } catch (IOException e) {
                    if (copy.bytes() > 0) {
                        throw e;
                    }
                    last = e;
                }
            }
            throw last;
        }

        private void mergeIn(List<Mutation> piece) {
            long before = records;
            log((state, nowMs, view) -> Merges.mergeIn(state, number, before, piece, view));
            records += piece.size();
            requireMergedIn();
            steps.reached(Step.ABSORBING, left.partition());
        }

        /// Checks that the logged entries took effect and that no other attempt has started.
        private void requireMergedIn() {
            boolean so =
                    left.state().merging().orElse(null) instanceof Receiving receiving
                            && receiving.attempt() == number
                            && receiving.records() == records
                            && left.state().epoch().equals(task.epoch());
            if (!so) {
                throw new MergeInterruptedException("it no longer leads, or the merge was aborted");
            }
        }

        private void log(SystemCommand command) {
            try {
                boolean done =
                        left.proposer()
                                .clock()
                                .timers()
                                .await(
                                        left.proposer().submit(command),
                                        Duration.ofSeconds(ENTRY_SECONDS_MAX));
                if (!done) {
                    throw new MergeInterruptedException(
                            "it no longer leads, or an entry took no effect");
                }
            } catch (TimeoutException e) {
                throw new MergeInterruptedException(
                        "no entry is committed for " + ENTRY_SECONDS_MAX + " s");
            } catch (ExecutionException e) {
                throw new IllegalStateException("a proposer's reply failed", e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new MergeInterruptedException("the node is stopping");
            }
        }
    }

    private record RaiseVersion(long hybridTimeMin) implements SystemCommand {
        @Override
        public List<Mutation> evaluate(
                PartitionState state, long nowMs, Function<Bytes, @Nullable Bytes> view) {
            return Cuts.ENTRY;
        }
    }

    private record Finish(
            long attempt, long records, PartitionState right, Map<KeyspaceId, Bytes> resumeAt)
            implements SystemCommand {
        @Override
        public List<Mutation> evaluate(
                PartitionState state, long nowMs, Function<Bytes, @Nullable Bytes> view) {
            return Merges.finish(state, attempt, records, right, resumeAt, view);
        }

        @Override
        public long hybridTimeMin() {
            return right.hybridTime();
        }
    }
}
