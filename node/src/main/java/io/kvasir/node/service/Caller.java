package io.kvasir.node.service;

import io.grpc.Context;
import io.grpc.Deadline;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Who asks.
///
/// @param deadline null: it names none
/// @param thread that brought the request and sends the answer: what is put together on it wakes no
///   other. It must not wait
record Caller(@Nullable Deadline deadline, Executor thread) {
    private static final long WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

    /// To be called where the request arrives.
    static Caller current(Executor thread) {
        return new Caller(Context.current().getDeadline(), thread);
    }

    /// On the monotonic clock. By it a proposer gives up what it has not begun. All that it took is
    /// answered, at the latest when the log has given up on its entry: a timer for each write would
    /// tell a caller nothing who is not gone by then.
    long deadlineNanos() {
        return System.nanoTime() + timeLeftNanos();
    }

    long timeLeftNanos() {
        return deadline == null
                ? WAIT_NANOS_MAX
                : Math.min(WAIT_NANOS_MAX, deadline.timeRemaining(TimeUnit.NANOSECONDS));
    }
}
