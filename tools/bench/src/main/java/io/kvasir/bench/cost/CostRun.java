package io.kvasir.bench.cost;

import io.kvasir.bench.process.ServerCpu;
import io.kvasir.bench.process.ServerUse;
import io.kvasir.bench.process.ServerWatchdog;
import io.kvasir.bench.servers.Compactions;
import io.kvasir.client.GetItem;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.PutItem;
import io.kvasir.engines.fill.ItemBatches;
import io.kvasir.launcher.LocalCluster;
import io.kvasir.launcher.LocalLayout;
import io.kvasir.launcher.ServerProcess;
import io.kvasir.launcher.ServerProcess.Role;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.proto.v1.PartitionStatus;
import io.kvasir.runtime.port.LoopbackPorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// One cost measurement of a cluster on loopback: idle, loaded with data, after a node is killed,
/// and after all nodes restart.
final class CostRun {
    private static final String TABLE = "Cost";
    private static final String KEY = "id";
    private static final int SERVERS = 3;
    private static final int ITEM_BYTES = 4096;
    private static final int SETTLE_SECONDS = 10;
    private static final int REST_SECONDS = 20;
    private static final double MIB = 1 << 20;
    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final long POLL_MILLIS = 200;

    private final LocalCluster cluster;
    private final long bytes;
    private final Consumer<String> log;
    private final Map<String, Object> figures = new LinkedHashMap<>();

    private CostRun(LocalCluster cluster, long bytes, Consumer<String> log) {
        this.cluster = cluster;
        this.bytes = bytes;
        this.log = log;
    }

    /// @param bytes the total size of the items
    /// @param partitions the initial number of partitions
    /// @param nodeSettings setting overrides for all nodes, by name
    /// @return the measurements by name, which ends in the unit; all servers have stopped by then
    static Map<String, Object> run(
            Path directory,
            LoopbackPorts ports,
            long bytes,
            int partitions,
            Map<String, String> nodeSettings,
            Consumer<String> log)
            throws Exception {
        LocalCluster cluster =
                LocalCluster.create(directory, LocalLayout.of(SERVERS, SERVERS, 1), ports);
        for (ServerProcess control : cluster.servers(Role.CONTROL_PLANE)) {
            control.change("automatic-split", "false");
            control.change("initial-partitions", Integer.toString(partitions));
        }
        for (ServerProcess node : cluster.servers(Role.NODE)) {
            nodeSettings.forEach(node::change);
        }
        Thread onExit = Thread.ofPlatform().unstarted(cluster::killAll);
        Runtime.getRuntime().addShutdownHook(onExit);
        try {
            CostRun run = new CostRun(cluster, bytes, log);
            run.figures.put("partitions", partitions);
            return ServerWatchdog.run(
                    () -> ServerWatchdog.checkRunning(cluster.servers()),
                    () -> {
                        run.measure();
                        return run.figures;
                    });
        } finally {
            cluster.killAll();
            Runtime.getRuntime().removeShutdownHook(onExit);
        }
    }

    private void measure() throws Exception {
        long start = System.nanoTime();
        cluster.startAll();
        cluster.awaitReady(TIMEOUT);
        figure("start_new_cluster_ms", millisSince(start));
        try (KvasirClient client =
                KvasirClient.builder().endpoints(cluster.endpoints()).timeout(TIMEOUT).build()) {
            awaitLed(client);
            figure("start_until_all_partitions_are_led_ms", millisSince(start));
            var _ = client.createTable(TABLE, KeySchema.of(KEY, KeyType.S));
            write(client, 0);
            atRest("");
            if (bytes > 0) {
                fill(client);
                atRest("_filled");
                killed(client);
                restarted(client);
            }
        }
    }

