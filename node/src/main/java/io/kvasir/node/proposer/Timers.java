package io.kvasir.node.proposer;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// The timers and blocking waits of a leader. A simulation replaces them to run in virtual time.
public interface Timers {
    Timers SYSTEM =
            new Timers() {
                @Override
                public void schedule(Duration delay, Runnable action) {
                    CompletableFuture.delayedExecutor(
                                    delay.toNanos(), TimeUnit.NANOSECONDS, Runnable::run)
                            .execute(action);
                }

                @Override
                public <T> T await(CompletableFuture<T> future, Duration timeout)
                        throws InterruptedException, ExecutionException, TimeoutException {
                    return future.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
                }
            };

    /// @param action must not block
    void schedule(Duration delay, Runnable action);

    /// Blocks until the future completes, like `Future.get`.
    <T> T await(CompletableFuture<T> future, Duration timeout)
            throws InterruptedException, ExecutionException, TimeoutException;
}
