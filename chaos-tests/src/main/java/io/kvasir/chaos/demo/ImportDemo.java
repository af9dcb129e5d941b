package io.kvasir.chaos.demo;

import io.kvasir.cli.terminal.Progress;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.Consistency;
import io.kvasir.client.DeleteItem;
import io.kvasir.client.GetItem;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.PutItem;
import io.kvasir.engines.transfer.ImportReport;
import io.kvasir.engines.transfer.ImportRun;
import io.kvasir.engines.transfer.ImportSettings;
import io.kvasir.formats.source.ImportSource;
import io.kvasir.launcher.LocalCluster;
import io.kvasir.launcher.LocalLayout;
import io.kvasir.launcher.ServerProcess;
import io.kvasir.launcher.ServerProcess.Role;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.runtime.file.DirectoryContent;
import io.kvasir.runtime.port.LoopbackPorts;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The import demo. Imports a package index while nodes are killed, then verifies the table against
/// the input, and again after further faults.
final class ImportDemo {
    private static final String TABLE = "Packages";
    private static final int NODES = 3;
    private static final int CONTROL_PLANES = 3;
    private static final Duration READY_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration REQUEST_TIMEOUT = Duration.ofMinutes(1);
    private static final int EVENTUAL_ATTEMPTS_MAX = 30;
    private static final long EVENTUAL_PAUSE_MILLIS = 1000;
    private static final int PROBES = 50;
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final Screen screen;
    private final DemoReport report;
    private final LocalCluster cluster;
    private final PackageIndex index;
    private final KvasirClient client;
    private final ClusterView view;
    private final TableCheck check;

    private ImportDemo(
            Screen screen,
            DemoReport report,
            LocalCluster cluster,
            PackageIndex index,
            ExpectedTable expected,
            KvasirClient client) {
        this.screen = screen;
        this.report = report;
        this.cluster = cluster;
        this.index = index;
        this.client = client;
        this.view = new ClusterView(client);
        this.check = new TableCheck(client, TABLE, expected);
    }

    /// Runs the demo in its own directory, and stops all its servers before returning.
    static DemoReport run(Screen screen, Path directory, long records) throws Exception {
        DemoReport report = new DemoReport(screen);
        PackageIndex index = PackageIndex.prepare(screen, directory, records);
        ExpectedTable expected = ExpectedTable.read(index.file());
        screen.err()
                .println(
                        index.records()
                                + " records from "
                                + index.origin()
                                + "; the cluster is in "
                                + directory);
        report.figure("records", index.records());
        report.figure("origin", index.origin());
        LocalCluster cluster =
                LocalCluster.create(
                        directory.resolve("cluster"),
                        LocalLayout.of(CONTROL_PLANES, NODES, 1),
                        new LoopbackPorts(new SecureRandom()));
        // The servers are outside this process group, so Ctrl-C does not reach them.
        Thread onExit = Thread.ofPlatform().unstarted(cluster::killAll);
        Runtime.getRuntime().addShutdownHook(onExit);
        try (KvasirClient client =
                KvasirClient.builder()
                        .endpoints(cluster.endpoints())
                        .timeout(REQUEST_TIMEOUT)
                        .build()) {
            new ImportDemo(screen, report, cluster, index, expected, client).run();
            report.step("all servers shut down gracefully", cluster::stopAll);
        } finally {
            cluster.killAll();
            Runtime.getRuntime().removeShutdownHook(onExit);
        }
        return report;
    }

    private void run() throws Exception {
        report.step(
                "three control planes, three nodes and a router start",
                () -> {
                    cluster.startAll();
                    cluster.awaitReady(READY_TIMEOUT);
                    view.awaitWhole(READY_TIMEOUT);
                });
        var _ =
                client.createTable(
                        TABLE,
                        KeySchema.of(
                                ExpectedTable.PARTITION_KEY,
                                KeyType.S,
                                ExpectedTable.SORT_KEY,
                                KeyType.S));
        report.check("the whole index is imported while two nodes are killed", this::importAll);
        checkContent("");
        report.step(
                "kill -9 of every process, and all start again",
                () -> {
                    cluster.killAll();
                    cluster.startAll();
                    cluster.awaitReady(READY_TIMEOUT);
                });
        checkContent(", after the restart");
        wipe(cluster.servers(Role.NODE).getLast());
        loseControlPlane();
    }

