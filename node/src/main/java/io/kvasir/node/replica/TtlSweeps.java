package io.kvasir.node.replica;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.pacing.BackgroundPacer;
import io.kvasir.node.pacing.BackgroundPacer.Priority;
import io.kvasir.node.partition.KnownTables;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.TtlRule;
import io.kvasir.node.partition.TtlSweep;
import io.kvasir.node.partition.evaluation.ItemChanges;
import io.kvasir.node.partition.format.StoredItem;
import io.kvasir.node.partition.index.LocalIndexPointers;
import io.kvasir.node.partition.log.Deletions;
import io.kvasir.node.partition.ttl.TtlEntries;
import io.kvasir.node.partition.ttl.TtlKey;
import io.kvasir.node.proposer.DeletionBatches;
import io.kvasir.node.proposer.SystemCommand;
import io.kvasir.node.store.CorruptionException;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import io.kvasir.node.store.StoreClosedException;
import io.kvasir.node.store.StoreReader.Direction;
import io.kvasir.node.store.StoreReader.Lookup;
import io.kvasir.node.store.StoreReader.Tier;
import io.kvasir.proto.Errors;
import io.kvasir.runtime.time.DueQueue;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The TTL sweeper. On leaders it deletes expired items and indexes the expiry times of items that
/// predate the table's TTL setting. It works one log entry at a time, so writers and other
/// partitions can interleave. It stops when leadership is lost, and the next leader resumes from
/// the stored progress.
final class TtlSweeps {
    private static final int NOTES_READ_MAX = 1000;
    private static final int ITEMS_WALKED_MAX = 4000;
    private static final int WALKED_BYTES_MAX = 256 << 10;
    private static final int NOTE_OVERHEAD_BYTES = 64;

    /// A table is due in the step of its earliest TTL record.
    private static final SweepTrigger EXPIRY =
            SweepTrigger.onPut(Space.EXPIRY, record -> TtlKey.stepOf(record.key()));

    private static final SweepTrigger BACKFILL = SweepTrigger.onRules();

    private final Executor threads;
    private final BackgroundPacer pacer;
    private final Set<PartitionId> deleting = ConcurrentHashMap.newKeySet();
    private final Set<PartitionId> walking = ConcurrentHashMap.newKeySet();
    private final Set<PartitionId> revisited = ConcurrentHashMap.newKeySet();
    private final LongAdder deleted = new LongAdder();

    /// @param threads runs store reads
    TtlSweeps(Executor threads, BackgroundPacer pacer) {
        this.pacer = pacer;
        this.threads = threads;
    }

    /// The number of items that this node has deleted since startup.
    long deleted() {
        return deleted.sum();
    }

    void forget(PartitionId partition) {
        revisited.remove(partition);
    }

    /// Starts the pending work in a partition that this node leads, unless it is already running.
    void sweep(Replica replica, long nowSeconds) {
        if (nowSeconds <= 0) {
            return;
        }
        if (replica.state().tables().sweep().isInProgress()
                || replica.dueTables(EXPIRY).nextTime() <= TtlKey.lastOver(nowSeconds)) {
            var _ = begin(replica, deleting, () -> expire(replica, nowSeconds));
        }
        if (replica.dueTables(BACKFILL).nextTime() == DueQueue.NOW) {
            var _ = backfill(replica, nowSeconds);
        }
    }

    /// Indexes the expiry times of items that predate their table's TTL setting.
    ///
    /// @return whether this call has completed the backfill
    CompletableFuture<Boolean> backfill(Replica replica, long nowSeconds) {
        return nowSeconds > 0
                ? begin(replica, walking, () -> walk(replica, nowSeconds))
                : CompletableFuture.completedFuture(false);
    }

    private CompletableFuture<Boolean> begin(
            Replica replica, Set<PartitionId> inFlight, Supplier<CompletableFuture<Boolean>> work) {
        if (!inFlight.add(replica.partition())) {
            return CompletableFuture.completedFuture(false);
        }
        return then(CompletableFuture.completedFuture(true), work)
                .whenComplete((_, failure) -> {
                    inFlight.remove(replica.partition());
                    if (failure != null) {
                        end(replica, failure);
                    }
                });
    }

    private static void end(Replica replica, Throwable failure) {
        Throwable cause = Errors.cause(failure);
        switch (cause) {
            case CorruptionException corruption -> replica.quarantine(corruption);
            // The replica was removed, or the node is stopping.
            case StoreClosedException _, RejectedExecutionException _ -> {}
            default -> replica.fail(cause);
        }
    }

    /// Runs `next` if the step took effect.
    private CompletableFuture<Boolean> then(
            CompletableFuture<Boolean> step, Supplier<CompletableFuture<Boolean>> next) {
        return step.thenComposeAsync(
                done -> done ? next.get() : CompletableFuture.completedFuture(false), threads);
    }

