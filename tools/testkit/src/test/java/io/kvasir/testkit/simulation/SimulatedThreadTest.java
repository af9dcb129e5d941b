package io.kvasir.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.testkit.Seed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class SimulatedThreadTest {
    private final Simulation simulation = new Simulation(new Seed(1));
    private final List<String> events = new ArrayList<>();

    @Test
    void resumesWhenItsFutureCompletesOrTimesOut() {
        CompletableFuture<Boolean> soon = new CompletableFuture<>();
        block("late", new CompletableFuture<>());
        block("soon", soon);
        simulation.schedule(Duration.ofNanos(3), () -> soon.complete(true));

        simulation.runFor(Duration.ofSeconds(1));

        assertThat(events).containsExactly("soon true at 3", "late false at 10");
    }

    @Test
    void isInterruptedAtTheEnd() {
        block("late", new CompletableFuture<>());
        simulation.runFor(Duration.ofNanos(1));

        simulation.stopThreads();
        simulation.runFor(Duration.ofSeconds(1));

        assertThat(events).containsExactly("late interrupted");
    }

    @Test
    void failsTheRunIfItThrows() {
        simulation.startThread(() -> {
            throw new AssertionError("a bug");
        });

        assertThatThrownBy(simulation::step).hasRootCauseMessage("a bug");
    }

    private void block(String name, CompletableFuture<?> future) {
        simulation.startThread(() -> {
            try {
                boolean done = simulation.block(future, Duration.ofNanos(10));
                events.add(name + " " + done + " at " + simulation.nanoTime());
            } catch (InterruptedException e) {
                events.add(name + " interrupted");
            }
        });
    }
}
