package io.kvasir.node.feed;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.table.Index;
import io.kvasir.node.feed.Delivery.PartitionResult;
import io.kvasir.node.feed.IndexPartitions.StepResult;
import io.kvasir.node.feed.IndexPressure.Lag;
import io.kvasir.node.partition.FeedProgress;
import io.kvasir.node.partition.FeedSession;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.format.HybridTime;
import io.kvasir.node.partition.format.KeyRanges;
import io.kvasir.node.partition.index.FeedRound;
import io.kvasir.node.partition.index.IndexEntry;
import io.kvasir.node.partition.index.IndexFeeds;
import io.kvasir.node.partition.stream.ChangeLogReader;
import io.kvasir.node.partition.stream.ChangeRecord;
import io.kvasir.node.proposer.SystemCommand;
import io.kvasir.node.replica.Replica;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import io.kvasir.node.store.StoreReader.Direction;
import io.kvasir.node.store.StoreReader.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The feed from one table partition to one global index, run in turns. A turn delivers the next
/// changes or backfills items that predate the index. A failed turn is retried from the end of the
/// previous one, with the items' current values. A slow or unresponsive index partition gets
/// separate turns, in parallel with the rest.
final class IndexFeed {
    private static final Logger LOG = LoggerFactory.getLogger(IndexFeed.class);

    /// The checkpoint interval. A checkpoint costs a log entry; a new leader repeats the work since
    /// the last one.
    private static final long CHECKPOINT_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long SLOW_PARTS_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int RECORDS_MAX = 4000;
    private static final int REDIRECTIONS_MAX = 4;

    /// Partitions that take longer are fed separately, so they do not delay the others.
    private static final long RESPONSE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(400);

    private final Replica replica;
    private final KeyspaceId table;
    private final KeyspaceId index;
    private final IndexPartitions partitions;
    private final Executor threads;
    private final IndexWatermark watermark = new IndexWatermark();
    private final Semaphore slowTurnPermits;
    private final LongSupplier nanoTime;
    private final BooleanSupplier logIsFull;
    private final long lagMs;
    private final IndexPressure pressure;
    private volatile long roundBegunNanos;
    private final SlowParts slow = new SlowParts();
    private volatile @Nullable Session session;
    private volatile @Nullable Throwable slowPartFailure;
    private boolean backfilledLast;
    private int redirections;
    private long checkpointedNanos;
    private volatile long behindSinceMs;

    /// The last time that a partition not marked slow accepted a step.
    private volatile long respondedNanos;

    /// The action to take after a turn.
    enum Next {
        /// The turn succeeded; continue.
        CONTINUE,
        /// Continue the backfill after pausing for writers.
        YIELD,
        /// Retry immediately.
        RETRY,
        /// Continue after a change, or after [IndexFeed#waitNanos].
        WAIT,
        /// Idle until something changes.
        IDLE,
        /// Retry after a backoff.
        BACK_OFF,
        /// Stop: this replica no longer leads, or the index is gone.
        END
    }

    /// @param epoch together with `term`, ends the session when it changes
    /// @param progress the index's progress
    private record Session(Epoch epoch, long term, Delivery delivery, FeedProgress progress) {
        Session with(FeedProgress advanced) {
            return new Session(epoch, term, delivery, advanced);
        }

        boolean isSameAs(@Nullable Session other) {
            return other != null && other.delivery == delivery;
        }
    }

