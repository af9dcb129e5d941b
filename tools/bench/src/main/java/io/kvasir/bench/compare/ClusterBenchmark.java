package io.kvasir.bench.compare;

import io.kvasir.bench.load.Call;
import io.kvasir.bench.process.ServerWatchdog;
import io.kvasir.bench.servers.KvasirServers;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.PutItem;
import io.kvasir.launcher.LocalCluster;
import io.kvasir.launcher.LocalLayout;
import io.kvasir.launcher.LocalRegions;
import io.kvasir.launcher.ServerProcess;
import io.kvasir.launcher.ServerProcess.Role;
import io.kvasir.model.Bytes;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.runtime.port.LoopbackPorts;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.random.RandomGenerator;
import java.util.random.RandomGenerator.SplittableGenerator;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The base class of commands that measure one feature on new clusters with an archive, each of one
/// control plane, one router and some nodes.
abstract class ClusterBenchmark implements Callable<Integer> {
    static final String TABLE = "Bench";
    static final KeySchema SCHEMA = KeySchema.of("k", KeyType.N);
    static final int CALLERS = 32;
    static final int VALUE_BYTES = 1000;
    static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final int WRITTEN_ITEMS = 100_000;

    final Screen screen;
    final SplittableGenerator random = new SplittableRandom();
    private final int regionCount;

    @Option(
            names = "--nodes",
            paramLabel = "N",
            description = "Storage nodes of each cluster (default: 3).")
    private int nodes = 3;

    @Option(
            names = "--router-heap",
            paramLabel = "MB",
            description = "The heap of the routers, which run the jobs (default: 256).")
    private int routerHeapMegabytes = 256;

    @Option(names = "--json", description = "Print JSON.")
    private boolean json;

    @Mixin private WorkDirectory directory = new WorkDirectory();

    ClusterBenchmark(Screen screen, int regionCount) {
        this.screen = screen;
        this.regionCount = regionCount;
    }

    /// Rejects invalid options before any server starts.
    abstract void validate();

    /// Changes the settings of a server before it starts.
    void configure(ServerProcess server) {}

    /// @param client of the first region, which has the empty table [#TABLE]
    abstract void measure(LocalRegions regions, KvasirClient client, Map<String, Double> figures)
            throws Exception;

    @Override
    public Integer call() throws Exception {
        validate();
        BackgroundCommand.require("router-heap", routerHeapMegabytes, 1 << 16);
        Path place = directory.path("kvasir-bench-cluster");
        LoopbackPorts ports = new LoopbackPorts(new SecureRandom());
        LocalCluster.create(place, LocalLayout.of(1, nodes, 1), ports);
        LocalRegions regions = LocalRegions.open(place).extendTo(regionCount, ports);
        SequencedMap<String, Double> figures = new LinkedHashMap<>();
        directory.during(
                place,
                () -> regions.servers().forEach(ServerProcess::kill),
                () -> ServerWatchdog.checkRunning(regions.servers()),
                () -> {
                    regions.first().addArchive();
                    regions.servers().forEach(this::start);
                    regions.servers().forEach(server -> server.awaitReady(TIMEOUT));
                    try (KvasirClient client =
                            KvasirServers.client(regions.first().endpoints()).build()) {
                        client.createTable(TABLE, SCHEMA);
                        measure(regions, client, figures);
                    }
                });
        NamedFigures.print(screen, figures, json);
        return 0;
    }

    private void start(ServerProcess server) {
        // The CPU time of compiler threads can be subtracted only while they exist.
        List<String> options = new ArrayList<>(List.of("-XX:-UseDynamicNumberOfCompilerThreads"));
        if (server.role() == Role.ROUTER) {
            options.addAll(
                    List.of("-Xmx" + routerHeapMegabytes + "m", "-XX:+ExitOnOutOfMemoryError"));
        }
        if (server.role() == Role.CONTROL_PLANE) {
            server.change("automatic-split", "false");
        }
        configure(server);
        options.addAll(0, server.launch().javaOptions());
        server.launchWith(server.launch().withJavaOptions(options));
        server.start();
    }

    static Item key(long number) {
        return Item.of("k", AttributeValue.of(number));
    }

    /// An item with an incompressible value.
    static Item item(long number, int valueBytes, RandomGenerator random) {
        byte[] value = new byte[valueBytes];
        random.nextBytes(value);
        return key(number).with("v", AttributeValue.of(Bytes.ofOwned(value)));
    }

    static Call puts(KvasirClient client, String table) {
        return own ->
                client.put(PutItem.into(table, item(own.nextInt(WRITTEN_ITEMS), VALUE_BYTES, own)));
    }

    static double secondsSince(long startNanos) {
        return (System.nanoTime() - startNanos) / 1e9;
    }
}
