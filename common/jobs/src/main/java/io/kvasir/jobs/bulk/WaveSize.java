package io.kvasir.jobs.bulk;

import java.util.concurrent.TimeUnit;

/// The number of writes that a bulk job sends together.
///
/// A wave takes at least one commit. If the replicas are far apart, nearly all of that time is
/// spent on the network, and a larger wave takes hardly longer. The fastest wave so far shows what
/// a commit costs. If that is much, waves double while they stay almost as fast. They halve once
/// they take twice as long, because clients' writes then wait behind them.
final class WaveSize {
    /// Enough to share a log entry's cost, and few enough that other writes do not wait long behind
    /// them.
    static final int WRITES_MIN = 128;

    static final int WRITES_MAX = 1024;

    private static final long DISTANT_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private long fastestNanos = Long.MAX_VALUE;
    private int writes = WRITES_MIN;

    int writes() {
        return writes;
    }

    void completed(int sent, long nanos) {
        if (sent == 0) {
            return;
        }
        fastestNanos = Math.min(fastestNanos, nanos);
        if (fastestNanos < DISTANT_NANOS || nanos > 2 * fastestNanos) {
            writes = Math.max(writes / 2, WRITES_MIN);
        } else if (sent >= writes && nanos < fastestNanos * 3 / 2) {
            writes = Math.min(2 * writes, WRITES_MAX);
        }
    }
}
