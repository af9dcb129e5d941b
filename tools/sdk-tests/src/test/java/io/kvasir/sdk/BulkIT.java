package io.kvasir.sdk;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.kvasir.archive.store.Archive;
import io.kvasir.archive.store.DirectoryObjectStore;
import io.kvasir.archive.store.ObjectStore;
import io.kvasir.archive.text.RecordCondition;
import io.kvasir.cli.Kvasir;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.BatchWrite;
import io.kvasir.client.BulkDelete;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.PutItem;
import io.kvasir.client.Scan;
import io.kvasir.client.TableIndex;
import io.kvasir.launcher.RunningCluster;
import io.kvasir.launcher.ServerProcess;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.runtime.port.LoopbackPorts;
import io.kvasir.testkit.S3Server;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.BulkOperationDescription;
import software.amazon.awssdk.services.dynamodb.model.BulkOperationSummary;
import software.amazon.awssdk.services.dynamodb.model.IdempotentParameterMismatchException;
import software.amazon.awssdk.services.dynamodb.model.ResourceNotFoundException;
import software.amazon.awssdk.services.dynamodb.model.StartBulkPutItemsRequest;

/// Tests of bulk puts through the AWS SDK, and of bulk updates and deletes through the command and
/// the Java client.
@ExtendWith(Cluster.class)
class BulkIT {
    private static final Duration WAIT = Duration.ofMinutes(2);
    private static final KeySchema KEYS = KeySchema.of("id", KeyType.S, "n", KeyType.N);

    private final RunningCluster cluster;
    @AutoClose private final KvasirClient client;

    BulkIT(RunningCluster cluster) {
        this.cluster = cluster;
        this.client = KvasirClient.connect(cluster.endpoint());
    }

    @Test
    void putLoadsALiveTableFromSeaweedFs(@TempDir Path directory) throws IOException {
        assumeTrue(S3Server.program().isPresent(), "SeaweedFS is not installed");
        Path keys =
                Files.writeString(
                        directory.resolve("credentials"),
                        "[default]\naws_access_key_id = test\naws_secret_access_key = test-secret\n");
        try (S3Server s3 = S3Server.start(directory, new LoopbackPorts(new SecureRandom())::next)) {
            String location =
                    "s3://bucket?endpoint=http://127.0.0.1:" + s3.port() + "&credentials=" + keys;
            try (RunningCluster own =
                            RunningCluster.startNew(
                                    Files.createDirectory(directory.resolve("cluster")),
                                    server -> {
                                        if (server.role() == ServerProcess.Role.ROUTER) {
                                            server.change("archives", "local=" + location);
                                        }
                                    });
                    ObjectStore bucket = Archive.parse("local", location).store();
                    KvasirClient items = KvasirClient.connect(own.endpoint());
                    DynamoDbClient sdk = Cluster.connect(own.dynamoDb())) {
                items.createTable(
                        "Loaded", KEYS, List.of(TableIndex.global("by-n", "n", KeyType.N)));
                items.put(
                        PutItem.into("Loaded", item("a", 7).with("v", AttributeValue.of("kept"))));
                await().atMost(WAIT)
                        .ignoreExceptions()
                        .untilAsserted(() -> bucket.put("Loaded/1", records(300)));
                bucket.put("Loaded/2", "{\"Item\":{}}".getBytes(UTF_8));

                checkLoaded(ended(sdk, start(sdk, request("Loaded"))), bucket);
                assertThat(items.pages(Scan.of("Loaded").index("by-n").strong()).items())
                        .hasSize(300);
            }
        }
    }

    private static void checkLoaded(BulkOperationDescription ended, ObjectStore bucket)
            throws IOException {
        assertThat(ended.bulkOperationStatusAsString()).isEqualTo("COMPLETED_WITH_ERRORS");
        assertThat(List.of(ended.processedItemCount(), ended.failedItemCount()))
                .containsExactly(301L, 1L);
        assertThat(ended.processedInputBytes()).isPositive().isEqualTo(ended.totalInputBytes());
        assertThat(ended.outputS3Configuration())
                .isEqualTo(request("Loaded").outputS3Configuration());
        assertThat(
                        ended.bulkOperationUsage()
                                .getFirst()
                                .globalSecondaryIndexes()
                                .get("by-n")
                                .bulkPutBytes())
                .isEqualTo(299 * 1024);
        String root =
                "reports/AWSDynamoDB/BulkOperation/123456789012:"
                        + ended.bulkOperationArn().replaceFirst(".*/", "");
        assertThat(bucket.get(root + "/manifest-files.json", 1000))
                .asString(UTF_8)
                .containsPattern("\\[0,299]],\"etag\":\"[0-9a-f]{32}\"");
        try (InputStream report =
                new GZIPInputStream(
                        bucket.open(
                                root
                                        + "-0/output/condition-check-failures/output-00000.json.gz"))) {
            assertThat(new ObjectMapper().readTree(report).at("/oldImage/Item/v/S").asText())
                    .isEqualTo("kept");
        }
    }