    private CompletableFuture<Boolean> expire(Replica replica, long nowSeconds) {
        TtlSweep known = replica.state().tables().sweep();
        if (!revisited.contains(replica.partition())) {
            // First sweep the completed steps of all tables once more. Earlier releases could
            // record a sweep as complete although they had skipped one table's records.
            Deque<KeyspaceId> all = new ArrayDeque<>();
            replica.state().tables().rules().keySet().forEach(id -> all.add(new KeyspaceId(id)));
            return then(
                    delete(replica, new TtlSweep(-1, known.done()), nowSeconds, all, Bytes.EMPTY),
                    () -> {
                        revisited.add(replica.partition());
                        return expire(replica, nowSeconds);
                    });
        }
        if (known.isInProgress()) {
            return deleteDue(replica, nowSeconds);
        }
        long over = TtlKey.lastOver(nowSeconds);
        if (!hasDueRecords(replica, over)) {
            return CompletableFuture.completedFuture(true);
        }
        return then(
                replica.proposer()
                        .submit(
                                SystemCommand.exclusive(
                                        (state, nowMs, view) -> TtlEntries.open(state, over))),
                () -> deleteDue(replica, nowSeconds));
    }

    /// Moves each table that is due by a step to the step of its first TTL record.
    private static boolean hasDueRecords(Replica replica, long step) {
        boolean[] any = {false};
        replica.dueTables(EXPIRY)
                .runDue(
                        step,
                        table -> {
                            long done = replica.state().tables().sweep().done();
                            List<Bytes> first = keys(replica, TtlKey.after(table, done), 1);
                            long due =
                                    first.isEmpty()
                                            ? DueQueue.NEVER
                                            : TtlKey.stepOf(first.getFirst());
                            any[0] |= due <= step;
                            return due;
                        });
        return any[0];
    }

    /// Runs the open sweep. No record is added to its steps, so the queue has all of their tables.
    private CompletableFuture<Boolean> deleteDue(Replica replica, long nowSeconds) {
        TtlSweep sweep = replica.state().tables().sweep();
        DueQueue<KeyspaceId> queue = replica.dueTables(EXPIRY);
        List<KeyspaceId> tables = queue.takeDue(sweep.open());
        // Keep the tables due, so that the next sweep looks up their remaining records even if this
        // one fails.
        tables.forEach(table -> queue.schedule(table, DueQueue.NOW));
        return delete(replica, sweep, nowSeconds, new ArrayDeque<>(tables), Bytes.EMPTY);
    }

    /// @param tables the tables that remain to be swept
    /// @param from the store key at which the first of them resumes
    private CompletableFuture<Boolean> delete(
            Replica replica,
            TtlSweep sweep,
            long nowSeconds,
            Deque<KeyspaceId> tables,
            Bytes from) {
        if (!sweep.isInProgress()) {
            return CompletableFuture.completedFuture(true);
        }
        BackgroundPacer.Task step = pacer.begin(Priority.NORMAL);
        List<Bytes> found = nextRecords(replica, sweep, tables, from);
        if (found.isEmpty()) {
            return replica.proposer()
                    .submit((state, nowMs, view) -> TtlEntries.close(state, sweep.open()));
        }
        List<Bytes> notes = fitting(replica, DeletionBatches.of(found).getFirst());
        AtomicLong items = new AtomicLong();
        CompletableFuture<Boolean> done =
                replica.proposer()
                        .submit(
                                SystemCommand.expiring((state, nowMs, view) -> {
                                    List<Mutation> mutations =
                                            TtlEntries.expire(state, notes, nowSeconds, view);
                                    items.set(
                                            mutations.stream().filter(Deletions::isOfItem).count());
                                    return mutations;
                                }));
        return then(
                done.thenCompose(step::end),
                () -> {
                    deleted.add(items.get());
                    return delete(replica, sweep, nowSeconds, tables, notes.getLast().successor());
                });
    }

    /// The leading TTL records whose deletions, with all side effects, fit in one entry. Also
    /// prefetches the items: evaluation blocks writers, so it must not wait for the disk.
    private static List<Bytes> fitting(Replica replica, List<Bytes> notes) {
        KnownTables tables = replica.state().tables();
        int bytes = 0;
        for (int i = 0; i < notes.size(); i++) {
            Bytes key = Space.ITEM.key(TtlKey.globalKey(notes.get(i)));
            Lookup found = replica.store().get(key, Tier.DISK);
            Function<Bytes, @Nullable Bytes> view =
                    _ -> found instanceof Lookup.Found(Bytes value) ? value : null;
            List<Mutation> deletion = List.of(new Mutation.Delete(key));
            for (Mutation each :
                    ItemChanges.withChangeRecords(
                            tables,
                            0,
                            true,
                            LocalIndexPointers.withPointers(tables, deletion, view),
                            view)) {
                bytes +=
                        switch (each) {
                            case Mutation.Delete(Bytes deleted, _) -> deleted.length();
                            case Mutation.Put(Bytes put, Bytes value) ->
                                    put.length() + value.length();
                            case Mutation.DeleteRange _ -> 0;
                        };
            }
            if (i > 0 && bytes > DeletionBatches.BYTES_MAX) {
                return notes.subList(0, i);
            }
        }
        return notes;
    }

