package io.kvasir.routing.rpc;

import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/// A blocking wait for a future that unwraps its failure.
public final class BlockingWait {
    private BlockingWait() {}

    public static <T> T await(CompletableFuture<T> future) {
        try {
            return future.get();
        } catch (ExecutionException e) {
            throw asUnchecked(e.getCause() == null ? e : e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RequestFailedException(
                    ErrorCode.OUTCOME_UNKNOWN, "interrupted while the request was in flight");
        }
    }

    private static RuntimeException asUnchecked(Throwable cause) {
        return cause instanceof RuntimeException unchecked
                ? unchecked
                : new CompletionException(cause);
    }
}
