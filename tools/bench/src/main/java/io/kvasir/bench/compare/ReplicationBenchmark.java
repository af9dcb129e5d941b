package io.kvasir.bench.compare;

import io.kvasir.bench.load.ClosedLoop;
import io.kvasir.bench.load.Load;
import io.kvasir.bench.load.OpenLoop;
import io.kvasir.bench.load.Window;
import io.kvasir.bench.servers.KvasirServers;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.GetItem;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.PutItem;
import io.kvasir.launcher.LocalRegions;
import io.kvasir.launcher.RegionLinks;
import io.kvasir.model.item.Item;
import io.kvasir.proto.v1.TableReplica;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The `bench replication` command.
@Command(
        name = "replication",
        description = {
            "Measures the lag between two regions at half of saturation.",
            "Saturation is the rate of 1 KB writes that reach the other region. Lag runs from the"
                    + " start of a write until a read there returns it."
        },
        mixinStandardHelpOptions = true)
public final class ReplicationBenchmark extends ClusterBenchmark {
    private static final int PROBES_PER_SECOND = 10;
    private static final int FINAL_PROBES = 32;
    private static final int IN_FLIGHT_MAX = 1000;
    private static final Duration POLL = Duration.ofMillis(10);

    @Option(
            names = "--region-delay",
            paramLabel = "DURATION",
            description = "The link's one-way delay (default: 80ms).")
    private String delay = "80ms";

    @Option(
            names = "--seconds",
            paramLabel = "N",
            description =
                    "The length of the warm-up and of each of the two measurements (default: 40).")
    private int seconds = 40;

    /// Probes have negative keys, which the load does not use.
    private final AtomicLong probes = new AtomicLong();

    public ReplicationBenchmark(Screen screen) {
        super(screen, 2);
    }

    @Override
    void validate() {
        BackgroundCommand.require("seconds", seconds, 3600);
        RegionLinks.parseDelay(delay);
    }

    @Override
    void measure(LocalRegions regions, KvasirClient client, Map<String, Double> figures)
            throws Exception {
        regions.links().delay(RegionLinks.parseDelay(delay));
        var other = regions.clusters().sequencedEntrySet().getLast();
        try (var _ = regions.links().serve();
                KvasirClient remote = KvasirServers.client(other.getValue().endpoints()).build()) {
            client.replicas(TABLE).add(other.getKey());
            await(() ->
                    client.replicas(TABLE).list().getReplicasList().stream()
                            .allMatch(each -> each.getState() == TableReplica.State.ACTIVE));
            saturate(client, remote);
            double saturation = saturate(client, remote);
            figures.put("link_delay_ms", (double) regions.links().delay().toMillis());
            figures.put("saturation_per_s", saturation);
            screen.err().println("measuring the lag for " + seconds + " s");
            try (Load writes =
                            OpenLoop.start(
                                    puts(client, TABLE),
                                    Math.max(1, Math.round(saturation / 2)),
                                    IN_FLIGHT_MAX,
                                    random.split());
                    Load probing =
                            OpenLoop.start(
                                    _ -> probe(client, remote, 1),
                                    PROBES_PER_SECOND,
                                    IN_FLIGHT_MAX,
                                    random.split())) {
                Window lag =
                        Window.measure(probing, Duration.ofSeconds(seconds), () -> Duration.ZERO);
                Window written = Window.sinceLast(writes, lag.time());
                figures.put("writes_per_s", written.operationsPerSecond());
                figures.put("write_p99_ms", written.percentileMillis(Report.P99));
                figures.put("lag_p50_ms", lag.percentileMillis(Report.P50));
                figures.put("lag_p99_ms", lag.percentileMillis(Report.P99));
                figures.put("errors", (double) lag.plus(written).errors());
            }
        }
    }

    /// Returns the writes per second, counting the time until the other region has caught up.
    private double saturate(KvasirClient client, KvasirClient remote) throws InterruptedException {
        screen.err().println("saturating for " + seconds + " s");
        long start = System.nanoTime();
        Window written;
        try (Load load = ClosedLoop.start(puts(client, TABLE), CALLERS, random)) {
            written = Window.measure(load, Duration.ofSeconds(seconds), () -> Duration.ZERO);
        }
        // Several keys, because each key range is replicated by itself.
        probe(client, remote, FINAL_PROBES);
        return written.operations() / secondsSince(start);
    }

    private void probe(KvasirClient client, KvasirClient remote, int count)
            throws InterruptedException {
        List<Item> keys =
                Stream.generate(() -> key(probes.decrementAndGet())).limit(count).toList();
        keys.forEach(key -> client.put(PutItem.into(TABLE, key)));
        for (Item key : keys) {
            await(() -> remote.get(GetItem.from(TABLE, key).strong()).item().isPresent());
        }
    }

    private static void await(BooleanSupplier isReplicated) throws InterruptedException {
        long start = System.nanoTime();
        while (!isReplicated.getAsBoolean()) {
            if (System.nanoTime() - start > TIMEOUT.toNanos()) {
                throw new IllegalStateException(
                        "the other region has not caught up after " + TIMEOUT);
            }
            Thread.sleep(POLL);
        }
    }
}