    /// @param slowTurnPermits limits the concurrent turns of slow parts
    /// @param nanoTime the monotonic clock
    /// @param logIsFull whether the change log has reached its disk quota
    /// @param lagMs an artificial delay of changes; 0 except in tests
    IndexFeed(
            Replica replica,
            KeyspaceId table,
            KeyspaceId index,
            IndexPartitions partitions,
            Executor threads,
            Semaphore slowTurnPermits,
            LongSupplier nanoTime,
            BooleanSupplier logIsFull,
            long lagMs) {
        this.replica = replica;
        this.table = table;
        this.index = index;
        this.partitions = partitions;
        this.threads = threads;
        this.slowTurnPermits = slowTurnPermits;
        this.nanoTime = nanoTime;
        this.logIsFull = logIsFull;
        this.lagMs = lagMs;
        this.roundBegunNanos = nanoTime.getAsLong();
        this.checkpointedNanos = roundBegunNanos - CHECKPOINT_INTERVAL_NANOS;
        this.respondedNanos = nanoTime.getAsLong() - SlowParts.RESPONSIVE_WINDOW_NANOS;
        this.pressure = new IndexPressure(table, index, replica.proposer().indexBacklogs());
    }

    Replica replica() {
        return replica;
    }

    /// The time of the oldest change not yet in the index, in milliseconds; 0 if there is none.
    long behindSinceMs() {
        Lag lag = lag();
        return SlowParts.earlier(lag.responsive(), lag.unresponsive());
    }

    private Lag lag() {
        long now = nanoTime.getAsLong();
        long responsive = slow.behindSinceMs(true, now);
        long unresponsive = slow.behindSinceMs(false, now);
        return SlowParts.isRecent(respondedNanos, now)
                ? new Lag(SlowParts.earlier(responsive, behindSinceMs), unresponsive)
                : new Lag(responsive, SlowParts.earlier(unresponsive, behindSinceMs));
    }

    /// When the backfill's current round began: some existing items, then the changes made
    /// meanwhile.
    long roundBegunNanos() {
        return roundBegunNanos;
    }

    /// The version up to which the index reflects this partition.
    IndexWatermark watermark() {
        return watermark;
    }

    /// The time until a feed without new changes must retry its slow parts, or store a checkpoint.
    long waitNanos(long nowNanos) {
        return slow.isEmpty()
                ? checkpointedNanos + CHECKPOINT_INTERVAL_NANOS - nowNanos
                : SLOW_PARTS_POLL_NANOS;
    }

    /// Runs one turn. Reads from disk, and must not be called concurrently.
    CompletableFuture<Next> turn(long nowNanos) {
        Throwable failure = slowPartFailure;
        if (failure != null) {
            return CompletableFuture.failedFuture(failure);
        }
        PartitionState state = replica.state();
        long term = replica.leadership().term();
        Optional<FedIndex> fed = fedIndex(state);
        if (fed.isEmpty()) {
            endSession();
            return CompletableFuture.completedFuture(Next.END);
        }
        Session open = session;
        if (open == null || !open.epoch.equals(state.epoch()) || open.term != term) {
            if (fed.get()
                    .rules()
                    .feed(index)
                    .filter(stored -> stored.isAheadOf(state.hybridTime()))
                    .isPresent()) {
                return rewind();
            }
            // A session costs a log entry, so an idle index gets none.
            if (isCaughtUp(state, fed.get().rules())) {
                endSession();
                watermark.advance(state.epoch(), state.hybridTime());
                return CompletableFuture.completedFuture(Next.IDLE);
            }
            slow.clear();
            return openSession(state, term);
        }
        open = open.with(slow.removeCaughtUp(open.progress, nowNanos));
        session = open;
        for (SlowPart part : slow.due(nowNanos)) {
            advance(part, open);
        }
        Turn turn = new Turn(state, open, fed.get(), null);
        boolean backfills = open.progress.backfillFrom().isPresent();
        backfilledLast = backfills && !backfilledLast;
        CompletableFuture<Next> done = backfilledLast ? turn.backfill() : turn.changes(backfills);
        return done.thenComposeAsync(
                next -> {
                    pressure.update(
                            fed.get().index().name(),
                            lag(),
                            HybridTime.millis(replica.state().hybridTime()),
                            logIsFull);
                    return checkpoint(next, nowNanos);
                },
                threads);
    }

    private void endSession() {
        session = null;
        slow.clear();
        behindSinceMs = 0;
        pressure.end();
    }

