package io.kvasir.runtime.lifecycle;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/// A bounded wait for a condition that nothing signals, such as the state of another process.
public final class Polling {
    private Polling() {}

    /// Tests the condition at least once.
    ///
    /// @return false on timeout
    /// @throws IllegalStateException if the thread is interrupted
    public static boolean until(BooleanSupplier condition, Duration interval, Duration timeout) {
        long start = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - start > timeout.toNanos()) {
                return false;
            }
            try {
                Thread.sleep(interval);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("interrupted", e);
            }
        }
        return true;
    }
}
