package io.kvasir.runtime.time;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;

/// A condition variable that waits in the time of its [Timers], and needs no lock.
public final class Signal {
    private final Timers timers;
    private final AtomicReference<CompletableFuture<Boolean>> next =
            new AtomicReference<>(new CompletableFuture<>());

    public Signal(Timers timers) {
        this.timers = timers;
    }

    /// Makes waiters check their conditions. The change must already be visible to all threads.
    public void raise() {
        next.getAndSet(new CompletableFuture<>()).complete(true);
    }

    /// Blocks until the condition holds, or the time is over.
    public void await(BooleanSupplier condition, Duration timeout) throws InterruptedException {
        long end = timers.nanoTime() + timeout.toNanos();
        for (long left = timeout.toNanos(); left > 0; left = end - timers.nanoTime()) {
            CompletableFuture<Boolean> raised = next.get();
            if (condition.getAsBoolean()) {
                return;
            }
            try {
                timers.await(raised, Duration.ofNanos(left));
            } catch (TimeoutException | ExecutionException over) {
                return;
            }
        }
    }
}