    /// Whether the stored checkpoint covers all items and changes.
    private boolean isCaughtUp(PartitionState state, TableRules rules) {
        FeedProgress stored = rules.feed(index).orElse(null);
        return stored != null
                && stored.backfillFrom().isEmpty()
                && !stored.changes().isEmpty()
                && changeLog(state).firstVersion(stored.changes()).isEmpty()
                // Changes that a split moved away may already be gone from the store.
                && replica.state().epoch().equals(state.epoch());
    }

    private ChangeLogReader changeLog(PartitionState state) {
        return new ChangeLogReader(replica.store(), table, state.hybridTime());
    }

    /// Replaces a stored position that is ahead of the partition, and may have skipped changes.
    private CompletableFuture<Next> rewind() {
        LOG.warn(
                "partition {}: an earlier release moved the feed of index keyspace {} ahead of the"
                        + " table's writes. The retained changes are sent again; run `kvasir index"
                        + " check --repair` for older ones",
                replica.partition(),
                index);
        return replica.proposer()
                .submit((state, _, view) -> IndexFeeds.rewind(state, table, view))
                .thenApply(done -> done ? Next.RETRY : Next.BACK_OFF);
    }

    /// The index with the rules of its table.
    private record FedIndex(TableRules rules, Index index) {}

    /// @return empty if this replica does not feed the index
    private Optional<FedIndex> fedIndex(PartitionState state) {
        if (!replica.leadership().ready() || state.isSealed()) {
            return Optional.empty();
        }
        return state.tables()
                .rules(table)
                .flatMap(rules ->
                        rules.globalIndexes().stream()
                                .filter(each -> each.keyspace().equals(index))
                                .findFirst()
                                .map(each -> new FedIndex(rules, each)));
    }

    /// Runs turns of a slow part until it has caught up or a turn fails.
    private void advance(SlowPart part, Session open) {
        if (!slowTurnPermits.tryAcquire()) {
            return;
        }
        if (!slow.begin(part, open.progress)) {
            slowTurnPermits.release();
            return;
        }
        var _ =
                CompletableFuture.completedFuture(open)
                        .thenComposeAsync(in -> turn(part, in), threads)
                        .whenComplete((next, failure) -> {
                            slowTurnPermits.release();
                            Session now = session;
                            if (failure != null) {
                                slowPartFailure = failure;
                            } else if (next == Next.CONTINUE && now != null && now.isSameAs(open)) {
                                advance(part, now);
                            }
                        });
    }

    private CompletableFuture<Next> turn(SlowPart part, Session open) {
        PartitionState state = replica.state();
        Optional<FedIndex> fed = fedIndex(state);
        if (fed.isEmpty() || !open.epoch.equals(state.epoch()) || !open.isSameAs(session)) {
            slow.onFailure(part, nanoTime.getAsLong());
            return CompletableFuture.completedFuture(Next.BACK_OFF);
        }
        Turn turn = new Turn(state, open, fed.get(), part);
        return part.backfills
                ? turn.backfill()
                : turn.changes(part.progress.backfillFrom().isPresent());
    }

    private CompletableFuture<Next> openSession(PartitionState state, long term) {
        long id = IndexFeeds.nextSession(state);
        OpenSession opening = new OpenSession(state.epoch(), id);
        return replica.proposer()
                .submit(opening)
                .thenApplyAsync(
                        done -> {
                            PartitionState now = replica.state();
                            Optional<FeedProgress> progress =
                                    now.tables().rules(table).flatMap(rules -> rules.feed(index));
                            if (!done
                                    || !opening.opened.get()
                                    || !now.epoch().equals(state.epoch())
                                    || progress.isEmpty()) {
                                return Next.BACK_OFF;
                            }
                            FeedSession opened = new FeedSession(state.range(), id);
                            Delivery delivery = new Delivery(partitions, index, opened, nanoTime);
                            session = new Session(state.epoch(), term, delivery, progress.get());
                            return Next.RETRY;
                        },
                        threads);
    }

