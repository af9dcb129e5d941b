package io.kvasir.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvasir.cli.KvasirProcess.Ran;
import io.kvasir.runtime.port.LoopbackPorts;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that each flag of `dev` and `local up` takes effect beside each other one, or is rejected.
/// A cluster gets all flags that do not exclude each other, which covers every pair of them.
class TrialFlagsIT {
    private static final String HOST = "127.0.0.2";
    private static final String REGIONS = "--regions=2 --region-delay=7ms --sample-data";
    private static final String CREATE =
            """
            {"TableName": "Small", "KeySchema": [{"AttributeName": "id", "KeyType": "HASH"}],
             "AttributeDefinitions": [{"AttributeName": "id", "AttributeType": "S"},
                                      {"AttributeName": "g", "AttributeType": "S"}],
             "ProvisionedThroughput": {"ReadCapacityUnits": 1000, "WriteCapacityUnits": 1},
             "GlobalSecondaryIndexes": [{"IndexName": "ByG", "Projection": {"ProjectionType": "KEYS_ONLY"},
               "KeySchema": [{"AttributeName": "g", "KeyType": "HASH"}],
               "ProvisionedThroughput": {"ReadCapacityUnits": 1000, "WriteCapacityUnits": 1000}}]}
            """;

    private final LoopbackPorts ports = new LoopbackPorts(new SplittableRandom());
    private final int grpc = ports.next();
    private final int http = ports.next();
    private final int dynamoDb = ports.next();
    private final int console = ports.next();

    @TempDir Path directory;

    @Test
    void allFlagsTakeEffectInAnEphemeralCluster() throws Exception {
        allFlagsOfDevTakeEffect("--ephemeral --nodes=1 --isolate");
    }

    @Tag("soak")
    @ParameterizedTest
    @ValueSource(
            strings = {
                "--ephemeral --nodes=1 --sample-data",
                "--ephemeral --nodes=1 " + REGIONS,
                "--data=DIR --nodes=2 --isolate",
                "--data=DIR --nodes=2 " + REGIONS
            })
    void allFlagsOfDevTakeEffect(String flags) throws Exception {
        List<String> arguments =
                words("dev --enforce-capacity --index-lag=5s --host=" + HOST + " " + flags);
        try (KvasirProcess cluster = KvasirProcess.start(directory.resolve("err"), arguments)) {
            String summary = cluster.awaitLine("Kvasir is ready");
            assertThat(summary).contains(flags.contains("--nodes=2") ? "2 storage" : "1 storage");
            assertThat(cluster.awaitLine("gRPC")).endsWith(HOST + ":" + grpc);
            String endpoint = "--endpoint=" + HOST + ":" + grpc;
            assertIndexLagsAndCapacityIsEnforced();
            assertThat(call("other", "ListTables", "{}").contains("Small"))
                    .isEqualTo(!flags.contains("--isolate"));
            assertThat(call("one", "ListTables", "{}").contains("Products"))
                    .isEqualTo(flags.contains("--sample-data"));
            assertThat(Files.exists(directory.resolve("cluster")))
                    .isEqualTo(flags.contains("--data"));
            assertPortsAndArchive(HOST);
            if (flags.contains("--regions")) {
                assertThat(summary).contains("2 regions, 7 ms apart");
                assertRegionsReachEachOther(endpoint);
            }
            cluster.stop(120);
        }
    }