    @Test
    void putsAreIdempotentListedAndCancelled(DynamoDbClient sdk) throws IOException {
        client.createTable("BulkCancelled", KEYS);
        new DirectoryObjectStore(cluster.archive()).put("BulkCancelled/1", records(100_000));
        var request =
                request("BulkCancelled")
                        .copy(put -> put.clientToken("once").maxWriteRequestUnits(1024L));
        String arn = start(sdk, request);
        assertThat(start(sdk, request)).isEqualTo(arn);
        assertThatThrownBy(() -> start(sdk, request.copy(put -> put.maxWriteRequestUnits(2048L))))
                .isInstanceOf(IdempotentParameterMismatchException.class);
        assertThatThrownBy(() -> start(sdk, request("BulkMissing")))
                .isInstanceOf(ResourceNotFoundException.class);
        await().atMost(WAIT).until(() -> count("BulkCancelled") > 0);

        assertThat(
                        sdk.cancelBulkOperation(cancel -> cancel.bulkOperationArn(arn))
                                .bulkOperationStatusAsString())
                .isEqualTo("CANCELLING");

        BulkOperationDescription ended = ended(sdk, arn);
        assertThat(ended.failureCode()).isEqualTo("RequestCancelled");
        assertThat(count("BulkCancelled"))
                .isEqualTo(ended.processedItemCount())
                .isEqualTo(client.bulk().list().getFirst().getChangedItems());
        String empty =
                start(sdk, request("BulkMissing").copy(put -> put.tableName("BulkCancelled")));
        assertThat(ended(sdk, empty).failureMessage()).contains("no input object");
        assertThat(
                        sdk.listBulkOperationsPaginator(list -> list.maxResults(1)).stream()
                                .flatMap(page -> page.bulkOperationsSummaryList().stream()))
                .map(BulkOperationSummary::bulkOperationArn)
                .containsExactly(empty, arn);
    }

    @Test
    void commandDeletesEachKindOfSelection() {
        fill("BulkDeleted");
        for (String wrong : List.of("", "a --all-items", "a --filter=", "--all-items --lt 5")) {
            assertThat(kvasir("delete BulkDeleted " + wrong)).startsWith("2 ");
        }
        assertThat(kvasir("delete BulkDeleted a --dry-run")).startsWith("0 would delete 50 ");
        assertThat(kvasir("delete BulkDeleted a --between 10 19")).startsWith("0 deleted 10 ");
        assertThat(kvasir("delete BulkDeleted --filter n<:n --value :n=15"))
                .startsWith("0 deleted 25 ");
        assertThat(kvasir("delete BulkDeleted b")).startsWith("0 deleted 35 ");
        assertThat(count("BulkDeleted")).isEqualTo(30);
        assertThat(kvasir("delete BulkDeleted --all-items --json")).contains("\"changedItems\":30");
        assertThat(count("BulkDeleted")).isZero();
        assertThat(kvasir("list")).containsPattern("dry run +BulkDeleted +COMPLETED");
    }

