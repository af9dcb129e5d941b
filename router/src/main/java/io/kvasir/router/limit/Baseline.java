package io.kvasir.router.limit;

/// The normal latency of one kind of a table's requests, and how far the latest ones exceed it.
///
/// Normal is the latency while no other table has many requests in flight. A table that is slow for
/// its own reasons therefore gets a new normal once its neighbours' windows are small. Not
/// thread-safe.
final class Baseline {
    /// The weight of one interval in the averages.
    private static final double WEIGHT = 1.0 / 8;

    /// The samples of a rarely used table also count for the idle intervals before them, so that
    /// its averages adapt as quickly as others. They count for at most this many intervals.
    private static final int INTERVALS_MAX = 4;

    /// While another table is busy, the averages can only fall, so that the delay it causes never
    /// becomes normal. They then move at this fraction of their usual pace.
    private static final double DISTURBED_PACE = 1.0 / 32;

    private long sumNanos;
    private int count;
    private int idleIntervals;
    private int intervals;
    private double previousNanos = Double.NaN;
    private double normalNanos;
    private double deviationNanos;
    private double excessNanos;

    void record(long latencyNanos) {
        sumNanos += latencyNanos;
        count++;
    }

    /// The total time that this interval's requests take at the normal latency.
    double normalBusyNanos() {
        return count * normalNanos;
    }

    /// @param isDisturbed whether another table had many more requests in flight
    void endInterval(boolean isDisturbed) {
        if (count == 0) {
            idleIntervals = Math.min(idleIntervals + 1, Integer.MAX_VALUE - 1);
            return;
        }
        double mean = (double) sumNanos / count;
        if (Double.isNaN(previousNanos)) {
            previousNanos = mean;
            normalNanos = mean;
        }
        // A single slow interval is more likely a garbage collection than a queue.
        double above = Math.min(mean, previousNanos) - normalNanos;
        intervals = Math.min(INTERVALS_MAX, idleIntervals + 1);
        double weight = WEIGHT * intervals;
        if (isDisturbed) {
            excessNanos = above - 3 * deviationNanos;
            normalNanos += DISTURBED_PACE * weight * Math.min(0, above);
            deviationNanos -= DISTURBED_PACE * weight * deviationNanos;
        } else {
            excessNanos = above;
            normalNanos += weight * above;
            deviationNanos += weight * (Math.abs(above) - deviationNanos);
        }
        previousNanos = mean;
        sumNanos = 0;
        count = 0;
        idleIntervals = 0;
    }

    /// The delay of the latest requests beyond the normal latency and its usual spread.
    double excessNanos() {
        return Math.max(0, excessNanos);
    }

    /// The number of intervals that the latest samples count for: their own, and the idle ones
    /// before it, up to [#INTERVALS_MAX].
    int intervals() {
        return intervals;
    }

    /// The intervals that have ended since the last one with a request.
    int idleIntervals() {
        return idleIntervals;
    }
}
