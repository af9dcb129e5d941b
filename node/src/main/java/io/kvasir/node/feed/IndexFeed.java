package io.kvasir.node.feed;

import io.kvasir.model.cluster.Level;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.node.feed.FeedTurn.Next;
import io.kvasir.node.feed.IndexPressure.Lag;
import io.kvasir.node.pacing.BackgroundPacer;
import io.kvasir.node.partition.FeedProgress;
import io.kvasir.node.partition.FeedSession;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.format.HybridTime;
import io.kvasir.node.partition.index.IndexedTtl;
import io.kvasir.node.replica.Replica;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The feed that keeps one global index up to date with one partition of its table. It runs on that
/// partition's leader.
///
/// An index entry usually lies in another partition than its item, so one Raft entry cannot change
/// both. A write logs a change record instead, which names the item and its former index entry. The
/// feed reads these records in order. For each, it sends the item's *current* entry to the index,
/// and then deletes the former one. Sending a record twice is therefore harmless, but skipping one
/// leaves the index wrong for good. Messages can be lost, repeated or delayed, and both sides can
/// fail over, split and merge at any time.
///
/// The [IndexFeeder] runs the feed in turns ([FeedTurn]). The feed's *position* is the first change
/// record that it has not delivered, and a *checkpoint* stores that position in the partition's
/// Raft log ([FeedEntries]). A *session* is one leader's period of delivery. Its id increases from
/// leader to leader, and fences the earlier ones. The feed is in one of these states:
///
/// - *Idle*: the last checkpoint covers every change. There is no session, and no timer.
/// - *Opening*: there is work, and the feed waits for the Raft entry that gives its new session an
///   id. Index partitions reject the updates of an older session for the same items, such as a
///   deposed leader's.
/// - *Delivering*: each turn sends one [FeedBatch], and moves the position once it is accepted. A
///   failed turn is repeated with the items' values at that time. There is at most one checkpoint a
///   second.
/// - *Backfilling*: like *Delivering*, but turns alternate between changes and the items that
///   predate the index. [IndexedTtl] repeats the backfill to add the TTL attribute to entries.
///
/// An index partition that is slow or unavailable becomes a [SlowPart]. It gets its own position
/// and turns, in parallel with the rest, until it has caught up. A session ends with the leader's
/// term, with a split, merge or repeated backfill, and when the index reports a newer session. The
/// next one starts from the last checkpoint.
///
/// These invariants hold:
///
/// - For each change before the stored position, every partition of the index has the item's state
///   as of that change, or a later one. Only then may replicas delete its record.
/// - No position exceeds the partition's current version, so the record of every future write lies
///   after it. During a merge, the records that are copied from the other partition may have higher
///   versions. `ChangeLogReader` hides those until the merge commits.
/// - The [IndexWatermark] never passes an undelivered change. Strong reads of the index wait for
///   it.
///
/// Example: an order's status changes from `open` to `paid` at version 10, and to `sent` at 11. One
/// turn reads both records, puts the entry under `sent`, and deletes those under `open` and `paid`.
/// The leader crashes before its checkpoint. Its successor opens a new session, reads both records
/// again, and sends the same. If a put of the crashed leader arrives after that, it is rejected.
final class IndexFeed {
    private static final long SLOW_PARTS_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Replica replica;
    private final KeyspaceId table;
    private final KeyspaceId index;
    private final IndexPartitions partitions;
    private final Executor threads;
    private final Semaphore slowTurnPermits;
    private final LongSupplier nanoTime;
    private final BooleanSupplier logIsFull;
    private final Supplier<Level> level;
    private final SlowParts slow = new SlowParts();
    private final IndexWatermark watermark = new IndexWatermark();
    private final FeedLag lag;
    private final IndexPressure pressure;
    private final FeedEntries entries;
    private final FeedTurn.Shared shared;
    private volatile @Nullable OpenSession session;
    private volatile @Nullable Throwable slowPartFailure;
    private boolean backfilledLast;

