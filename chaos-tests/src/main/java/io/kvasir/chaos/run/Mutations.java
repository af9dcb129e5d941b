package io.kvasir.chaos.run;

import io.kvasir.chaos.cluster.LoopDisks;
import io.kvasir.chaos.cluster.Namespaces;
import io.kvasir.chaos.judge.Verdicts;
import io.kvasir.launcher.Build;
import io.kvasir.testkit.Seed;
import io.kvasir.testkit.checker.Verdict;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// A runner that disables each safeguard in turn and verifies that the checkers detect it.
public final class Mutations {
    private static final int ATTEMPTS_MAX = 3;
    private static final double MINUTES = 1;

    /// A simulation ends at its first violation. The rarest takes about a thousand seeds.
    private static final int SIMULATED_SEEDS = 2_000;

    private static final long SIMULATION_MINUTES_MAX = 10;
    private static final int OUTCOME_LINES = 4;
    private static final int CLIENTS = 8;
    private static final int RATE = 300;
    private static final int NODES = 3;
    private static final int ITEMS = 1_000;

    /// Checkers that a faulty server triggers directly. They would mask that no other checker
    /// detected the mutation.
    private static final List<String> OF_THE_SERVERS =
            List.of("liveness", "replication", "server-errors", "service");

    private final Path work;
    private final Seed seed;
    private final Consumer<String> log;

    /// @param work an empty directory
    public Mutations(Path work, Seed seed, Consumer<String> log) {
        this.work = work;
        this.seed = seed;
        this.log = log;
    }

    /// @param how what detected the mutation and after how long, or why it was skipped
    public record Line(SafeguardMutation mutation, Result result, String how) {}

    /// The outcome of one mutation test.
    public enum Result {
        CAUGHT,
        MISSED,
        NOT_RUN
    }

    public List<Line> run(List<SafeguardMutation> wanted) throws Exception {
        List<Line> lines = new ArrayList<>();
        for (SafeguardMutation mutation : wanted) {
            Optional<String> missing = missing(mutation);
            Line line =
                    missing.isPresent()
                            ? new Line(mutation, Result.NOT_RUN, missing.get())
                            : tried(mutation);
            log.accept(mutation + ": " + line.result() + ", " + line.how());
            lines.add(line);
        }
        return lines;
    }

    private static Optional<String> missing(SafeguardMutation mutation) {
        boolean disks =
                mutation.faults().stream()
                        .anyMatch(kind ->
                                kind.needs() == io.kvasir.chaos.fault.FaultKind.Needs.LOOP_DISKS);
        return switch (mutation.means()) {
            case SIMULATION -> Optional.empty();
            case PROCESSES -> disks ? LoopDisks.missing() : Optional.empty();
            case NAMESPACES -> Namespaces.missing();
        };
    }

    private Line tried(SafeguardMutation mutation) throws Exception {
        long start = System.nanoTime();
        Optional<String> caught = Optional.empty();
        for (int i = 0; i < ATTEMPTS_MAX && caught.isEmpty(); i++) {
            caught =
                    mutation.means() == SafeguardMutation.Environment.SIMULATION
                            ? simulated(mutation, i)
                            : onProcesses(mutation, i);
        }
        long seconds = Duration.ofNanos(System.nanoTime() - start).toSeconds();
        return caught.map(how -> new Line(mutation, Result.CAUGHT, how + ", " + seconds + " s"))
                .orElseGet(() -> new Line(mutation, Result.MISSED, "after " + seconds + " s"));
    }

    /// Runs the simulation in a separate JVM, because the property is read only once.
    private Optional<String> simulated(SafeguardMutation mutation, int attempt) throws IOException {
        Path output = work.resolve(mutation.name() + ".out");
        Process process =
                new ProcessBuilder(simulation(mutation, seed.fork("attempt-" + attempt)))
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .redirectInput(new File("/dev/null"))
                        .start();
        try {
            if (!process.waitFor(SIMULATION_MINUTES_MAX, TimeUnit.MINUTES)) {
                log.accept(
                        "  "
                                + mutation
                                + ": no violation in "
                                + SIMULATION_MINUTES_MAX
                                + " minutes");
                return Optional.empty();
            }
            List<String> lines = Files.readAllLines(output);
            Optional<String> violation =
                    lines.stream()
                            .filter(line -> process.exitValue() != 0 && line.contains("VIOLATED"))
                            .findFirst();
            if (violation.isEmpty()) {
                // An exception may have ended the simulation before a checker saw anything.
                lines.stream()
                        .skip(Math.max(0, lines.size() - OUTCOME_LINES))
                        .forEach(line -> log.accept("  " + mutation + ": " + line));
            }
            return violation;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        } finally {
            process.destroyForcibly();
        }
    }

    private static List<String> simulation(SafeguardMutation mutation, Seed first) {
        List<String> command =
                new ArrayList<>(
                        Build.present()
                                .toolCommand(
                                        List.of(
                                                "--enable-native-access=ALL-UNNAMED",
                                                "--sun-misc-unsafe-memory-access=allow",
                                                "-XX:+UseCompactObjectHeaders",
                                                // The run usually ends before the optimizing
                                                // compiler would pay off.
                                                "-XX:TieredStopAtLevel=1",
                                                mutation.option())));
        command.addAll(
                List.of(
                        Build.MAIN_CLASS,
                        "verify",
                        "--simulate",
                        "--world",
                        mutation.world().orElseThrow().name(),
                        "--seeds",
                        Integer.toString(SIMULATED_SEEDS),
                        "--seed",
                        first.toString()));
        return command;
    }

    private Optional<String> onProcesses(SafeguardMutation mutation, int attempt) throws Exception {
        String name = mutation.name() + "-" + attempt;
        VerifyOptions options =
                new VerifyOptions(
                        MINUTES,
                        seed.fork(name),
                        work.resolve(name + "-report"),
                        work.resolve(name),
                        Optional.empty(),
                        mutation.faults(),
                        mutation.faultsText(),
                        mutation.means() == SafeguardMutation.Environment.NAMESPACES
                                ? BackendKind.NAMESPACES
                                : BackendKind.PROCESSES,
                        NODES,
                        CLIENTS,
                        RATE,
                        ITEMS,
                        List.of(mutation.option()),
                        Optional.empty(),
                        /* tlsRollout= */ false,
                        /* allFeatures= */ false,
                        /* leaderLeases= */ mutation == SafeguardMutation.LEASE_EXPIRY,
                        Topology.ONE_REGION);
        Verdicts judgement = new VerifyRun(options, line -> log.accept("  " + line)).run();
        return judgement.verdicts().entrySet().stream()
                .filter(each -> !OF_THE_SERVERS.contains(each.getKey()))
                .filter(each -> each.getValue() instanceof Verdict.Violated)
                .map(each -> Verdicts.line(each.getKey(), each.getValue()))
                .findFirst();
    }
}
