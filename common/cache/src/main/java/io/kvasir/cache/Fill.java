package io.kvasir.cache;

import io.grpc.Deadline;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.Errors;
import io.kvasir.routing.retry.RetryRules;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/// The read behind a cache miss. It is strong, so that a lagging replica cannot bring back an
/// invalidated value. If no leader serves it soon, it falls back to the eventual read that the
/// caller asked for, so the cache does not reduce availability.
public final class Fill {
    private static final long STRONG_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    private volatile boolean strong = true;

    /// Cancelling the result cancels the read in flight.
    public <R> CompletableFuture<R> read(
            Deadline deadline,
            Function<Deadline, CompletableFuture<R>> strongRead,
            Supplier<CompletableFuture<R>> eventualRead) {
        long nanos = Math.min(STRONG_NANOS_MAX, deadline.timeRemaining(TimeUnit.NANOSECONDS) / 2);
        CompletableFuture<R> result = new CompletableFuture<>();
        CompletableFuture<R> first =
                cancelledWith(
                        result, strongRead.apply(Deadline.after(nanos, TimeUnit.NANOSECONDS)));
        var unused =
                first.exceptionallyCompose(
                                thrown -> {
                                    if (!(Errors.cause(thrown)
                                                    instanceof RequestFailedException failed)
                                            || !RetryRules.mayRetry(
                                                    failed.failure(),
                                                    RetryRules.Idempotency.SAFE)) {
                                        return CompletableFuture.failedFuture(thrown);
                                    }
                                    strong = false;
                                    return cancelledWith(result, eventualRead.get());
                                })
                        .whenComplete((reply, thrown) -> {
                            if (thrown == null) {
                                result.complete(reply);
                            } else {
                                result.completeExceptionally(Errors.cause(thrown));
                            }
                        });
        return result;
    }

    /// Whether the result of `read` came from the strong read, and may be stored.
    public boolean isStorable() {
        return strong;
    }

    private static <R> CompletableFuture<R> cancelledWith(
            CompletableFuture<R> result, CompletableFuture<R> read) {
        var unused =
                result.whenComplete((reply, thrown) -> {
                    if (result.isCancelled()) {
                        read.cancel(false);
                    }
                });
        return read;
    }
}
