package io.kvasir.chaos.demo;

import io.kvasir.chaos.cluster.DisposableCluster;
import io.kvasir.chaos.cluster.PlainProcesses;
import io.kvasir.cli.terminal.Figures;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.KvasirException;
import io.kvasir.client.PutItem;
import io.kvasir.client.Scan;
import io.kvasir.launcher.Build;
import io.kvasir.launcher.LocalLayout;
import io.kvasir.launcher.ServerProcess;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.proto.v1.PartitionStatus;
import io.kvasir.proto.v1.ReplicaStatus;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The repair demo. A cluster with default settings holds a large table, and goes through the
/// [RepairSteps] under steady writes to that table.
final class RepairDemo {
    private static final String TABLE = "Items";
    private static final int CONTROL_PLANES = 3;
    private static final int NODES_AT_FIRST = 3;
    private static final int LARGE_BYTES = 100_000;
    private static final int SMALL_BYTES = 1_000;
    private static final int LOADERS = 32;
    private static final int SCAN_SEGMENTS = 4;
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration BASELINE = Duration.ofSeconds(15);

    private final Screen screen;
    private final DemoReport report;
    private final DisposableCluster cluster;
    private final KvasirClient client;
    private final NumberedItems large = new NumberedItems("large-", LARGE_BYTES);
    private final NumberedItems small = new NumberedItems("small-", SMALL_BYTES);

    private RepairDemo(Screen screen, DisposableCluster cluster, KvasirClient client) {
        this.screen = screen;
        this.report = new DemoReport(screen);
        this.cluster = cluster;
        this.client = client;
    }

    /// Runs the demo in its own directory, and stops all its servers before returning.
    ///
    /// @param bytes the volume of items to load
    static DemoReport run(Screen screen, Path directory, long bytes, int writesPerSecond)
            throws Exception {
        screen.err().println(Figures.bytes(bytes) + " of items; the cluster is in " + directory);
        try (DisposableCluster cluster =
                        DisposableCluster.create(
                                directory.resolve("cluster"),
                                LocalLayout.of(CONTROL_PLANES, NODES_AT_FIRST + 1, 1),
                                new PlainProcesses(),
                                /* needsDisks= */ false,
                                List.of(),
                                Build.present());
                KvasirClient client =
                        KvasirClient.builder()
                                .endpoints(cluster.endpoints())
                                .timeout(REQUEST_TIMEOUT)
                                .build()) {
            cluster.controlPlanes()
                    .forEach(
                            each -> each.change("initial-nodes", Integer.toString(NODES_AT_FIRST)));
            cluster.all().forEach(RepairDemo::useDefaults);
            return new RepairDemo(screen, cluster, client).run(bytes, writesPerSecond);
        }
    }

    /// Replaces the small caches and JVM of a trial cluster with those that the `kvasir` script
    /// chooses.
    private static void useDefaults(ServerProcess server) {
        server.change("block-cache", Optional.empty());
        server.change("write-buffer", Optional.empty());
        Path script =
                Path.of(System.getProperty("kvasir.libraries", "lib")).resolveSibling("kvasir");
        ProcessBuilder builder =
                server.processBuilder(
                        List.of(
                                script.toString(),
                                server.role().command(),
                                "--config",
                                server.settings().toString()));
        builder.environment()
                .keySet()
                .removeIf(name -> name.startsWith("KVASIR_") && !name.equals("KVASIR_JAVA_OPTS"));
        server.launchWith(server.launch().withStarter((_, _) -> builder.start().pid()));
    }