    private void awaitLed(KvasirClient client) throws InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            List<PartitionStatus> partitions = client.describeCluster().getPartitionsList();
            long led =
                    partitions.stream()
                            .filter(each -> !each.getPartition().getLeader().isEmpty())
                            .count();
            if (led > 0 && led == partitions.size()) {
                return;
            }
            if (System.nanoTime() > deadline) {
                throw new IllegalStateException(
                        "after %s only %d of %d partitions have a leader"
                                .formatted(TIMEOUT, led, partitions.size()));
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    /// Waits for work left over from startup and loading to finish, then observes the idle cluster.
    private void atRest(String when) throws InterruptedException {
        TimeUnit.SECONDS.sleep(SETTLE_SECONDS);
        for (Role role : Role.values()) {
            List<Long> pids = pids(role);
            Duration before = ServerCpu.consumed(pids);
            long start = System.nanoTime();
            TimeUnit.SECONDS.sleep(role == Role.NODE ? REST_SECONDS : SETTLE_SECONDS);
            double seconds = (System.nanoTime() - start) / 1e9;
            Duration used = ServerCpu.consumed(pids).minus(before);
            ServerUse use = ServerUse.of(pids);
            String name = "each_" + role.command().replace('-', '_') + when;
            figure(name + "_memory_mib", rounded(use.memoryBytes() / MIB / pids.size()));
            figure(name + "_threads", use.threads() / pids.size());
            figure(
                    name + "_idle_cpu_percent",
                    rounded(used.toNanos() / 1e7 / seconds / pids.size()));
        }
    }

    private void fill(KvasirClient client) throws Exception {
        ServerUse before = ServerUse.of(pids(Role.NODE));
        long items = bytes / ITEM_BYTES;
        long start = System.nanoTime();
        new ItemBatches(client, TABLE, CostRun::item).put(items);
        double seconds = (System.nanoTime() - start) / 1e9;
        figure("filled_mib", rounded(bytes / MIB));
        figure("filled_mib_per_s", rounded(bytes / MIB / seconds));
        TimeUnit.SECONDS.sleep(SETTLE_SECONDS);
        Compactions.awaitDone(cluster, log);
        long written = ServerUse.of(pids(Role.NODE)).writtenBytes() - before.writtenBytes();
        // Each byte has three replicas, so it is written at least three times.
        figure("written_per_stored_byte", rounded((double) written / SERVERS / bytes));
    }

    private static Item item(long number) {
        byte[] filling = new byte[ITEM_BYTES - 32];
        new SplittableRandom(number).nextBytes(filling);
        return Item.of(KEY, AttributeValue.of("item-" + number))
                .with("filling", AttributeValue.of(io.kvasir.model.Bytes.ofOwned(filling)));
    }

    private static void write(KvasirClient client, long number) {
        var _ = client.put(PutItem.into(TABLE, item(number)));
    }

    /// Kills the leader of the table's first item with `kill -9`, and measures the time until a
    /// write of that item is acknowledged.
    private void killed(KvasirClient client) {
        ServerProcess leader = leader(client);
        long start = System.nanoTime();
        leader.kill();
        write(client, 0);
        figure("kill_to_first_write_ms", millisSince(start));
        start = System.nanoTime();
        leader.start();
        leader.awaitReady(TIMEOUT);
        figure("start_of_a_killed_node_ms", millisSince(start));
    }

    private ServerProcess leader(KvasirClient client) {
        List<PartitionStatus> partitions = client.describeCluster().getPartitionsList();
        PartitionStatus fullest = partitions.getFirst();
        for (PartitionStatus each : partitions) {
            fullest = each.getStoredBytes() > fullest.getStoredBytes() ? each : fullest;
        }
        return cluster.server(fullest.getPartition().getLeader());
    }

    private void restarted(KvasirClient client) {
        List<ServerProcess> nodes = cluster.servers(Role.NODE);
        nodes.forEach(ServerProcess::kill);
        long start = System.nanoTime();
        nodes.forEach(ServerProcess::start);
        nodes.forEach(node -> node.awaitReady(TIMEOUT));
        var _ = client.get(GetItem.from(TABLE, Item.of(KEY, AttributeValue.of("item-0"))).strong());
        figure("restart_of_all_nodes_to_first_strong_read_ms", millisSince(start));
    }

    private List<Long> pids(Role role) {
        return cluster.servers(role).stream().flatMap(server -> server.pid().stream()).toList();
    }

    private void figure(String name, Object value) {
        figures.put(name, value);
        log.accept(name + ": " + value);
    }

    private static long millisSince(long startNanos) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
    }

    private static double rounded(double value) {
        return Math.round(value * 100) / 100.0;
    }
}
