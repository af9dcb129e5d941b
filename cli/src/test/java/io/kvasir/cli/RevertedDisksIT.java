package io.kvasir.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvasir.cli.KvasirProcess.Ran;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.PutItem;
import io.kvasir.client.Scan;
import io.kvasir.launcher.Server;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.proto.v1.HealthProblem;
import io.kvasir.proto.v1.HealthReport;
import io.kvasir.runtime.file.DirectoryContent;
import io.kvasir.runtime.port.LoopbackPorts;
import io.kvasir.runtime.settings.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Separate servers whose directories are restored from snapshots, as in docs/DISASTER-RECOVERY.md.
class RevertedDisksIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String TABLE = "Orders";
    private static final List<String> PLANES = List.of("cp1", "cp2", "cp3");

    @TempDir Path root;

    private final LoopbackPorts ports = new LoopbackPorts(new SecureRandom());
    private final Map<String, Map<String, String>> settings = new TreeMap<>();
    private final Map<String, AutoCloseable> running = new HashMap<>();
    private final List<Item> acknowledged = new ArrayList<>();
    private String endpoint;
    private KvasirClient client;

    @AfterEach
    void stopAll() throws Exception {
        client.close();
        stop(running.keySet().toArray(String[]::new));
    }

    @Test
    void losesNoAcknowledgedWrite() throws Exception {
        startCluster();
        replacesANodeThatOnlyTheControlPlanesKnowToBeOld();
        waitsWithAnOldControlPlaneForAQuorumWithoutIt();
        keepsBothHistoriesIfNobodyCouldKnow();
    }

    private void replacesANodeThatOnlyTheControlPlanesKnowToBeOld() throws Exception {
        stop("n3");
        takeSnapshot("n2");
        write("first");
        awaitAging("cp1", "n2", 0);
        stop("n1");
        revert("n2");
        start("n3");

        awaitProblems("disk-reverted", "no-leader");
        start("n1");

        awaitHealthyWithAllWrites();
    }

    private void waitsWithAnOldControlPlaneForAQuorumWithoutIt() throws Exception {
        takeSnapshot("cp2");
        awaitAging("cp3", "cp2", 0);
        stop("cp3");
        eventually(() -> client.createTable("Later", KeySchema.of("id", KeyType.S)));
        stop("cp1");
        revert("cp2");
        start("cp3");

        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(client.admin().health().toString())
                                .contains("went back in time has taken the vote of cp2"));
        start("cp1");

        await().atMost(TIMEOUT).until(() -> Files.exists(root.resolve("cp2/reverted/raft")));
        awaitHealthyWithAllWrites();
        assertThat(client.describeCluster().getTablesList())
                .anyMatch(each -> each.getName().equals("Later"));
    }

    private void keepsBothHistoriesIfNobodyCouldKnow() throws Exception {
        stop("cp1", "cp2", "cp3", "n3");
        takeSnapshot("n2");
        write("with n1");
        awaitAging("n1", "n2", 3);
        stop("n1");
        revert("n2");
        start("n3");
        write("with n3");
        start("n1", "cp1", "cp2", "cp3");

        awaitProblems("history-forked", "no-leader");
        await().atMost(TIMEOUT)
                .until(() ->
                        kvasir("partition", "recover", "--all", "--accept-data-loss").status()
                                == 0);
        await().atMost(TIMEOUT).until(this::savedItems, files -> !files.isEmpty());
        eventually(this::items);
        assertThat(items()).hasSize(acknowledged.size() - 1);
        awaitProblems("history-forked");

        // Both sides of the fork save their items, each in its own time.
        await().atMost(TIMEOUT)
                .until(() -> {
                    importSavedItems();
                    return client.admin().health().getVerdict() == HealthReport.Verdict.HEALTHY
                            && savedItems().isEmpty();
                });
        assertThat(items()).containsExactlyInAnyOrderElementsOf(acknowledged);
    }

    private void importSavedItems() throws IOException {
        for (Path each : savedItems()) {
            Ran imported = kvasir("import", TABLE, each.toString());
            assertThat(imported.status()).as("%s", imported).isZero();
            DirectoryContent.delete(each.getParent());
        }
    }

    private List<Path> savedItems() throws IOException {
        List<Path> saved = new ArrayList<>();
        for (Path directory : List.of(root.resolve("n1/forked"), root.resolve("n3/forked"))) {
            if (Files.exists(directory)) {
                try (Stream<Path> files = Files.walk(directory)) {
                    files.filter(each -> each.toString().matches(".*/partition-.*\\.jsonl\\.gz"))
                            .forEach(saved::add);
                }
            }
        }
        return saved;
    }

    private void startCluster() throws Exception {
        List<String> peers = new ArrayList<>();
        List<String> addresses = new ArrayList<>();
        for (String id : PLANES) {
            Map<String, String> own = configure(id, "grpc-port");
            addresses.add("127.0.0.1:" + own.get("grpc-port"));
            peers.add(id + "@" + addresses.getLast() + "/127.0.0.1:" + own.get("raft-port"));
            own.putAll(Map.of("initial-partitions", "1", "node-dead-after", "2s"));
        }
        PLANES.forEach(id -> settings.get(id).put("peers", String.join(",", peers)));
        for (String id : List.of("n1", "n2", "n3")) {
            configure(id, "storage-port")
                    .putAll(
                            Map.of(
                                    "control-planes",
                                    String.join(",", addresses),
                                    "heartbeat",
                                    "200ms",
                                    "memory",
                                    "1GB"));
        }
        String port = Integer.toString(ports.next());
        endpoint = "127.0.0.1:" + port;
        settings.put(
                "router",
                Map.of(
                        "control-planes",
                        String.join(",", addresses),
                        "grpc-port",
                        port,
                        "http-port",
                        "0",
                        "dynamodb-port",
                        "0"));
        start(settings.keySet().toArray(String[]::new));
        client =
                KvasirClient.builder()
                        .endpoints(List.of(endpoint))
                        .timeout(Duration.ofSeconds(30))
                        .build();
        awaitHealthy();
        client.createTable(TABLE, KeySchema.of("id", KeyType.S));
        write("before");
    }

    private Map<String, String> configure(String id, String port) {
        Map<String, String> own =
                new HashMap<>(
                        Map.of("id", id, "data", root.resolve(id).toString(), "http-port", "0"));
        own.put(port, Integer.toString(ports.next()));
        own.put("raft-port", Integer.toString(ports.next()));
        settings.put(id, own);
        return own;
    }

    private void start(String... ids) throws IOException {
        for (String id : ids) {
            Server<?> server =
                    PLANES.contains(id)
                            ? Server.CONTROL_PLANE
                            : id.equals("router") ? Server.ROUTER : Server.NODE;
            running.put(
                    id,
                    server.startWith(Settings.load(Optional.empty(), Map.of(), settings.get(id))));
        }
    }

    private void stop(String... ids) throws Exception {
        for (String id : ids) {
            running.remove(id).close();
        }
    }

    private void takeSnapshot(String id) throws Exception {
        stop(id);
        Path directory = root.resolve(id);
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path each : files.toList()) {
                Files.copy(each, root.resolve("snapshot").resolve(directory.relativize(each)));
            }
        }
        start(id);
    }

    private void revert(String id) throws Exception {
        stop(id);
        DirectoryContent.delete(root.resolve(id));
        Files.move(root.resolve("snapshot"), root.resolve(id));
        start(id);
    }

    /// Waits until a witness has stored an age that is more than some rounds beyond the snapshot's.
    private void awaitAging(String witness, String id, int rounds) throws IOException {
        long age = stored(root.resolve("snapshot"), witness, 1);
        await().atMost(TIMEOUT).until(() -> stored(root.resolve(witness), id, 2) > age + rounds);
    }

    /// A column of the newest row about a peer in a server's file of ages.
    private static long stored(Path directory, String peer, int column) throws IOException {
        Path file = directory.resolve("raft/ages");
        return (Files.exists(file) ? Files.readAllLines(file) : List.<String>of())
                .stream()
                        .filter(line -> line.startsWith(peer + "."))
                        .mapToLong(line -> Long.parseLong(line.split(" ", -1)[column]))
                        .reduce(0, (_, later) -> later);
    }

    private void write(String id) {
        Item item = Item.of("id", AttributeValue.of(id));
        eventually(() -> client.put(PutItem.into(TABLE, item)));
        acknowledged.add(item);
    }

    /// Repeats a call while a group has no leader yet.
    private static void eventually(Callable<?> call) {
        await().atMost(TIMEOUT).ignoreExceptions().until(call, _ -> true);
    }

    private List<Item> items() {
        List<Item> items = new ArrayList<>();
        client.pages(Scan.of(TABLE).strong()).items().forEach(items::add);
        return items;
    }

    private void awaitProblems(String... codes) {
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(client.admin().health().getProblemsList())
                                .extracting(HealthProblem::getCode)
                                .contains(codes));
    }

    private void awaitHealthy() {
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(client.admin().health())
                                .matches(
                                        each -> each.getVerdict() == HealthReport.Verdict.HEALTHY));
    }

    private void awaitHealthyWithAllWrites() {
        awaitHealthy();
        assertThat(items()).containsExactlyInAnyOrderElementsOf(acknowledged);
    }

    private Ran kvasir(String... words) {
        return KvasirProcess.run(
                Stream.concat(Stream.of(words), Stream.of("--endpoint", endpoint))
                        .toArray(String[]::new));
    }
}
