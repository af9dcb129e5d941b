package io.kvasir.node.feed;

import io.kvasir.model.key.KeyRange;
import io.kvasir.node.partition.FeedProgress;

/// The feed state of an index range whose partition is slow or unresponsive. Guarded by its
/// `SlowParts`.
final class SlowPart {
    final KeyRange keys;
    FeedProgress progress;

    /// The progress of the rest of the index when this part's last turn began.
    FeedProgress target;

    boolean busy;

    /// Whether the current or last turn is a backfill turn.
    boolean backfills;

    /// Whether the partition has responded promptly since its last slow response or failure.
    boolean responsive;

    int failures;
    long respondedNanos;
    long lastSlowNanos;
    long notBeforeNanos;
    long behindSinceMs;

    /// @param progress the confirmed progress
    SlowPart(KeyRange keys, FeedProgress progress, long behindSinceMs, long nowNanos) {
        this.keys = keys;
        this.progress = progress;
        this.target = progress;
        this.behindSinceMs = behindSinceMs;
        this.respondedNanos = nowNanos - SlowParts.RESPONSIVE_WINDOW_NANOS;
        this.lastSlowNanos = nowNanos;
        this.notBeforeNanos = nowNanos;
    }
}
