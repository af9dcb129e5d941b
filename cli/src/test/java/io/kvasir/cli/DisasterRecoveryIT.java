package io.kvasir.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvasir.cli.KvasirProcess.Ran;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.PutItem;
import io.kvasir.client.Scan;
import io.kvasir.client.TableIndex;
import io.kvasir.launcher.LocalCluster;
import io.kvasir.launcher.LocalLayout;
import io.kvasir.launcher.ServerProcess;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.proto.v1.NodeStatus;
import io.kvasir.routing.map.MapFile;
import io.kvasir.runtime.diagnostics.ProcessRecord;
import io.kvasir.runtime.port.LoopbackPorts;
import io.kvasir.testkit.ClusterLock;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// The runbooks of docs/DISASTER-RECOVERY.md, followed on real processes.
class DisasterRecoveryIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final KeySchema KEY = KeySchema.of("id", KeyType.S);
    private static final String VALUE = "private-value";

    @AutoClose final ClusterLock lock = ClusterLock.acquire();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path dir;

    private final LoopbackPorts ports = new LoopbackPorts(new SplittableRandom());
    private final Map<String, List<Item>> acknowledged = new TreeMap<>();
    private LocalCluster cluster;
    private KvasirClient client;

    @AfterEach
    void stop() {
        cluster.killAll();
        client.close();
    }

    @Test
    void recoversFromEachDisasterInTurn() throws IOException {
        start("first", LocalLayout.of(1, 3, 1));
        Path oldMap = createTables();
        loseControlPlanes(oldMap);
        loseQuorum();
        checkDebugBundle();
        loseCluster();
    }

    /// Two of three machines are replaced, each with its control plane and node, and the router has
    /// no map.
    @Test
    @Tag("soak")
    void recoversFromTheLossOfTwoMachinesWithAnOldMap() throws IOException {
        start("first", LocalLayout.of(3, 3, 1));
        Path oldMap = createTables();
        String adoption = keyspace("Later") + "=Later,id:S";
        cluster.server("node-3").kill();
        write();
        cluster.killAll();
        for (ServerProcess server : cluster.servers()) {
            if (!server.name().equals("node-1")) {
                wipe(server);
            }
        }
        cluster.startAll();
        cluster.server("node-1").awaitReady(TIMEOUT);
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(kvasir(1, "cluster recover --apply --map", oldMap))
                                .contains(
                                        "has no leader",
                                        "[node-2, node-3] have not reported",
                                        "key id:S) belongs to no table"));
        kvasir(0, "cluster recover --apply --force --map", oldMap, "--adopt", adoption);
        replacePartitions();
        awaitHealthy();
        assertThat(kvasir(2, "cluster leader-zone west")).contains("zone-of-node-2");
        kvasir(0, "cluster leader-zone zone-of-node-1");
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(kvasir(0, "cluster leader-zone --json"))
                                .contains("\"zone-of-node-1\":4"));
        write();
        requireAllWrites();
    }

    @Test
    @Tag("soak")
    void abandonsKeysWithoutAReplicaOnlyOnRequest() throws IOException {
        start("first", new LocalLayout(1, 2, 1, 1, 0, 0, 0));
        createTables();
        assertThat(kvasir(0, "node drain node-2 --wait")).contains("holds no replica");
        cluster.server("node-2").kill();
        requireAllWrites();
        wipe(cluster.server("node-1"));
        cluster.server("node-1").start();
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(kvasir(1, "partition recover --all --accept-data-loss"))
                                .contains("ALL its items"));
        kvasir(0, "partition recover --all --accept-data-loss --allow-empty");
        acknowledged.values().forEach(List::clear);
        write();
        requireAllWrites();
    }

    /// @return a map that predates a table and a split
    private Path createTables() throws IOException {
        create("Orders", TableIndex.global("ByValue", "value", KeyType.S));
        Path cache = cluster.server("router-1").data();
        await().atMost(TIMEOUT)
                .until(() ->
                        new MapFile(cache)
                                .read()
                                .filter(map -> map.getTablesCount() == 1)
                                .isPresent());
        Path oldMap = Files.copy(cache, dir.resolve("old-map"));
        create("Later");
        write();
        int before = client.describeCluster().getPartitionsCount();
        kvasir(0, "partition split p1 --at 10");
        await().atMost(TIMEOUT).until(() -> client.describeCluster().getPartitionsCount() > before);
        awaitHealthy();
        return oldMap;
    }

    private void loseControlPlanes(Path oldMap) throws IOException {
        String id = client.describeCluster().getClusterId();
        String later = keyspace("Later");
        wipe(cluster.server("control-plane-1"));
        cluster.startAll();
        write();
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(kvasir(5, "cluster health"))
                                .contains("the control plane is empty"));
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(kvasir(0, "cluster recover --archive", archive()))
                                .contains(id, "nothing was changed"));
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(kvasir(1, "cluster recover --apply --map", oldMap))
                                .contains("keyspace " + later, "key id:S)"));
        assertThat(
                        kvasir(
                                2,
                                "cluster recover --map",
                                oldMap,
                                "--adopt",
                                later + "=Later,id:S,value:S"))
                .contains("its items have the key id:S, not id:S,value:S");
        assertThat(
                        kvasir(
                                0,
                                "cluster recover --map",
                                oldMap,
                                "--map",
                                dir.resolve("lost-control-plane-1")))
                .contains("2 tables")
                .doesNotContain("keyspace");
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(kvasir(0, "cluster recover --apply"))
                                .contains("3 nodes, 4 partitions, 2 tables"));
        awaitHealthy();
        assertThat(client.describeCluster().getClusterId()).isEqualTo(id);
        assertThat(kvasir(0, "cluster recover --apply --force --map", oldMap))
                .contains("nothing was changed");
        create("Afterwards");
        write();
        requireAllWrites();
    }

    private void loseQuorum() {
        assertThat(kvasir(1, "partition recover p1 --accept-data-loss")).contains("a leader");
        // Later writes need node-1, so none may be lost. After its crash it has them only in its
        // log.
        cluster.server("node-3").kill();
        write();
        await().atMost(TIMEOUT).untilAsserted(this::requireIndex);
        cluster.server("node-2").kill();
        cluster.server("node-1").kill();
        cluster.server("node-1").start();
        cluster.server("node-1").awaitReady(TIMEOUT);
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(kvasir(6, "cluster health"))
                                .contains("nodes node-2, node-3 down", "Orders"));
        NodeStatus dead = client.describeCluster().getNodes(1);
        assertThat(dead.getLeaders()).isZero();
        assertThat(dead.hasCpuLoad()).isFalse();
        assertThat(kvasir(1, "partition transfer-leader p1 --to node-2")).contains("no heartbeats");
        replacePartitions();
        write();
        requireAllWrites();

        // The returning nodes are a quorum of the old partitions.
        cluster.startAll();
        awaitHealthy();
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(client.describeCluster().getNodesList())
                                .allMatch(node -> node.getReplicas() == 4));
        assertThat(kvasir(1, "node drain node-3 --wait")).contains("nowhere to go");
        write();
        requireAllWrites();
    }

    private void replacePartitions() {
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(kvasir(0, "partition recover --all"))
                                .contains(
                                        "p1 has",
                                        "p2 has",
                                        "p3 has",
                                        "p4 has",
                                        "best replica: node-1",
                                        "may be lost",
                                        "nothing was changed")
                                .doesNotContain("ALL"));
        kvasir(0, "partition recover --all --accept-data-loss");
    }

    private void checkDebugBundle() throws IOException {
        Path bundle = dir.resolve("bundle.zip");
        kvasir(0, "cluster debug-bundle", bundle);
        try (FileSystem zip = FileSystems.newFileSystem(bundle);
                Stream<Path> files = Files.walk(zip.getPath("/"))) {
            for (ServerProcess server : cluster.servers()) {
                Path directory = zip.getPath(server.role().command(), server.name());
                assertThat(directory.resolve("settings.txt"))
                        .content()
                        .contains("id: " + server.name());
                assertThat(directory.resolve("metrics.txt")).content().contains("kvasir_");
                assertThat(directory.resolve("log.txt")).content().contains("INFO");
            }
            assertThat(zip.getPath("health.json")).content().contains(ProcessRecord.VERSION);
            files.filter(Files::isRegularFile)
                    .forEach(file -> assertThat(file).content().doesNotContain(VALUE, "\"range\""));
        }
    }

    private void loseCluster() {
        kvasir(0, "backup create --all");
        stop();
        KvasirProcess.ok("backup", "verify", archive().toString());
        start("second", LocalLayout.of(1, 1, 1));
        kvasir(0, "backup restore --all");
        requireAllWrites();
    }

    private void start(String name, LocalLayout layout) {
        cluster = LocalCluster.create(dir.resolve(name), layout, ports);
        client = KvasirClient.builder().endpoints(cluster.endpoints()).timeout(TIMEOUT).build();
        cluster.server("router-1").change("archives", "main=" + archive().toUri());
        cluster.servers(ServerProcess.Role.NODE)
                .forEach(node -> node.change("zone", "zone-of-" + node.name()));
        cluster.startAll();
        cluster.awaitReady(TIMEOUT);
        awaitHealthy();
    }

    private Path archive() {
        return dir.resolve("archive");
    }

    private void awaitHealthy() {
        assertThat(kvasir(0, "cluster health --wait 120")).startsWith("healthy");
    }

    private void wipe(ServerProcess server) throws IOException {
        server.kill();
        Files.move(server.data(), dir.resolve("lost-" + server.name()));
    }

    private String keyspace(String table) {
        return client.describeCluster().getTablesList().stream()
                .filter(each -> each.getName().equals(table))
                .map(each -> Integer.toUnsignedString(each.getKeyspace()))
                .findFirst()
                .orElseThrow();
    }

    private void create(String table, TableIndex... indexes) {
        client.createTable(table, KEY, List.of(indexes));
        acknowledged.put(table, new ArrayList<>());
    }

    private void write() {
        acknowledged.forEach((table, items) -> {
            for (int i = 0; i < 5; i++) {
                Item item =
                        Item.of("id", AttributeValue.of(table + items.size()))
                                .with("value", AttributeValue.of(VALUE));
                client.put(PutItem.into(table, item));
                items.add(item);
            }
        });
    }

    private void requireAllWrites() {
        acknowledged.forEach((table, items) ->
                assertThat(client.pages(Scan.of(table).strong()).items())
                        .containsExactlyInAnyOrderElementsOf(items));
        await().atMost(TIMEOUT).untilAsserted(this::requireIndex);
    }

    private void requireIndex() {
        assertThat(client.pages(Scan.of("Orders").index("ByValue")).items())
                .containsExactlyInAnyOrderElementsOf(acknowledged.get("Orders"));
    }

    /// Runs the command, requires its exit status, and returns all its output.
    private String kvasir(int status, String words, Object... more) {
        Stream<String> connection =
                Stream.of("--timeout", "60", "--endpoint", cluster.endpoints().getFirst());
        Ran ran =
                KvasirProcess.run(
                        Stream.of(
                                        Stream.of(words.split(" ")),
                                        Stream.of(more).map(Object::toString),
                                        connection)
                                .flatMap(each -> each)
                                .toArray(String[]::new));
        assertThat(ran.status()).as("%s%n%s", words, ran).isEqualTo(status);
        return ran.out() + ran.err();
    }
}
