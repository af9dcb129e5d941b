package io.kvasir.bench.compare;

import io.kvasir.bench.load.ClosedLoop;
import io.kvasir.bench.load.Load;
import io.kvasir.bench.load.OpenLoop;
import io.kvasir.bench.load.Window;
import io.kvasir.bench.process.ServerCpu;
import io.kvasir.bench.process.ServerUse;
import io.kvasir.bench.servers.Variant;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.TableDescription;
import io.kvasir.client.TableIndex;
import io.kvasir.engines.fill.Writers;
import io.kvasir.launcher.LocalCluster;
import io.kvasir.launcher.LocalRegions;
import io.kvasir.launcher.ServerProcess;
import io.kvasir.launcher.ServerProcess.Role;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.table.StreamSettings;
import io.kvasir.model.table.StreamView;
import io.kvasir.runtime.lifecycle.Polling;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.ObjDoubleConsumer;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The `bench tables` command.
@Command(
        name = "tables",
        description = {
            "Measures what idle tables cost: CPU time, memory, restarts, CreateTable, and puts to another table.",
            "The tables are empty. Every tenth has a global secondary index, a stream, TTL and"
                    + " point-in-time recovery. CPU time excludes the JIT compilers."
        },
        mixinStandardHelpOptions = true)
public final class TablesBenchmark extends ClusterBenchmark {
    private static final String WRITTEN = "Written";
    private static final Optional<StreamSettings> STREAM =
            Optional.of(new StreamSettings(StreamView.NEW_AND_OLD_IMAGES));

    /// [#TABLE], [#WRITTEN] and the system table of jobs.
    private static final int TABLES_AT_FIRST = 3;

    private static final int TABLES_MAX = 10_000;
    private static final int FEATURES_EVERY = 10;
    private static final int PUTS_PER_SECOND = 200;
    private static final int PUTS_IN_FLIGHT_MAX = 1024;
    private static final Duration POLL = Duration.ofMillis(500);

    @Option(
            names = "--tables",
            paramLabel = "N",
            split = ",",
            description = "The numbers of tables to measure (default: 100,1000,10000).")
    private int[] steps = {100, 1000, TABLES_MAX};

    @Option(
            names = "--partitions",
            paramLabel = "N",
            description = "The cluster's partitions (default: 100).")
    private int partitions = 100;

    @Option(
            names = "--seconds",
            paramLabel = "N",
            description =
                    "The length of each measurement, and of the warm-up of puts (default: 30).")
    private int seconds = 30;

    @Option(
            names = "--variant",
            paramLabel = "CHANGES",
            description = "JVM options, node settings or build=DIR, separated by spaces.")
    private Optional<String> changes = Optional.empty();

    private Variant variant = Variant.PLAIN;

    public TablesBenchmark(Screen screen) {
        super(screen, 1);
    }

    @Override
    void validate() {
        BackgroundCommand.require("partitions", partitions, 1000);
        BackgroundCommand.require("seconds", seconds, 3600);
        int least = 2 * FEATURES_EVERY;
        for (int tables : steps) {
            BackgroundCommand.require("tables", tables, TABLES_MAX);
            if (tables < least) {
                throw new InvalidArgumentException(
                        "tables is %d; at this place it must be at least %d"
                                .formatted(tables, least));
            }
            least = tables + FEATURES_EVERY;
        }
        variant = changes.map(given -> Variant.of("", given)).orElse(Variant.PLAIN);
        if (variant.tls()) {
            throw new InvalidArgumentException(
                    "variant has tls or users; this command supports neither");
        }
    }

    @Override
    void configure(ServerProcess server) {
        variant.inProduction().configure(server);
        if (server.role() == Role.CONTROL_PLANE) {
            server.change("initial-partitions", Integer.toString(partitions));
            server.change("automatic-merge", "false");
        }
    }

    @Override
    void measure(LocalRegions regions, KvasirClient client, Map<String, Double> figures)
            throws Exception {
        LocalCluster cluster = regions.first();
        cluster.servers(Role.NODE).forEach(node -> node.awaitReplicas(TIMEOUT));
        client.createTable(WRITTEN, SCHEMA, List.of(), STREAM);
        int present = TABLES_AT_FIRST;
        for (int tables : steps) {
            ObjDoubleConsumer<String> figure =
                    (name, value) -> {
                        figures.put(tables + "_" + name, value);
                        screen.err()
                                .printf(Locale.ROOT, "%d tables: %s %.2f%n", tables, name, value);
                    };
            grow(client, present, tables, figure);
            present = tables;
            write(cluster, client, figure);
            idle(cluster, figure);
            figure.accept("restart_s", restartSeconds(cluster, client));
        }
    }

