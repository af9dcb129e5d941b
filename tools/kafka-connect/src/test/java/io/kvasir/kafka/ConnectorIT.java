package io.kvasir.kafka;

import static io.kvasir.kafka.TestTable.item;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvasir.certificates.CertificateAuthority;
import io.kvasir.certificates.IssuedCertificate;
import io.kvasir.cli.Kvasir;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.KvasirClient;
import io.kvasir.kafka.Topic.Event;
import io.kvasir.launcher.RunningCluster;
import io.kvasir.launcher.ServerProcess.Role;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.table.StreamChange;
import io.kvasir.model.table.StreamSettings;
import io.kvasir.model.table.StreamView;
import io.kvasir.testkit.ClusterLock;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests of the packaged connector in a real worker. It reads a cluster that requires TLS, as a
/// read-only user.
class ConnectorIT {
    @AutoClose static final ClusterLock LOCK = ClusterLock.acquire();

    @TempDir static Path directory;
    private static KafkaCluster kafka;
    private static Worker worker;
    private static RunningCluster cluster;
    private static KvasirClient client;
    private static IssuedCertificate router;
    private static Properties reader;

    @BeforeAll
    static void start() throws Exception {
        kafka = new KafkaCluster(directory.resolve("kafka"), KafkaCluster.FAST_START);
        CertificateAuthority authority = CertificateAuthority.create(directory.resolve("tls"));
        var member = authority.issue("member", "member", CertificateAuthority.LOOPBACK);
        router = authority.issue("router", "router", CertificateAuthority.LOOPBACK);
        reader = addUser("read-only");
        Properties admin = addUser("admin");
        cluster =
                RunningCluster.startNew(
                        Files.createDirectory(directory.resolve("data")),
                        server -> {
                            var own = server.role() == Role.ROUTER ? router : member;
                            server.requireTls(own.certificate(), own.key(), own.authority());
                            if (server.role() != Role.NODE) {
                                server.change("users", directory.resolve("users.json"));
                            }
                        });
        client =
                KvasirClient.builder()
                        .endpoints(List.of(cluster.endpoint()))
                        .timeout(Worker.TIMEOUT)
                        .tls(router.authority())
                        .credentials(
                                admin.getProperty("AWS_ACCESS_KEY_ID"),
                                admin.getProperty("AWS_SECRET_ACCESS_KEY"))
                        .build();
        worker = kafka.startWorker();
        worker.awaitReady();
    }

    private static Properties addUser(String role) throws IOException {
        var out = new ByteArrayOutputStream();
        Screen screen = Screen.plain(new PrintStream(out, true, UTF_8), System.err);
        String file = "--file=" + directory.resolve("users.json");
        assertThat(Kvasir.run(screen, "user", "add", role, "--allow=" + role, file)).isZero();
        Properties printed = new Properties();
        printed.load(new StringReader(out.toString(UTF_8)));
        return printed;
    }

    @AfterAll
    static void stop() throws IOException {
        try (var _ = cluster;
                var _ = client;
                var _ = kafka) {
            // Closes those that have started.
        }
    }

    private static Map<String, String> config(String tables) {
        Map<String, String> config = Guide.config(List.of(cluster.endpoint()), tables);
        config.put(ConnectorSettings.TLS_AUTHORITY, router.authority().toString());
        config.put(ConnectorSettings.ACCESS_KEY_ID, reader.getProperty("AWS_ACCESS_KEY_ID"));
        config.put(
                ConnectorSettings.SECRET_ACCESS_KEY, reader.getProperty("AWS_SECRET_ACCESS_KEY"));
        return config;
    }

    @Test
    void deliversEachChangeOnceThroughAKillASplitAndAMerge() throws IOException {
        TestTable table = TestTable.create(client, "Busy", StreamView.NEW_IMAGE);
        try (Workload workload = new Workload(table, 2500);
                Topic topic = kafka.topic(table.topic())) {
            worker.configure("busy", config("Busy"));
            workload.awaitSnapshotBegin(topic);
            long left = table.splitAt(7);
            topic.awaitProgress();
            worker.kill();
            worker = kafka.startWorker();
            table.merge(left);
            worker.awaitReady();
            topic.awaitProgress();
            workload.verify(topic);
        }
    }

