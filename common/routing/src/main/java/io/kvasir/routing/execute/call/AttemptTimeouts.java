package io.kvasir.routing.execute.call;

import io.grpc.Deadline;
import io.kvasir.routing.rpc.Deadlines;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// The timeouts of single attempts. A timeout doubles after each of the first two failures, which
/// reduces the load on a slow cluster. It grows no further, because an attempt at a dead node must
/// not outlast an election.
///
/// @param keys for key reads
/// @param range for pages
/// @param write for writes that are safe to resend; other writes wait until the deadline
public record AttemptTimeouts(Duration keys, Duration range, Duration write) {
    public static final AttemptTimeouts DEFAULT =
            new AttemptTimeouts(
                    Duration.ofSeconds(1), Duration.ofSeconds(3), Duration.ofMillis(1_500));

    private static final int DOUBLINGS_MAX = 2;

    public static Deadline of(Duration timeout, int failures, Deadline deadline) {
        long nanos = timeout.toNanos() << Math.min(failures, DOUBLINGS_MAX);
        return Deadlines.within(nanos, TimeUnit.NANOSECONDS, deadline);
    }
}
