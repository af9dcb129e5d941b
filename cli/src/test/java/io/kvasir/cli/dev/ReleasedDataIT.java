package io.kvasir.cli.dev;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import io.grpc.BindableService;
import io.grpc.stub.StreamObserver;
import io.kvasir.archive.json.JsonFormat;
import io.kvasir.archive.json.JsonItems;
import io.kvasir.archive.store.ArchiveLocation;
import io.kvasir.cli.Kvasir;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.GetItem;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.KvasirException;
import io.kvasir.client.PutItem;
import io.kvasir.client.Scan;
import io.kvasir.launcher.LocalCluster;
import io.kvasir.launcher.RunningCluster;
import io.kvasir.launcher.Server;
import io.kvasir.launcher.ServerProcess;
import io.kvasir.machine.EarlierServers;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.node.app.NodeConfig;
import io.kvasir.node.app.StorageNode;
import io.kvasir.node.app.StoredMembership;
import io.kvasir.proto.v1.ClusterGrpc;
import io.kvasir.proto.v1.DescribeClusterRequest;
import io.kvasir.proto.v1.DescribeClusterResponse;
import io.kvasir.runtime.file.DirectoryLock;
import io.kvasir.runtime.lifecycle.ProcessEnd;
import io.kvasir.runtime.port.LoopbackPorts;
import io.kvasir.runtime.rpc.RpcServer;
import io.kvasir.runtime.settings.Settings;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that data directories of released versions open with the same contents. Each archive has
/// `cluster`, the directory of a killed `kvasir dev`, and `shown`, that version's export of it. The
/// data includes values of all types at their limits, updated and deleted items, tokens,
/// transactions, and split and merged partitions.
///
/// From 0.2.0 on there is also the table `Orders`, with two GSIs, an LSI, TTL, and a stream that
/// spans splits and a merge. 0.3.0 adds a backup of each of these tables, 0.4.0 the table `Vectors`
/// with a vector index, and 0.5.0 a finished bulk delete. The nodes' clocks are set to just after
/// the archives were made, so that no item or change expires as the calendar moves on.
class ReleasedDataIT {
    private static final Duration READY_TIMEOUT = Duration.ofMinutes(3);

    /// All ports except the Raft ports, which are fixed for the life of the data.
    private static final Pattern PORT =
            Pattern.compile("(?m)^(grpc|http|storage|dynamodb)-port: (\\d+)$");

    private static final Pattern DATA = Pattern.compile("(?m)^(data|map-cache): .*$");

    /// Later than every write in the archives, and within the 30 days for which `Orders` keeps
    /// changes.
    private static final Instant AFTER_RELEASE = Instant.parse("2027-01-09T01:28:00Z");

    private static final Map<String, String> ORDERS = Map.of("TableName", "Orders");
    private static final List<String> INDEXES = List.of("byCity", "byState", "byTotal");

    @TempDir private Path directory;

    private volatile Duration clockOffset = Duration.ZERO;

    private String endpoint;

    private interface Check {
        void run(KvasirClient client, DynamoDbCalls dynamoDb) throws Exception;
    }

    @Test
    void opensTheDataOfRelease010() throws Exception {
        open(
                "0.1.0",
                (client, _) -> {
                    assertThat(client.listTables()).containsExactly("Bytes", "Number", "Text");
                    assertItemsAreUnchanged(client);
                });
    }

    @Test
    void opensTheDataOfRelease020WithIndexesTtlAndStream() throws Exception {
        open(
                "0.2.0",
                (client, dynamoDb) -> {
                    assertThat(client.listTables())
                            .containsExactly("Bytes", "Number", "Orders", "Text");
                    assertItemsAreUnchanged(client);
                    assertOrdersAreUnchanged(dynamoDb);
                    assertChangesExpire(dynamoDb, awaitUnchangedStream(dynamoDb));
                    assertOrdersExpire(dynamoDb);
                });
    }