    @Test
    void commandUpdatesEachItemOnceAlsoThroughTheIndexThatItChanges() {
        client.createTable(
                "BulkUpdated",
                KEYS,
                List.of(TableIndex.global("ranks", "id", KeyType.S).andSortKey("pos", KeyType.N)));
        put("BulkUpdated");

        assertThat(kvasir("update BulkUpdated --all-items")).startsWith("2 ");
        assertThat(update("SET pos = n", "--filter attribute_not_exists(pos) --dry-run"))
                .startsWith("0 would update 100 ");
        assertThat(update("SET pos = n", "--filter attribute_not_exists(pos)"))
                .startsWith("0 updated 100 ");
        assertThat(update("ADD pos :n", "a --index ranks --ge 10 --value :n=100"))
                .startsWith("0 updated 40 ");
        assertThat(update("SET pos = pos + absent", "b --lt 3 --json"))
                .startsWith("1 ")
                .contains("\"failedItems\":3", "does not exist in the item");

        assertThat(client.pages(Scan.of("BulkUpdated").strong()).items())
                .containsExactlyInAnyOrderElementsOf(
                        IntStream.range(0, 100)
                                .mapToObj(i ->
                                        item(i < 50 ? "a" : "b", i % 50)
                                                .with(
                                                        "pos",
                                                        AttributeValue.of(
                                                                i >= 10 && i < 50
                                                                        ? i + 100
                                                                        : i % 50)))
                                .toList());
        assertThat(kvasir("delete BulkUpdated --index ranks --filter pos>:p --value :p=99"))
                .startsWith("0 deleted 40 ");
        assertThat(kvasir("list")).containsPattern("update +BulkUpdated +COMPLETED");
    }

    private String update(String expression, String arguments) {
        return kvasir("update BulkUpdated " + arguments, "--update", expression);
    }

    @Test
    void deleteEndsWithItsTable() {
        fill("BulkReplaced");
        String id =
                client.bulk().delete(BulkDelete.allItems("BulkReplaced").maxWriteUnits(1)).getId();
        await().atMost(WAIT).until(() -> client.bulk().describe(id).getChangedItems() > 0);
        client.deleteTable("BulkReplaced");
        fill("BulkReplaced");

        assertThatThrownBy(() -> client.bulk().await(id)).hasMessageContaining("was deleted");
        assertThat(count("BulkReplaced")).isEqualTo(100);
    }

    private void fill(String table) {
        client.createTable(table, KEYS);
        put(table);
    }

    private void put(String table) {
        var puts =
                IntStream.range(0, 100)
                        .mapToObj(i -> new BatchWrite.Put(table, item(i < 50 ? "a" : "b", i % 50)))
                        .toList();
        assertThat(client.batchWrite(BatchWrite.of(puts)).unprocessed()).isEmpty();
    }

    private long count(String table) {
        return client.pages(Scan.of(table).strong()).items().count();
    }

    /// Returns the exit status and the output.
    private String kvasir(String arguments, String... more) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Screen screen =
                Screen.plain(
                        new PrintStream(out, true, UTF_8),
                        new PrintStream(OutputStream.nullOutputStream(), true, UTF_8));
        int status =
                Kvasir.run(
                        screen,
                        Stream.of(
                                        ("bulk " + arguments + " --endpoint " + cluster.endpoint())
                                                .split(" +"),
                                        more)
                                .flatMap(Stream::of)
                                .toArray(String[]::new));
        return status + " " + out.toString(UTF_8);
    }

    private static Item item(String id, int n) {
        return Item.of("id", AttributeValue.of(id)).with("n", AttributeValue.of(n));
    }

    private static byte[] records(int count) {
        RecordCondition isNew =
                new RecordCondition("attribute_not_exists(#k)", Map.of("#k", "id"), Map.of());
        return IntStream.range(0, count)
                .mapToObj(i -> isNew.written(item("a", i)))
                .collect(Collectors.joining("\n"))
                .getBytes(UTF_8);
    }

    private static StartBulkPutItemsRequest request(String table) {
        return StartBulkPutItemsRequest.builder()
                .tableName(table)
                .inputS3Configuration(in ->
                        in.s3Bucket("local").s3KeyPrefix(table + "/").inputFormat("DYNAMODB_JSON"))
                .outputS3Configuration(out ->
                        out.s3Bucket("local")
                                .s3KeyPrefix("reports")
                                .outputTypeWithStrings("ERROR", "CONDITION_CHECK_FAILURE"))
                .build();
    }

    private static String start(DynamoDbClient sdk, StartBulkPutItemsRequest request) {
        return sdk.startBulkPutItems(request).bulkOperationDescription().bulkOperationArn();
    }

    private static BulkOperationDescription ended(DynamoDbClient sdk, String arn) {
        return await().atMost(WAIT)
                .until(
                        () ->
                                sdk.describeBulkOperation(
                                                describe -> describe.bulkOperationArn(arn))
                                        .bulkOperationDescription(),
                        each -> each.endTime() != null);
    }
}