    private record OpenSession(Epoch epoch, long id, AtomicBoolean opened)
            implements SystemCommand {
        OpenSession(Epoch epoch, long id) {
            this(epoch, id, new AtomicBoolean());
        }

        @Override
        public List<Mutation> evaluate(
                PartitionState state, long nowMs, Function<Bytes, @Nullable Bytes> view) {
            List<Mutation> mutations = IndexFeeds.open(state, epoch);
            opened.set(!mutations.isEmpty());
            return mutations;
        }

        @Override
        public long hybridTimeMin() {
            return id;
        }
    }

    /// Periodically checkpoints the index's progress in the log.
    private CompletableFuture<Next> checkpoint(Next next, long nowNanos) {
        Session open = session;
        if (open == null) {
            // A slow part has found the session superseded.
            return CompletableFuture.completedFuture(next == Next.IDLE ? Next.BACK_OFF : next);
        }
        FeedProgress progress = slow.progress(open.progress);
        Optional<FeedProgress> stored =
                replica.state().tables().rules(table).flatMap(rules -> rules.feed(index));
        boolean wasBackfilling = stored.isPresent() && stored.get().backfillFrom().isPresent();
        boolean isDue =
                nowNanos - checkpointedNanos >= CHECKPOINT_INTERVAL_NANOS
                        || (wasBackfilling && progress.backfillFrom().isEmpty());
        boolean isStored = stored.equals(Optional.of(progress));
        Next then = next == Next.IDLE && !(isStored && slow.isEmpty()) ? Next.WAIT : next;
        if (isStored || !isDue) {
            return CompletableFuture.completedFuture(then);
        }
        checkpointedNanos = nowNanos;
        return replica.proposer()
                .submit((state, nowMs, view) ->
                        IndexFeeds.advance(state, open.epoch, table, progress, view))
                .thenApply(_ -> then);
    }

    /// One batch of changes or backfilled items, and its delivery.
    private final class Turn {
        private final PartitionState state;
        private final Session open;
        private final @Nullable SlowPart part;
        private final FeedProgress progress;
        private final List<KeyRange> excluded;
        private final FeedRound round;
        private int records;
        private @Nullable Bytes last;

        /// Whether any change is pending for an index, rather than only for a stream.
        private boolean isBehind;

        /// Whether the round filled up before the end of the change log.
        private boolean isCutShort;

        /// All changes up to this version are in this round or an earlier one.
        private long coveredVersion;

        /// @param part null for a turn that covers all parts except the slow ones
        Turn(PartitionState state, Session open, FedIndex fed, @Nullable SlowPart part) {
            this.state = state;
            this.open = open;
            this.part = part;
            this.progress = part == null ? open.progress : part.progress;
            this.excluded = part == null ? slow.keys() : KeyRanges.beyond(part.keys);
            this.round = new FeedRound(fed.rules(), fed.index(), replica::get);
        }

        /// @param backfills whether a backfill is in progress
        CompletableFuture<Next> changes(boolean backfills) {
            changeLog(state).scan(progress.changes(), Tier.DISK, this::change);
            Bytes end = last;
            coveredVersion =
                    end != null && isCutShort ? ChangeRecord.version(end) - 1 : state.hybridTime();
            if (!isBehind) {
                setBehindSince(0);
            }
            FeedProgress advanced = progress.withChanges(nextPosition());
            if (end == null && !progress.changes().isEmpty()) {
                advanceWatermark(progress);
                return backfills
                        ? backfill(part == null ? progress : advanced)
                        : CompletableFuture.completedFuture(caughtUp(advanced));
            }
            return lagMs > 0 && isBehind
                    ? deliverLate(advanced, ChangeRecord.version(Objects.requireNonNull(end)))
                    : deliver(advanced);
        }

        /// A turn that has read the whole log moves on to the partition's version. Other replicas
        /// can then delete delivered records that this one has deleted already.
        private Bytes nextPosition() {
            Bytes read =
                    last == null ? progress.changes() : ChangeRecord.position(last).successor();
            Bytes present = ChangeRecord.position(state.hybridTime());
            return isCutShort || read.compareTo(present) > 0 ? read : present;
        }

