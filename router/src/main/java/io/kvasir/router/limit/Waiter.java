package io.kvasir.router.limit;

import io.grpc.Context;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.table.TableName;
import io.kvasir.routing.Caller;
import io.kvasir.runtime.trace.Trace;
import java.util.concurrent.CompletableFuture;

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
