package io.kvasir.chaos;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.kvasir.chaos.cluster.DelayRange;
import io.kvasir.chaos.cluster.Namespaces;
import io.kvasir.chaos.fault.FaultKind;
import io.kvasir.chaos.judge.Verdicts;
import io.kvasir.chaos.run.BackendKind;
import io.kvasir.chaos.run.ExistingCluster;
import io.kvasir.chaos.run.Mutations;
import io.kvasir.chaos.run.SafeguardMutation;
import io.kvasir.chaos.run.Topology;
import io.kvasir.chaos.run.VerifyOptions;
import io.kvasir.chaos.run.VerifyRun;
import io.kvasir.chaos.simulation.Simulations;
import io.kvasir.chaos.simulation.World;
import io.kvasir.cli.option.ClientSecurity;
import io.kvasir.cli.option.TlsOptions;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.cli.terminal.TextTable;
import io.kvasir.client.ChangeGroup;
import io.kvasir.launcher.RegionLinks;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.proto.tls.TlsMaterial;
import io.kvasir.runtime.file.DirectoryContent;
import io.kvasir.testkit.Seed;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The `kvasir verify` command.
@Command(
        name = "verify",
        description = {
            "Check Kvasir's guarantees: clients read and write while faults are"
                    + " injected, and checkers verify the recorded history. Without"
                    + " --cluster, starts and stops a temporary local cluster.",
            "Exits with status 1 if a checker finds a violation or cannot decide."
        },
        mixinStandardHelpOptions = true)
public final class VerifyCommand implements Callable<Integer> {
    private static final double NANOS_PER_SECOND = 1e9;
    private static final int RATE = 200;

    /// About half of what a core carries with TLS and users. Recoveries need the rest.
    private static final int SECURED_RATE_PER_CORE = 15;

    private final Screen screen;

    @Option(
            names = "--minutes",
            defaultValue = "5",
            description = "Duration of the workload in minutes (default: 5).")
    private double minutes;

    @Option(
            names = "--seed",
            description =
                    "Random seed, hexadecimal (0x…) or decimal. The same seed repeats the"
                            + " workload and the fault schedule.")
    private @Nullable String seed;

    @Option(
            names = "--report",
            paramLabel = "DIR",
            defaultValue = "verify-report",
            description = "Report directory (default: verify-report).")
    private Path report;

    @Option(
            names = "--cluster",
            paramLabel = "HOST:PORT",
            split = ",",
            description =
                    "Router gRPC addresses of an existing cluster to test. No faults are"
                            + " injected, and the test tables are deleted at the end. With TLS,"
                            + " --tls-certificate must be a member's.")
    private @Nullable List<String> cluster;

    @Mixin private TlsOptions tls = new TlsOptions();

    @Option(
            names = "--stop-file",
            paramLabel = "FILE",
            description =
                    "With --cluster, end the workload before --minutes once this file exists,"
                            + " and run the checkers.")
    private @Nullable Path stopFile;

    @Option(
            names = "--faults",
            paramLabel = "LIST",
            description =
                    "Faults to inject: all, none, or comma-separated names. A name may be"
                            + " a prefix, such as 'kill'; -name excludes it. See --list-faults"
                            + " (default: all).")
    private @Nullable String faults;

    @Option(names = "--list-faults", description = "List all faults and exit.")
    private boolean listFaults;

    @Option(
            names = "--backend",
            description =
                    "Environment of the local cluster: namespaces (Linux, root),"
                            + " containers (local Docker engine), or plain processes, which support"
                            + " no network faults (default: namespaces if available).")
    private @Nullable BackendKind backend;

    @Option(
            names = "--upgrade-from",
            paramLabel = "DIR",
            description =
                    "Directory of another build, containing kvasir and lib. The local"
                            + " cluster starts on that build and is upgraded to this one, server by"
                            + " server, before other faults are injected. Some servers are also"
                            + " rolled back while that is allowed.")
    private @Nullable Path upgradeFrom;

    @Option(
            names = "--tls-rollout",
            description =
                    "Switch the local cluster from plain text to required TLS by rolling"
                            + " restarts, then rotate its certificate authority. Runs under load,"
                            + " after an upgrade and before other faults.")
    private boolean tlsRollout;

    @Option(
            names = "--all-features",
            description =
                    "Also use TLS, users, roles and policies, the audit log, tracing, an encrypted"
                            + " S3 archive, exports, imports, triggers, consumer groups and a"
                            + " queue-like table. Omits regions and disaster recovery. Changes the"
                            + " defaults to --nodes 4 and --faults all,timed.")
    private boolean allFeatures;

    @Option(
            names = "--leader-leases",
            description = "Let the nodes use leader leases. Clocks then drift by a tenth at most.")
    private boolean leaderLeases;