    @Test
    void oneTaskFeedsSeveralTopicsAndMarksExpiredItems() {
        TestTable sessions = TestTable.create(client, "Sessions", StreamView.NEW_AND_OLD_IMAGES);
        TestTable users = TestTable.create(client, "Users", StreamView.NEW_IMAGE);
        client.updateExpiry("Sessions", Optional.of("ttl"));
        sessions.put(item(1, "a"));
        Map<String, String> config = config("Sessions,Users");
        config.put(ConnectorSettings.JSON_FORMAT, "plain");
        worker.configure("several", config);
        try (Topic ofSessions = kafka.topic(sessions.topic());
                Topic ofUsers = kafka.topic(users.topic())) {
            ofSessions.awaitEvents(1);
            long now = Instant.now().getEpochSecond();
            sessions.put(item(1, "b").with("ttl", AttributeValue.of(now)));
            users.put(item(2, "ü"));

            List<Event> events = ofSessions.awaitEvents(4);

            assertThat(events).map(Event::op).containsExactly("r", "u", "d", Event.TOMBSTONE);
            assertThat(events).map(Event::key).containsOnly("{\"id\":1}");
            assertThat(events.get(1).value().get("before").asText())
                    .isEqualTo("{\"id\":1,\"text\":\"a\"}");
            assertThat(events.subList(0, 3))
                    .map(event -> event.value().at("/source/expired").booleanValue())
                    .containsExactly(false, false, true);
            assertThat(ofUsers.awaitEvents(1))
                    .map(Event::after)
                    .containsExactly("{\"id\":2,\"text\":\"ü\"}");
        }
    }

    @Test
    void guidesRecipeFeedsBareItemsToTheFileSink() throws IOException {
        TestTable table = TestTable.create(client, "Bare", StreamView.NEW_IMAGE);
        table.put(item(1, "a"));
        Map<String, String> source = config("Bare");
        source.putAll(Guide.settings("ExtractField"));
        Path file = Files.createFile(directory.resolve("bare.jsonl"));
        Map<String, String> sink = Guide.settings("FileStreamSinkConnector");
        sink.putAll(Map.of("topics", table.topic(), "file", file.toString()));
        worker.configure("bare", source);
        try (Topic topic = kafka.topic(table.topic())) {
            await().atMost(Worker.TIMEOUT)
                    .failFast(() -> assertThat(worker.failure("bare")).isEmpty())
                    .until(() -> !topic.events().isEmpty());
        }
        worker.configure("file", sink);

        table.put(item(1, "b"));
        table.delete(1);

        assertThat(
                        await().atMost(Worker.TIMEOUT)
                                .until(() -> Files.readAllLines(file), lines -> lines.size() >= 4))
                .containsExactly(
                        "{\"id\":1,\"text\":\"a\"}", "{\"id\":1,\"text\":\"b\"}", "null", "null");
    }

    @Test
    void rejectsAConfigurationThatCannotWork() throws Exception {
        TestTable.create(client, "Keys", StreamView.KEYS_ONLY);
        assertThat(worker.rejection(config("Keys"))).contains("table Keys needs", "NEW_IMAGE");
        assertThat(worker.rejection(config("Absent"))).contains("TABLE_NOT_FOUND", "Absent");
        Map<String, String> config = config("Keys");
        config.put(ConnectorSettings.SECRET_ACCESS_KEY, "a-mistyped-secret-key");
        assertThat(worker.rejection(config))
                .contains("UNAUTHENTICATED")
                .doesNotContain("a-mistyped-secret-key");
    }

    @Test
    @Tag("soak")
    void trustsOnlyTheJvmsAuthoritiesUnlessGivenOne() throws Exception {
        Map<String, String> config = config("Orders");
        config.remove(ConnectorSettings.TLS_AUTHORITY);
        config.put(ConnectorSettings.TLS, "true");
        assertThat(worker.rejection(config)).contains("certificate");
    }