    /// @param slowTurnPermits limits the concurrent turns of slow parts
    /// @param nanoTime the monotonic clock
    /// @param logIsFull whether the change log has reached its disk quota
    /// @param delayMs an artificial delay of changes; 0 except in tests
    IndexFeed(
            Replica replica,
            KeyspaceId table,
            KeyspaceId index,
            IndexPartitions partitions,
            BackgroundPacer pacer,
            Executor threads,
            Semaphore slowTurnPermits,
            LongSupplier nanoTime,
            BooleanSupplier logIsFull,
            Supplier<Level> level,
            long delayMs,
            int recordsMax) {
        this.replica = replica;
        this.table = table;
        this.index = index;
        this.partitions = partitions;
        this.threads = threads;
        this.slowTurnPermits = slowTurnPermits;
        this.nanoTime = nanoTime;
        this.logIsFull = logIsFull;
        this.level = level;
        this.lag = new FeedLag(slow, nanoTime);
        this.pressure = new IndexPressure(table, index, replica.proposer().indexBacklogs());
        this.entries = new FeedEntries(replica, table, index, nanoTime.getAsLong());
        this.shared =
                new FeedTurn.Shared(
                        slow,
                        lag,
                        watermark,
                        pressure,
                        pacer,
                        threads,
                        nanoTime,
                        delayMs,
                        recordsMax);
    }

    Replica replica() {
        return replica;
    }

    /// The time of the oldest change not yet in the index, in milliseconds; 0 if there is none.
    long behindSinceMs() {
        Lag current = lag.current();
        return SlowParts.earlier(current.responsive(), current.unresponsive());
    }

    /// When the backfill's current round began.
    long roundBegunNanos() {
        OpenSession open = session;
        return open == null ? nanoTime.getAsLong() : open.roundBegunNanos;
    }

    /// The version up to which the index reflects this partition.
    IndexWatermark watermark() {
        return watermark;
    }

    /// The time until a feed without new changes must retry its slow parts, or store a checkpoint.
    long waitNanos(long nowNanos) {
        return slow.isEmpty() ? entries.untilCheckpointNanos(nowNanos) : SLOW_PARTS_POLL_NANOS;
    }

    /// Runs one turn. Reads from disk, and must not be called concurrently.
    CompletableFuture<Next> turn(long nowNanos) {
        Throwable failure = slowPartFailure;
        if (failure != null) {
            return CompletableFuture.failedFuture(failure);
        }
        long term = replica.leadership().term();
        FedIndex fed = FedIndex.of(replica, table, index).orElse(null);
        if (fed == null) {
            stop();
            return CompletableFuture.completedFuture(Next.END);
        }
        if (IndexedTtl.missing(fed.rules(), fed.index(), level.get()).isPresent()) {
            return entries.refresh(level.get())
                    .thenApply(done -> done ? Next.RETRY : Next.BACK_OFF);
        }
        OpenSession open = session;
        return open != null && open.term == term && open.isValidFor(fed)
                ? deliver(fed, open, nowNanos)
                : start(fed, term);
    }

    /// Opens a session if there is work. That costs a log entry, so an idle index gets none.
    private CompletableFuture<Next> start(FedIndex fed, long term) {
        // Also an idle feed needs the map, or its first change would fail, and wait for a backoff.
        partitions.connect();
        PartitionState state = fed.state();
        endSession();
        if (fed.stored().filter(stored -> stored.isAheadOf(state.hybridTime())).isPresent()) {
            return entries.rewind().thenApply(done -> done ? Next.RETRY : Next.BACK_OFF);
        }
        if (isCaughtUp(fed)) {
            stop();
            watermark.advance(state.epoch(), state.hybridTime());
            return CompletableFuture.completedFuture(Next.IDLE);
        }
        return entries.open(state)
                .thenApplyAsync(
                        opened -> opened.map(id -> onOpened(fed, term, id)).orElse(Next.BACK_OFF),
                        threads);
    }

