package io.kvasir.chaos.simulation.cluster;

import io.kvasir.runtime.time.Timers;
import io.kvasir.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/// A node's timers and blocking waits in the time of a simulation.
record VirtualTimers(Simulation simulation) implements Timers {
    @Override
    public void schedule(Duration delay, Runnable action) {
        simulation.count("a node starts a timer");
        simulation.schedule(delay, action);
    }

    @Override
    public <T> T await(CompletableFuture<T> future, Duration timeout)
            throws InterruptedException, ExecutionException, TimeoutException {
        if (!simulation.block(future, timeout)) {
            throw new TimeoutException();
        }
        return future.get();
    }
}
