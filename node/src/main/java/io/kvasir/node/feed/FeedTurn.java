package io.kvasir.node.feed;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.node.feed.Delivery.PartitionResult;
import io.kvasir.node.feed.IndexPartitions.StepResult;
import io.kvasir.node.pacing.BackgroundPacer;
import io.kvasir.node.partition.FeedProgress;
import io.kvasir.node.partition.format.HybridTime;
import io.kvasir.node.partition.format.KeyRanges;
import io.kvasir.node.partition.index.IndexEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// One turn of an [IndexFeed], for one slow part of the index or for all the rest. It reads a
/// [FeedBatch], sends its puts and then its deletes, and records what the partitions accepted.
final class FeedTurn {
    private static final int REDIRECTIONS_MAX = 4;

    /// Partitions that take longer are fed separately, so they do not delay the others.
    private static final long RESPONSE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(400);

    /// The further time for distant replicas. A partition gets up to three steps, one after the
    /// other, and each takes a round trip to its leader and one to a follower.
    private static final int RESPONSE_ROUND_TRIPS = 6;

    private final Shared feed;
    private final FedIndex fed;
    private final OpenSession session;
    private final @Nullable SlowPart part;
    private final FeedProgress progress;

    /// The index keys that other turns are responsible for.
    private final List<KeyRange> excluded;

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

    /// The parts of a feed that all its turns use.
    ///
    /// @param nanoTime the monotonic clock
    /// @param delayMs an artificial delay of changes; 0 except in tests
    /// @param recordsMax the change records of one batch
    record Shared(
            SlowParts slow,
            FeedLag lag,
            IndexWatermark watermark,
            IndexPressure pressure,
            BackgroundPacer pacer,
            Executor threads,
            LongSupplier nanoTime,
            long delayMs,
            int recordsMax) {}

    /// @param part null for a turn that covers all parts except the slow ones
    FeedTurn(Shared feed, FedIndex fed, OpenSession session, @Nullable SlowPart part) {
        this.feed = feed;
        this.fed = fed;
        this.session = session;
        this.part = part;
        this.progress = part == null ? session.progress : part.progress;
        this.excluded = part == null ? feed.slow.keys() : KeyRanges.beyond(part.keys);
    }

    /// Delivers the next changes. If there are none, it continues a backfill instead.
    CompletableFuture<Next> changes() {
        FeedBatch batch = FeedBatch.ofChanges(fed, progress, feed.recordsMax);
        feed.lag.setBehindSince(part, batch.behindSinceMs());
        // An empty position means that the feed was rewound to the start of the log. It must
        // advance even if there are no records here, or replicas that still have old records could
        // never delete them.
        if (batch.records() > 0 || progress.changes().isEmpty()) {
            return feed.delayMs > 0 && batch.behindSinceMs() > 0
                    ? deliverLate(batch)
                    : deliver(batch);
        }
        advanceWatermark(batch);
        // There is nothing to deliver. A slow part still advances its position, because it must
        // catch up with the rest of the index to rejoin it. The rest keeps its position, or each
        // write to another table of the partition would cause a checkpoint.
        FeedProgress reached = part == null ? progress : batch.progress();
        if (progress.backfillFrom().isPresent()) {
            return backfill(reached);
        }
        if (part != null) {
            feed.slow.onSuccess(part, reached, false);
        }
        return CompletableFuture.completedFuture(Next.IDLE);
    }

    /// Delivers the next items that predate the index.
    CompletableFuture<Next> backfill() {
        return backfill(progress);
    }

    private CompletableFuture<Next> backfill(FeedProgress from) {
        if (part == null) {
            session.roundBegunNanos = now();
        }
        int stepScale = feed.pacer.hasClients() ? feed.pacer.stepScale() : 0;
        return deliver(FeedBatch.ofBackfill(fed, from, stepScale));
    }

    /// Holds a batch back until its newest change is `delayMs` old, so that a backlog of older
    /// changes drains at full speed.
    private CompletableFuture<Next> deliverLate(FeedBatch batch) {
        long ageMs =
                HybridTime.millis(fed.state().hybridTime())
                        - HybridTime.millis(batch.newestVersion());
        long waitMs = Math.clamp(feed.delayMs - ageMs, 0, feed.delayMs);
        return new CompletableFuture<FeedBatch>()
                .completeOnTimeout(batch, waitMs, TimeUnit.MILLISECONDS)
                .thenComposeAsync(this::deliver, feed.threads);
    }

    private CompletableFuture<Next> deliver(FeedBatch batch) {
        if (!fed.isInSameEpoch()) {
            return CompletableFuture.completedFuture(part == null ? Next.RETRY : failed());
        }
        List<IndexEntry> puts =
                batch.round().puts().stream()
                        .filter(entry -> !SlowParts.isIn(excluded, entry.key()))
                        .toList();
        return session.delivery
                .put(puts)
                .thenComposeAsync(results -> delete(results, batch), feed.threads);
    }

