package io.kvasir.bench.compare;

import io.kvasir.bench.load.ClosedLoop;
import io.kvasir.bench.load.Window;
import io.kvasir.bench.process.ServerCpu;
import io.kvasir.bench.servers.KvasirServers;
import io.kvasir.bench.servers.Variant;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.GetItem;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.PutItem;
import io.kvasir.launcher.ServerProcess.Role;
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
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The command that measures what reads of one hot key cost the storage nodes.
@Command(
        name = "hot-key",
        description = {
            "Measures the storage nodes' CPU time per strong read, for one hot key and for keys"
                    + " spread over a table.",
            "It starts three control planes, three nodes and a router on loopback, with the table"
                    + " in one partition."
        },
        mixinStandardHelpOptions = true)
public final class HotKeyCommand implements Callable<Integer> {
    private static final String TABLE = "BenchHotKey";
    private static final int KEYS = 1000;
    private static final AttributeValue VALUE = AttributeValue.of("x".repeat(1024));
    private static final int WARM_UP_ROUNDS = 2;
    private static final int ROUNDS = 2;
    private static final int SECONDS_MAX = 3600;
    private static final int CALLERS_MAX = 4096;
    private static final double PERCENTILE = 99;
    private static final double NANOS_PER_MICRO = 1e3;

    private final Screen screen;

    @Option(
            names = "--seconds",
            paramLabel = "N",
            defaultValue = "6",
            description = "Duration of a phase; the run takes nine times as long (default: 6).")
    private int seconds;

    @Option(
            names = "--concurrency",
            paramLabel = "N",
            defaultValue = "256",
            description = "Concurrent readers (default: 256).")
    private int callers;

    @Option(names = "--json", description = "Print JSON.")
    private boolean json;

    @Mixin private WorkDirectory directory = new WorkDirectory();

    public HotKeyCommand(Screen screen) {
        this.screen = screen;
    }

    @Override
    public Integer call() throws Exception {
        OverloadCommand.require("seconds", seconds, SECONDS_MAX);
        OverloadCommand.require("concurrency", callers, CALLERS_MAX);
        Path place = directory.path("kvasir-hot-key");
        KvasirServers servers =
                new KvasirServers(place, new LoopbackPorts(new SecureRandom()), Variant.PLAIN);
        directory.during(
                place,
                servers::stop,
                servers::checkRunning,
                () -> {
                    servers.start(Map.of("initial-partitions", "1"));
                    try (KvasirClient client = KvasirServers.client(servers.routers()).build()) {
                        fill(client);
                        List<Long> nodes = servers.pids(Role.NODE);
                        NamedFigures.print(screen, measure(client, () -> cpu(nodes)), json);
                    }
                });
        return 0;
    }

    /// Excludes JIT compilation, which would be charged to whichever phase comes first.
    private static Duration cpu(List<Long> pids) {
        return ServerCpu.consumed(pids).minus(ServerCpu.ofCompilers(pids));
    }

    private static void fill(KvasirClient client) {
        client.createTable(TABLE, KeySchema.of("k", KeyType.N));
        for (int i = 0; i < KEYS; i++) {
            client.put(PutItem.into(TABLE, key(i).with("v", VALUE)));
        }
    }

    /// Alternates between the two loads, so that drift affects both alike.
    private SequencedMap<String, Double> measure(KvasirClient client, Supplier<Duration> cpu)
            throws InterruptedException {
        Duration phase = Duration.ofSeconds(seconds);
        List<Window> spread = new ArrayList<>();
        List<Window> hot = new ArrayList<>();
        AtomicInteger keys = new AtomicInteger(KEYS);
        try (ClosedLoop load =
                ClosedLoop.start(
                        random -> read(client, random.nextInt(keys.get())),
                        callers,
                        new SplittableRandom())) {
            for (int round = 0; round < WARM_UP_ROUNDS + ROUNDS; round++) {
                screen.err().println(round < WARM_UP_ROUNDS ? "warming up" : "measuring");
                keys.set(KEYS);
                spread.add(Window.measure(load, phase, cpu));
                keys.set(1);
                hot.add(Window.measure(load, phase, cpu));
            }
        }
        Duration busy = cpu.get();
        Thread.sleep(phase);
        double idleCores = (double) cpu.get().minus(busy).toNanos() / phase.toNanos();
        return figures(afterWarmUp(spread), afterWarmUp(hot), idleCores);
    }

    private static Window afterWarmUp(List<Window> windows) {
        return windows.stream().skip(WARM_UP_ROUNDS).reduce(Window::plus).orElseThrow();
    }

    private static SequencedMap<String, Double> figures(
            Window spread, Window hot, double idleCores) {
        SequencedMap<String, Double> named = new LinkedHashMap<>();
        named.put("spread_reads_per_second", spread.operationsPerSecond());
        named.put("hot_reads_per_second", hot.operationsPerSecond());
        named.put("spread_p99_ms", spread.percentileMillis(PERCENTILE));
        named.put("hot_p99_ms", hot.percentileMillis(PERCENTILE));
        named.put("errors", (double) spread.plus(hot).errors());
        named.put("idle_node_cpu_percent", 100 * idleCores);
        named.put("spread_node_cpu_us_per_read", microsPerRead(spread));
        named.put("hot_node_cpu_us_per_read", microsPerRead(hot));
        named.put("hot_node_cpu_ratio", microsPerRead(hot) / microsPerRead(spread));
        return named;
    }

    private static double microsPerRead(Window window) {
        return window.serverCpu().toNanos() / NANOS_PER_MICRO / window.operations();
    }

    private static void read(KvasirClient client, int key) {
        client.get(GetItem.from(TABLE, key(key)).strong());
    }

    private static Item key(int number) {
        return Item.of("k", AttributeValue.of(number));
    }
}
