package io.kvasir.model;

import java.time.Instant;

/// The layout of a version, an unsigned hybrid timestamp: epoch milliseconds in the upper 48 bits,
/// a counter in the lower 16. Versions are stored, so the layout must never change.
public final class Versions {
    private static final int COUNTER_BITS = 16;

    private Versions() {}

    /// Returns the first version of a millisecond.
    public static long startOf(long millis) {
        return millis << COUNTER_BITS;
    }

    /// Returns the last version of a millisecond.
    public static long endOf(long millis) {
        return startOf(millis + 1) - 1;
    }

    public static long millis(long version) {
        return version >>> COUNTER_BITS;
    }

    public static Instant instant(long version) {
        return Instant.ofEpochMilli(millis(version));
    }
}
