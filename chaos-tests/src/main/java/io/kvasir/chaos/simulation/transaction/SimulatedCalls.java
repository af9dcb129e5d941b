package io.kvasir.chaos.simulation.transaction;

import io.kvasir.chaos.simulation.cluster.Route;
import io.kvasir.chaos.simulation.cluster.RouterNetwork;
import io.kvasir.model.Bytes;
import io.kvasir.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/// A router's requests for several keys, grouped by partition and retried until each key has an
/// outcome, as in the routing core. All activity stops when the router dies.
///
/// @param <O> the outcome for one key
abstract class SimulatedCalls<O> {
    private static final long PAUSE_NANOS_MAX = Duration.ofMillis(100).toNanos();

    final SimulatedRouter router;
    final Simulation simulation;
    private final long deadline;
    private final long attemptNanos;
    private final IntFunction<Bytes> keys;
    private final Consumer<List<O>> end;
    private final O[] outcomes;
    private int open;

    /// @param attemptNanos the timeout of one attempt
    /// @param outcomes one empty slot for each key
    SimulatedCalls(
            SimulatedRouter router,
            long deadline,
            long attemptNanos,
            IntFunction<Bytes> keys,
            O[] outcomes,
            Consumer<List<O>> end) {

        this.router = router;
        this.simulation = router.simulation;
        this.deadline = deadline;
        this.attemptNanos = attemptNanos;
        this.keys = keys;
        this.outcomes = outcomes;
        this.end = end;
        this.open = outcomes.length;
    }

    final void start() {
        dispatch(IntStream.range(0, outcomes.length).boxed().toList());
    }

    private void dispatch(List<Integer> pending) {
        SequencedMap<Route, List<Integer>> groups = new LinkedHashMap<>();
        for (int i : pending) {
            groups.computeIfAbsent(router.route(keys.apply(i)), _ -> new ArrayList<>()).add(i);
        }
        if (maySend(pending, groups.size())) {
            groups.forEach(this::send);
        }
    }

    /// Whether to send to this many partitions. If it returns false, it has completed the pending
    /// keys.
    boolean maySend(List<Integer> pending, int partitions) {
        return true;
    }

    /// Sends a request using `exchange`.
    abstract void send(Route route, List<Integer> group);

    /// Makes one attempt. Unless the partition served it, the router's map is refreshed.
    final <R> void exchange(RouterNetwork.Call<R> call, Consumer<R> received, Runnable timedOut) {
        simulation.when(
                router.scenario.network.send(call, attemptDeadline() - simulation.nanoTime()),
                response -> {
                    if (router.isDead()) {
                        return;
                    }
                    if (response.map(call.errorOf())
                            .filter(error -> error.getCode() == 0)
                            .isEmpty()) {
                        router.refreshMap();
                    }
                    response.ifPresentOrElse(received, timedOut);
                });
    }

    /// The deadline of an attempt that starts now.
    final long attemptDeadline() {
        return Math.min(deadline, simulation.nanoTime() + attemptNanos);
    }

    /// Retries after a pause.
    ///
    /// @return false if the deadline would pass first
    final boolean retry(List<Integer> group) {
        long pause =
                router.scenario.random().nextLong(Duration.ofMillis(1).toNanos(), PAUSE_NANOS_MAX);
        if (simulation.nanoTime() + pause >= deadline) {
            return false;
        }
        simulation.scheduleNanos(
                pause,
                () -> {
                    if (!router.isDead()) {
                        dispatch(group);
                    }
                });
        return true;
    }

    final void end(int i, O outcome) {
        outcomes[i] = outcome;
        if (--open == 0) {
            end.accept(Arrays.asList(outcomes));
        }
    }
}
