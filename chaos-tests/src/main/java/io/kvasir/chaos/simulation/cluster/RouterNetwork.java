package io.kvasir.chaos.simulation.cluster;

import io.kvasir.node.service.StorageService;
import io.kvasir.proto.internal.v1.StorageError;
import io.kvasir.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/// The network between routers and nodes. It delays, drops and duplicates messages.
public final class RouterNetwork {
    private static final long DELAY_NANOS_MAX = Duration.ofMillis(2).toNanos();
    private static final long LATE_NANOS_MAX = Duration.ofSeconds(12).toNanos();

    /// @param lost the share of messages that are dropped
    /// @param duplicated the share of idempotent requests that arrive twice
    /// @param late the share of messages that are delayed by seconds
    public record Faults(double lost, double duplicated, double late) {
        public static final Faults NONE = new Faults(0, 0, 0);
    }

    /// A request to a node.
    ///
    /// @param handler runs on the node, once for each arrival
    public record Call<R>(
            String node,
            String name,
            boolean idempotent,
            Function<StorageService, CompletableFuture<R>> handler,
            Function<R, StorageError> errorOf) {}

    private final SimulatedNodes nodes;
    private final Simulation simulation;
    private final RandomGenerator random;
    private Faults faults = Faults.NONE;
    private Runnable observer = () -> {};
    private int inFlight;

    public RouterNetwork(SimulatedNodes nodes) {
        this.nodes = nodes;
        this.simulation = nodes.simulation;
        this.random = simulation.random("router network " + nodes.names);
    }

    public void setFaults(Faults newFaults) {
        faults = newFaults;
    }

    /// @param newObserver runs before each message is sent
    public void observe(Runnable newObserver) {
        observer = newObserver;
    }

    public boolean isIdle() {
        return inFlight == 0;
    }

    /// Sends a request. A duplicated one never returns an error: that would claim that the call had
    /// no effect while its duplicate may commit, which a real call, delivered at most once, rules
    /// out.
    ///
    /// @return completes with the response, or empty after the timeout
    public <R> CompletableFuture<Optional<R>> send(Call<R> call, long timeoutNanos) {
        CompletableFuture<Optional<R>> result = new CompletableFuture<>();
        simulation.scheduleNanos(timeoutNanos, () -> result.complete(Optional.empty()));
        boolean duplicated = call.idempotent() && random.nextDouble() < faults.duplicated();
        Consumer<R> respond =
                response -> {
                    if (!duplicated || call.errorOf().apply(response).getCode() == 0) {
                        deliver(
                                "response to " + call.name(),
                                () -> result.complete(Optional.of(response)));
                    }
                };
        for (int i = 0; i < (duplicated ? 2 : 1); i++) {
            deliver(
                    call.name() + " at " + call.node(),
                    () ->
                            nodes.service(call.node())
                                    .ifPresent(service ->
                                            simulation.when(
                                                    call.handler().apply(service), respond)));
        }
        return result;
    }

    private void deliver(String name, Runnable arrival) {
        observer.run();
        if (random.nextDouble() < faults.lost()) {
            simulation.trace("lost: " + name);
            return;
        }
        boolean late = random.nextDouble() < faults.late();
        inFlight++;
        simulation.scheduleNanos(
                random.nextLong(late ? LATE_NANOS_MAX : DELAY_NANOS_MAX),
                () -> {
                    inFlight--;
                    simulation.trace(name);
                    arrival.run();
                });
    }
}
