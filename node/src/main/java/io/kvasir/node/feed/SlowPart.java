package io.kvasir.node.feed;

import io.kvasir.model.key.KeyRange;
import io.kvasir.node.partition.FeedProgress;

/// The feed state of an index range whose partition is slow or unresponsive. Guarded by its
/// `SlowParts`.
final class SlowPart {
    final KeyRange keys;
    FeedProgress reached;

    /// The progress of the rest of the index when this part's last turn began.
    FeedProgress goal;

    boolean busy;

    /// Whether the current or last turn is a backfill turn.
    boolean backfills;

    /// Whether the partition has responded promptly since its last slow response or failure.
    boolean responsive;

    int failures;
    long respondedNanos;
    long troubledNanos;
    long notBeforeNanos;
    long behindSinceMs;

    /// @param reached the confirmed progress
    SlowPart(KeyRange keys, FeedProgress reached, long behindSinceMs, long nowNanos) {
        this.keys = keys;
        this.reached = reached;
        this.goal = reached;
        this.behindSinceMs = behindSinceMs;
        this.respondedNanos = nowNanos - SlowParts.RESPONSES_NANOS_MAX;
        this.troubledNanos = nowNanos;
        this.notBeforeNanos = nowNanos;
    }
}
