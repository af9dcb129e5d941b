package io.kvasir.node.partition.format;

import io.kvasir.model.Versions;

/// The hybrid logical clock: the source of a partition's `Versions`. It increases with every step,
/// even if the wall clock stalls or moves backward.
public final class HybridTime {
    /// A remote time further ahead than this is ignored. Otherwise, a clock that is a day ahead
    /// would spread to every partition through transactions.
    public static final long LEAD_MS_MAX = 60_000;

    /// The clock advances in multiples of this, which a double holds exactly until the year 2109.
    /// Many JSON parsers read a number as a double.
    public static final long STEP = 32;

    private HybridTime() {}

    public static long next(long last, long nowMs) {
        return Math.max(after(last), Versions.startOf(nowMs));
    }

    /// Returns the next time, which is also after the `observed` remote version unless that is too
    /// far ahead.
    public static long next(long last, long observed, long nowMs) {
        long next = next(last, nowMs);
        return millis(observed) - millis(next) > LEAD_MS_MAX
                ? next
                : Math.max(next, after(observed));
    }

    private static long after(long time) {
        return (time + STEP) & -STEP;
    }

    /// Returns the earliest hybrid time in a millisecond.
    public static long ofMillis(long millis) {
        return Versions.startOf(millis);
    }

    public static long millis(long time) {
        return Versions.millis(time);
    }
}
