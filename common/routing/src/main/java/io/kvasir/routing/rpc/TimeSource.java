package io.kvasir.routing.rpc;

import io.grpc.Deadline;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// The routing core's clock and timeouts. A simulation replaces them to run in virtual time.
public interface TimeSource {
    TimeSource SYSTEM = new TimeSource() {};

    default long nanoTime() {
        return System.nanoTime();
    }

    default Deadline deadline(Duration timeout) {
        return Deadline.after(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    /// Like `CompletableFuture.completeOnTimeout`.
    default <T> CompletableFuture<T> completeOnTimeout(
            CompletableFuture<T> future, T value, long nanos) {
        return future.completeOnTimeout(value, nanos, TimeUnit.NANOSECONDS);
    }
}