    @Test
    void opensTheDataOfRelease030AndRestoresItsBackups() throws Exception {
        open(
                "0.3.0",
                (client, dynamoDb) -> {
                    assertThat(client.listTables())
                            .containsExactly("Bytes", "Number", "Orders", "Text");
                    assertTablesAndBackupsAreUnchanged(client, dynamoDb);
                });
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.4.0", "0.5.0", "0.6.0"})
    void opensTheDataOfLaterReleasesAndSearchesTheirVectors(String version) throws Exception {
        open(
                version,
                (client, dynamoDb) -> {
                    assertThat(client.listTables())
                            .containsExactly("Bytes", "Number", "Orders", "Text", "Vectors");
                    assertTablesAndBackupsAreUnchanged(client, dynamoDb);
                    JsonNode shown = shownJson("Vectors.search.json").getFirst();
                    eventually(() -> assertThat(nearestToOrigin(dynamoDb)).isEqualTo(shown));
                });
    }

    /// The table `Early` was created before the first node, and then got 1,500 items, of which 100
    /// have expired. Its indexes and its stream are empty.
    @Test
    void repairsTableThatRelease030CreatedBeforeItsNodes() throws Exception {
        open(
                "0.3.0-early-table",
                (client, dynamoDb) -> {
                    for (String index : List.of("ByGroup", "ByRank", "ByName")) {
                        Scan scan = Scan.of("Early").index(index);
                        await().atMost(READY_TIMEOUT)
                                .ignoreExceptionsInstanceOf(KvasirException.class)
                                .untilAsserted(
                                        () -> assertThat(client.pages(scan).items()).hasSize(1400));
                    }
                    Map<String, String> early = Map.of("TableName", "Early");
                    eventually(() ->
                            assertThat(
                                            dynamoDb.call("DescribeTable", early)
                                                    .findValuesAsText("ItemCount"))
                                    .containsExactly("1400", "1400", "1400", "1400"));
                    String arn =
                            dynamoDb.call("DescribeTable", early)
                                    .at("/Table/LatestStreamArn")
                                    .asText();
                    Item added = Item.of("p", AttributeValue.of("new"));
                    client.put(PutItem.into("Early", added.with("s", AttributeValue.of("x"))));
                    eventually(
                            () -> assertThat(dynamoDb.records(arn).toString()).contains("INSERT"));

                    assertThat(problems(client)).contains("stream-gap");
                    dynamoDb.call(
                            "UntagResource",
                            Map.of("ResourceArn", arn, "TagKeys", List.of("kvasir:gap-until")));
                    assertThat(problems(client)).doesNotContain("stream-gap");
                });
    }

    /// All servers were stopped for the upgrade, and one has not come back.
    @Test
    void lostNodeBlocksRequestsUntilItIsRemovedAndTheHoldStopsAtTheMinimum() throws Exception {
        open(
                "0.5.0",
                cluster -> {
                    ServerProcess lost = cluster.servers(ServerProcess.Role.NODE).getLast();
                    lost.change("id", "spare");
                    lost.change("data", directory.resolve("spare"));
                    lost.change("raft-port", "0");
                    cluster.servers(ServerProcess.Role.CONTROL_PLANE)
                            .getFirst()
                            .change("hold-level", "true");
                },
                (client, _) -> {
                    eventually(() ->
                            assertThat(problems(client))
                                    .contains(
                                            "level-too-low",
                                            "from level 10 to 11: node node-3 is silent\""));
                    try (KvasirClient impatient =
                            KvasirClient.builder()
                                    .endpoints(List.of(endpoint))
                                    .timeout(Duration.ofSeconds(2))
                                    .build()) {
                        Item key =
                                Item.of("p", AttributeValue.of("a"))
                                        .with("s", AttributeValue.of("c"));
                        eventually(() ->
                                assertThatThrownBy(() -> impatient.get(GetItem.from("Text", key)))
                                        .hasMessageContaining("the cluster is at level 10"));
                        eventually(() ->
                                assertThatThrownBy(() -> impatient.put(PutItem.into("Text", key)))
                                        .hasMessageContaining("the cluster is at level 10"));
                    }

                    client.admin().drain("node-3");
                    await().atMost(READY_TIMEOUT)
                            .ignoreExceptionsInstanceOf(KvasirException.class)
                            .until(() -> client.admin().remove("node-3") != null);

                    assertItemsAreUnchanged(client);
                    assertThat(client.admin().describe().getLevel())
                            .isEqualTo(Level.MINIMUM.value());
                    assertThat(client.admin().finalizeUpgrade().getLevel())
                            .isEqualTo(Level.OF_BUILD.value());
                });
    }

    /// The first step of a rolling upgrade that skips a release.
    @Test
    @Timeout(120)
    void serversExitBesideAnEarlierLeaderAndChangeNoFile() throws Exception {
        unpack("0.5.0");
        LocalCluster cluster = movedHere();
        ServerProcess control = cluster.servers(ServerProcess.Role.CONTROL_PLANE).getFirst();
        DescribeClusterResponse.Builder described =
                DescribeClusterResponse.newBuilder().setLevel(10).setBuildLevel(10);
        described.addPartitionsBuilder();
        BindableService leader =
                new ClusterGrpc.ClusterImplBase() {
                    @Override
                    public void describeCluster(
                            DescribeClusterRequest request,
                            StreamObserver<DescribeClusterResponse> reply) {
                        reply.onNext(described.build());
                        reply.onCompleted();
                    }
                };
        Map<Path, FileTime> before = modified();
        int port = Integer.parseInt(control.setting("grpc-port"));
        try (var _ = RpcServer.start("127.0.0.1", port, List.of(leader), List.of())) {
            for (ServerProcess server : cluster.servers()) {
                ByteArrayOutputStream said = new ByteArrayOutputStream();
                PrintStream out = new PrintStream(said, true, StandardCharsets.UTF_8);
                int status =
                        Kvasir.run(
                                Screen.plain(out, out),
                                server.role().command(),
                                "--config",
                                server.settings().toString());
                assertThat(status).isNotZero();
                assertThat(said.toString(StandardCharsets.UTF_8))
                        .contains("the cluster is at level 10", "stop all servers");
            }
        }
        assertThat(modified()).isEqualTo(before);
        assertThat(EarlierServers.ofControlPlane(control.data()).nodes()).hasSize(3);
        StoredMembership node =
                StoredMembership.ofNode(cluster.servers(ServerProcess.Role.NODE).getFirst().data());
        assertThat(node.level()).isEqualTo(new Level(10));
        assertThat(node.nodes()).hasSize(3);
    }

    private Map<Path, FileTime> modified() throws IOException {
        Map<Path, FileTime> times = new HashMap<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.toList()) {
                times.put(file, Files.getLastModifiedTime(file));
            }
        }
        return times;
    }

    private static String problems(KvasirClient client) {
        return client.admin().health().toString();
    }

    private void open(String version, Check check) throws Exception {
        open(version, _ -> {}, check);
    }

    private void open(String version, Consumer<LocalCluster> change, Check check) throws Exception {
        unpack(version);
        LocalCluster cluster = movedHere();
        change.accept(cluster);
        endpoint = cluster.endpoints().getFirst();
        setClocks(AFTER_RELEASE);
        cluster.servers(ServerProcess.Role.CONTROL_PLANE).forEach(this::assertRejectsAnotherId);
        StorageNode.Hooks hooks =
                StorageNode.Hooks.NONE.withWallClock(() -> Instant.now().plus(clockOffset));
        Server<NodeConfig> node =
                new Server<>(
                        "node",
                        NodeConfig::from,
                        config -> StorageNode.start(config, ProcessEnd::inDoubt, hooks));
        try (FileChannel channel = portsInTheData();
                FileLock _ = channel.lock();
                RunningCluster running =
                        RunningCluster.start(
                                cluster, DirectoryLock.take(cluster.directory()), node);
                KvasirClient client =
                        KvasirClient.builder()
                                .endpoints(List.of(running.endpoint()))
                                .timeout(Duration.ofSeconds(30))
                                .build();
                DynamoDbCalls dynamoDb = new DynamoDbCalls(running.dynamoDb())) {
            cluster.servers().forEach(server -> server.awaitServing(READY_TIMEOUT));
            check.run(client, dynamoDb);
        }
    }

    private void assertRejectsAnotherId(ServerProcess controlPlane) {
        Map<String, String> flags =
                Map.of(
                        "id",
                        "other",
                        "data",
                        controlPlane.data().toString(),
                        "grpc-port",
                        "0",
                        "raft-port",
                        "0",
                        "http-port",
                        "0");
        Settings settings = Settings.load(Optional.empty(), Map.of(), flags);
        assertThatThrownBy(() -> Server.CONTROL_PLANE.startWith(settings).close())
                .hasMessageContaining("belongs to control plane " + controlPlane.setting("id"));
    }

    private void assertTablesAndBackupsAreUnchanged(KvasirClient client, DynamoDbCalls dynamoDb)
            throws Exception {
        assertItemsAreUnchanged(client);
        assertOrdersAreUnchanged(dynamoDb);
        awaitUnchangedStream(dynamoDb);
        for (String table : List.of("Bytes", "Number", "Orders", "Text")) {
            assertHolds(client, restoreBackup(dynamoDb, table), table + ".backup");
        }
    }

    private void assertItemsAreUnchanged(KvasirClient client) throws IOException {
        for (String table : client.listTables()) {
            assertHolds(client, table, table);
        }
        Item added = Item.of("p", AttributeValue.of("a")).with("s", AttributeValue.of("b"));
        client.put(PutItem.into("Text", added));
        assertThat(client.get(GetItem.from("Text", added).strong()).item()).contains(added);
    }

    private void assertHolds(KvasirClient client, String table, String export) throws IOException {
        List<Item> items = client.pages(Scan.of(table).strong()).items().toList();
        List<Item> shown = shown(export);
        assertThat(items).as(table).hasSameSizeAs(shown);
        assertThat(new HashSet<>(items)).as(table).isEqualTo(new HashSet<>(shown));
    }

    /// @return the name of the restored table
    private static String restoreBackup(DynamoDbCalls dynamoDb, String table) throws Exception {
        String restored = "Restored" + table;
        String arn =
                dynamoDb.call("ListBackups", Map.of("TableName", table))
                        .at("/BackupSummaries/0/BackupArn")
                        .asText();
        dynamoDb.call(
                "RestoreTableFromBackup", Map.of("BackupArn", arn, "TargetTableName", restored));
        eventually(() ->
                assertThat(
                                dynamoDb.call("DescribeTable", Map.of("TableName", restored))
                                        .at("/Table/TableStatus")
                                        .asText())
                        .isEqualTo("ACTIVE"));
        return restored;
    }

    /// Index reads are eventually consistent: replicas may still replay their logs.
    private void assertOrdersAreUnchanged(DynamoDbCalls dynamoDb) throws Exception {
        List<JsonNode> settings = shownJson("Orders.settings.json");
        JsonNode table = dynamoDb.call("DescribeTable", ORDERS).get("Table");
        for (String member : List.of("LatestStreamArn", "StreamSpecification", "TableStatus")) {
            assertThat(table.get(member)).isEqualTo(settings.getFirst().get(member));
        }
        assertThat(dynamoDb.call("DescribeTimeToLive", ORDERS)).isEqualTo(settings.getLast());
        for (String index : INDEXES) {
            List<JsonNode> shown = shownJson("Orders." + index + ".jsonl");
            eventually(() -> assertThat(scan(dynamoDb, index)).containsExactlyElementsOf(shown));
        }
    }

    /// @return the records by shard; another read could reach a replica that has fewer
    private Map<String, List<JsonNode>> awaitUnchangedStream(DynamoDbCalls dynamoDb)
            throws Exception {
        List<JsonNode> shown = shownJson("Orders.stream.jsonl");
        String arn = streamArn(dynamoDb);
        AtomicReference<Map<String, List<JsonNode>>> read = new AtomicReference<>();
        eventually(() -> {
            read.set(dynamoDb.records(arn));
            assertThat(read.get().values().stream().flatMap(List::stream))
                    .containsExactlyElementsOf(shown);
        });
        return read.get();
    }

    /// Past the retention, only the checkpoint at a partition's last change stays valid.
    private void assertChangesExpire(DynamoDbCalls dynamoDb, Map<String, List<JsonNode>> before)
            throws Exception {
        String arn = streamArn(dynamoDb);
        Comparator<List<JsonNode>> byLastChange =
                Comparator.comparing(records -> sequenceNumber(records.getLast()));
        Map.Entry<String, List<JsonNode>> latest =
                before.entrySet().stream()
                        .filter(shard -> !shard.getValue().isEmpty())
                        .max(Map.Entry.comparingByValue(byLastChange))
                        .orElseThrow();

        setClocks(AFTER_RELEASE.plus(Duration.ofDays(31)));

        String shard = latest.getKey();
        eventually(() ->
                assertThat(
                                resume(dynamoDb, arn, shard, latest.getValue().getFirst())
                                        .path("__type")
                                        .asText())
                        .endsWith("#TrimmedDataAccessException"));
        assertThat(resume(dynamoDb, arn, shard, latest.getValue().getLast()).has("ShardIterator"))
                .isTrue();
    }

    /// Every order has a TTL in the year 2096.
    private void assertOrdersExpire(DynamoDbCalls dynamoDb) {
        setClocks(Instant.parse("2097-01-01T00:00:00Z"));

        eventually(() -> {
            assertThat(dynamoDb.call("Scan", ORDERS).get("Items")).isEmpty();
            for (String index : INDEXES) {
                assertThat(scan(dynamoDb, index)).as(index).isEmpty();
            }
        });
    }

    private void setClocks(Instant time) {
        clockOffset = Duration.between(Instant.now(), time);
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(READY_TIMEOUT).pollInterval(Duration.ofMillis(500)).untilAsserted(assertion);
    }

    private static JsonNode scan(DynamoDbCalls dynamoDb, String index) throws Exception {
        return dynamoDb.call("Scan", Map.of("TableName", "Orders", "IndexName", index))
                .get("Items");
    }

    private static JsonNode nearestToOrigin(DynamoDbCalls dynamoDb) throws Exception {
        Map<String, String> zero = Map.of("N", "0");
        return dynamoDb.call(
                "SearchVectors",
                Map.of(
                        "TableName",
                        "Vectors",
                        "IndexName",
                        "Near",
                        "SearchVector",
                        List.of(zero, zero),
                        "TopK",
                        30));
    }

    private static String streamArn(DynamoDbCalls dynamoDb) throws Exception {
        return dynamoDb.call("DescribeTable", ORDERS).at("/Table/LatestStreamArn").asText();
    }

    private static String sequenceNumber(JsonNode record) {
        return record.at("/dynamodb/SequenceNumber").asText();
    }

    private static JsonNode resume(
            DynamoDbCalls dynamoDb, String arn, String shard, JsonNode checkpoint)
            throws Exception {
        return dynamoDb.callStreams(
                "GetShardIterator",
                Map.of(
                        "StreamArn",
                        arn,
                        "ShardId",
                        shard,
                        "ShardIteratorType",
                        "AFTER_SEQUENCE_NUMBER",
                        "SequenceNumber",
                        sequenceNumber(checkpoint)));
    }

    private List<JsonNode> shownJson(String file) throws IOException {
        try (MappingIterator<JsonNode> lines =
                DynamoDbCalls.JSON
                        .readerFor(JsonNode.class)
                        .readValues(directory.resolve("shown").resolve(file).toFile())) {
            return lines.readAll();
        }
    }

    private void unpack(String version) throws IOException, InterruptedException {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/xz")), "there is no xz");
        Path archive = directory.resolve("archive");
        try (InputStream in =
                ReleasedDataIT.class.getResourceAsStream("/released/" + version + ".tar.xz")) {
            Files.copy(Objects.requireNonNull(in), archive);
        }
        Process tar =
                new ProcessBuilder("tar", "-xJf", archive.toString(), "-C", directory.toString())
                        .inheritIO()
                        .start();
        assertThat(tar.waitFor()).as("tar unpacks it, with xz").isZero();
    }

    /// Adapts the settings to this machine.
    private LocalCluster movedHere() throws IOException {
        LocalCluster cluster = LocalCluster.open(directory.resolve("cluster"));
        LoopbackPorts ports = new LoopbackPorts(new SplittableRandom());
        Map<String, String> moved = new HashMap<>();
        for (ServerProcess server : cluster.servers()) {
            Matcher port = PORT.matcher(Files.readString(server.settings()));
            while (port.find()) {
                moved.put(port.group(2), Integer.toString(ports.next()));
            }
        }
        Pattern number = Pattern.compile("\\b\\d{5}\\b");
        for (ServerProcess server : cluster.servers()) {
            String settings =
                    number.matcher(Files.readString(server.settings()))
                            .replaceAll(old -> moved.getOrDefault(old.group(), old.group()));
            Files.writeString(
                    server.settings(),
                    DATA.matcher(settings)
                            .replaceAll(old ->
                                    Matcher.quoteReplacement(
                                            old.group(1) + ": '" + server.data() + "'")));
        }
        cluster.useArchive(ArchiveLocation.of(cluster.archive()).toString());
        return cluster;
    }

    /// Held by one run on this machine at a time.
    private static FileChannel portsInTheData() throws IOException {
        return FileChannel.open(
                Path.of(System.getProperty("java.io.tmpdir"), "kvasir-released-data.lock"),
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE);
    }

    private List<Item> shown(String export) throws IOException {
        return Files.readAllLines(directory.resolve("shown").resolve(export + ".jsonl")).stream()
                .map(line -> JsonItems.read(line, JsonFormat.DYNAMODB))
                .toList();
    }
}
