package io.kvasir.chaos.workload;

import io.kvasir.testkit.history.Action;
import io.kvasir.testkit.history.Result;
import java.util.Optional;

/// A route into the cluster for single-item operations.
public interface AccessPath extends AutoCloseable {
    /// The name shown in reports.
    String name();

    /// Whether this path supports the action: a write, or a read with its consistency.
    default boolean takes(Action action) {
        return true;
    }

    /// Whether a write may carry a client request token.
    default boolean takesTokens() {
        return true;
    }

    /// Blocks until the operation completes or times out.
    ///
    /// @param session the calling client's session, updated from the response
    /// @param token the idempotency token of a write
    /// @return the outcome; failures caused by faults are returned, never thrown
    Result perform(ItemPlace place, Action action, ClientSession session, Optional<String> token);

    @Override
    void close();
}