    private DemoReport run(long bytes, int writesPerSecond) throws Exception {
        RepairSteps steps = new RepairSteps(cluster, client, TABLE, bytes);
        report.step("three control planes, three nodes and a router start", steps::start);
        var _ = client.createTable(TABLE, KeySchema.of(NumberedItems.KEY, KeyType.S));
        report.step(
                "the items are loaded",
                () -> load(Math.toIntExact(Math.ceilDiv(bytes, LARGE_BYTES))));
        SteadyWrites writes = new SteadyWrites(writesPerSecond, number -> put(small, number));
        try (writes) {
            measure(
                    writes,
                    "warmUp",
                    "the servers warm up",
                    () -> {
                        Thread.sleep(BASELINE);
                        steps.settle();
                    });
            measure(writes, "baseline", "writes run undisturbed", () -> Thread.sleep(BASELINE));
            ServerProcess lost = steps.follower();
            measure(writes, "wipe", "a node loses its disk", () -> steps.wipe(lost));
            measure(writes, "rebuild", "the node is rebuilt", () -> steps.rebuild(lost));
            measure(writes, "split", "the table is split", steps::split);
            measure(writes, "add", "a node joins, and the cluster rebalances", steps::addNode);
            measure(writes, "drain", "another node is drained", steps::drain);
            measure(writes, "scrub", "all partitions are scrubbed", steps::scrub);
            measure(writes, "crash", "a leader crashes, restarts and catches up", steps::crash);
        }
        report.figure("checkedWrites", small.acknowledged());
        report.check("no write failed", writes::failures);
        report.check("every acknowledged item is stored unchanged", this::differences);
        report.check(
                "no server logged an error",
                () ->
                        cluster.logs().complaints().stream()
                                .map(each -> each.server() + ": " + each.text())
                                .toList());
        return report;
    }

    private void put(NumberedItems items, int number) {
        var _ = client.put(PutItem.into(TABLE, items.item(number)));
        items.acknowledge(number);
    }

    /// Loads in key order, which needs less compaction.
    private void load(int items) throws InterruptedException, ExecutionException {
        int[] numbers = large.inKeyOrder(items);
        AtomicInteger next = new AtomicInteger();
        Callable<Object> loader =
                Executors.callable(() ->
                        IntStream.generate(next::getAndIncrement)
                                .takeWhile(at -> at < items)
                                .forEach(at -> loadOne(numbers[at])));
        try (ExecutorService pool = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<Object> each : pool.invokeAll(Collections.nCopies(LOADERS, loader))) {
                each.get();
            }
        }
    }

    /// The load saturates the cluster, so backpressure may reject a put.
    private void loadOne(int number) {
        long begun = System.nanoTime();
        while (true) {
            try {
                put(large, number);
                return;
            } catch (KvasirException e) {
                if (System.nanoTime() - begun > 2 * REQUEST_TIMEOUT.toNanos()) {
                    throw e;
                }
                LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
            }
        }
    }

    private void measure(SteadyWrites writes, String name, String what, DemoReport.Action step)
            throws Exception {
        Map<Long, Elections> before = elections();
        long installed = cluster.logs().snapshotsInstalled();
        report.step(what, step);
        long forced = 0;
        long transfers = 0;
        for (var each : elections().entrySet()) {
            Elections now = each.getValue();
            Elections then = before.get(each.getKey());
            transfers += now.transfers() - (then == null ? 0 : then.transfers());
            // A new partition has to elect its first leader.
            forced += then == null ? 0 : Math.max(0, now.forced() - then.forced());
        }
        SteadyWrites.Latencies latencies = writes.take();
        String figures =
                "%d snapshots, %d forced elections, %d transfers; %d writes, p99 %d ms, slowest %d ms"
                        .formatted(
                                cluster.logs().snapshotsInstalled() - installed,
                                forced,
                                transfers,
                                latencies.writes(),
                                latencies.p99Millis(),
                                latencies.slowestMillis());
        screen.err().println("    " + figures);
        report.figure(name, figures);
    }

    /// A partition's Raft term, and how many of its terms began with a leadership transfer.
    private record Elections(long term, long transfers) {
        long forced() {
            return term - transfers;
        }
    }

    private Map<Long, Elections> elections() {
        Map<Long, Elections> elections = new LinkedHashMap<>();
        for (PartitionStatus each : client.describeCluster().getPartitionsList()) {
            long id = each.getPartition().getId();
            each.getReplicasList().stream()
                    .mapToLong(ReplicaStatus::getTerm)
                    .max()
                    .ifPresent(term ->
                            elections.put(id, new Elections(term, cluster.logs().transfers(id))));
        }
        return elections;
    }

    private List<String> differences() {
        client.scan(
                Scan.of(TABLE).strong(),
                SCAN_SEGMENTS,
                SCAN_SEGMENTS,
                page -> {
                    page.items().forEach(large::scanned);
                    page.items().forEach(small::scanned);
                });
        return Stream.of(large, small).flatMap(items -> items.differences().stream()).toList();
    }
}
