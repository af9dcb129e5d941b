package io.kvasir.model;

import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;

/// A runner of randomized tests over fixed seeds, plus a fresh one with `-Dkvasir.seed.fresh=true`.
/// A failure names the command that replays it. (`testkit` has the full version, but depends on
/// this module.)
public final class RandomRuns {
    private static final RandomGeneratorFactory<RandomGenerator> GENERATORS =
            RandomGeneratorFactory.of("L64X128MixRandom");

    private RandomRuns() {}

    public static void each(Class<?> test, int runs, Consumer<RandomGenerator> body) {
        Long given = Long.getLong("kvasir.seed");
        if (given != null) {
            run(test, given, body);
            return;
        }
        for (long seed = 1; seed <= runs; seed++) {
            run(test, seed, body);
        }
        if (Boolean.getBoolean("kvasir.seed.fresh")) {
            run(test, System.nanoTime(), body);
        }
    }

    private static void run(Class<?> test, long seed, Consumer<RandomGenerator> body) {
        try {
            body.accept(GENERATORS.create(seed));
        } catch (RuntimeException | AssertionError | StackOverflowError e) {
            throw new AssertionError(
                    "failed with seed "
                            + seed
                            + "; replay:\n  ./mvnw test -pl common/model -am -Dtest="
                            + test.getSimpleName()
                            + " -Dkvasir.seed="
                            + seed,
                    e);
        }
    }
}
