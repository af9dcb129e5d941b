package io.kvasir.testkit.simulation;

import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/// A thread for blocking code in a simulation. It takes turns with the event loop, so only one of
/// them runs at a time and the run stays deterministic.
final class SimulatedThread {
    private final Semaphore resumed = new Semaphore(0);
    private final Semaphore suspended = new Semaphore(0);
    private @Nullable Throwable failure;
    private boolean done;

    /// The work starts at the first `resume`.
    SimulatedThread(Runnable work) {
        Thread.startVirtualThread(() -> {
            resumed.acquireUninterruptibly();
            try {
                work.run();
            } catch (RuntimeException | Error e) {
                failure = e;
            } finally {
                done = true;
                suspended.release();
            }
        });
    }

    /// Called by the event loop. Returns when the thread has suspended itself or ended.
    void resume() {
        resumed.release();
        suspended.acquireUninterruptibly();
        if (failure != null) {
            throw new IllegalStateException("a simulated thread failed: " + failure, failure);
        }
    }

    /// Called by the thread. Returns when the event loop resumes it.
    void suspend() {
        suspended.release();
        resumed.acquireUninterruptibly();
    }

    boolean isDone() {
        return done;
    }
}