    @Option(
            names = "--machines",
            description =
                    "Form the local cluster with `kvasir start`, from as many machines as --nodes.")
    private boolean machines;

    @Option(
            names = "--regions",
            defaultValue = "1",
            description =
                    "With 2 or 3, check a global table on that many local clusters, whose"
                            + " links are also cut and delayed while replicas are added and"
                            + " removed (default: 1).")
    private int regions;

    @Option(
            names = "--stretched",
            description =
                    "Stretch the local cluster over three regions, which are also lost and"
                            + " cut off. Requires root.")
    private boolean stretched;

    @Option(
            names = "--region-delay",
            paramLabel = "DURATION",
            defaultValue = "20ms",
            description = "One-way delay between regions (default: 20ms).")
    private String regionDelay;

    @Option(
            names = "--zone-delay",
            paramLabel = "RANGE",
            description = "Random one-way delay between servers, such as 1ms-2ms. Requires root.")
    private @Nullable String zoneDelay;

    @Option(names = "--nodes", description = "Storage nodes in the local cluster (default: 3).")
    private @Nullable Integer nodes;

    @Option(
            names = "--clients",
            defaultValue = "8",
            description = "Single-item clients, 1 to 8 (default: 8).")
    private int clients;

    @Option(
            names = "--rate",
            description =
                    "Maximum operations per second (default: 200; with --all-features or"
                            + " --machines, 15 per core, up to 200).")
    private @Nullable Integer rate;

