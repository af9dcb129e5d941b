package io.kvasir.archive.format;

import java.time.Instant;

/// Conversions between epoch milliseconds and versions, which add a 16-bit counter to them.
public final class Versions {
    private static final int COUNTER_BITS = 16;

    private Versions() {}

    /// Returns the last version of a millisecond.
    public static long endOf(long millis) {
        return ((millis + 1) << COUNTER_BITS) - 1;
    }

    public static long millis(long version) {
        return version >> COUNTER_BITS;
    }

    public static Instant instant(long version) {
        return Instant.ofEpochMilli(millis(version));
    }
}
