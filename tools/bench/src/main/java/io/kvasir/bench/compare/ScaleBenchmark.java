package io.kvasir.bench.compare;

import static io.kvasir.bench.compare.ClusterBenchmark.SCHEMA;
import static io.kvasir.bench.compare.ClusterBenchmark.TABLE;
import static io.kvasir.bench.compare.ClusterBenchmark.TIMEOUT;

import io.kvasir.bench.load.Call;
import io.kvasir.bench.load.ClosedLoop;
import io.kvasir.bench.load.Window;
import io.kvasir.bench.process.ServerWatchdog;
import io.kvasir.bench.servers.KvasirServers;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.GetItem;
import io.kvasir.client.KvasirClient;
import io.kvasir.engines.fill.ItemBatches;
import io.kvasir.launcher.LocalCluster;
import io.kvasir.launcher.LocalLayout;
import io.kvasir.launcher.ServerProcess;
import io.kvasir.launcher.ServerProcess.Role;
import io.kvasir.model.Plural;
import io.kvasir.runtime.port.LoopbackPorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The command that measures how throughput follows the number of nodes.
@Command(
        name = "scale",
        description = {
            "Measures the throughput of an overloaded cluster while it grows from 3 to 6 to 9 nodes.",
            "Each node has a slow simulated disk, so that the nodes limit strong reads, and not"
                    + " this machine. The cluster splits and rebalances with default settings."
        },
        mixinStandardHelpOptions = true)
public final class ScaleBenchmark implements Callable<Integer> {
    private static final int STEP_NODES = 3;
    private static final int STEPS = 3;
    private static final int ITEMS = 50_000;
    private static final int VALUE_BYTES = 100;

    /// All callers queue at the busiest disk. With more than it serves in this time, reads would
    /// time out there.
    private static final double QUEUE_SECONDS = 0.8;

    private static final int SAMPLE_SECONDS = 10;

    /// A step's result is the mean of its last samples.
    private static final int RESULT_SAMPLES = 3;

    /// @param capacity the reads per second that all disks together can serve
    record Sample(int seconds, int nodes, double capacity, Window reads) {}

    private final Screen screen;
    private long sampledNanos;
    private final List<Sample> samples = new ArrayList<>();

    @Option(
            names = "--seconds",
            paramLabel = "N",
            description = "Seconds with each number of nodes (default: 240).")
    private int seconds = 240;

    @Option(
            names = "--disk-reads",
            paramLabel = "N",
            description = "Reads per second of each node's disk (default: 60).")
    private int diskReads = 60;

    @Option(
            names = "--picture",
            paramLabel = "FILE",
            description = "Write an SVG of throughput over time.")
    private @Nullable Path picture;

    @Option(names = "--json", description = "Print JSON.")
    private boolean json;

    @Mixin private WorkDirectory directory = new WorkDirectory();

    public ScaleBenchmark(Screen screen) {
        this.screen = screen;
    }

    @Override
    public Integer call() throws Exception {
        OverloadCommand.require("seconds", seconds, 3600);
        OverloadCommand.require("disk-reads", diskReads, 100_000);
        Path place = directory.path("kvasir-scale");
        LocalLayout layout = LocalLayout.of(1, STEPS * STEP_NODES, 1);
        LocalCluster cluster =
                LocalCluster.create(place, layout, new LoopbackPorts(new SecureRandom()));
        SequencedMap<String, Double> figures = new LinkedHashMap<>();
        directory.during(
                place,
                cluster::killAll,
                () -> ServerWatchdog.checkRunning(cluster.servers()),
                () -> measure(cluster, figures));
        NamedFigures.print(screen, figures, json);
        if (picture != null) {
            Files.writeString(picture, SvgChart.ofScale(samples));
        }
        return 0;
    }

    private void measure(LocalCluster cluster, SequencedMap<String, Double> figures)
            throws Exception {
        List<ServerProcess> nodes = cluster.servers(Role.NODE);
        List<ServerProcess> first = new ArrayList<>(cluster.servers());
        first.removeAll(nodes.subList(STEP_NODES, nodes.size()));
        first.forEach(this::start);
        first.forEach(server -> server.awaitReady(TIMEOUT));
        try (KvasirClient client = KvasirServers.client(cluster.endpoints()).build()) {
            client.createTable(TABLE, SCHEMA);
            new ItemBatches(
                            client,
                            TABLE,
                            key ->
                                    ClusterBenchmark.item(
                                            key, VALUE_BYTES, new SplittableRandom(key)))
                    .put(ITEMS);
            Call read =
                    own ->
                            client.get(
                                    GetItem.from(TABLE, ClusterBenchmark.key(own.nextInt(ITEMS)))
                                            .strong());
            sampledNanos = System.nanoTime();
            int callers = (int) Math.ceil(diskReads * QUEUE_SECONDS);
            try (ClosedLoop load = ClosedLoop.start(read, callers, new SplittableRandom())) {
                for (int count = STEP_NODES; count <= nodes.size(); count += STEP_NODES) {
                    nodes.stream()
                            .limit(count)
                            .filter(node -> !node.isRunning())
                            .forEach(this::start);
                    figures.put("reads_per_second_" + count + "_nodes", step(count, load, client));
                }
            }
            double ratio = figures.lastEntry().getValue() / figures.firstEntry().getValue();
            figures.put("throughput_ratio", ratio);
            figures.put("partitions", (double) client.describeCluster().getPartitionsCount());
            figures.put(
                    "errors", samples.stream().mapToDouble(each -> each.reads().errors()).sum());
        }
    }

    private void start(ServerProcess server) {
        if (server.role() == Role.CONTROL_PLANE) {
            server.change("initial-nodes", Integer.toString(STEP_NODES));
        }
        if (server.role() == Role.NODE) {
            server.change("item-cache", "0");
            // The optimizing compilers of so many nodes would saturate a small machine.
            List<String> options =
                    List.of("-XX:TieredStopAtLevel=1", "-Dkvasir.bench.disk-reads=" + diskReads);
            server.launchWith(server.launch().withJavaOptions(options));
        }
        server.start();
    }

    /// @return the reads per second at the end of the step
    private double step(int nodes, ClosedLoop load, KvasirClient client)
            throws InterruptedException {
        for (int passed = 0; passed < seconds; passed += SAMPLE_SECONDS) {
            Thread.sleep(Duration.ofSeconds(SAMPLE_SECONDS));
            Duration time = Duration.ofNanos(System.nanoTime() - sampledNanos);
            sampledNanos += time.toNanos();
            Window reads = Window.sinceLast(load, time);
            int elapsed = (samples.size() + 1) * SAMPLE_SECONDS;
            samples.add(new Sample(elapsed, nodes, (double) nodes * diskReads, reads));
            screen.err()
                    .printf(
                            "%4d s: %s, %s, %d reads per second%n",
                            elapsed,
                            Plural.of(nodes, "node"),
                            Plural.of(client.describeCluster().getPartitionsCount(), "partition"),
                            Math.round(reads.operationsPerSecond()));
        }
        return samples.reversed().stream()
                .filter(sample -> sample.nodes() == nodes)
                .limit(RESULT_SAMPLES)
                .mapToDouble(sample -> sample.reads().operationsPerSecond())
                .average()
                .orElseThrow();
    }
}
