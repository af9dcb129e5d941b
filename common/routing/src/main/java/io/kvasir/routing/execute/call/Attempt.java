package io.kvasir.routing.execute.call;

import io.kvasir.model.error.RequestFailure;

/// The result of one attempt at one partition.
public sealed interface Attempt<R> {
    record Responded<R>(R reply) implements Attempt<R> {}

    /// @param redirected a better target is known, so the next attempt needs no backoff
    record Failed<R>(RequestFailure failure, boolean redirected) implements Attempt<R> {}
}