    @Test
    @Tag("soak")
    void oversizedRecordFailsTheTaskUntilTheLimitsAreRaised() throws Exception {
        TestTable table = TestTable.create(client, "Large", StreamView.NEW_AND_OLD_IMAGES);
        // A quote takes four bytes in a string of JSON within JSON.
        Item large = item(5, "\"".repeat(200_000));
        table.put(large);
        Map<String, String> config = config("Large");
        worker.configure("large", config);
        try (Topic topic = kafka.topic(table.topic())) {
            topic.awaitEvents(1);
            table.put(large.with("more", AttributeValue.of(1)));
            table.delete(5);
            assertThat(worker.awaitFailure("large"))
                    .contains("{\"id\":5}", "producer.override.max.request.size is 1048576");

            var limit = new ConfigEntry("max.message.bytes", "2000000");
            kafka.admin()
                    .incrementalAlterConfigs(
                            Map.of(
                                    new ConfigResource(ConfigResource.Type.TOPIC, table.topic()),
                                    List.of(new AlterConfigOp(limit, AlterConfigOp.OpType.SET))))
                    .all()
                    .get();
            config.put(ConnectorSettings.REQUEST_BYTES_MAX, limit.value());
            worker.configure("large", config);

            assertThat(topic.awaitEvents(4))
                    .map(Event::op)
                    .containsExactly("r", "u", "d", Event.TOMBSTONE);
        }
    }

    @Test
    @Tag("soak")
    void disabledStreamFailsTheTaskUntilTheTopicIsRebuilt() throws Exception {
        TestTable table = TestTable.create(client, "Gap", StreamView.NEW_IMAGE);
        table.put(item(1, "deleted in the gap"));
        worker.configure("gap", config("Gap"));
        try (Topic topic = kafka.topic(table.topic())) {
            topic.awaitEvents(1);
        }
        client.updateStream("Gap", new StreamChange.Disable());
        table.delete(1);
        table.put(item(2, "written in the gap"));
        client.updateStream(
                "Gap", new StreamChange.Enable(new StreamSettings(StreamView.NEW_IMAGE)));
        assertThat(worker.awaitFailure("gap")).contains("stream was disabled", "To rebuild");

        worker.stop("gap");
        kafka.admin().deleteTopics(List.of(table.topic())).all().get();
        Map<String, Object> reset = new HashMap<>(Collections.singletonMap("offset", null));
        reset.put("partition", Map.of("topic", table.topic()));
        worker.request("PATCH", "gap/offsets", Map.of("offsets", List.of(reset)));
        worker.resume("gap");

        try (Topic topic = kafka.topic(table.topic())) {
            assertThat(topic.awaitEvents(1)).map(Event::key).containsExactly("{\"id\":2}");
        }
    }

    @Test
    @Tag("soak")
    void droppedTombstonesCauseNoDuplicatesAfterARestart() {
        TestTable table = TestTable.create(client, "Filtered", StreamView.NEW_IMAGE);
        table.put(item(1, "a"));
        Map<String, String> config = config("Filtered");
        String transforms = "org.apache.kafka.connect.transforms.";
        config.put("topic.creation.default.partitions", "1");
        config.put("transforms", "drop");
        config.put("transforms.drop.type", transforms + "Filter");
        config.put("transforms.drop.predicate", "tombstone");
        config.put("predicates", "tombstone");
        config.put("predicates.tombstone.type", transforms + "predicates.RecordIsTombstone");
        worker.configure("filtered", config);
        try (Topic topic = kafka.topic(table.topic())) {
            topic.awaitEvents(1);
            table.delete(1);
            topic.awaitEvents(2);
            worker.stop("filtered");
            table.put(item(1, "b"));
            worker.resume("filtered");

            assertThat(topic.awaitEvents(3)).map(Event::op).containsExactly("r", "d", "c");
        }
    }

    @Test
    @Tag("soak")
    void idleTableSendsHeartbeats() {
        TestTable.create(client, "Idle", StreamView.NEW_IMAGE);
        Map<String, String> config = config("Idle");
        config.put(ConnectorSettings.TOPIC_PREFIX, "idle");
        worker.configure("idle", config);
        try (Topic heartbeats = kafka.topic("__kvasir-heartbeat.idle")) {
            assertThat(heartbeats.awaitEvents(2)).map(Event::key).containsOnly("Idle");
        }
    }
}
