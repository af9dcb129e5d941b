package io.kvasir.chaos.simulation;

import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableSettings;
import io.kvasir.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/// Four simulated regions, their clients and the network between them. While it is faulty, calls
/// and batches are lost, late and duplicated.
///
/// The routers' logic blocks, so other work runs nested within its calls.
final class SimulatedRegions {
    private static final Duration ROUND = Duration.ofMillis(250);
    private static final int NESTING_MAX = 2;

    final Simulation simulation;
    final RandomGenerator random;
    final RegionHistory history;
    final List<SimulatedRegion> all = new ArrayList<>();

    /// Whether calls fail and clients write.
    boolean faulty;

    /// Whether nodes delete expired items.
    boolean expires = true;

    /// If false, tombstones are removed before they are settled, which the checker must detect.
    boolean keepsTombstones = true;

    private final Set<Set<String>> cutLinks = new HashSet<>();
    private final List<Runnable> lateCalls = new ArrayList<>();
    private boolean stallsBatches;
    private int nesting;
    private int ids;

    /// Starts with an ordinary table in the first region.
    SimulatedRegions(Simulation simulation) {
        this.simulation = simulation;
        random = simulation.random("regions");
        history = new RegionHistory(simulation.random("clients"), all);
        for (String name : List.of("a", "b", "c", "d")) {
            all.add(new SimulatedRegion(name, simulation, this));
        }
        all.getFirst().create(Table.State.ACTIVE, TableSettings.DEFAULT);
    }

    SimulatedRegion named(String name) {
        return all.stream().filter(each -> each.name.equals(name)).findFirst().orElseThrow();
    }

    void round() {
        for (SimulatedRegion region : all) {
            region.maintain();
            if (!faultOneIn(2)) {
                if (faulty) {
                    write(region);
                }
                region.routers.work();
            }
        }
        if (!faultOneIn(2)) {
            history.resolve();
        }
        simulation.runFor(ROUND);
    }

    void rounds(int count) {
        for (int i = 0; i < count; i++) {
            round();
        }
    }

    void write(SimulatedRegion region) {
        if (history.isServed(region)) {
            attempt(() -> history.write(region));
        }
    }

    /// Cuts these regions off from all others.
    void isolate(List<SimulatedRegion> side) {
        all.stream()
                .filter(other -> !side.contains(other))
                .forEach(other -> side.forEach(each -> cut(each, other)));
    }

    void cut(SimulatedRegion one, SimulatedRegion other) {
        cutLinks.add(Set.of(one.name, other.name));
    }

    boolean isCut() {
        return !cutLinks.isEmpty();
    }

    void heal() {
        cutLinks.clear();
    }

    void deliverLateCall() {
        if (!lateCalls.isEmpty()) {
            attempt(lateCalls.remove(random.nextInt(lateCalls.size())));
        }
    }

    void deliverLateCalls() {
        lateCalls.forEach(this::attempt);
        lateCalls.clear();
    }

    /// Runs work whose batches of replicated writes all arrive late.
    void stalling(Runnable work) {
        stallsBatches = true;
        work.run();
        stallsBatches = false;
    }

    /// Runs work that nothing overtakes.
    void atomically(Runnable work) {
        nesting += NESTING_MAX;
        attempt(work);
        nesting -= NESTING_MAX;
    }

    /// Sometimes lets other work overtake the caller.
    void interleave() {
        if (nesting < NESTING_MAX && faultOneIn(200)) {
            nesting++;
            round();
            nesting--;
        }
    }

    <T> T send(SimulatedRegion from, SimulatedRegion to, Supplier<T> call) {
        if (cutLinks.contains(Set.copyOf(List.of(from.name, to.name)))) {
            throw failure("the link is cut");
        }
        return unreliably(call);
    }

    /// Makes a call whose request or response can be lost, and which can take effect much later, or
    /// twice.
    private <T> T unreliably(Supplier<T> call) {
        interleave();
        if (faultOneIn(30)) {
            lateCalls.add(() -> {
                var _ = call.get();
            });
            if (random.nextBoolean()) {
                throw failure("the request is late");
            }
        }
        T result = call.get();
        interleave();
        if (faultOneIn(30)) {
            throw failure("the response is lost");
        }
        return result;
    }

    /// Applies a batch of replicated writes unreliably.
    <T> T deliver(Supplier<T> batch) {
        if (stallsBatches) {
            lateCalls.add(() -> {
                var _ = batch.get();
            });
            throw failure("the batch is late");
        }
        return unreliably(batch);
    }

    void attempt(Runnable work) {
        try {
            work.run();
        } catch (RequestFailedException | InvalidArgumentException e) {
            simulation.trace(String.valueOf(e.getMessage()));
        }
    }

    static RequestFailedException failure(String reason) {
        return new RequestFailedException(ErrorCode.OUTCOME_UNKNOWN, reason);
    }

    boolean faultOneIn(int odds) {
        return faulty && random.nextInt(odds) == 0;
    }

    int nextId() {
        return ++ids;
    }

    <T> T any(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }
}