    @Tag("soak")
    @Test
    void allFlagsOfLocalUpTakeEffect() throws Exception {
        String dir = "--dir=" + directory.resolve("cluster");
        try {
            Ran up =
                    KvasirProcess.ok(
                            words(
                                            "local up --dir=DIR --control-planes=1 --nodes=2 --routers=2 --regions=2 --region-delay=7ms")
                                    .toArray(String[]::new));
            assertThat(up.out())
                    .contains("eu-west-1/node-2", "eu-west-1/router-2", "127.0.0.1:" + grpc)
                    .doesNotContain("control-plane-2", "node-3");
            assertThat(KvasirProcess.ok("link", "list", dir).out()).contains("7");
            eventually(() ->
                    assertThat(call("127.0.0.1", "one", "CreateTable", CREATE)).contains("Small"));
            assertPortsAndArchive("127.0.0.1");
            assertRegionsReachEachOther("--endpoint=127.0.0.1:" + grpc);
        } finally {
            KvasirProcess.run("local", "down", dir);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "dev --ephemeral --console-port=8000, port 8000 is given twice",
        "dev --data=DIR --grpc-port=7480, port 7480 is given twice",
        "local up --dir=DIR --console-port=7400, port 7400 is given twice",
        "dev --data=DIR --isolate --regions=2, --isolate shares no table",
        "dev --ephemeral --isolate --sample-data, --isolate shares no table",
        "dev --ephemeral --region-delay=5ms, requires --regions",
        "local up --dir=DIR --region-delay=5ms --regions=1, requires --regions",
    })
    void rejectsFlagsThatExcludeEachOther(String command, String message) {
        Ran ran = KvasirProcess.run(inDirectory(command).split(" "));
        assertThat(ran.status()).isEqualTo(2);
        assertThat(ran.err()).contains(message);
        assertThat(directory).isEmptyDirectory();
    }

    private String inDirectory(String command) {
        return command.replace("DIR", directory.resolve("cluster").toString());
    }

    /// The words of a command, and the flags that both commands have.
    private List<String> words(String command) {
        List<String> words = new ArrayList<>(List.of(inDirectory(command).split(" ")));
        words.addAll(
                List.of(
                        "--grpc-port=" + grpc,
                        "--http-port=" + http,
                        "--dynamodb-port=" + dynamoDb,
                        "--console-port=" + console,
                        "--archive=" + directory.resolve("backups")));
        return words;
    }

    private void assertIndexLagsAndCapacityIsEnforced() throws Exception {
        assertThat(call("one", "CreateTable", CREATE)).contains("ByG");
        String put =
                """
                {"TableName": "Small", "Item": {"id": {"S": "%s"}, "g": {"S": "x"}, "text": {"S": "%s"}}}
                """;
        // A pause of this machine can outlast the lag once, but not each time.
        eventually(() -> {
            String id = "id-" + System.nanoTime();
            assertThat(call("one", "PutItem", put.formatted(id, ""))).isEqualTo("{}");
            assertThat(call("one", "Scan", "{\"TableName\": \"Small\", \"IndexName\": \"ByG\"}"))
                    .contains("Count")
                    .doesNotContain(id);
        });
        eventually(() ->
                assertThat(call("one", "PutItem", put.formatted("large", "x".repeat(20_000))))
                        .contains("ProvisionedThroughputExceeded"));
    }

    private void assertPortsAndArchive(String host) throws Exception {
        assertThat(get(host, http, "/metrics")).contains("kvasir");
        assertThat(get("127.0.0.1", console, "/console")).contains("<html");
        String backup = "{\"TableName\": \"Small\", \"BackupName\": \"first\"}";
        assertThat(call(host, "one", "CreateBackup", backup)).contains("BackupArn");
        eventually(() -> {
            try (Stream<Path> files = Files.list(directory.resolve("backups").resolve("backups"))) {
                assertThat(files).isNotEmpty();
            } catch (IOException notYet) {
                throw new AssertionError(notYet);
            }
        });
    }

    private static void assertRegionsReachEachOther(String endpoint) {
        KvasirProcess.ok("table", "create", "Shared", "-p", "id", endpoint);
        KvasirProcess.ok("table", "replica", "add", "Shared", "eu-west-1", endpoint);
        eventually(() ->
                assertThat(KvasirProcess.ok("table", "replica", "list", "Shared", endpoint).out())
                        .containsPattern("(?i)eu-west-1.*active"));
    }

    private String call(String key, String operation, String body) throws Exception {
        return call(HOST, key, operation, body);
    }

    private String call(String host, String key, String operation, String body) throws Exception {
        return DevCommandIT.call(
                URI.create("http://" + host + ":" + dynamoDb), key, operation, body);
    }

    private static String get(String host, int port, String path) throws IOException {
        try (var in = URI.create("http://" + host + ":" + port + path).toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(Duration.ofMinutes(1)).untilAsserted(assertion);
    }
}