    /// The next TTL records in these time steps, in key order and all from one table. Removes the
    /// leading tables that have none.
    private static List<Bytes> nextRecords(
            Replica replica, TtlSweep steps, Deque<KeyspaceId> tables, Bytes from) {
        for (Bytes start = from; !tables.isEmpty(); start = Bytes.EMPTY) {
            KeyRange left =
                    TtlKey.ofTable(tables.getFirst(), steps)
                            .intersection(new KeyRange(start, null));
            List<Bytes> found = left == null ? List.of() : keys(replica, left, NOTES_READ_MAX);
            if (!found.isEmpty()) {
                return found;
            }
            tables.removeFirst();
        }
        return List.of();
    }

    private static List<Bytes> keys(Replica replica, KeyRange range, int limit) {
        List<Bytes> keys = new ArrayList<>();
        replica.store()
                .scan(
                        range,
                        Direction.FORWARD,
                        Tier.DISK,
                        (key, _) -> keys.add(key) && keys.size() < limit);
        return keys;
    }

    /// Indexes the expiry times of one batch of items, and continues until all tables are done.
    private CompletableFuture<Boolean> walk(Replica replica, long nowSeconds) {
        SequencedMap<KeyspaceId, TtlRule> pending = new LinkedHashMap<>();
        replica.dueTables(BACKFILL)
                .runDue(
                        DueQueue.NOW,
                        table -> {
                            replica.state()
                                    .tables()
                                    .ttlRule(table)
                                    .filter(rule -> rule.walk().isPresent())
                                    .ifPresent(rule -> pending.put(table, rule));
                            return pending.containsKey(table) ? DueQueue.NOW : DueQueue.NEVER;
                        });
        var first = pending.firstEntry();
        if (first == null) {
            return CompletableFuture.completedFuture(true);
        }
        BackgroundPacer.Task step = pacer.begin(Priority.NORMAL);
        return then(
                walk(replica, first.getKey(), first.getValue(), nowSeconds).thenCompose(step::end),
                () -> walk(replica, nowSeconds));
    }

    private static CompletableFuture<Boolean> walk(
            Replica replica, KeyspaceId keyspace, TtlRule rule, long nowSeconds) {
        Bytes from = rule.walk().orElseThrow();
        PartitionState begun = replica.state();
        KeyRange owned = begun.range().intersection(GlobalKey.keyspaceRange(keyspace));
        KeyRange left = owned == null ? null : owned.intersection(new KeyRange(from, null));
        Scanned walked = new Scanned(rule, nowSeconds);
        if (left != null) {
            replica.store()
                    .scan(Space.ITEM.range(left), Direction.FORWARD, Tier.BULK, walked::visit);
        }
        return replica.proposer()
                .submit(
                        SystemCommand.exclusive((state, nowMs, view) ->
                                TtlEntries.walk(
                                        state,
                                        begun.epoch(),
                                        keyspace,
                                        rule.since(),
                                        from,
                                        walked.items,
                                        walked.next())));
    }

    /// The items collected by a scan until an entry is full.
    private static final class Scanned {
        private final TtlRule rule;
        private final long nowSeconds;
        private final List<TtlEntries.Due> items = new ArrayList<>();
        private int seen;
        private int bytes;
        private Bytes last = Bytes.EMPTY;

        Scanned(TtlRule rule, long nowSeconds) {
            this.rule = rule;
            this.nowSeconds = nowSeconds;
        }

        boolean visit(Bytes key, Bytes value) {
            last = Space.inner(key);
            OptionalLong at =
                    rule.expiresAt(StoredItem.decode(key, value).attributes(), nowSeconds);
            if (at.isPresent()) {
                items.add(new TtlEntries.Due(last, at.getAsLong()));
                bytes += last.length() + NOTE_OVERHEAD_BYTES;
            }
            seen++;
            return !isFull();
        }

        private boolean isFull() {
            return seen >= ITEMS_WALKED_MAX || bytes >= WALKED_BYTES_MAX;
        }

        Optional<Bytes> next() {
            return isFull() ? Optional.of(last.successor()) : Optional.empty();
        }
    }
}
