package io.kvasir.runtime.time;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// A server's timers, threads and blocking waits. A simulation replaces them to run in virtual
/// time.
public interface Timers {
    Timers SYSTEM = new Timers() {};

    default long nanoTime() {
        return System.nanoTime();
    }

    /// @param action must not block
    default void schedule(Duration delay, Runnable action) {
        CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS, Runnable::run)
                .execute(action);
    }

    /// Like `CompletableFuture.completeOnTimeout`.
    default <T> CompletableFuture<T> completeOnTimeout(
            CompletableFuture<T> future, T value, long nanos) {
        return future.completeOnTimeout(value, nanos, TimeUnit.NANOSECONDS);
    }

    /// Completes the future on another thread.
    default <T> void completeAsync(CompletableFuture<T> future, T value) {
        var _ = future.completeAsync(() -> value);
    }

    /// Starts a virtual thread.
    ///
    /// @return an action that interrupts the thread and waits up to 30 seconds for its end
    default Runnable start(String name, Runnable work) {
        Thread thread = Thread.ofVirtual().name(name).start(work);
        return () -> {
            thread.interrupt();
            try {
                thread.join(Duration.ofSeconds(30));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        };
    }

    default void sleep(Duration time) throws InterruptedException {
        Thread.sleep(time);
    }

    /// Blocks until the future completes, like `Future.get`.
    default <T> T await(CompletableFuture<T> future, Duration timeout)
            throws InterruptedException, ExecutionException, TimeoutException {
        return future.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    /// Blocks until a future completes that, by its contract, always completes normally.
    default <T> T await(CompletableFuture<T> future) throws InterruptedException {
        try {
            return await(future, Duration.ofDays(365));
        } catch (ExecutionException | TimeoutException e) {
            throw new IllegalStateException("A future that must never fail has failed", e);
        }
    }
}