    /// Whether the last checkpoint covers all items and changes, and was not rewound.
    private static boolean isCaughtUp(FedIndex fed) {
        FeedProgress stored = fed.stored().orElse(null);
        return stored != null
                && stored.backfillFrom().isEmpty()
                && !stored.changes().isEmpty()
                && fed.changeLog().firstVersion(stored.changes()).isEmpty()
                && fed.isInSameEpoch();
    }

    private Next onOpened(FedIndex fed, long term, FeedSession opened) {
        Optional<FeedProgress> stored = entries.stored();
        if (stored.isEmpty() || !fed.isInSameEpoch()) {
            return Next.BACK_OFF;
        }
        Delivery delivery = new Delivery(partitions, index, opened, nanoTime);
        session =
                new OpenSession(
                        fed.state().epoch(), term, delivery, stored.get(), nanoTime.getAsLong());
        return Next.RETRY;
    }

    private void endSession() {
        OpenSession open = session;
        if (open != null) {
            open.end();
        }
        session = null;
        slow.clear();
    }

    /// Ends the session, and with it the reported lag and the throttling of writes.
    private void stop() {
        endSession();
        lag.setBehindSince(null, 0);
        pressure.end();
    }

    /// Starts the turns of the slow parts that are due, and runs a turn for the rest of the index.
    private CompletableFuture<Next> deliver(FedIndex fed, OpenSession open, long nowNanos) {
        open.progress = slow.removeCaughtUp(open.progress, nowNanos);
        for (SlowPart part : slow.due(nowNanos)) {
            advance(part, open);
        }
        FeedTurn turn = new FeedTurn(shared, fed, open, null);
        backfilledLast = open.progress.backfillFrom().isPresent() && !backfilledLast;
        CompletableFuture<Next> done = backfilledLast ? turn.backfill() : turn.changes();
        return done.thenComposeAsync(
                next -> {
                    long nowMs = HybridTime.millis(replica.state().hybridTime());
                    pressure.update(fed.index().name(), lag.current(), nowMs, logIsFull);
                    return checkpoint(open, next, nowNanos);
                },
                threads);
    }

    /// A feed is idle only once its progress is stored, and it has no slow parts.
    private CompletableFuture<Next> checkpoint(OpenSession open, Next next, long nowNanos) {
        if (open.isEnded()) {
            return CompletableFuture.completedFuture(next == Next.IDLE ? Next.BACK_OFF : next);
        }
        FeedProgress progress = slow.progress(open.progress);
        boolean isDone = slow.isEmpty() && entries.stored().equals(Optional.of(progress));
        Next then = next == Next.IDLE && !isDone ? Next.WAIT : next;
        return entries.checkpoint(open.epoch, progress, nowNanos).thenApply(_ -> then);
    }

    /// Runs turns of a slow part until it has caught up or a turn fails.
    private void advance(SlowPart part, OpenSession open) {
        if (!slowTurnPermits.tryAcquire()) {
            return;
        }
        if (!slow.begin(part, open.progress)) {
            slowTurnPermits.release();
            return;
        }
        var _ =
                CompletableFuture.completedFuture(part)
                        .thenComposeAsync(own -> turn(own, open), threads)
                        .whenComplete((next, failure) -> {
                            slowTurnPermits.release();
                            if (failure != null) {
                                slowPartFailure = failure;
                            } else if (next == Next.CONTINUE && !open.isEnded()) {
                                advance(part, open);
                            }
                        });
    }

    private CompletableFuture<Next> turn(SlowPart part, OpenSession open) {
        FedIndex fed = FedIndex.of(replica, table, index).orElse(null);
        if (fed == null || !open.isValidFor(fed)) {
            slow.onFailure(part, nanoTime.getAsLong());
            return CompletableFuture.completedFuture(Next.BACK_OFF);
        }
        FeedTurn turn = new FeedTurn(shared, fed, open, part);
        return part.backfills ? turn.backfill() : turn.changes();
    }
}
