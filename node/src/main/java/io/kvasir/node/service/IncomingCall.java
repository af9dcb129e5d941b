package io.kvasir.node.service;

import io.grpc.Context;
import io.grpc.Deadline;
import io.kvasir.node.proposer.LockWait;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The deadline and network thread of a request.
///
/// @param deadline null if the caller set none
/// @param thread received the request and sends the response, so building the response there avoids
///   a thread wake-up; must not block
/// @param nanos the proposers' monotonic clock
record IncomingCall(
        @Nullable Deadline deadline, Executor thread, LongSupplier nanos, RequestTimes times) {
    private static final long WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

    /// A request that begins now.
    IncomingCall(@Nullable Deadline deadline, Executor thread, LongSupplier nanos) {
        this(deadline, thread, nanos, new RequestTimes(nanos.getAsLong()));
    }

    long now() {
        return nanos.getAsLong();
    }

    /// Must be called on the thread that received the request.
    static IncomingCall current(Executor thread, LongSupplier nanos) {
        return new IncomingCall(Context.current().getDeadline(), thread, nanos);
    }

    /// The deadline on the monotonic clock, after which a proposer drops operations that it has not
    /// started. Every accepted operation gets a response, at the latest when the log times out its
    /// entry, so a timer per write would not help a caller that is still waiting.
    long deadlineNanos() {
        return nanos.getAsLong() + timeLeftNanos();
    }

    /// Like [#deadlineNanos()], for an operation whose deadline precedes the request's.
    ///
    /// @param earlierMicros an unsigned number
    long deadlineNanos(long earlierMicros) {
        long now = nanos.getAsLong();
        long left =
                deadline == null ? WAIT_NANOS_MAX : deadline.timeRemaining(TimeUnit.NANOSECONDS);
        long earlier =
                earlierMicros < 0 ? Long.MAX_VALUE : TimeUnit.MICROSECONDS.toNanos(earlierMicros);
        return now + (earlier >= left ? 0 : Math.min(WAIT_NANOS_MAX, left - earlier));
    }

    LockWait lockWait() {
        return LockWait.within(nanos.getAsLong(), timeLeftNanos());
    }

    long timeLeftNanos() {
        return deadline == null
                ? WAIT_NANOS_MAX
                : Math.min(WAIT_NANOS_MAX, deadline.timeRemaining(TimeUnit.NANOSECONDS));
    }
}
