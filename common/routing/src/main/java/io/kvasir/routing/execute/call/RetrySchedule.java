package io.kvasir.routing.execute.call;

import io.grpc.Deadline;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.routing.retry.Backoff;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The retry state of one request, which determines the delay before its next attempt. At most
/// `REDIRECTS_WITHOUT_PAUSE_MAX` redirects are followed without backoff, so nodes that redirect to
/// each other cause no retry storm.
public final class RetrySchedule {
    static final int REDIRECTS_WITHOUT_PAUSE_MAX = 2;
    public static final long GIVE_UP = -1;

    /// INTERNAL indicates a bug rather than a transient state, so a few attempts suffice.
    private static final int INTERNAL_RETRIES_MAX = 3;

    private final Backoff backoff;
    private final RandomGenerator random;
    private int failures;
    private int redirects;
    private @Nullable RequestFailure reason;

    public RetrySchedule(Backoff backoff, RandomGenerator random) {
        this.backoff = backoff;
        this.random = random;
    }

    /// A copy for a part of the request that retries independently.
    public RetrySchedule fork() {
        RetrySchedule part = new RetrySchedule(backoff, random);
        part.failures = failures;
        part.redirects = redirects;
        part.reason = reason;
        return part;
    }

    public int failures() {
        return failures;
    }

    /// Nanoseconds to wait before the next attempt, or `GIVE_UP` if the deadline comes first or an
    /// internal error persists.
    public long next(Attempt.Failed<?> failed, Deadline deadline) {
        if (failed.failure().code() == ErrorCode.INTERNAL && failures >= INTERNAL_RETRIES_MAX) {
            return GIVE_UP;
        }
        if (failed.failure().code() != ErrorCode.DEADLINE_EXCEEDED) {
            reason = failed.failure();
        }
        long pause = 0;
        if (failed.redirected() && redirects < REDIRECTS_WITHOUT_PAUSE_MAX) {
            redirects++;
        } else {
            failures++;
            long requested = failed.failure().retryAfter().toNanos();
            pause = Math.max(backoff.pauseNanos(failures, random), requested);
        }
        return deadline.timeRemaining(TimeUnit.NANOSECONDS) > pause ? pause : GIVE_UP;
    }

    /// The failure to report. An earlier failure is more informative than an attempt that the
    /// deadline cut short.
    public RequestFailure ended(RequestFailure last) {
        RequestFailure known = reason;
        return exhausted(
                last.code() == ErrorCode.DEADLINE_EXCEEDED && known != null ? known : last);
    }

    /// Maps error codes that only routers understand to UNAVAILABLE.
    public static RequestFailure exhausted(RequestFailure last) {
        return switch (last.code()) {
            case NOT_LEADER, WRONG_PARTITION, NOT_CAUGHT_UP, REJECTED ->
                    RequestFailure.of(
                            ErrorCode.UNAVAILABLE,
                            "no replica could serve the request before the deadline; the last error was "
                                    + last.messageWithCode());
            default -> last;
        };
    }
}
