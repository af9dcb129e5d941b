package io.kvasir.routing.rpc;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Combinators of futures.
public final class Futures {
    private Futures() {}

    /// Completes when all have ended: with their results in order, or with a failure of one.
    public static <T> CompletableFuture<List<T>> all(List<CompletableFuture<T>> futures) {
        return futures.size() == 1
                ? futures.getFirst().thenApply(only -> List.of(only))
                : CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new))
                        .thenApply(all -> futures.stream().map(CompletableFuture::join).toList());
    }
}