    /// Sends the deletes, except to partitions that did not accept their puts and must be retried.
    private CompletableFuture<Next> delete(List<PartitionResult> before, FeedBatch batch) {
        recordResponses(before);
        if (needsRetry(before)) {
            return CompletableFuture.completedFuture(retry(before));
        }
        List<KeyRange> skipped = new ArrayList<>(excluded);
        before.stream()
                .filter(each -> each.result() != StepResult.ACCEPTED)
                .forEach(each -> skipped.add(each.keys()));
        List<Bytes> deletes =
                batch.round().deletes().stream()
                        .filter(entry -> !SlowParts.isIn(skipped, entry))
                        .toList();
        return session.delivery
                .delete(deletes)
                .thenApplyAsync(
                        results -> {
                            recordResponses(results);
                            List<PartitionResult> all = new ArrayList<>(before);
                            all.addAll(results);
                            if (needsRetry(all)) {
                                return retry(all);
                            }
                            return part == null
                                    ? onRestDelivered(all, batch)
                                    : onPartDelivered(part, all, batch);
                        },
                        feed.threads);
    }

    private void recordResponses(List<PartitionResult> results) {
        if (has(results, StepResult.ACCEPTED)) {
            feed.lag.onResponse(part);
        }
    }

    private boolean needsRetry(List<PartitionResult> results) {
        StepResult worst = worst(results);
        return session.isEnded()
                || worst == StepResult.SUPERSEDED
                || (part != null && worst != StepResult.ACCEPTED)
                || (has(results, StepResult.REDIRECTED)
                        && session.redirections.get() < REDIRECTIONS_MAX);
    }

    private Next retry(List<PartitionResult> results) {
        if (worst(results) == StepResult.SUPERSEDED) {
            session.end();
        }
        if (part != null) {
            return failed();
        }
        session.redirections.incrementAndGet();
        return session.isEnded() ? Next.BACK_OFF : Next.RETRY;
    }

    private Next failed() {
        feed.slow.onFailure(Objects.requireNonNull(part), now());
        return Next.BACK_OFF;
    }

    private Next onPartDelivered(SlowPart own, List<PartitionResult> results, FeedBatch batch) {
        boolean isLate = !lateRanges(results).isEmpty();
        if (isLate) {
            feed.slow.markSlow(own, now());
        }
        feed.pressure.onDelivered(feed.lag.behindSinceMs(own), batch.records());
        boolean responded = !results.isEmpty() && !isLate;
        return feed.slow.onSuccess(own, batch.progress(), responded) ? Next.CONTINUE : Next.IDLE;
    }

    /// Partitions that were late or failed become slow parts, which repeat this batch.
    private Next onRestDelivered(List<PartitionResult> results, FeedBatch batch) {
        session.redirections.set(0);
        List<KeyRange> late = lateRanges(results);
        KeyRange wholeIndex = GlobalKey.keyspaceRange(fed.index().keyspace());
        boolean isWholeIndexSlow = late.stream().anyMatch(keys -> keys.contains(wholeIndex));
        long behindSinceMs = feed.lag.behindSinceMs(null);
        boolean isIsolated =
                !isWholeIndexSlow && feed.slow.add(late, progress, behindSinceMs, now());
        if (!isIsolated && worst(results) != StepResult.ACCEPTED) {
            if (!isWholeIndexSlow) {
                // A late partition could not become a slow part, because there are too many, or it
                // has merged with one. A new session starts again without slow parts.
                session.end();
            }
            return Next.BACK_OFF;
        }
        session.progress = batch.progress();
        if (late.isEmpty()) {
            advanceWatermark(batch);
        }
        feed.pressure.onDelivered(behindSinceMs, batch.records());
        // Do not pause after a full batch of changes, or the feed would never catch up.
        return batch.records() > 0 && !batch.isFull() && batch.progress().backfillFrom().isPresent()
                ? Next.YIELD
                : Next.CONTINUE;
    }

    /// Publishes progress only after the first backfill, since older items may be missing until
    /// then, and only while there are no slow parts, which may lag until they rejoin the rest.
    private void advanceWatermark(FeedBatch batch) {
        if (part == null
                && excluded.isEmpty()
                && batch.progress().isFilled()
                && fed.isInSameEpoch()) {
            long seen = batch.records() == 0 ? 0 : fed.replica().state().hybridTime();
            feed.watermark.advance(session.epoch, batch.coveredVersion(), seen);
        }
    }

    private long now() {
        return feed.nanoTime.getAsLong();
    }

    private List<KeyRange> lateRanges(List<PartitionResult> results) {
        long lateNanos = RESPONSE_NANOS_MAX + RESPONSE_ROUND_TRIPS * feed.pacer.roundTripNanos();
        return results.stream()
                .filter(each -> each.result() != StepResult.ACCEPTED || each.nanos() > lateNanos)
                .map(PartitionResult::keys)
                .distinct()
                .toList();
    }

    private static boolean has(List<PartitionResult> results, StepResult result) {
        for (PartitionResult each : results) {
            if (each.result() == result) {
                return true;
            }
        }
        return false;
    }

    private static StepResult worst(List<PartitionResult> results) {
        StepResult worst = StepResult.ACCEPTED;
        for (PartitionResult each : results) {
            worst = worst.and(each.result());
        }
        return worst;
    }
}
