package io.kvasir.routing.rpc;

import io.grpc.Deadline;
import java.util.concurrent.TimeUnit;

/// Arithmetic on deadlines that keeps their clock.
public final class Deadlines {
    private Deadlines() {}

    /// The deadline, or the end of a timeout that starts now if that is earlier.
    public static Deadline within(long timeout, TimeUnit unit, Deadline deadline) {
        long excess = deadline.timeRemaining(TimeUnit.NANOSECONDS) - unit.toNanos(timeout);
        return excess <= 0 ? deadline : deadline.offset(-excess, TimeUnit.NANOSECONDS);
    }
}