        /// Holds the round back until its newest change is `lagMs` old, so that a backlog of older
        /// changes drains at full speed.
        private CompletableFuture<Next> deliverLate(FeedProgress advanced, long newest) {
            long ageMs = HybridTime.millis(state.hybridTime()) - HybridTime.millis(newest);
            return new CompletableFuture<FeedProgress>()
                    .completeOnTimeout(
                            advanced, Math.clamp(lagMs - ageMs, 0, lagMs), TimeUnit.MILLISECONDS)
                    .thenComposeAsync(this::deliver, threads);
        }

        private boolean change(Bytes key, Bytes value) {
            if (!hasCapacity()) {
                isCutShort = true;
                return false;
            }
            last = key;
            records++;
            // Other records belong to partitions split from this one, or to be merged into it.
            if (ChangeRecord.isOf(state.range(), key)) {
                ChangeRecord record = ChangeRecord.decode(key, value);
                if (!isBehind && !record.indexChanges().isEmpty()) {
                    isBehind = true;
                    setBehindSince(HybridTime.millis(record.version()));
                }
                round.add(record);
            }
            return true;
        }

        private boolean hasCapacity() {
            return records < RECORDS_MAX && !round.isFull();
        }

        CompletableFuture<Next> backfill() {
            return backfill(progress);
        }

        private CompletableFuture<Next> backfill(FeedProgress from) {
            if (part == null) {
                roundBegunNanos = nanoTime.getAsLong();
            }
            KeyRange owned = state.range().intersection(GlobalKey.keyspaceRange(table));
            KeyRange rest =
                    owned == null
                            ? null
                            : owned.intersection(
                                    new KeyRange(progress.backfillFrom().orElseThrow(), null));
            if (rest != null) {
                replica.store()
                        .scan(
                                Space.ITEM.range(rest),
                                Direction.FORWARD,
                                Tier.ONCE,
                                (key, value) -> {
                                    round.add(key, value);
                                    last = key;
                                    return !round.isFullForBackfill();
                                });
            }
            Optional<Bytes> next =
                    round.isFullForBackfill()
                            ? Optional.of(Space.inner(Objects.requireNonNull(last)).successor())
                            : Optional.empty();
            return deliver(new FeedProgress(index, from.changes(), next));
        }

        private void setBehindSince(long sinceMs) {
            if (part == null) {
                behindSinceMs = sinceMs;
            } else {
                slow.setBehindSince(part, sinceMs);
            }
        }

        private Next caughtUp(FeedProgress advanced) {
            if (part != null) {
                slow.onSuccess(part, advanced, false);
            }
            return Next.IDLE;
        }

        private CompletableFuture<Next> deliver(FeedProgress advanced) {
            // Items that a split moved away may already be gone from the store.
            if (!replica.state().epoch().equals(open.epoch)) {
                return CompletableFuture.completedFuture(part == null ? Next.RETRY : failed());
            }
            List<IndexEntry> puts =
                    round.puts().stream()
                            .filter(entry -> !SlowParts.isIn(excluded, entry.key()))
                            .toList();
            return open.delivery
                    .put(puts)
                    .thenComposeAsync(results -> delete(results, advanced), threads);
        }

        /// Publishes progress only after the backfill, since older items may be missing until then,
        /// and only while there are no slow parts, which may lag until they rejoin the rest.
        private void advanceWatermark(FeedProgress advanced) {
            if (part == null
                    && excluded.isEmpty()
                    && advanced.backfillFrom().isEmpty()
                    && replica.state().epoch().equals(open.epoch)) {
                watermark.advance(open.epoch, coveredVersion);
            }
        }

