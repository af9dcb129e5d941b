package io.kvasir.node.partition.format;

/// The hybrid logical clock: wall clock milliseconds in the upper 48 bits, a counter in the lower
/// 16. It increases with every step, even if the wall clock stalls or moves backward.
public final class HybridTime {
    private static final int COUNTER_BITS = 16;

    /// A remote time further ahead than this is ignored. Otherwise, a clock that is a day ahead
    /// would spread to every partition through transactions.
    public static final long LEAD_MS_MAX = 60_000;

    private HybridTime() {}

    public static long next(long last, long nowMs) {
        return Math.max(last + 1, nowMs << COUNTER_BITS);
    }

    /// Returns the next time, which is also after the `observed` remote version unless that is too
    /// far ahead.
    public static long next(long last, long observed, long nowMs) {
        long next = next(last, nowMs);
        return millis(observed) - millis(next) > LEAD_MS_MAX ? next : Math.max(next, observed + 1);
    }

    /// Returns the earliest hybrid time in a millisecond.
    public static long ofMillis(long millis) {
        return millis << COUNTER_BITS;
    }

    public static long millis(long time) {
        return time >>> COUNTER_BITS;
    }
}
