package io.kvasir.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/// Waits of the blocking API. An interrupt ends them with a `CompletionException`, and stays set.
final class Blocking {
    private Blocking() {}

    static void sleep(long millis) {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CompletionException(e);
        }
    }

    static <T> T await(CompletableFuture<T> future) {
        try {
            return future.get();
        } catch (ExecutionException e) {
            throw unchecked(e);
        } catch (InterruptedException e) {
            future.cancel(false);
            Thread.currentThread().interrupt();
            throw new CompletionException(e);
        }
    }

    /// Recreates a failure with the caller's stack trace, which one from another thread lacks.
    static RuntimeException unchecked(ExecutionException thrown) {
        Throwable cause = thrown.getCause() == null ? thrown : thrown.getCause();
        if (cause instanceof KvasirException failed) {
            KvasirException here = failed.copy();
            here.addSuppressed(failed);
            return here;
        }
        return cause instanceof RuntimeException runtime ? runtime : new CompletionException(cause);
    }
}