    private List<String> importAll() throws Exception {
        WriteClock clock = new WriteClock();
        FaultSchedule faults = new FaultSchedule(cluster, view, TABLE, index.records(), clock);
        ImportRun run =
                new ImportRun(
                        client,
                        TABLE,
                        ImportSource.of(index.file()),
                        ImportSettings.DEFAULT,
                        Optional.empty(),
                        index.file().resolveSibling("rejected.jsonl"),
                        faults::acknowledged);
        clock.resume(System.nanoTime());
        ImportReport imported = run.run();
        faults.awaitRestart();
        report.figure("importMs", imported.elapsed().toMillis());
        report.figure("itemsPerSecond", new Progress(run.items(), 0, 0, run.elapsed()).perSecond());
        report.figure("longestWriteGapMs", clock.longestNanos() / NANOS_PER_MILLI);
        report.figure("kills", faults.kills());
        List<String> differences = new ArrayList<>();
        imported.failure().ifPresent(differences::add);
        if (imported.imported() != index.records() || imported.rejected() > 0) {
            differences.add(
                    imported.imported()
                            + " records imported and "
                            + imported.rejected()
                            + " rejected, of "
                            + index.records());
        }
        if (faults.kills().size() != 2) {
            differences.add("expected 2 nodes to be killed, but the kills were: " + faults.kills());
        }
        faults.kills().forEach(kill -> screen.err().println("  kill -9 " + kill));
        return differences;
    }

    private void checkContent(String when) throws Exception {
        report.check(
                "a strong scan equals the input exactly" + when,
                () -> check.scan(Consistency.STRONG));
        report.check("each section's packages come in order, page by page" + when, check::queries);
    }

    /// Wipes the node's disk, then kills another node. The rest has a quorum only if the wiped node
    /// was rebuilt.
    private void wipe(ServerProcess node) throws Exception {
        report.step(
                "a node loses its disk and is rebuilt from its peers",
                () -> {
                    String lost = view.storage(node.name());
                    node.kill();
                    DirectoryContent.delete(node.data());
                    node.start();
                    node.awaitReady(READY_TIMEOUT);
                    view.awaitRebuilt(node.name(), lost, READY_TIMEOUT);
                });
        ServerProcess other = cluster.servers(Role.NODE).getFirst();
        other.kill();
        report.check(
                "with another node killed, the rebuilt one completes the quorum",
                () -> check.scan(Consistency.STRONG));
        report.check("eventual reads converge to the same items", this::eventualScan);
        report.step(
                "the killed node catches up",
                () -> {
                    other.start();
                    other.awaitReady(READY_TIMEOUT);
                    view.awaitWhole(READY_TIMEOUT);
                });
    }

    private List<String> eventualScan() throws InterruptedException {
        List<String> differences = check.scan(Consistency.EVENTUAL);
        for (int i = 1; i < EVENTUAL_ATTEMPTS_MAX && !differences.isEmpty(); i++) {
            Thread.sleep(EVENTUAL_PAUSE_MILLIS);
            differences = check.scan(Consistency.EVENTUAL);
        }
        return differences;
    }

    private void loseControlPlane() throws Exception {
        cluster.servers(Role.CONTROL_PLANE).forEach(ServerProcess::kill);
        report.check("with every control plane killed, writes and reads continue", this::probe);
        report.step(
                "the control planes start again",
                () -> {
                    // Start all before waiting: one alone has no quorum and never becomes ready.
                    cluster.servers(Role.CONTROL_PLANE).forEach(ServerProcess::start);
                    cluster.servers(Role.CONTROL_PLANE)
                            .forEach(server -> server.awaitReady(READY_TIMEOUT));
                });
    }

    /// Writes, reads and deletes probe items.
    private List<String> probe() {
        List<String> differences = new ArrayList<>();
        for (int i = 0; i < PROBES; i++) {
            Item key =
                    Item.of(ExpectedTable.PARTITION_KEY, AttributeValue.of("kvasir-tour"))
                            .with(ExpectedTable.SORT_KEY, AttributeValue.of("probe-" + i));
            Item item = key.with("Number", AttributeValue.of(i));
            client.put(PutItem.into(TABLE, item));
            Optional<Item> read = client.get(GetItem.from(TABLE, key).strong()).item();
            if (!read.equals(Optional.of(item))) {
                differences.add("wrote " + item + " and read " + read);
            }
            client.delete(DeleteItem.from(TABLE, key));
        }
        differences.addAll(check.scan(Consistency.STRONG));
        return differences;
    }
}
