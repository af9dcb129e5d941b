package io.kvasir.bench.compare;

import io.kvasir.bench.compare.Neighbours.DynamoDb;
import io.kvasir.bench.compare.Neighbours.Figures;
import io.kvasir.bench.compare.Neighbours.Grpc;
import io.kvasir.bench.compare.Neighbours.Neighbour;
import io.kvasir.bench.servers.KvasirServers;
import io.kvasir.bench.store.DynamoDbHttpStore;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.KvasirClient;
import io.kvasir.launcher.ServerProcess;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.DoubleSupplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The command that measures how well small requests are isolated from large ones.
@Command(
        name = "neighbours",
        description = {
            "Measures a quiet table's latency alone, beside a parallel scan of another table,"
                    + " beside puts of 350 KB, and beside a scan of itself, through both APIs.",
            "It starts three control planes, three nodes and a router with production settings."
        },
        mixinStandardHelpOptions = true)
public final class NeighboursCommand implements Callable<Integer> {
    private static final int SECONDS_MAX = 3600;
    private static final int RATE_MAX = 100_000;
    private static final String HEADER =
            "cluster  API      neighbour   get p50  get p99  put p50  put p99  neighbour/s  waiting  errors";

    private final Screen screen;

    @Option(
            names = "--seconds",
            paramLabel = "N",
            description = "Seconds for each measurement (default: 20).")
    private int seconds = 20;

    @Option(
            names = "--warm-up",
            paramLabel = "N",
            description = "Seconds of full load on each cluster before measuring (default: 120).")
    private int warmUp = 120;

    @Option(
            names = "--callers",
            paramLabel = "N",
            description = "The neighbour's callers (default: 8).")
    private int callers = 8;

    @Option(
            names = "--rate",
            paramLabel = "N",
            description = "The quiet table's requests per second (default: 300).")
    private int rate = 300;

    @Mixin private VariantClusters clusters = new VariantClusters();

    public NeighboursCommand(Screen screen) {
        this.screen = screen;
    }

    @Override
    public Integer call() throws Exception {
        OverloadCommand.require("seconds", seconds, SECONDS_MAX);
        OverloadCommand.require("warm-up", warmUp, SECONDS_MAX);
        OverloadCommand.require("callers", callers, Neighbours.SEGMENTS);
        OverloadCommand.require("rate", rate, RATE_MAX);
        clusters.measure("neighbours", () -> screen.out().println(HEADER), this::run);
        return 0;
    }

    private void run(String cluster, KvasirServers servers) throws InterruptedException {
        servers.start(Map.of("initial-partitions", "1"));
        ServerProcess router = servers.running().servers(ServerProcess.Role.ROUTER).getFirst();
        DoubleSupplier waiting = () -> router.metric("kvasir_requests_waiting");
        try (KvasirClient quiet = KvasirServers.client(servers.routers()).build();
                KvasirClient busy = KvasirServers.client(servers.routers()).build();
                DynamoDbHttpStore quietHttp = DynamoDbHttpStore.connect(servers.dynamoDb());
                DynamoDbHttpStore busyHttp = DynamoDbHttpStore.connect(servers.dynamoDb())) {
            Neighbours.createTables(busy);
            Neighbours grpc =
                    new Neighbours(new Grpc(quiet), new Grpc(busy), rate, callers, waiting);
            Neighbours http =
                    new Neighbours(
                            new DynamoDb(quietHttp),
                            new DynamoDb(busyHttp),
                            rate,
                            callers,
                            waiting);
            screen.err().println("warming up");
            http.warmUp(Duration.ofSeconds(warmUp).dividedBy(2));
            grpc.warmUp(Duration.ofSeconds(warmUp).dividedBy(2));
            measure(cluster, "gRPC", grpc);
            measure(cluster, "DynamoDB", http);
        }
    }

    private void measure(String cluster, String api, Neighbours neighbours)
            throws InterruptedException {
        for (Neighbour neighbour : Neighbour.values()) {
            Figures figures = neighbours.measure(neighbour, Duration.ofSeconds(seconds));
            screen.out()
                    .printf(
                            Locale.ROOT,
                            "%-8s %-8s %-10s %8.1f %8.1f %8.1f %8.1f %12.1f %8.0f %7d%n",
                            cluster,
                            api,
                            neighbour.name().toLowerCase(Locale.ROOT).replace('_', '-'),
                            figures.reads().percentileMillis(50),
                            figures.reads().percentileMillis(99),
                            figures.writes().percentileMillis(50),
                            figures.writes().percentileMillis(99),
                            figures.neighbour().operationsPerSecond(),
                            figures.waiting(),
                            figures.reads()
                                    .plus(figures.writes())
                                    .plus(figures.neighbour())
                                    .errors());
            screen.out().flush();
        }
    }
}
