package io.kvasir.node.replica;

import io.kvasir.runtime.time.Timers;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;

/// A set of futures that wait for conditions without blocking threads. Signalling is almost free
/// while there are no waiters.
final class ConditionWaiters {
    private record Waiter(
            BooleanSupplier condition, CompletableFuture<Boolean> notified, Timers timers) {
        /// @return whether the waiter is done
        boolean look() {
            if (!condition.getAsBoolean()) {
                return false;
            }
            // Asynchronous, so that dependent work does not run on the signalling thread.
            timers.completeAsync(notified, true);
            return true;
        }
    }

    private final Queue<Waiter> waiters = new ConcurrentLinkedQueue<>();

    /// Re-evaluates the conditions. The change must already be visible to all threads.
    void changed() {
        if (!waiters.isEmpty()) {
            waiters.removeIf(Waiter::look);
        }
    }

    /// @return true once the condition holds; false on timeout. Completing it ends the wait.
    CompletableFuture<Boolean> until(BooleanSupplier condition, long nanosMax, Timers timers) {
        if (condition.getAsBoolean() || nanosMax <= 0) {
            return CompletableFuture.completedFuture(condition.getAsBoolean());
        }
        Waiter waiter = new Waiter(condition, new CompletableFuture<>(), timers);
        waiters.add(waiter);
        // The condition may have become true before the waiter was registered.
        changed();
        var _ =
                timers.completeOnTimeout(waiter.notified(), false, nanosMax)
                        .whenComplete((_, _) -> waiters.remove(waiter));
        return waiter.notified();
    }
}
