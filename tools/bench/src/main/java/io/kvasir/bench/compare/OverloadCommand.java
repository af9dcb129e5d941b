package io.kvasir.bench.compare;

import io.kvasir.bench.servers.KvasirServers;
import io.kvasir.bench.servers.Partitions;
import io.kvasir.bench.servers.Variant;
import io.kvasir.bench.store.HttpEndpoint;
import io.kvasir.cli.option.ClientSecurity;
import io.kvasir.cli.option.TlsOptions;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.runtime.port.LoopbackPorts;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The command that measures how well tables are isolated under overload.
@Command(
        name = "overload",
        description = {
            "Measures a quiet table's latency alone and while another table is offered"
                    + " many times the cluster's capacity, then the recovery.",
            "Without --endpoint it starts three control planes, three nodes and a router on"
                    + " loopback, with production settings, and calls the DynamoDB endpoint."
        },
        mixinStandardHelpOptions = true)
public final class OverloadCommand implements Callable<Integer> {
    private static final double PERCENTILE = 99;
    private static final int SECONDS_MAX = 3600;
    private static final int FACTOR_MAX = 100;
    private static final int CONNECTIONS_MAX = 8192;
    private static final int GRPC_CONNECTIONS = 4;
    private static final int HTTP_CONNECTIONS = 1024;
    private static final int PARTITIONS_MAX = 1024;

    private final Screen screen;

    @Option(
            names = "--endpoint",
            split = ",",
            paramLabel = "HOST:PORT",
            description = "Routers of a running cluster to overload through gRPC.")
    private List<String> endpoints = List.of();

    @Mixin private TlsOptions tls = new TlsOptions();

    @Option(
            names = "--seconds",
            paramLabel = "N",
            defaultValue = "20",
            description = "Seconds for each phase (default: 20).")
    private int seconds;

    @Option(
            names = "--warm-up",
            paramLabel = "N",
            defaultValue = "30",
            description = "Seconds of full load before measuring (default: 30).")
    private int warmUp;

    @Option(
            names = "--factor",
            paramLabel = "N",
            defaultValue = "10",
            description = "Offered load, as a multiple of the capacity (default: 10).")
    private int factor;

    @Option(
            names = "--connections",
            paramLabel = "N",
            description =
                    "Connections that carry the offered load (default: 1024, or 4 with gRPC).")
    private @Nullable Integer connections;

    @Option(names = "--grpc", description = "Call the new cluster through gRPC.")
    private boolean grpc;

    @Option(
            names = "--partitions",
            paramLabel = "N",
            defaultValue = "1",
            description = "Partitions of the busy table in the new cluster (default: 1).")
    private int partitions;

    @Option(
            names = "--router-setting",
            paramLabel = "KEY=VALUE",
            description = "A setting of the new cluster's router.")
    private Map<String, String> routerSettings = new LinkedHashMap<>();

    @Option(names = "--json", description = "Print JSON.")
    private boolean json;

    @Mixin private WorkDirectory directory = new WorkDirectory();

    public OverloadCommand(Screen screen) {
        this.screen = screen;
    }

    @Override
    public Integer call() throws Exception {
        require("seconds", seconds, SECONDS_MAX);
        require("warm-up", warmUp, SECONDS_MAX);
        require("factor", factor, FACTOR_MAX);
        require("connections", connections == null ? 1 : connections, CONNECTIONS_MAX);
        require("partitions", partitions, PARTITIONS_MAX);
        if (!endpoints.isEmpty()) {
            show(overload(Optional.empty(), _ -> {}).run(endpoints, tls.or(System.getenv())));
            return 0;
        }
        if (tls.given().usesTls()) {
            throw new InvalidArgumentException("the TLS options require --endpoint");
        }
        Path place = directory.path("kvasir-overload");
        KvasirServers servers =
                new KvasirServers(
                        place, new LoopbackPorts(new SecureRandom()), Variant.PLAIN.inProduction());
        directory.during(
                place,
                servers::stop,
                servers::checkRunning,
                () -> {
                    servers.start(Map.of("initial-partitions", "1"), routerSettings);
                    Overload overload =
                            overload(
                                    grpc
                                            ? Optional.empty()
                                            : Optional.of(servers.dynamoDb().getFirst()),
                                    table -> Partitions.split(servers, table, partitions));
                    show(overload.run(servers.routers(), ClientSecurity.NONE));
                });
        return 0;
    }

    private Overload overload(Optional<HttpEndpoint> dynamoDb, Overload.Preparation split) {
        int usual = dynamoDb.isPresent() ? HTTP_CONNECTIONS : GRPC_CONNECTIONS;
        return new Overload(
                Duration.ofSeconds(warmUp),
                Duration.ofSeconds(seconds),
                factor,
                connections == null ? usual : connections,
                dynamoDb,
                split,
                screen.err()::println);
    }

    public static void require(String option, int value, int max) {
        if (value < 1 || value > max) {
            throw new InvalidArgumentException(
                    option + " is " + value + "; it must be 1 to " + max);
        }
    }

    private void show(Overload.Figures figures) {
        NamedFigures.print(screen, named(figures), json);
    }

    private SequencedMap<String, Double> named(Overload.Figures figures) {
        double capacity = figures.capacity();
        double alone = figures.alone().percentileMillis(PERCENTILE);
        double beside = figures.beside().percentileMillis(PERCENTILE);
        double after = figures.after().percentileMillis(PERCENTILE);
        SequencedMap<String, Double> named = new LinkedHashMap<>();
        named.put("capacity_per_second", capacity);
        named.put("offered_per_second", factor * capacity);
        named.put("sent_per_second", figures.flood().sent());
        named.put("goodput_per_second", figures.flood().succeeded());
        named.put("throttled_per_second", figures.flood().throttled());
        named.put("failed_per_second", figures.flood().failed());
        named.put("admitted_p99_ms", figures.flood().others().percentileMillis(PERCENTILE));
        named.put("capacity_after_per_second", figures.capacityAfter());
        named.put("quiet_p99_alone_ms", alone);
        named.put("quiet_p99_overload_ms", beside);
        named.put("quiet_p99_after_ms", after);
        named.put(
                "quiet_errors",
                (double) figures.alone().plus(figures.beside()).plus(figures.after()).errors());
        named.put("quiet_p99_overload_ratio", beside / alone);
        // Servers that are still warming up get faster during the run.
        named.put(
                "goodput_ratio",
                figures.flood().succeeded() / Math.max(capacity, figures.capacityAfter()));
        named.put("quiet_p99_after_ratio", after / alone);
        named.put("capacity_after_ratio", figures.capacityAfter() / capacity);
        return named;
    }
}
