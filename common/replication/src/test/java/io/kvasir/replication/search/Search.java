package io.kvasir.replication.search;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/// A sequence of [Trial]s. The directory of a failed one stays, with its events and servers.
final class Search {
    /// Only longer runs revert disks.
    private static final Duration SHORT_RUN = Duration.ofMinutes(1);

    private Search() {}

    /// For `.ci/try-patches`. The arguments are the seconds, the seed and the directory.
    static void main(String[] arguments) throws IOException, InterruptedException {
        Duration time = Duration.ofSeconds(Long.parseLong(arguments[0]));
        System.exit(run(seed(arguments[1]), time, 1, Path.of(arguments[2])).size());
    }

    /// @param given hexadecimal; empty for a fresh seed
    static long seed(String given) {
        return given.isEmpty()
                ? ThreadLocalRandom.current().nextLong()
                : Long.parseUnsignedLong(given.replace("0x", ""), 16);
    }

    /// @param failuresMax the search ends early after this many failed trials
    /// @return a description of each failure
    static List<String> run(long firstSeed, Duration time, int failuresMax, Path root)
            throws IOException, InterruptedException {
        List<String> failures = new ArrayList<>();
        long begun = System.nanoTime();
        long seed = firstSeed;
        Journal.COUNTS.clear();
        do {
            Path directory = root.resolve("0x" + Long.toHexString(seed));
            delete(directory);
            Optional<String> violation =
                    new Trial(seed, directory, time.compareTo(SHORT_RUN) > 0).run();
            if (violation.isPresent()) {
                failures.add(
                        "after %d s, seed 0x%x: %s; see %s"
                                .formatted(
                                        since(begun).toSeconds(),
                                        seed,
                                        violation.get(),
                                        directory));
                System.out.println(failures.getLast());
            } else {
                delete(directory);
            }
            seed = new SplittableRandom(seed).nextLong();
        } while (failures.size() < failuresMax && since(begun).compareTo(time) < 0);
        double minutes = since(begun).toMillis() / 60_000.0;
        System.out.printf("%10s %10s  in %.1f minutes%n", "count", "per minute", minutes);
        new TreeMap<>(Journal.COUNTS)
                .forEach((kind, count) ->
                        System.out.printf(
                                "%10d %10.0f  %s%n", count.sum(), count.sum() / minutes, kind));
        return failures;
    }

    private static Duration since(long nanos) {
        return Duration.ofNanos(System.nanoTime() - nanos);
    }

    static void delete(Path directory) throws IOException {
        if (Files.exists(directory)) {
            try (Stream<Path> files = Files.walk(directory)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }
}
