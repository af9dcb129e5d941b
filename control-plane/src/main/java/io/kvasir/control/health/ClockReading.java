package io.kvasir.control.health;

import java.time.Duration;

/// What a node's clock said. It is behind by as long as its report was under way.
///
/// @param ms since 1970, as the report was made
/// @param atNanos when that came, by the leader's own monotonic clock
/// @param promptMs of the reading before this one, if its report was answered at once; else 0
public record ClockReading(long ms, long atNanos, long promptMs) {
    /// What the clock says at a later moment.
    public long at(long nowNanos) {
        return ms + Duration.ofNanos(nowNanos - atNanos).toMillis();
    }

    /// Whether the node tells with this one that the other was not old when it came.
    boolean vouchesFor(ClockReading before) {
        return promptMs == before.ms;
    }
}
