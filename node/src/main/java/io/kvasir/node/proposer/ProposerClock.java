package io.kvasir.node.proposer;

import io.kvasir.runtime.time.Timers;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/// The time sources of a proposer.
///
/// @param nanos the monotonic clock, for deadlines and the `LeaderClock`
/// @param wallMillis the cluster time, for versions and the start of the `LeaderClock`
/// @param ttlSeconds the time for TTL and stream retention, since 1970; 0 if unknown
/// @param isSet false while a starting node waits for the cluster time and rejects writes
public record ProposerClock(
        LongSupplier nanos,
        LongSupplier wallMillis,
        LongSupplier ttlSeconds,
        BooleanSupplier isSet,
        Timers timers) {
    /// Creates a clock with the system's timers.
    public ProposerClock(
            LongSupplier nanos,
            LongSupplier wallMillis,
            LongSupplier ttlSeconds,
            BooleanSupplier isSet) {
        this(nanos, wallMillis, ttlSeconds, isSet, Timers.SYSTEM);
    }

    /// Creates a clock that is set from the start.
    public ProposerClock(LongSupplier nanos, LongSupplier wallMillis, LongSupplier ttlSeconds) {
        this(nanos, wallMillis, ttlSeconds, () -> true);
    }

    /// Creates a clock that uses the wall clock for TTL.
    public ProposerClock(LongSupplier nanos, LongSupplier wallMillis) {
        this(nanos, wallMillis, () -> TimeUnit.MILLISECONDS.toSeconds(wallMillis.getAsLong()));
    }
}