        /// Sends the deletes, except to partitions that did not accept their puts and must be
        /// retried.
        private CompletableFuture<Next> delete(
                List<PartitionResult> before, FeedProgress advanced) {
            recordResponses(before);
            if (needsRetry(before)) {
                return CompletableFuture.completedFuture(retry(before));
            }
            List<KeyRange> skipped = new ArrayList<>(excluded);
            before.stream()
                    .filter(each -> each.result() != StepResult.ACCEPTED)
                    .forEach(each -> skipped.add(each.keys()));
            List<Bytes> deletes =
                    round.deletes().stream()
                            .filter(entry -> !SlowParts.isIn(skipped, entry))
                            .toList();
            return open.delivery
                    .delete(deletes)
                    .thenApplyAsync(
                            results -> {
                                recordResponses(results);
                                List<PartitionResult> all = new ArrayList<>(before);
                                all.addAll(results);
                                return needsRetry(all) ? retry(all) : onDelivered(all, advanced);
                            },
                            threads);
        }

        private void recordResponses(List<PartitionResult> results) {
            if (results.stream().noneMatch(each -> each.result() == StepResult.ACCEPTED)) {
                return;
            }
            if (part == null) {
                respondedNanos = nanoTime.getAsLong();
            } else {
                slow.onResponse(part, nanoTime.getAsLong());
            }
        }

        private boolean needsRetry(List<PartitionResult> results) {
            StepResult worst = worst(results);
            return !open.isSameAs(session)
                    || worst == StepResult.SUPERSEDED
                    || (part != null && worst != StepResult.ACCEPTED)
                    || (results.stream().anyMatch(each -> each.result() == StepResult.REDIRECTED)
                            && redirections < REDIRECTIONS_MAX);
        }

        private Next retry(List<PartitionResult> results) {
            if (worst(results) == StepResult.SUPERSEDED && open.isSameAs(session)) {
                session = null;
            }
            if (part != null) {
                return failed();
            }
            redirections++;
            return session == null ? Next.BACK_OFF : Next.RETRY;
        }

        private Next failed() {
            slow.onFailure(Objects.requireNonNull(part), nanoTime.getAsLong());
            return Next.BACK_OFF;
        }

        private Next onDelivered(List<PartitionResult> results, FeedProgress advanced) {
            redirections = part == null ? 0 : redirections;
            List<KeyRange> late =
                    results.stream()
                            .filter(each ->
                                    each.result() != StepResult.ACCEPTED
                                            || each.nanos() > RESPONSE_NANOS_MAX)
                            .map(PartitionResult::keys)
                            .distinct()
                            .toList();
            if (part != null) {
                if (!late.isEmpty()) {
                    slow.markSlow(part, nanoTime.getAsLong());
                }
                pressure.onDelivered(part.behindSinceMs, records);
                boolean responded = !results.isEmpty() && late.isEmpty();
                return slow.onSuccess(part, advanced, responded) ? Next.CONTINUE : Next.IDLE;
            }
            boolean isWholeIndexSlow =
                    late.stream().anyMatch(keys -> keys.contains(GlobalKey.keyspaceRange(index)));
            boolean isIsolated =
                    !isWholeIndexSlow
                            && slow.add(late, progress, behindSinceMs, nanoTime.getAsLong());
            if (!isIsolated && worst(results) != StepResult.ACCEPTED) {
                // Restart the session if partitions have merged with slow ones.
                session = isWholeIndexSlow ? session : null;
                return Next.BACK_OFF;
            }
            session = open.with(advanced);
            if (late.isEmpty()) {
                advanceWatermark(advanced);
            }
            pressure.onDelivered(behindSinceMs, records);
            // Do not pause after a full round of changes, or the feed would never catch up.
            return records > 0 && hasCapacity() && advanced.backfillFrom().isPresent()
                    ? Next.YIELD
                    : Next.CONTINUE;
        }
    }

    private static StepResult worst(List<PartitionResult> results) {
        return results.stream()
                .map(PartitionResult::result)
                .reduce(StepResult.ACCEPTED, StepResult::and);
    }
}
