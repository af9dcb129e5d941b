package io.kvasir.bench.counts;

import io.kvasir.bench.compare.OverloadCommand;
import io.kvasir.bench.compare.WorkDirectory;
import io.kvasir.bench.counts.Calls.Api;
import io.kvasir.bench.counts.CountedCluster.Case;
import io.kvasir.bench.counts.CountedCluster.Cost;
import io.kvasir.bench.servers.KvasirServers;
import io.kvasir.bench.servers.Variant;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.launcher.Build;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.runtime.port.LoopbackPorts;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The command that counts what each kind of request costs the servers.
@Command(
        name = "counts",
        description = {
            "Prints the heap bytes and CPU time that machines of `kvasir start` spend on each item operation.",
            "With --previous, another release serves the same requests at the same time."
        },
        mixinStandardHelpOptions = true)
public final class CountsCommand implements Callable<Integer> {
    private static final int SECONDS_MAX = 3600;
    private static final int CALLERS_MAX = 4096;
    private static final int PARTITIONS_MAX = 32;

    /// More callers than a measurement has, so that methods get hot sooner.
    private static final int WARM_UP_CALLERS = 4;

    private final Screen screen;

    @Option(
            names = "--previous",
            paramLabel = "DIR",
            description = "The distribution of a release to compare with.")
    private @Nullable Path previous;

    @Option(
            names = "--machines",
            split = ",",
            paramLabel = "N",
            defaultValue = "1,3",
            description = "Cluster sizes, 1 or 3 (default: both).")
    private List<Integer> machines = List.of();

    @Option(
            names = "--apis",
            split = ",",
            paramLabel = "NAME",
            converter = Words.OfApi.class,
            description = "dynamodb or grpc (default: both).")
    private List<Api> apis = new ArrayList<>(List.of(Api.values()));

    @Option(
            names = "--operations",
            split = ",",
            paramLabel = "NAME",
            converter = Words.OfOperation.class,
            description = "Such as get, get-strong or put (default: all).")
    private List<Operation> operations = new ArrayList<>(List.of(Operation.values()));

    @Option(
            names = "--items",
            split = ",",
            paramLabel = "NAME",
            converter = Words.OfPayload.class,
            defaultValue = "small,large",
            description =
                    "small (1 KB), large (64 KB), document (100 maps) or mixed (default: small,large).")
    private List<Payload> payloads = List.of();

    @Option(
            names = "--partitions",
            paramLabel = "N",
            defaultValue = "1",
            description = "Partitions of the table without index and stream (default: 1).")
    private int partitions;

    @Option(
            names = "--concurrency",
            paramLabel = "N",
            defaultValue = "1",
            description = "Callers; with more than one, requests share batches (default: 1).")
    private int callers;

    @Option(
            names = "--seconds",
            paramLabel = "N",
            defaultValue = "1",
            description = "Minimum duration of each measurement (default: 1).")
    private int seconds;

    @Option(
            names = "--warm-up",
            paramLabel = "N",
            defaultValue = "60",
            description =
                    "Seconds of all chosen operations before the first measurement (default: 60).")
    private int warmUp;

    @Option(names = "--json", description = "Print JSON.")
    private boolean json;

    @Mixin private WorkDirectory directory = new WorkDirectory();

    private interface Step {
        Cost on(CountedCluster cluster) throws Exception;
    }

    public CountsCommand(Screen screen) {
        this.screen = screen;
    }

    @Override
    public Integer call() throws Exception {
        OverloadCommand.require("seconds", seconds, SECONDS_MAX);
        OverloadCommand.require("warm-up", warmUp, SECONDS_MAX);
        OverloadCommand.require("concurrency", callers, CALLERS_MAX);
        OverloadCommand.require("partitions", partitions, PARTITIONS_MAX);
        if (!List.of(1, 3).containsAll(machines)) {
            throw new InvalidArgumentException("machines is " + machines + "; each must be 1 or 3");
        }
        List<Variant> builds = new ArrayList<>(List.of(Variant.PLAIN));
        if (previous != null) {
            builds.add(
                    new Variant(
                            "previous",
                            List.of(),
                            new LinkedHashMap<>(),
                            Build.in(previous),
                            false,
                            false,
                            false,
                            false));
        }
        CountsTable table = new CountsTable(screen, json, previous != null);
        for (int count : machines) {
            Path place = directory.path("kvasir-counts");
            LoopbackPorts ports = new LoopbackPorts(new SecureRandom());
            List<KvasirServers> servers =
                    builds.stream()
                            .map(build ->
                                    new KvasirServers(
                                            place.resolve("build-" + build.name()),
                                            ports,
                                            build.onMachines(),
                                            count))
                            .toList();
            directory.during(
                    place,
                    () -> servers.forEach(KvasirServers::stop),
                    () -> servers.forEach(KvasirServers::checkRunning),
                    () -> measure(servers, count, table));
        }
        table.finish();
        return 0;
    }

    private void measure(List<KvasirServers> servers, int count, CountsTable table)
            throws Exception {
        List<Tables> tables = payloads.stream().distinct().map(Tables::new).toList();
        List<Case> cases = new ArrayList<>();
        for (Tables each : tables) {
            apis.forEach(api ->
                    operations.forEach(operation -> cases.add(new Case(api, operation, each))));
        }
        List<CountedCluster> clusters = new ArrayList<>();
        try {
            for (KvasirServers each : servers) {
                each.start();
                clusters.add(new CountedCluster(each));
                for (Tables created : tables) {
                    clusters.getLast().create(created, partitions);
                }
            }
            screen.err().println("warming up");
            Duration time = Duration.ofSeconds(seconds);
            table.addIdle(
                    count,
                    atOnce(
                            clusters,
                            cluster -> {
                                cluster.warmUp(
                                        cases,
                                        Math.max(callers, WARM_UP_CALLERS),
                                        Duration.ofSeconds(warmUp));
                                return cluster.measureIdle();
                            }));
            for (Case each : cases) {
                table.add(
                        count,
                        each,
                        atOnce(clusters, cluster -> cluster.measure(each, callers, time)));
            }
        } finally {
            clusters.forEach(CountedCluster::close);
        }
    }

    /// Runs a step on all clusters together, so that changes in the computer's speed affect them
    /// equally.
    private static List<Cost> atOnce(List<CountedCluster> clusters, Step step)
            throws InterruptedException, ExecutionException {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Cost> costs = new ArrayList<>();
            for (Future<Cost> each :
                    threads.invokeAll(
                            clusters.stream()
                                    .<Callable<Cost>>map(cluster -> () -> step.on(cluster))
                                    .toList())) {
                costs.add(each.get());
            }
            return costs;
        }
    }
}
