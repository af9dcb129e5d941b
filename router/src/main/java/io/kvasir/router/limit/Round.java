package io.kvasir.router.limit;

import java.util.concurrent.TimeUnit;

/// The totals of the requests that were served between two adjustments of the cost window. Not
/// thread-safe.
final class Round {
    private static final long NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long NANOS_MAX = TimeUnit.SECONDS.toNanos(2);
    private static final int LARGE_WANTED = 16;
    private static final int SAMPLES_MIN = 4;

    /// A round spans several latencies, because large requests tend to end in groups.
    private static final int LATENCIES_MIN = 4;

    private long nanos;
    private long lastLargeNanos;
    private long small;
    private double smallLogNanos;
    private long large;
    private long largeNanos;
    private long bytes;
    private long heldBytes;
    private long concurrent;
    private long overdue;

    void extend(long byNanos) {
        nanos += byNanos;
    }

    void addSmall(long latencyNanos) {
        small++;
        smallLogNanos += Math.log1p((double) latencyNanos);
    }

    /// @param held the bytes in its window, including its own
    /// @param isConcurrent whether another request of its shape was in flight or waiting
    void addLarge(long latencyNanos, long cost, long held, boolean isConcurrent) {
        large++;
        lastLargeNanos = nanos;
        largeNanos += latencyNanos;
        bytes += cost;
        heldBytes += held;
        concurrent += isConcurrent ? 1 : 0;
    }

    /// Counts a request that started above the window, because it could wait no longer.
    void addOverdue() {
        overdue++;
    }

    void add(Round other) {
        nanos += other.nanos;
        small += other.small;
        smallLogNanos += other.smallLogNanos;
        large += other.large;
        largeNanos += other.largeNanos;
        bytes += other.bytes;
        heldBytes += other.heldBytes;
        concurrent += other.concurrent;
        overdue += other.overdue;
    }

    /// @param isIdle whether no large request is in flight
    boolean isComplete(boolean isIdle) {
        boolean hasLarge = large >= LARGE_WANTED && nanos >= LATENCIES_MIN * largeNanos();
        boolean haveLargeStopped = isIdle && nanos - lastLargeNanos >= NANOS_MIN;
        boolean hasSamples = hasSmall() && (hasLarge || haveLargeStopped);
        return nanos >= (hasSamples ? NANOS_MIN : NANOS_MAX);
    }

    boolean hasSmall() {
        return small >= SAMPLES_MIN;
    }

    /// Whether small requests ran beside large ones that a window could hold back.
    boolean isContended() {
        return hasSmall() && bytes > 0 && concurrent >= Math.max(SAMPLES_MIN, large / 4);
    }

    boolean hasManyOverdue() {
        return overdue > large / 4;
    }

    long nanos() {
        return nanos;
    }

    /// The small requests' latency: a geometric mean, which a few stalled ones hardly move.
    double smallNanos() {
        return Math.exp(smallLogNanos / (double) small);
    }

    /// The large requests' mean latency, without their wait for the window.
    double largeNanos() {
        return (double) largeNanos / large;
    }

    double throughput() {
        return (double) bytes / nanos;
    }

    double heldBytes() {
        return (double) heldBytes / large;
    }
}
