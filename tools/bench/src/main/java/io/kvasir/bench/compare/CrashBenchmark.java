package io.kvasir.bench.compare;

import static io.kvasir.bench.compare.ClusterBenchmark.SCHEMA;
import static io.kvasir.bench.compare.ClusterBenchmark.TABLE;
import static io.kvasir.bench.compare.ClusterBenchmark.TIMEOUT;

import io.kvasir.bench.load.OpenLoop;
import io.kvasir.bench.load.Window;
import io.kvasir.bench.servers.KvasirServers;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.PutItem;
import io.kvasir.launcher.ServerProcess;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The command that measures the outage after a crash of all nodes, which replay their logs.
@Command(
        name = "crash",
        description = {
            "Measures the time from the restart of all killed nodes to the first write, after a"
                    + " steady load of puts.",
            "It starts three control planes, three nodes and a router with production settings."
        },
        mixinStandardHelpOptions = true)
public final class CrashBenchmark implements Callable<Integer> {
    private static final int IN_FLIGHT_MAX = 1024;

    private final Screen screen;

    @Option(
            names = "--seconds",
            paramLabel = "N",
            description = "Seconds of load before each crash (default: 150).")
    private int seconds = 150;

    @Option(names = "--rate", paramLabel = "N", description = "Puts per second (default: 300).")
    private int rate = 300;

    @Option(
            names = "--crashes",
            paramLabel = "N",
            description = "Crashes of each cluster (default: 2).")
    private int crashes = 2;

    @Mixin private VariantClusters clusters = new VariantClusters();

    public CrashBenchmark(Screen screen) {
        this.screen = screen;
    }

    @Override
    public Integer call() throws Exception {
        OverloadCommand.require("seconds", seconds, 3600);
        OverloadCommand.require("rate", rate, 100_000);
        OverloadCommand.require("crashes", crashes, 100);
        String header = "cluster   put p50 ms  put p99 ms  errors  ready s  first write s";
        clusters.measure("crash", () -> screen.out().println(header), this::run);
        return 0;
    }

    private void run(String cluster, KvasirServers servers) throws InterruptedException {
        servers.start(Map.of("initial-partitions", "1"));
        List<ServerProcess> nodes = servers.running().servers(ServerProcess.Role.NODE);
        try (KvasirClient client =
                KvasirServers.client(servers.routers()).timeout(TIMEOUT).build()) {
            client.createTable(TABLE, SCHEMA);
            for (int crash = 0; crash < crashes; crash++) {
                Window puts = load(client);
                nodes.forEach(ServerProcess::kill);
                long start = System.nanoTime();
                nodes.forEach(ServerProcess::start);
                nodes.forEach(node -> node.awaitReady(TIMEOUT));
                double ready = ClusterBenchmark.secondsSince(start);
                client.put(PutItem.into(TABLE, ClusterBenchmark.key(0)));
                screen.out()
                        .printf(
                                Locale.ROOT,
                                "%-8s %11.1f %11.1f %7d %8.1f %14.1f%n",
                                cluster,
                                puts.percentileMillis(50),
                                puts.percentileMillis(99),
                                puts.errors(),
                                ready,
                                ClusterBenchmark.secondsSince(start));
                screen.out().flush();
            }
        }
    }

    /// Measures the second half of the load, because the nodes are cold in the first.
    private Window load(KvasirClient client) throws InterruptedException {
        Duration half = Duration.ofSeconds(seconds).dividedBy(2);
        try (OpenLoop puts =
                OpenLoop.start(
                        ClusterBenchmark.puts(client, TABLE),
                        rate,
                        IN_FLIGHT_MAX,
                        new SplittableRandom())) {
            Thread.sleep(half);
            return Window.measure(puts, half, () -> Duration.ZERO);
        }
    }
}
