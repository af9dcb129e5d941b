package io.kvasir.node.app;

import io.kvasir.model.cluster.HeartbeatLimits;
import java.time.Duration;
import java.util.Arrays;

/// The recent round-trip times of heartbeats, which decide whether a clock reading was fresh on
/// arrival. The fastest estimates the distance to the control plane, which may be in another
/// region.
final class RoundTrips {
    private static final long DELAY_NANOS_MAX = Duration.ofMillis(250).toNanos();
    private static final long DISTANCE_NANOS_MAX =
            HeartbeatLimits.PROMPT_MAX.toNanos() - DELAY_NANOS_MAX;

    private final long[] recentNanos = new long[3];
    private int next;

    /// Records a round trip, and returns whether it was prompt: at most `DELAY_NANOS_MAX` longer
    /// than the estimated distance to the control plane.
    boolean record(long nanos) {
        recentNanos[next] = nanos;
        next = (next + 1) % recentNanos.length;
        return nanos
                <= DELAY_NANOS_MAX
                        + Arrays.stream(recentNanos).reduce(DISTANCE_NANOS_MAX, Math::min);
    }
}
