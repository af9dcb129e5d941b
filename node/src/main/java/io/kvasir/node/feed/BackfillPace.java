package io.kvasir.node.feed;

import java.util.concurrent.TimeUnit;

/// The share of the time that a backfill takes while its table is written to: half. It rests for as
/// long as its last round took, so the busier the machines are, the less it asks of them. Used by
/// one turn at a time.
final class BackfillPace {
    /// Changes wait for as long, and a round may have waited for an election.
    private static final long REST_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(500);

    private long begunNanos;

    BackfillPace(long nowNanos) {
        begunNanos = nowNanos;
    }

    /// A round begins: some older items, and then what has changed meanwhile.
    void begin(long nowNanos) {
        begunNanos = nowNanos;
    }

    /// When the next round may begin, where this one ends now.
    long nextNanos(long nowNanos) {
        return nowNanos + Math.min(REST_NANOS_MAX, nowNanos - begunNanos);
    }
}
