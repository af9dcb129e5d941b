package io.kvasir.node.replica;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.pacing.BackgroundPacer;
import io.kvasir.node.pacing.BackgroundPacer.Priority;
import io.kvasir.node.partition.KnownTables;
import io.kvasir.node.partition.TtlRule;
import io.kvasir.node.partition.TtlSweep;
import io.kvasir.node.partition.evaluation.ItemChanges;
import io.kvasir.node.partition.format.StoredItem;
import io.kvasir.node.partition.index.LocalIndexPointers;
import io.kvasir.node.partition.log.Deletions;
import io.kvasir.node.partition.ttl.TtlEntries;
import io.kvasir.node.partition.ttl.TtlKey;
import io.kvasir.node.proposer.SystemCommand;
import io.kvasir.node.store.CorruptionException;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import io.kvasir.node.store.StoreClosedException;
import io.kvasir.node.store.StoreReader.Direction;
import io.kvasir.node.store.StoreReader.Lookup;
import io.kvasir.node.store.StoreReader.Tier;
import io.kvasir.proto.Errors;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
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
        if (nowSeconds > 0 && !replica.state().tables().rules().isEmpty()) {
            var _ = begin(replica, deleting, () -> expire(replica, nowSeconds));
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
            // Earlier releases could end a sweep without one table's records.
            return then(
                    delete(replica, new TtlSweep(-1, known.done()), nowSeconds, Bytes.EMPTY),
                    () -> {
                        revisited.add(replica.partition());
                        return expire(replica, nowSeconds);
                    });
        }
        if (known.isInProgress()) {
            return delete(replica, known, nowSeconds, Bytes.EMPTY);
        }
        long over = TtlKey.lastOver(nowSeconds);
        TtlSweep due = new TtlSweep(known.done(), over);
        if (!due.isInProgress() || notes(replica, due, Bytes.EMPTY, 1).isEmpty()) {
            return CompletableFuture.completedFuture(true);
        }
        return then(
                replica.proposer()
                        .submit(
                                SystemCommand.exclusive(
                                        (state, nowMs, view) -> TtlEntries.open(state, over))),
                () -> delete(replica, replica.state().tables().sweep(), nowSeconds, Bytes.EMPTY));
    }

    /// @param from the store key to resume at
    private CompletableFuture<Boolean> delete(
            Replica replica, TtlSweep sweep, long nowSeconds, Bytes from) {
        if (!sweep.isInProgress()) {
            return CompletableFuture.completedFuture(true);
        }
        BackgroundPacer.Task step = pacer.begin(Priority.NORMAL);
        List<Bytes> found = notes(replica, sweep, from, NOTES_READ_MAX);
        if (found.isEmpty()) {
            return replica.proposer()
                    .submit((state, nowMs, view) -> TtlEntries.close(state, sweep.open()));
        }
        List<Bytes> notes = fitting(replica, TokenSweeps.entries(found).getFirst());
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
                    return delete(replica, sweep, nowSeconds, notes.getLast().successor());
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
            if (i > 0 && bytes > TokenSweeps.ENTRY_BYTES_MAX) {
                return notes.subList(0, i);
            }
        }
        return notes;
    }

    /// The next TTL records in these time steps, in key order and all from one table.
    private static List<Bytes> notes(Replica replica, TtlSweep steps, Bytes from, int limit) {
        List<Bytes> notes = new ArrayList<>();
        List<Integer> keyspaces = new ArrayList<>(replica.state().tables().rules().keySet());
        keyspaces.sort(Integer::compareUnsigned);
        for (int keyspace : keyspaces) {
            KeyRange left =
                    TtlKey.ofTable(new KeyspaceId(keyspace), steps)
                            .intersection(new KeyRange(from, null));
            if (left != null && notes.isEmpty()) {
                replica.store()
                        .scan(
                                left,
                                Direction.FORWARD,
                                Tier.DISK,
                                (key, value) -> {
                                    notes.add(key);
                                    return notes.size() < limit;
                                });
            }
        }
        return notes;
    }

    /// Indexes the expiry times of one batch of items, and continues until all tables are done.
    private CompletableFuture<Boolean> walk(Replica replica, long nowSeconds) {
        for (int each : replica.state().tables().rules().keySet()) {
            KeyspaceId keyspace = new KeyspaceId(each);
            Optional<TtlRule> rule = replica.state().tables().ttlRule(keyspace);
            if (rule.isPresent() && rule.get().walk().isPresent()) {
                BackgroundPacer.Task step = pacer.begin(Priority.NORMAL);
                return then(
                        walk(replica, keyspace, rule.get(), rule.get().walk().get(), nowSeconds)
                                .thenCompose(step::end),
                        () -> walk(replica, nowSeconds));
            }
        }
        return CompletableFuture.completedFuture(true);
    }

    private static CompletableFuture<Boolean> walk(
            Replica replica, KeyspaceId keyspace, TtlRule rule, Bytes from, long nowSeconds) {
        KeyRange owned = replica.state().range().intersection(GlobalKey.keyspaceRange(keyspace));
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
