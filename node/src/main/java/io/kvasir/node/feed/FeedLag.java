package io.kvasir.node.feed;

import io.kvasir.node.feed.IndexPressure.Lag;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The lag of one feed: since when each part of the index has lacked a change, and whether its
/// partitions respond. A null part stands for all of the index except its slow parts.
final class FeedLag {
    private final SlowParts slow;
    private final LongSupplier nanoTime;
    private volatile long restBehindSinceMs;

    /// The last time that a partition not marked slow accepted a step.
    private volatile long respondedNanos;

    FeedLag(SlowParts slow, LongSupplier nanoTime) {
        this.slow = slow;
        this.nanoTime = nanoTime;
        this.respondedNanos = nanoTime.getAsLong() - SlowParts.RESPONSIVE_WINDOW_NANOS;
    }

    Lag current() {
        long now = nanoTime.getAsLong();
        long responsive = slow.behindSinceMs(true, now);
        long unresponsive = slow.behindSinceMs(false, now);
        return SlowParts.isRecent(respondedNanos, now)
                ? new Lag(SlowParts.earlier(responsive, restBehindSinceMs), unresponsive)
                : new Lag(responsive, SlowParts.earlier(unresponsive, restBehindSinceMs));
    }

    /// The time of the oldest change that a part lacks, in milliseconds; 0 if there is none.
    long behindSinceMs(@Nullable SlowPart part) {
        return part == null ? restBehindSinceMs : part.behindSinceMs;
    }

    void setBehindSince(@Nullable SlowPart part, long sinceMs) {
        if (part == null) {
            restBehindSinceMs = sinceMs;
        } else {
            slow.setBehindSince(part, sinceMs);
        }
    }

    /// Records that a partition of the part has accepted a step.
    void onResponse(@Nullable SlowPart part) {
        if (part == null) {
            respondedNanos = nanoTime.getAsLong();
        } else {
            slow.onResponse(part, nanoTime.getAsLong());
        }
    }
}
