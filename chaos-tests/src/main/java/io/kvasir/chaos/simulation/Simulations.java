package io.kvasir.chaos.simulation;

import io.kvasir.chaos.simulation.cluster.RunResult;
import io.kvasir.testkit.Seed;
import io.kvasir.testkit.checker.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A runner that runs worlds with one seed after another until a run fails.
public final class Simulations {
    /// One in this many runs is repeated, and both must produce identical events. All transaction
    /// runs are repeated.
    private static final int TWICE_ONE_IN = 10;

    /// The further runs of `FEATURES` for each seed of a search through several worlds. It is the
    /// only one with most of the code, and each of its runs has only half of the features and
    /// faults.
    private static final int FURTHER_FEATURE_RUNS = 7;

    private static final double NANOS_PER_MINUTE = 60e9;

    private Simulations() {}

    /// @param part the part of the history that shows the failure
    public record Failure(Seed seed, String what, List<String> part) {
        public Failure {
            part = List.copyOf(part);
        }
    }

    /// @param seeds the number of seeds run, including the failed one
    /// @param runs the number of runs, each of one world; some are repeated
    /// @param perMinute runs per minute
    public record Outcome(int seeds, int runs, double perMinute, Optional<Failure> failure) {}

    /// @param seeds the number of seeds; a single one is `base` itself, several are forked from it
    /// @param worlds the worlds to run for each seed
    public static Outcome run(Seed base, int seeds, Set<World> worlds, int threads)
            throws InterruptedException {
        AtomicInteger next = new AtomicInteger();
        AtomicInteger completed = new AtomicInteger();
        AtomicInteger runs = new AtomicInteger();
        AtomicReference<@Nullable Failure> first = new AtomicReference<>();
        long start = System.nanoTime();
        try (ExecutorService workers = Executors.newFixedThreadPool(threads)) {
            List<Future<?>> running = new ArrayList<>();
            for (int i = 0; i < threads; i++) {
                running.add(
                        workers.submit(() -> {
                            for (int number = next.getAndIncrement();
                                    number < seeds && first.get() == null;
                                    number = next.getAndIncrement()) {
                                Seed seed = seeds == 1 ? base : base.fork(number);
                                failure(
                                                seed,
                                                worlds,
                                                seeds == 1 || number % TWICE_ONE_IN == 0,
                                                runs)
                                        .or(() ->
                                                seeds > 1
                                                        ? furtherFailure(seed, worlds, runs)
                                                        : Optional.empty())
                                        .ifPresent(f -> first.compareAndSet(null, f));
                                completed.incrementAndGet();
                            }
                        }));
            }
            for (Future<?> each : running) {
                each.get();
            }
        } catch (ExecutionException e) {
            throw new IllegalStateException(
                    "a simulated run threw an unexpected exception", e.getCause());
        }
        double minutes = (System.nanoTime() - start) / NANOS_PER_MINUTE;
        return new Outcome(
                completed.get(),
                runs.get(),
                runs.get() / minutes,
                Optional.ofNullable(first.get()));
    }

    private static Optional<Failure> furtherFailure(
            Seed seed, Set<World> worlds, AtomicInteger runs) {
        if (worlds.size() == 1 || !worlds.contains(World.FEATURES)) {
            return Optional.empty();
        }
        return IntStream.range(0, FURTHER_FEATURE_RUNS)
                .mapToObj(number -> failure(seed.fork(number), Set.of(World.FEATURES), false, runs))
                .flatMap(Optional::stream)
                .findFirst();
    }

    private static Optional<Failure> failure(
            Seed seed, Set<World> worlds, boolean twice, AtomicInteger runs) {
        for (World world : worlds) {
            Optional<Failure> failure;
            try {
                failure = failure(world, seed, twice || world == World.TRANSACTIONS, runs);
            } catch (AssertionError | RuntimeException e) {
                failure = Optional.of(new Failure(seed, world + ": " + e, List.of()));
            }
            if (failure.isPresent()) {
                return failure;
            }
        }
        return Optional.empty();
    }

    private static Optional<Failure> failure(
            World world, Seed seed, boolean twice, AtomicInteger runs) {
        RunResult result = world.run(seed);
        runs.addAndGet(twice ? 2 : 1);
        for (Map.Entry<String, Verdict> each : result.verdicts().entrySet()) {
            switch (each.getValue()) {
                case Verdict.Holds _ -> {}
                case Verdict.Undecided(String reason) -> {
                    return Optional.of(
                            new Failure(seed, each.getKey() + " unknown: " + reason, List.of()));
                }
                case Verdict.Violated(String reason, List<String> part) -> {
                    return Optional.of(
                            new Failure(seed, each.getKey() + " VIOLATED: " + reason, part));
                }
            }
        }
        return twice && world.run(seed).traceHash() != result.traceHash()
                ? Optional.of(new Failure(seed, world + ": two runs of one seed differ", List.of()))
                : Optional.empty();
    }
}
