package io.kvasir.node.feed;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.node.partition.FeedProgress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// The set of index ranges whose partitions are slow or unresponsive. Each is fed separately so
/// that the rest of the index can advance, and rejoins the rest once it has caught up.
final class SlowParts {
    /// Each part needs the memory of one turn.
    private static final int PARTS_MAX = 32;

    private static final long PAUSE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(50);
    private static final int PAUSE_DOUBLINGS_MAX = 6;

    /// A part with nothing to send cannot prove that it has recovered, so it rejoins after this
    /// time.
    private static final long REJOIN_AFTER_NANOS = TimeUnit.SECONDS.toNanos(10);

    static final long RESPONSIVE_WINDOW_NANOS = TimeUnit.SECONDS.toNanos(8);

    private final List<SlowPart> parts = new ArrayList<>();

    synchronized boolean isEmpty() {
        return parts.isEmpty();
    }

    synchronized void clear() {
        parts.clear();
    }

    synchronized List<KeyRange> keys() {
        return parts.isEmpty() ? List.of() : parts.stream().map(part -> part.keys).toList();
    }

    /// @param keys the ranges of partitions that are not yet in this set
    /// @param progress the confirmed progress
    /// @return false, changing nothing, if there are too many parts or partitions have since merged
    synchronized boolean add(
            List<KeyRange> keys, FeedProgress progress, long behindSinceMs, long nowNanos) {
        List<KeyRange> all = new ArrayList<>(keys());
        for (KeyRange more : keys) {
            if (all.size() >= PARTS_MAX || all.stream().anyMatch(more::overlaps)) {
                return false;
            }
            all.add(more);
        }
        keys.forEach(more -> parts.add(new SlowPart(more, progress, behindSinceMs, nowNanos)));
        return true;
    }

    /// Removes the parts that have caught up.
    ///
    /// @param rest the progress of the rest of the index
    /// @return the combined progress to resume from, which repeats a little work
    synchronized FeedProgress removeCaughtUp(FeedProgress rest, long nowNanos) {
        FeedProgress all = rest;
        for (SlowPart part : List.copyOf(parts)) {
            boolean wasRecentlySlow =
                    !part.responsive && nowNanos - part.lastSlowNanos < REJOIN_AFTER_NANOS;
            if (!part.busy
                    && part.failures == 0
                    && !wasRecentlySlow
                    && part.progress.covers(part.target)) {
                parts.remove(part);
                all = all.least(part.progress);
            }
        }
        return all;
    }

    /// The progress that the whole index has reached.
    synchronized FeedProgress progress(FeedProgress rest) {
        FeedProgress least = rest;
        for (SlowPart part : parts) {
            least = least.least(part.progress);
        }
        return least;
    }

    /// The time of the oldest change missing from one of the parts, in milliseconds; 0 if there is
    /// none.
    ///
    /// @param responsive selects the parts whose partitions did, or did not, accept a step recently
    synchronized long behindSinceMs(boolean responsive, long nowNanos) {
        long sinceMs = 0;
        for (SlowPart part : parts) {
            if (isRecent(part.respondedNanos, nowNanos) == responsive) {
                sinceMs = earlier(sinceMs, part.behindSinceMs);
            }
        }
        return sinceMs;
    }

    /// Whether a response at that time makes a partition count as responsive. The window is shorter
    /// than the backpressure lag, so a partition that just became unresponsive throttles no writes.
    static boolean isRecent(long respondedNanos, long nowNanos) {
        return nowNanos - respondedNanos < RESPONSIVE_WINDOW_NANOS;
    }

    synchronized void onResponse(SlowPart part, long nowNanos) {
        part.respondedNanos = nowNanos;
    }

    /// @return the earlier of two times, where 0 means none
    static long earlier(long one, long other) {
        return one == 0 || other == 0 ? one + other : Math.min(one, other);
    }

    synchronized List<SlowPart> due(long nowNanos) {
        return parts.stream()
                .filter(part -> !part.busy && part.notBeforeNanos - nowNanos <= 0)
                .toList();
    }

    /// Starts a turn of a part.
    ///
    /// @param rest the progress of the rest of the index
    /// @return false if the part already has a turn or has rejoined the rest
    synchronized boolean begin(SlowPart part, FeedProgress rest) {
        if (part.busy || !parts.contains(part)) {
            return false;
        }
        part.busy = true;
        part.target = rest;
        part.backfills = part.progress.backfillFrom().isPresent() && !part.backfills;
        return true;
    }

    synchronized void setBehindSince(SlowPart part, long sinceMs) {
        part.behindSinceMs = sinceMs;
    }

    /// @param responded whether the partition accepted a step promptly
    /// @return whether another turn is needed immediately
    synchronized boolean onSuccess(SlowPart part, FeedProgress advanced, boolean responded) {
        part.busy = false;
        part.failures = 0;
        part.progress = advanced;
        part.responsive |= responded;
        return !advanced.covers(part.target);
    }

    synchronized void markSlow(SlowPart part, long nowNanos) {
        part.responsive = false;
        part.lastSlowNanos = nowNanos;
    }

    synchronized void onFailure(SlowPart part, long nowNanos) {
        markSlow(part, nowNanos);
        part.busy = false;
        int doublings = Math.min(part.failures++, PAUSE_DOUBLINGS_MAX);
        part.notBeforeNanos = nowNanos + (PAUSE_NANOS_MIN << doublings);
    }

    /// Whether any of the ranges contains the key.
    static boolean isIn(List<KeyRange> ranges, Bytes key) {
        return !ranges.isEmpty() && ranges.stream().anyMatch(range -> range.contains(key));
    }
}
