package io.kvasir.chaos.simulation.cluster;

import io.kvasir.runtime.time.Timers;
import io.kvasir.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

/// A process's timers, threads and blocking waits in the time of a simulation.
///
/// @param alive once it is false, no timer fires and no thread continues
record VirtualTimers(Simulation simulation, BooleanSupplier alive) implements Timers {
    private static final Duration FOREVER = Duration.ofDays(3650);

    /// Ends a thread that cannot be interrupted when the simulation ends.
    static final class Ended extends Error {
        private static final long serialVersionUID = 1L;
    }

    @Override
    public long nanoTime() {
        return simulation.nanoTime();
    }

    Simulation.Event after(long nanos, Runnable action) {
        return simulation.scheduleNanos(
                nanos,
                () -> {
                    if (alive.getAsBoolean()) {
                        action.run();
                    }
                });
    }

    @Override
    public void schedule(Duration delay, Runnable action) {
        simulation.count("a node starts a timer");
        after(delay.toNanos(), action);
    }

    @Override
    public <T> CompletableFuture<T> completeOnTimeout(
            CompletableFuture<T> future, T value, long nanos) {
        after(nanos, () -> future.complete(value));
        return future;
    }

    @Override
    public <T> void completeAsync(CompletableFuture<T> future, T value) {
        after(0, () -> future.complete(value));
    }

    /// Simulated processes only crash, so nothing stops the thread.
    @Override
    public Runnable start(String name, Runnable work) {
        simulation.startThread(() -> {
            try {
                if (alive.getAsBoolean()) {
                    work.run();
                }
            } catch (Ended _) {
                simulation.trace(name + " ends");
            }
        });
        return () -> {};
    }

    @Override
    public void sleep(Duration time) throws InterruptedException {
        block(new CompletableFuture<>(), time);
    }

    @Override
    public <T> T await(CompletableFuture<T> future, Duration timeout)
            throws InterruptedException, ExecutionException, TimeoutException {
        if (!block(future, timeout)) {
            throw new TimeoutException();
        }
        return future.get();
    }

    boolean block(CompletableFuture<?> future, Duration timeout) throws InterruptedException {
        boolean done = simulation.block(future, timeout);
        while (!alive.getAsBoolean()) {
            simulation.block(new CompletableFuture<>(), FOREVER);
        }
        return done;
    }
}
