package io.kvasir.chaos.simulation.transaction;

import io.kvasir.chaos.simulation.cluster.Route;
import io.kvasir.chaos.simulation.cluster.RouterNetwork;
import io.kvasir.chaos.simulation.cluster.SimulatedNodes;
import io.kvasir.model.Bytes;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.Epoch;
import io.kvasir.node.replica.Replica;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.ListLocksRequest;
import io.kvasir.proto.internal.v1.ListLocksResponse;
import io.kvasir.proto.internal.v1.Lock;
import io.kvasir.proto.internal.v1.TransactionId;
import io.kvasir.proto.internal.v1.WriteOperation;
import io.kvasir.proto.internal.v1.WriteRequest;
import io.kvasir.proto.internal.v1.WriteResponse;
import io.kvasir.routing.execute.step.StepOutcome;
import io.kvasir.routing.transaction.Protocol;
import io.kvasir.routing.transaction.Protocol.Within;
import io.kvasir.routing.transaction.TransactionCoordinator;
import io.kvasir.routing.transaction.TransactionRecovery;
import io.kvasir.testkit.history.ListTransaction.Ending;
import io.kvasir.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/// A router that runs coordinators and recoveries. It may die between any two of their steps, which
/// ends them too.
final class SimulatedRouter {
    private static final long CLEAN_UP_NANOS = Duration.ofSeconds(10).toNanos();
    private static final long SWEEP_NANOS = Duration.ofSeconds(2).toNanos();
    private static final long ATTEMPT_NANOS = Duration.ofSeconds(1).toNanos();
    private static final long PAUSE_NANOS = Duration.ofMillis(10).toNanos();
    private static final long PAUSE_NANOS_MAX = Duration.ofSeconds(1).toNanos();

    final TransactionScenario scenario;
    final Simulation simulation;
    final TransactionCoordinator coordinator;
    final SimulatedThrottle throttle;
    private final SimulatedNodes nodes;

    /// By the start of their ranges.
    private final TreeMap<Bytes, Route> routes = new TreeMap<>();

    private boolean dead;
    private int steps;

    SimulatedRouter(TransactionScenario scenario, SimulatedNodes nodes) {
        this.scenario = scenario;
        this.nodes = nodes;
        this.simulation = nodes.simulation;
        this.coordinator = new TransactionCoordinator(this::areTogether, scenario.random());
        this.throttle = new SimulatedThrottle(scenario, simulation);
        routes.put(
                Bytes.EMPTY,
                new Route(
                        nodes.names.getFirst(),
                        SimulatedNodes.PARTITION,
                        Epoch.FIRST,
                        KeyRange.ALL));
        refreshMap();
        simulation.scheduleNanos(scenario.random().nextLong(SWEEP_NANOS), this::sweep);
    }

    boolean isDead() {
        return dead;
    }

    private boolean areTogether(List<Bytes> keys) {
        return keys.stream().map(this::route).distinct().count() == 1;
    }

    Route route(Bytes key) {
        return routes.floorEntry(key).getValue();
    }

    /// Keeps the routes of keys that have no leader now.
    void refreshMap() {
        for (Replica leader : scenario.controlPlane().serving()) {
            Route route = Route.to(leader);
            routes.keySet().removeIf(route.range()::contains);
            routes.put(route.range().start(), route);
        }
    }

    /// Whether a leader can wait for locks. During an upgrade, half of them are too old.
    boolean canWait(Route route) {
        return nodes.level().has(Level.COMMIT_STEP)
                || (route.partition().value() + route.node().hashCode()) % 2 == 0;
    }

    /// Sends a non-transactional write once.
    ///
    /// @param done receives whether it took effect
    void write(WriteOperation operation, Consumer<Ending> done) {
        Route route = route(ItemCodec.fromWire(operation.getKey()));
        WriteRequest request =
                WriteRequest.newBuilder()
                        .setPartition(route.ref())
                        .addOperations(operation)
                        .setWaits(scenario.chance(0.5) && canWait(route))
                        .build();
        RouterNetwork.Call<WriteResponse> call =
                new RouterNetwork.Call<>(
                        route.node(),
                        "WRITE",
                        false,
                        service -> SimulatedNodes.invoke(service::write, request),
                        WriteResponse::getError);
        simulation.when(
                scenario.network.send(call, ATTEMPT_NANOS),
                response ->
                        done.accept(response.map(SimulatedRouter::ending).orElse(Ending.UNKNOWN)));
    }

