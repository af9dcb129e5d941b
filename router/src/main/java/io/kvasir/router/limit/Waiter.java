package io.kvasir.router.limit;

import io.grpc.Context;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.table.TableName;
import io.kvasir.routing.Caller;
import io.kvasir.runtime.trace.Trace;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// A request that waits for its window.
///
/// @param start completes `admitted` in the request's own context
record Waiter(Caller caller, CompletableFuture<Boolean> admitted, Runnable start) {
    static final CompletableFuture<Boolean> ADMITTED = CompletableFuture.completedFuture(true);

    static Waiter of(Caller caller) {
        CompletableFuture<Boolean> admitted = new CompletableFuture<>();
        Runnable start = Context.current().wrap(Trace.continued(() -> admitted.complete(true)));
        return new Waiter(caller, admitted, start);
    }

    /// Starts a request that holds a place in a window, which only its future's end releases.
    static <T> CompletableFuture<T> started(Supplier<CompletableFuture<T>> start) {
        try {
            return start.get();
        } catch (RuntimeException | Error thrown) {
            return CompletableFuture.failedFuture(thrown);
        }
    }

    boolean isAbandoned() {
        return caller.deadline().isExpired() || caller.isGone().getAsBoolean();
    }

    void drop(TableName table) {
        admitted.completeExceptionally(
                new RequestFailedException(
                        ErrorCode.DEADLINE_EXCEEDED,
                        "the request was not started: it waited too long behind other requests"
                                + " to table "
                                + table));
    }
}
