package io.kvasir.node.proposer;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// The clocks of a proposer.
///
/// @param nanos monotonic, for deadlines and what a leader remembers
/// @param wallMillis the cluster's time: for versions, and where a leader's own time begins
/// @param expirySeconds by which items expire and changes grow old, since 1970; 0: not known
public record ProposerClock(
        LongSupplier nanos, LongSupplier wallMillis, LongSupplier expirySeconds) {
    /// Items expire by the wall clock.
    public ProposerClock(LongSupplier nanos, LongSupplier wallMillis) {
        this(nanos, wallMillis, () -> TimeUnit.MILLISECONDS.toSeconds(wallMillis.getAsLong()));
    }

    public static ProposerClock system() {
        return new ProposerClock(System::nanoTime, System::currentTimeMillis);
    }
}