    /// The last tables are created one at a time, and timed.
    private static void grow(
            KvasirClient client, int from, int to, ObjDoubleConsumer<String> figure)
            throws Exception {
        long start = System.nanoTime();
        int timed = to - FEATURES_EVERY;
        Writers.each(from, timed, CALLERS, number -> create(client, (int) number));
        IntStream.range(from, timed).forEach(number -> awaitRestorable(client, number));
        figure.accept("growth_s", secondsSince(start));
        double[] millis = new double[to - timed];
        for (int number = timed; number < to; number++) {
            start = System.nanoTime();
            create(client, number);
            millis[number - timed] = 1e3 * secondsSince(start);
            awaitRestorable(client, number);
        }
        Arrays.sort(millis);
        figure.accept("create_table_p50_ms", millis[millis.length / 2]);
    }

    private static void create(KvasirClient client, int number) {
        String table = name(number);
        if (number % FEATURES_EVERY != 0) {
            client.createTable(table, SCHEMA);
            return;
        }
        client.createTable(
                table, SCHEMA, List.of(TableIndex.global("by-group", "g", KeyType.S)), STREAM);
        await(
                table + " is active",
                () -> client.describeTable(table).state() == TableDescription.State.ACTIVE);
        client.updateExpiry(table, Optional.of("until"));
        client.backups().enableRecovery(table, 1);
    }

    private static void awaitRestorable(KvasirClient client, int number) {
        if (number % FEATURES_EVERY == 0) {
            await(
                    name(number) + " is restorable",
                    () -> client.backups().describeRecovery(name(number)).getWindowsCount() > 0);
        }
    }

    private static String name(int number) {
        return "Idle-" + number;
    }

    private void write(LocalCluster cluster, KvasirClient client, ObjDoubleConsumer<String> figure)
            throws InterruptedException {
        Duration time = Duration.ofSeconds(seconds);
        try (Load _ = ClosedLoop.start(puts(client, WRITTEN), 2, random)) {
            Thread.sleep(time);
        }
        try (Load load =
                OpenLoop.start(
                        puts(client, WRITTEN), PUTS_PER_SECOND, PUTS_IN_FLIGHT_MAX, random)) {
            Window window = Window.measure(load, time, () -> cpu(pids(cluster, Role.values())));
            figure.accept(
                    "put_cpu_ms",
                    window.serverCpu().toNanos() / 1e6 / Math.max(1, window.operations()));
            figure.accept("put_p50_ms", window.percentileMillis(50));
            figure.accept("put_p99_ms", window.percentileMillis(99));
            figure.accept("put_errors", (double) window.errors());
        }
    }

    private void idle(LocalCluster cluster, ObjDoubleConsumer<String> figure)
            throws InterruptedException {
        Map<Role, Duration> before = new LinkedHashMap<>();
        for (Role role : Role.values()) {
            before.put(role, cpu(pids(cluster, role)));
        }
        Thread.sleep(Duration.ofSeconds(seconds));
        before.forEach((role, consumed) -> {
            List<Long> pids = pids(cluster, role);
            String name = role.name().toLowerCase(Locale.ROOT);
            figure.accept(
                    name + "s_idle_cpu_percent",
                    cpu(pids).minus(consumed).toMillis() / 10.0 / seconds);
            figure.accept(
                    "each_" + name + "_memory_mib",
                    (double) (ServerUse.of(pids).memoryBytes() >> 20) / pids.size());
        });
    }

    /// From killing all servers until every replica serves, and a put is acknowledged.
    private double restartSeconds(LocalCluster cluster, KvasirClient client) throws Exception {
        cluster.killAll();
        long start = System.nanoTime();
        cluster.startAll();
        cluster.awaitReady(TIMEOUT);
        cluster.servers(Role.NODE).forEach(node -> node.awaitReplicas(TIMEOUT));
        puts(client, WRITTEN).run(random);
        return secondsSince(start);
    }

    private static List<Long> pids(LocalCluster cluster, Role... roles) {
        return Arrays.stream(roles)
                .flatMap(role -> cluster.servers(role).stream())
                .flatMap(server -> server.pid().stream())
                .toList();
    }

    private static Duration cpu(List<Long> pids) {
        return ServerCpu.consumed(pids).minus(ServerCpu.ofCompilers(pids));
    }

    private static void await(String what, BooleanSupplier condition) {
        if (!Polling.until(condition, POLL, TIMEOUT)) {
            throw new IllegalStateException(
                    "timed out after %d s waiting until %s".formatted(TIMEOUT.toSeconds(), what));
        }
    }
}
