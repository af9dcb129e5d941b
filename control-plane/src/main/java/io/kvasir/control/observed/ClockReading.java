package io.kvasir.control.observed;

import io.kvasir.model.cluster.HeartbeatLimits;
import java.time.Duration;

/// A node's wall-clock reading. It lags by the time its heartbeat spent in flight.
///
/// @param ms epoch milliseconds when the heartbeat was built
/// @param atNanos arrival time on the leader's monotonic clock
/// @param lagMsMax how long the heartbeat may have been in flight
/// @param promptMs the previous reading if its heartbeat got a prompt response, else 0
/// @param promptRoundTripMs the round trip of that heartbeat; 0 if the node does not report it
public record ClockReading(
        long ms, long atNanos, long lagMsMax, long promptMs, long promptRoundTripMs) {
    /// Extrapolates the reading to a later moment.
    public long at(long nowNanos) {
        return ms + Duration.ofNanos(nowNanos - atNanos).toMillis();
    }

    /// Whether this reading confirms that the heartbeat with the earlier one got a prompt response,
    /// and so cannot have been delayed for long.
    boolean vouchesFor(ClockReading before) {
        return promptMs == before.ms;
    }

    /// Returns this reading with its lag limited to the round trip that the next one reports.
    ClockReading confirmedBy(ClockReading next) {
        long most = HeartbeatLimits.PROMPT_MAX.toMillis();
        long lagMs = next.promptRoundTripMs > 0 ? Math.min(next.promptRoundTripMs, most) : most;
        return new ClockReading(ms, atNanos, lagMs, promptMs, promptRoundTripMs);
    }
}