    private static Ending ending(WriteResponse response) {
        int code =
                (response.hasError() ? response.getError() : response.getResults(0).getError())
                        .getCode();
        if (code == 0) {
            return Ending.COMMITTED;
        }
        return ErrorCode.of(code).effect() == ErrorCode.Effect.UNKNOWN
                ? Ending.UNKNOWN
                : Ending.ABORTED;
    }

    /// @param end not called if the router dies
    <T> void run(Protocol<T> protocol, long deadline, Consumer<T> end) {
        if (dead) {
            return;
        }
        if (scenario.dies(this, steps++)) {
            simulation.trace("router dies at step " + steps);
            dead = true;
            return;
        }
        switch (protocol) {
            case Protocol.Done<T>(T value) -> end.accept(value);
            case Protocol.Send<T> send ->
                    request(
                            send,
                            deadline,
                            outcomes -> run(send.following().apply(outcomes), deadline, end));
            case Protocol.Read<T> read ->
                    new SimulatedRead(
                                    this,
                                    read.keys(),
                                    deadline,
                                    outcomes ->
                                            run(read.following().apply(outcomes), deadline, end))
                            .start();
            case Protocol.Pause<T> pause -> {
                long ceiling =
                        Math.min(PAUSE_NANOS << Math.min(pause.failures(), 20), PAUSE_NANOS_MAX);
                long nanos = scenario.random().nextLong(ceiling / 2, ceiling);
                boolean left = simulation.nanoTime() + nanos < deadline;
                simulation.scheduleNanos(
                        left ? nanos : 0, () -> run(pause.following().apply(left), deadline, end));
            }
            case Protocol.Now<T> now ->
                    run(now.following().apply(simulation.nanoTime()), deadline, end);
            case Protocol.Background<T> background -> {
                simulation.scheduleNanos(
                        scenario.routerFaults.backgroundDelayNanos(),
                        () ->
                                run(
                                        background.background(),
                                        simulation.nanoTime() + CLEAN_UP_NANOS,
                                        done -> {}));
                run(background.following(), deadline, end);
            }
            case Protocol.First<T> first -> {
                boolean[] resumed = {false};
                Runnable following =
                        () -> {
                            if (!resumed[0]) {
                                resumed[0] = true;
                                run(first.following(), deadline, end);
                            }
                        };
                run(first.first(), simulation.nanoTime() + CLEAN_UP_NANOS, done -> following.run());
                simulation.scheduleNanos(Math.max(0, deadline - simulation.nanoTime()), following);
            }
        }
    }

    private void request(
            Protocol.Send<?> send, long deadline, Consumer<List<List<StepOutcome>>> done) {
        long until =
                send.within() == Within.CLEAN_UP
                        ? simulation.nanoTime() + CLEAN_UP_NANOS
                        : deadline;
        List<List<StepOutcome>> outcomes = new ArrayList<>();
        send.steps().forEach(step -> outcomes.add(List.of()));
        int[] open = {send.steps().size()};
        for (int i = 0; i < send.steps().size(); i++) {
            int at = i;
            new SimulatedStep(
                            this,
                            send.steps().get(i),
                            until,
                            results -> {
                                outcomes.set(at, results);
                                if (--open[0] == 0) {
                                    done.accept(outcomes);
                                }
                            })
                    .start();
        }
    }

    private void sweep() {
        if (dead) {
            return;
        }
        refreshMap();
        ListLocksRequest request =
                ListLocksRequest.newBuilder()
                        .setOlderThanMs(TransactionRecovery.ABANDONED_AFTER.toMillis())
                        .build();
        for (String node : nodes.names) {
            nodes.service(node)
                    .ifPresent(service ->
                            simulation.when(
                                    SimulatedNodes.invoke(service::listLocks, request),
                                    this::recoverAll));
        }
        simulation.scheduleNanos(SWEEP_NANOS, this::sweep);
    }

    private void recoverAll(ListLocksResponse abandoned) {
        for (Lock lock : abandoned.getLocksList()) {
            recover(lock.getTransaction(), Optional.of(ItemCodec.fromWire(lock.getKey())));
        }
        abandoned.getUnfinishedList().forEach(id -> recover(id, Optional.empty()));
    }

    private void recover(TransactionId id, Optional<Bytes> locked) {
        run(
                TransactionRecovery.recover(id, locked),
                simulation.nanoTime() + ATTEMPT_NANOS,
                done -> {});
    }
}
