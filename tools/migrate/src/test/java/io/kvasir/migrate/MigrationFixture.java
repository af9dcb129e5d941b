package io.kvasir.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromB;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromBool;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromBs;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromL;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromM;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromN;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromNs;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromNul;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromS;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromSs;

import io.kvasir.cli.Kvasir;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.embedded.EphemeralCluster;
import io.kvasir.launcher.Build;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.math.BigDecimal;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;
import software.amazon.awssdk.services.dynamodb.model.WriteRequest;

/// One table on both sides of a migration, and the `migrate` commands for it. The SDK always gets a
/// loopback endpoint and static credentials.
final class MigrationFixture implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofMinutes(8);

    private static final Map<String, String> SDK_PROPERTIES =
            Map.of(
                    "aws.accessKeyId",
                    FaultyProxy.COMMAND_KEY,
                    "aws.secretAccessKey",
                    "secret",
                    "aws.disableEc2Metadata",
                    "true");

    static {
        SDK_PROPERTIES.forEach(System::setProperty);
    }

    final String table;
    final Path state;
    final FaultyProxy proxy;
    final DynamoDbClient source;
    final DynamoDbClient destination;

    int settleSeconds = 3;
    int quietSeconds = 2;

    private final Path directory;
    private final EphemeralCluster kvasir;
    private final List<Process> processes = new ArrayList<>();

    /// A command in its own process.
    record Running(Process process, Path log) {
        String output() {
            return StateDirectory.io(() -> Files.readString(log));
        }

        void awaitWhileAlive(BooleanSupplier condition) {
            await().atMost(TIMEOUT).until(() -> !process.isAlive() || condition.getAsBoolean());
            assertThat(condition.getAsBoolean()).as(this::output).isTrue();
        }

        Running awaitOutput(String text) {
            awaitWhileAlive(() -> output().contains(text));
            return this;
        }

        /// Sends SIGKILL.
        void kill() {
            process.destroyForcibly().onExit().join();
        }

        void awaitExit(int status) {
            await().atMost(TIMEOUT).until(() -> !process.isAlive());
            assertThat(process.exitValue()).as(this::output).isEqualTo(status);
        }
    }

    MigrationFixture(String table, FaultyProxy proxy, EphemeralCluster kvasir, Path directory) {
        this.table = table;
        this.proxy = proxy;
        this.kvasir = kvasir;
        this.directory = directory;
        state = directory.resolve("state");
        source = connect(proxy.uri());
        destination = connect(kvasir.dynamoDbEndpoint());
    }

    private static DynamoDbClient connect(URI endpoint) {
        return DynamoDbClient.builder()
                .endpointOverride(endpoint)
                .region(Region.US_EAST_1)
                .credentialsProvider(
                        StaticCredentialsProvider.create(
                                AwsBasicCredentials.create("test", "secret")))
                .httpClientBuilder(Apache5HttpClient.builder())
                .build();
    }

    /// Creates the source table with an index of each kind, TTL and no stream.
    @SuppressWarnings("unchecked") // The builders take generic varargs.
    void create(int items) {
        source.createTable(create ->
                create.tableName(table)
                        .billingMode("PAY_PER_REQUEST")
                        .attributeDefinitions(
                                Stream.of("pk:S", "sk:N", "group:S", "version:N")
                                        .map(each ->
                                                AttributeDefinition.builder()
                                                        .attributeName(each.split(":", -1)[0])
                                                        .attributeType(each.split(":", -1)[1])
                                                        .build())
                                        .toList())
                        .keySchema(keySchema("pk", "sk"))
                        .globalSecondaryIndexes(index ->
                                index.indexName("by-group")
                                        .keySchema(keySchema("group", "sk"))
                                        .projection(shown ->
                                                shown.projectionType("INCLUDE")
                                                        .nonKeyAttributes("version")))
                        .localSecondaryIndexes(index ->
                                index.indexName("by-version")
                                        .keySchema(keySchema("pk", "version"))
                                        .projection(shown -> shown.projectionType("KEYS_ONLY")))
                        .tags(tag -> tag.key("team").value("shop")));
        source.waiter().waitUntilTableExists(request -> request.tableName(table));
        source.updateTimeToLive(update ->
                update.tableName(table)
                        .timeToLiveSpecification(
                                ttl -> ttl.enabled(true).attributeName("expires")));
        for (List<Integer> batch : Tasks.batches(IntStream.range(0, items).boxed().toList(), 25)) {
            var puts =
                    batch.stream()
                            .map(id ->
                                    WriteRequest.builder()
                                            .putRequest(put -> put.item(item(id, 0)))
                                            .build())
                            .toList();
            assertThat(
                            source.batchWriteItem(write -> write.requestItems(Map.of(table, puts)))
                                    .unprocessedItems())
                    .isEmpty();
        }
    }

    private static List<KeySchemaElement> keySchema(String partition, String sort) {
        return List.of(
                KeySchemaElement.builder().attributeName(partition).keyType("HASH").build(),
                KeySchemaElement.builder().attributeName(sort).keyType("RANGE").build());
    }

    static Map<String, AttributeValue> key(int id) {
        return Map.of("pk", fromS("ключ\n" + id / 3), "sk", fromN(String.valueOf(id)));
    }

    /// An item with every type.
    static Map<String, AttributeValue> item(int id, long version) {
        Map<String, AttributeValue> item = new HashMap<>(key(id));
        SdkBytes bytes = SdkBytes.fromByteArray(new byte[] {0, -1, (byte) id});
        item.put("version", fromN(String.valueOf(version)));
        item.put("group", fromS("g" + version % 7));
        item.put("price", fromN("12345678901234567890123456789012345.500"));
        item.put(
                "nested",
                fromM(
                        Map.of(
                                "list",
                                fromL(
                                        List.of(
                                                fromBool(true),
                                                fromNul(true),
                                                fromB(bytes),
                                                fromS(""))))));
        item.put("strings", fromSs(List.of("b", "a")));
        item.put("numbers", fromNs(List.of("2.50", "1e3")));
        item.put("binaries", fromBs(List.of(bytes)));
        return item;
    }

    void put(DynamoDbClient side, Map<String, AttributeValue> item) {
        side.putItem(put -> put.tableName(table).item(item));
    }

    void delete(DynamoDbClient side, int id) {
        side.deleteItem(delete -> delete.tableName(table).key(key(id)));
    }

    /// The items that do not expire, in a form that does not depend on the code under test.
    Set<Object> contents(DynamoDbClient side) {
        return side
                .scanPaginator(scan -> scan.tableName(table).consistentRead(true).limit(100))
                .items()
                .stream()
                .filter(item -> !item.containsKey("expires"))
                .map(item -> canonical(fromM(item)))
                .collect(Collectors.toSet());
    }

    private static Object canonical(AttributeValue value) {
        return switch (value.type()) {
            case N -> new BigDecimal(value.n()).stripTrailingZeros();
            case NS ->
                    value.ns().stream()
                            .map(number -> canonical(fromN(number)))
                            .collect(Collectors.toSet());
            case SS -> Set.copyOf(value.ss());
            case L -> value.l().stream().map(MigrationFixture::canonical).toList();
            case M ->
                    value.m().entrySet().stream()
                            .collect(
                                    Collectors.toMap(
                                            Map.Entry::getKey,
                                            entry -> canonical(entry.getValue())));
            default -> value;
        };
    }

    void assertEqual() {
        Set<Object> expected = contents(source);
        Set<Object> actual = contents(destination);
        assertThat(expected)
                .isNotEmpty()
                .filteredOn(item -> !actual.contains(item))
                .as("only in the source")
                .isEmpty();
        assertThat(actual)
                .filteredOn(item -> !expected.contains(item))
                .as("only in Kvasir")
                .isEmpty();
    }

    private List<String> arguments(String command) {
        List<String> arguments = new ArrayList<>(List.of(("migrate " + command).split(" ")));
        arguments.addAll(
                List.of(
                        table,
                        "--state=" + state,
                        "--endpoint=" + kvasir.grpcEndpoint(),
                        "--source-endpoint=" + proxy.uri(),
                        "--source-region=us-east-1",
                        "--settle=" + settleSeconds,
                        "--quiet=" + quietSeconds,
                        "--segments=4"));
        return arguments;
    }

    /// Runs a command in this process, and returns its output.
    String migrate(int status, String command) {
        var output = new ByteArrayOutputStream();
        var stream = new PrintStream(output, true, StandardCharsets.UTF_8);
        int actual =
                Kvasir.run(Screen.plain(stream, stream), arguments(command).toArray(String[]::new));
        String text = output.toString(StandardCharsets.UTF_8);
        assertThat(actual).as("%s%n%s", command, text).isEqualTo(status);
        return text;
    }

    /// Runs `migrate run` in this process until the copy is complete, and returns its output.
    String copy() throws IOException {
        var run = new FutureTask<>(() -> migrate(0, "run --enable-stream"));
        Thread.ofVirtual().start(run);
        Path own = state.resolve(table);
        await().atMost(TIMEOUT)
                .until(() ->
                        run.isDone() || new StateDirectory(own).get("phase").equals("FOLLOWING"));
        Files.writeString(own.resolve("stop"), "");
        return assertDoesNotThrow(() -> run.get());
    }

    Running start(String command) throws IOException {
        List<String> options =
                new ArrayList<>(
                        List.of(
                                "-XX:TieredStopAtLevel=1",
                                "-XX:+UseSerialGC",
                                "-Dpicocli.disable.closures=true",
                                "-Dio.netty.transport.noNative=true",
                                "-Xmx128m",
                                "--enable-native-access=ALL-UNNAMED",
                                "--sun-misc-unsafe-memory-access=allow",
                                "-XX:+UseCompactObjectHeaders"));
        SDK_PROPERTIES.forEach((name, value) -> options.add("-D" + name + "=" + value));
        List<String> line = new ArrayList<>(Build.present().toolCommand(options));
        line.add(Build.MAIN_CLASS);
        line.addAll(arguments(command));
        Path log = Files.createTempFile(directory, "migrate", ".log");
        var builder =
                new ProcessBuilder(line).redirectErrorStream(true).redirectOutput(log.toFile());
        builder.environment().put("AWS_EC2_METADATA_DISABLED", "true");
        processes.add(builder.start());
        return new Running(processes.getLast(), log);
    }

    /// Kills a command while its next request of an operation is in flight.
    void killAt(String operation, Running command) {
        killAt(operation, 0, command);
    }

    void killAt(String operation, int passing, Running command) {
        kill(command, action -> proxy.beforeLater(operation, passing, action));
    }

    /// Ignores the operation until a request of an earlier one has arrived.
    void killAfter(String earlier, String operation, Running command) {
        kill(command, kill -> proxy.beforeNext(earlier, () -> proxy.beforeNext(operation, kill)));
    }

    private static void kill(Running command, Consumer<Runnable> trigger) {
        AtomicBoolean killed = new AtomicBoolean();
        trigger.accept(() -> {
            killed.set(true);
            command.kill();
        });
        command.awaitWhileAlive(killed::get);
        command.awaitExit(128 + 9);
    }

    @Override
    public void close() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
        source.close();
        destination.close();
        proxy.close();
    }
}