    @Option(
            names = "--items",
            defaultValue = "100000",
            description =
                    "Items to load before the first fault and verify at the end (default:"
                            + " 100,000).")
    private int items;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description =
                    "Working directory of the local cluster (default: a temporary" + " directory).")
    private @Nullable Path directory;

    @Option(names = "--keep", description = "Keep the cluster's data and logs.")
    private boolean keep;

    @Option(
            names = "--simulate",
            description =
                    "Run deterministic simulations instead: production code on a"
                            + " simulated log, network and disk, reproducible from the seed.")
    private boolean simulate;

    @Option(
            names = "--seeds",
            paramLabel = "N",
            defaultValue = "500",
            description = "Number of seeds to simulate (default: 500).")
    private int seeds;

    @Option(
            names = "--world",
            paramLabel = "NAME",
            split = ",",
            description = "Simulate only these worlds: ${COMPLETION-CANDIDATES}.")
    private @Nullable List<World> worlds;

    @Option(
            names = "--mutations",
            description =
                    "Run mutation tests: disable each safeguard in turn and verify that"
                            + " the checkers detect it. Exits with status 1 if one is missed.")
    private boolean mutations;

    @Option(
            names = "--mutation",
            paramLabel = "NAME",
            split = ",",
            description = "Run only these mutation tests.")
    private @Nullable List<SafeguardMutation> only;

    public VerifyCommand(Screen screen) {
        this.screen = screen;
    }

    @Override
    public Integer call() throws Exception {
        if (listFaults) {
            for (FaultKind kind : FaultKind.choice()) {
                screen.out().println("%-20s %s".formatted(kind.word(), kind.description()));
            }
            return 0;
        }
        if (simulate) {
            return simulated();
        }
        Path work = DirectoryContent.newDirectory(directory, "kvasir-verify");
        boolean passed = false;
        try {
            passed = (mutations || only != null) ? mutated(work) : verified(work);
        } finally {
            if (passed && !keep) {
                DirectoryContent.delete(work);
            } else if (cluster == null) {
                screen.err().println("data and logs of the cluster are in " + work);
            }
        }
        return passed ? 0 : 1;
    }

    private boolean verified(Path work) throws Exception {
        // It warns that nothing of it cleans up behind a killed run, and that an image is large.
        ((Logger) LoggerFactory.getLogger("org.testcontainers")).setLevel(Level.ERROR);
        // Every client would log each step of a certificate rotation.
        ((Logger) LoggerFactory.getLogger(TlsMaterial.class)).setLevel(Level.WARN);
        // The trigger's members would log every call that a fault fails.
        ((Logger) LoggerFactory.getLogger(ChangeGroup.class)).setLevel(Level.ERROR);
        if (backend == null && cluster == null) {
            Namespaces.missing()
                    .ifPresent(reason -> screen.err().println("no network faults: " + reason));
        }
        Verdicts judgement = new VerifyRun(options(work), log()).run();
        print(judgement);
        return judgement.passes();
    }

    private int simulated() throws InterruptedException {
        // Each of thousands of worlds says what its nodes do.
        ((Logger) LoggerFactory.getLogger("io.kvasir")).setLevel(Level.ERROR);
        Seed base = seedOrFresh();
        Simulations.Outcome outcome =
                Simulations.run(
                        base,
                        seeds,
                        worlds == null ? World.distinct() : EnumSet.copyOf(worlds),
                        Runtime.getRuntime().availableProcessors());
        screen.out()
                .println(
                        String.format(
                                Locale.ROOT,
                                "%d seeds from %s, %d simulated runs, %.0f a minute",
                                outcome.seeds(),
                                base,
                                outcome.runs(),
                                outcome.perMinute()));
        outcome.failure()
                .ifPresent(failure -> {
                    screen.out().println(failure.what());
                    failure.part().forEach(screen.out()::println);
                    screen.out()
                            .println(
                                    "again: ./kvasir verify --simulate --seeds 1 --seed "
                                            + failure.seed()
                                            + (worlds == null ? "" : " --world " + names(worlds)));
                });
        screen.out().println(outcome.failure().isEmpty() ? "passed" : "NOT PASSED");
        return outcome.failure().isEmpty() ? 0 : 1;
    }

    private static String names(List<World> worlds) {
        return worlds.stream().map(World::name).collect(Collectors.joining(","));
    }

    private boolean mutated(Path work) throws Exception {
        List<SafeguardMutation> wanted = only == null ? List.of(SafeguardMutation.values()) : only;
        List<Mutations.Line> lines = new Mutations(work, seedOrFresh(), log()).run(wanted);
        TextTable table = new TextTable(List.of("mutation", "shown by", "result", "how"));
        for (Mutations.Line line : lines) {
            table.row(
                    List.of(
                            line.mutation().name(),
                            line.mutation().means().name().toLowerCase(Locale.ROOT),
                            line.result().name().toLowerCase(Locale.ROOT).replace('_', ' '),
                            line.how()));
        }
        screen.out().print(table.rendered(0));
        SafeguardMutation.notShown()
                .forEach(safeguard ->
                        screen.out()
                                .println(
                                        safeguard.word()
                                                + ": has no mutation test in this command"));
        return lines.stream().noneMatch(line -> line.result() == Mutations.Result.MISSED);
    }

    private VerifyOptions options(Path work) {
        String kinds = Objects.requireNonNullElse(faults, allFeatures ? "all,timed" : "all");
        return new VerifyOptions(
                minutes,
                seedOrFresh(),
                report,
                work.resolve("cluster"),
                existingCluster(),
                FaultKind.parse(kinds),
                kinds,
                backend == null ? BackendKind.usual() : backend,
                Objects.requireNonNullElse(nodes, allFeatures ? 4 : 3),
                clients,
                Objects.requireNonNullElse(rate, defaultRate()),
                items,
                List.of(),
                Optional.ofNullable(upgradeFrom),
                tlsRollout,
                allFeatures,
                leaderLeases,
                new Topology(
                        regions,
                        stretched,
                        RegionLinks.parseDelay(regionDelay),
                        Optional.ofNullable(zoneDelay).map(DelayRange::parse),
                        machines));
    }

    private int defaultRate() {
        int cores = Runtime.getRuntime().availableProcessors();
        return allFeatures || machines ? Math.min(RATE, SECURED_RATE_PER_CORE * cores) : RATE;
    }

    private Optional<ExistingCluster> existingCluster() {
        boolean usesTls = tls.given().usesTls();
        if (cluster == null) {
            if (usesTls || stopFile != null) {
                throw new InvalidArgumentException(
                        "--stop-file, --tls, --tls-authority and --tls-certificate require --cluster");
            }
            return Optional.empty();
        }
        // The environment alone does not switch TLS on, because it rarely has a member certificate.
        ClientSecurity security = usesTls ? tls.or(System.getenv()) : ClientSecurity.NONE;
        return Optional.of(new ExistingCluster(cluster, security, Optional.ofNullable(stopFile)));
    }

    private Seed seedOrFresh() {
        return seed == null ? new Seed(System.nanoTime()).fork("verify") : parsed(seed);
    }

    private static Seed parsed(String text) {
        try {
            return Seed.parse(text);
        } catch (NumberFormatException e) {
            throw new InvalidArgumentException(
                    "seed '" + text + "' is not a number such as 0x2a or 42");
        }
    }

    private java.util.function.Consumer<String> log() {
        long start = System.nanoTime();
        return line -> {
            double seconds = (System.nanoTime() - start) / NANOS_PER_SECOND;
            screen.err().println(String.format(Locale.ROOT, "%7.1f s  %s", seconds, line));
        };
    }

    private void print(Verdicts judgement) {
        judgement.lines().forEach(screen.out()::println);
        screen.err().println("the report is " + report.resolve("index.html"));
    }
}
