package io.kvasir.sdk;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.hash.Hashing;
import io.grpc.Deadline;
import io.kvasir.archive.store.Archive;
import io.kvasir.archive.store.Archives;
import io.kvasir.archive.store.DirectoryObjectStore;
import io.kvasir.archive.store.ObjectStore;
import io.kvasir.jobs.Job;
import io.kvasir.jobs.JobRunner;
import io.kvasir.jobs.Jobs;
import io.kvasir.jobs.MemoryJobStore;
import io.kvasir.jobs.transfer.ImportRights;
import io.kvasir.jobs.transfer.Transfers;
import io.kvasir.launcher.RunningCluster;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.internal.v1.BulkOwner;
import io.kvasir.proto.internal.v1.ImportRequest;
import io.kvasir.proto.internal.v1.ImportState;
import io.kvasir.proto.v1.ClusterGrpc;
import io.kvasir.proto.v1.DescribeClusterRequest;
import io.kvasir.routing.Caller;
import io.kvasir.routing.RoutingConfig;
import io.kvasir.routing.RoutingCore;
import io.kvasir.routing.events.RoutingEvents;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.core.SdkPlugin;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.ExportDescription;
import software.amazon.awssdk.services.dynamodb.model.ExportTableToPointInTimeRequest;
import software.amazon.awssdk.services.dynamodb.model.FilterSpecification;
import software.amazon.awssdk.services.dynamodb.model.ImportConflictException;
import software.amazon.awssdk.services.dynamodb.model.ImportNotFoundException;
import software.amazon.awssdk.services.dynamodb.model.ImportTableDescription;
import software.amazon.awssdk.services.dynamodb.model.ImportTableRequest;
import software.amazon.awssdk.services.dynamodb.model.InvalidExportTimeException;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;
import software.amazon.awssdk.services.dynamodb.model.PointInTimeRecoveryUnavailableException;
import software.amazon.awssdk.services.dynamodb.model.ResourceInUseException;

/// Tests of exports and imports through the AWS SDK.
@ExtendWith(Cluster.class)
class TransferIT {
    private static final Duration WAIT = Duration.ofMinutes(2);
    private static final ObjectMapper JSON = new ObjectMapper();

    private final DynamoDbClient client;
    private final RunningCluster cluster;
    private final ObjectStore bucket;

    TransferIT(DynamoDbClient client, RunningCluster cluster) {
        this.client = client;
        this.cluster = cluster;
        this.bucket = new DirectoryObjectStore(cluster.archive());
    }

    @Test
    void exportsCanBeImportedAndContinuedIncrementally() throws Exception {
        bucket.put("seed.csv", "id,v\n1,a\n2,b\n".getBytes(UTF_8));
        String arn = imported(request("Exported", "seed", "CSV")).tableArn();
        var full =
                ExportTableToPointInTimeRequest.builder()
                        .tableArn(arn)
                        .s3Bucket("local")
                        .s3Prefix("out")
                        .build();
        client.putItem(put ->
                put.tableName("Exported")
                        .item(
                                Map.of(
                                        "id",
                                        AttributeValue.fromN("3"),
                                        "text\n",
                                        AttributeValue.fromS("\"😀\r\n"),
                                        "set",
                                        AttributeValue.fromNs(List.of("1." + "2".repeat(37))),
                                        "bytes",
                                        AttributeValue.fromB(
                                                SdkBytes.fromUtf8String("x".repeat(300_000))))));
        assertThatThrownBy(() -> exported(full))
                .isInstanceOf(PointInTimeRecoveryUnavailableException.class);
        client.updateContinuousBackups(update ->
                update.tableName("Exported")
                        .pointInTimeRecoverySpecification(
                                recovery -> recovery.pointInTimeRecoveryEnabled(true)));

        ExportDescription first =
                await().atMost(WAIT)
                        .ignoreException(InvalidExportTimeException.class)
                        .until(() -> exported(full), Objects::nonNull);
        assertThat(first.exportManifest())
                .matches("out/AWSDynamoDB/\\d{14}-[0-9a-f]{8}/manifest-summary.json");
        assertThat(records(first)).hasSize(3);
        assertThat(imported(request("Reimported", "out/", "DYNAMODB_JSON")).importStatusAsString())
                .isEqualTo("COMPLETED");
        assertThat(items("Reimported")).containsExactlyInAnyOrderElementsOf(items("Exported"));

        for (String statement :
                List.of(
                        "UPDATE Exported SET v='x' WHERE id=1",
                        "UPDATE Exported SET v='y' WHERE id=1",
                        "DELETE FROM Exported WHERE id=2",
                        "INSERT INTO Exported VALUE {'id':4,'v':'d'}",
                        "INSERT INTO Exported VALUE {'id':5}",
                        "DELETE FROM Exported WHERE id=5")) {
            client.executeStatement(execute -> execute.statement(statement));
        }
        ExportDescription second =
                exported(
                        full.copy(export ->
                                export.exportType("INCREMENTAL_EXPORT")
                                        .incrementalExportSpecification(period ->
                                                period.exportFromTime(first.exportTime()))));
        assertThat(records(second))
                .allMatch(record ->
                        record.at("/Metadata/WriteTimestampMicros/N").asLong()
                                >= first.exportTime().toEpochMilli() * 1000)
                .map(record ->
                        record.at("/Keys/id/N").asText()
                                + ":"
                                + record.at("/OldImage/v/S").asText()
                                + ">"
                                + record.at("/NewImage/v/S").asText())
                .containsExactlyInAnyOrder("1:a>y", "2:b>", "4:>d");
        assertThat(client.listExportsPaginator(list -> list.tableArn(arn).maxResults(1)))
                .map(page -> page.exportSummaries().getFirst().exportArn())
                .containsExactly(second.exportArn(), first.exportArn());
        assertThatThrownBy(() ->
                        exported(full.copy(export -> export.exportTime(Instant.ofEpochSecond(1)))))
                .isInstanceOf(InvalidExportTimeException.class);
        assertThatThrownBy(() -> exported(full.copy(export -> export.s3Bucket("other"))))
                .hasMessageContaining("not a configured archive");
        assertThatThrownBy(() -> exported(full.copy(export -> export.s3Prefix("../out"))))
                .hasMessageContaining("'..'");
        assertThatThrownBy(() -> exported(full.copy(export -> export.s3Prefix("backup-data"))))
                .hasMessageContaining("reserved for backups");
    }

    @Test
    void filteredExportsEqualReadsWithTheSameExpressions() throws Exception {
        bucket.put("filtered/1.csv", "id,v,secret\n1,a,x\n2,a,y\n3,b,z\n".getBytes(UTF_8));
        imported(request("Filtered", "filtered/", "CSV"));
        var full = recoverable("Filtered");
        var byValue =
                FilterSpecification.builder()
                        .filterExpression("v = :v")
                        .projectionExpression("#v")
                        .expressionAttributeNames(Map.of("#v", "v"))
                        .expressionAttributeValues(Map.of(":v", AttributeValue.fromS("a")))
                        .build();

        ExportDescription first =
                exported(full.copy(export -> export.filterSpecification(byValue)));
        assertThat(first.filterSpecification()).isEqualTo(byValue);
        assertThat(records(first))
                .map(JsonNode::toString)
                .containsExactly(
                        "{\"Item\":{\"v\":{\"S\":\"a\"}}}", "{\"Item\":{\"v\":{\"S\":\"a\"}}}");
        var byKey =
                FilterSpecification.builder()
                        .keyConditionExpression("id = :id")
                        .expressionAttributeValues(Map.of(":id", AttributeValue.fromN("3")))
                        .build();
        assertThat(records(exported(full.copy(export -> export.filterSpecification(byKey)))))
                .map(record -> record.at("/Item/secret/S").asText())
                .containsExactly("z");
        assertThat(
                        records(
                                exported(
                                        full.copy(export ->
                                                export.filterSpecification(filter ->
                                                        filter.filterExpression(
                                                                "attribute_exists(absent)"))))))
                .isEmpty();

        for (String statement :
                List.of(
                        "DELETE FROM Filtered WHERE id=1",
                        "UPDATE Filtered SET v='b' WHERE id=2",
                        "UPDATE Filtered SET v='a' WHERE id=3")) {
            client.executeStatement(execute -> execute.statement(statement));
        }
        assertThat(
                        records(
                                exported(
                                        full.copy(export ->
                                                export.filterSpecification(byValue)
                                                        .exportType("INCREMENTAL_EXPORT")
                                                        .incrementalExportSpecification(period ->
                                                                period.exportFromTime(
                                                                        first.exportTime()))))))
                .noneMatch(record -> record.toString().contains("secret"))
                .map(record -> record.at("/Keys/id/N").asText())
                .containsExactlyInAnyOrder("1", "3");

        assertThatThrownBy(() ->
                        exported(
                                full.copy(export ->
                                        export.filterSpecification(
                                                byKey.copy(filter ->
                                                        filter.filterExpression("id > :id"))))))
                .hasMessageContaining("non-primary key attributes");
        assertThatThrownBy(() ->
                        exported(
                                full.copy(export ->
                                        export.filterSpecification(
                                                filter -> filter.filterExpression("")))))
                .hasMessageContaining("can not be empty");
    }

    @Test
    void largeImportAndExportAreDividedWithoutLossOrRepeats() throws Exception {
        Random random = new Random(1);
        for (int object = 0; object < 4; object++) {
            StringBuilder csv = new StringBuilder("id,v\n");
            for (int i = 0; i < 25; i++) {
                byte[] noise = new byte[110_000];
                random.nextBytes(noise);
                csv.append(object * 25 + i)
                        .append(',')
                        .append(Base64.getEncoder().encodeToString(noise))
                        .append('\n');
            }
            bucket.put("large/" + object, csv.toString().getBytes(UTF_8));
        }
        assertThat(imported(request("Large", "large/", "CSV")).importedItemCount()).isEqualTo(100);

        ExportDescription export = exported(recoverable("Large"));
        assertThat(records(export))
                .map(record -> record.at("/Item/id/N").asInt())
                .hasSize(100)
                .doesNotHaveDuplicates();
        assertThat(bucket.list(export.exportManifest().replace("manifest-summary.json", "data/")))
                .hasSize(2);
    }

    /// Enables recovery, and returns the request for a full export once there is a base.
    private ExportTableToPointInTimeRequest recoverable(String table) {
        client.updateContinuousBackups(update ->
                update.tableName(table)
                        .pointInTimeRecoverySpecification(
                                recovery -> recovery.pointInTimeRecoveryEnabled(true)));
        var request =
                ExportTableToPointInTimeRequest.builder()
                        .tableArn(table)
                        .s3Bucket("local")
                        .s3Prefix("of-" + table)
                        .build();
        await().atMost(WAIT)
                .ignoreException(InvalidExportTimeException.class)
                .until(() -> exported(request), Objects::nonNull);
        return request;
    }

    @Test
    void importKeepsValidItemsAndReportsTheOthers() throws IOException {
        bucket.put(
                "mixed/1.csv",
                ("id,v\n1,a\nx,b\n,c\n2," + "x".repeat(500_000) + "\n1,last\n").getBytes(UTF_8));
        ImportTableRequest request =
                request("Mixed", "mixed/", "CSV").copy(mixed -> mixed.clientToken("mixed"));

        ImportTableDescription result = imported(request);

        assertThat(result.failureCode()).isEqualTo("ItemValidationError");
        assertThat(result.failureMessage()).contains("mixed/1.csv, line 3", "line 4", "line 5");
        assertThat(
                        List.of(
                                result.processedItemCount(),
                                result.importedItemCount(),
                                result.errorCount()))
                .containsExactly(5L, 2L, 3L);
        assertThat(result.tableCreationParameters()).isEqualTo(request.tableCreationParameters());
        assertThat(items("Mixed")).map(item -> item.get("v").s()).containsExactly("last");
        assertThat(imported(request)).isEqualTo(result);
        assertThat(client.listImports(list -> list.tableArn(result.tableArn())).importSummaryList())
                .hasSize(1);
        assertThatThrownBy(
                        () -> imported(request.copy(other -> other.inputCompressionType("GZIP"))))
                .isInstanceOf(ImportConflictException.class);
        assertThatThrownBy(() -> imported(request.copy(other -> other.clientToken("other"))))
                .isInstanceOf(ResourceInUseException.class);
        assertThatThrownBy(() ->
                        client.describeImport(describe ->
                                describe.importArn(result.importArn().replace("Mixed", "Other"))))
                .isInstanceOf(ImportNotFoundException.class);
    }

    @Test
    void incompleteExportIsRejectedAndLeavesNoTable() throws IOException {
        bucket.put("partial/data/a.json.gz", new byte[0]);
        bucket.put(
                "partial/manifest-files.json",
                "{\"dataFileS3Key\":\"x/data/b.json.gz\"}".getBytes(UTF_8));

        assertThat(imported(request("Partial", "partial", "DYNAMODB_JSON")).failureMessage())
                .contains("b.json.gz");
        await().atMost(WAIT)
                .untilAsserted(() ->
                        assertThat(client.listTablesPaginator().tableNames())
                                .doesNotContain("Partial"));
    }

    @Test
    void compressedImportSkipsEmptyMarkers() throws IOException {
        bucket.put("marked/_SUCCESS", new byte[0]);
        ImportTableRequest request =
                request("Marked", "marked", "DYNAMODB_JSON")
                        .copy(same -> same.inputCompressionType("GZIP"));

        assertThat(imported(request).failureMessage()).isNull();
    }

    @Test
    void importTakesAtMostOneFinishedExport() throws IOException {
        String first = "several/AWSDynamoDB/01700000000000-0000000a/";
        bucket.put(first + "_started", new byte[0]);
        bucket.put(first + "data/a.json", new byte[0]);
        assertThat(
                        imported(request("Unfinished", first + "data/", "DYNAMODB_JSON"))
                                .failureMessage())
                .contains("is not finished");

        bucket.put("several/AWSDynamoDB/01700000000001-0000000b/data/b.json", new byte[0]);
        assertThat(imported(request("Several", "several", "DYNAMODB_JSON")).failureMessage())
                .contains("several exports");

        assertThat(imported(request("Empty", "nothing", "DYNAMODB_JSON")).failureCode()).isNull();
        assertThat(items("Empty")).isEmpty();
    }

    @Test
    void exportThatCannotReadTheArchiveIsRejectedWithTheReason() throws IOException {
        Path entries =
                Files.createDirectories(cluster.archive().resolve("tables"))
                        .resolve(Hashing.sha256().hashString("Unreadable", UTF_8).toString());
        Files.createSymbolicLink(entries, entries);
        SdkPlugin once =
                all ->
                        all.overrideConfiguration(
                                each -> each.retryStrategy(AwsRetryStrategy.doNotRetry()));
        try {
            assertThatThrownBy(() ->
                            client.exportTableToPointInTime(export ->
                                    export.tableArn("Unreadable")
                                            .s3Bucket("local")
                                            .overrideConfiguration(call -> call.addPlugin(once))))
                    .hasMessageContainingAll("symbolic links", "Status Code: 503");
        } finally {
            Files.delete(entries);
        }
    }

    @Test
    void importResumesWithinAnObject() throws IOException {
        bucket.put("resumed/1", "id\nfirst\n".getBytes(UTF_8));
        bucket.put(
                "resumed/2",
                IntStream.range(0, 5000)
                        .mapToObj("%040d\n"::formatted)
                        .collect(Collectors.joining("", "id\ntoo,long\n", ""))
                        .getBytes(UTF_8));
        BreakingStore store = new BreakingStore(bucket, new ArrayList<>());

        ImportState state =
                runImport("resumed", store, (_, _, _) -> {}).state(ImportState.parser());

        assertThat(List.of(state.getImported(), state.getErrors())).containsExactly(5001L, 1L);
        assertThat(store.opened).containsSubsequence("resumed/2", "resumed/2");
        assertThat(items("resumed")).hasSize(5001);
    }

    @Test
    void importFailsOnlyOnAnObjectThatItsCallerMayNotRead() throws IOException {
        for (String key : List.of("open/a", "closed/a", "closed/pay", "late/pay")) {
            bucket.put(key, "id\n1\n".getBytes(UTF_8));
        }

        assertThat(runImport("open", bucket, withoutPay(0)).status())
                .isEqualTo(Job.Status.SUCCEEDED);
        for (Job denied :
                List.of(
                        runImport("closed", bucket, withoutPay(0)),
                        runImport("late", bucket, withoutPay(1)))) {
            ImportState state = denied.state(ImportState.parser());
            assertThat(state.getFailure()).contains("S3AccessDenied", "/pay");
            assertThat(state.getImported()).isZero();
        }
    }

    /// Rights that lose the objects named `pay` after so many checks.
    private static ImportRights withoutPay(int checks) {
        AtomicInteger allowed = new AtomicInteger(checks);
        return (_, _, key) -> {
            if (key.endsWith("/pay") && allowed.getAndDecrement() <= 0) {
                throw new RequestFailedException(ErrorCode.PERMISSION_DENIED, key);
            }
        };
    }

    /// Imports a directory of CSV files into a table of its name, with a job runner of its own.
    private Job runImport(String name, ObjectStore store, ImportRights rights) {
        ImportRequest.Builder request =
                ImportRequest.newBuilder()
                        .setClientToken(name)
                        .setPrefix(name + "/")
                        .setFormat("CSV");
        request.getTableBuilder()
                .setTable(name)
                .setKeySchema(ClusterCodec.toWire(KeySchema.of("id", KeyType.S)));
        var router = RoutingCore.channel(cluster.endpoint()).build();
        String control =
                ClusterGrpc.newBlockingStub(router)
                        .describeCluster(DescribeClusterRequest.getDefaultInstance())
                        .getControlPlanes(0)
                        .getAddress();
        router.shutdownNow();
        Jobs jobs = new Jobs(new MemoryJobStore(), InstantSource.system());

        try (RoutingCore core =
                        RoutingCore.start(RoutingConfig.of(List.of(control)), RoutingEvents.NONE);
                JobRunner runner = new JobRunner(jobs)) {
            Transfers transfers =
                    new Transfers(
                            core,
                            jobs,
                            Archives.of(new Archive("a", store, Optional.empty())),
                            null,
                            _ -> 1);
            transfers.startImport(
                    request.build(),
                    Optional.of(BulkOwner.getDefaultInstance()),
                    Caller.anonymous("ImportTable", Deadline.after(1, TimeUnit.MINUTES)));
            transfers.register(runner, rights);
            runner.start();
            return await().atMost(WAIT)
                    .until(
                            () -> transfers.imports().newestFirst().getFirst(),
                            job -> job.status() != Job.Status.RUNNING);
        }
    }

    /// A store whose second read fails at the end of the object.
    private record BreakingStore(ObjectStore store, List<String> opened) implements ObjectStore {
        @Override
        public InputStream open(String key) throws IOException {
            opened.add(key);
            InputStream end = InputStream.nullInputStream();
            if (opened.size() == 2) {
                end.close();
            }
            return new SequenceInputStream(store.open(key), end);
        }

        @Override
        public List<Entry> list(String prefix) throws IOException {
            return store.list(prefix);
        }

        @Override
        public void put(String key, byte[] content) {}

        @Override
        public void delete(String key) {}
    }

    private static ImportTableRequest request(String name, String prefix, String format) {
        var type = AttributeDefinition.builder().attributeName("id").attributeType("N").build();
        var key = KeySchemaElement.builder().attributeName("id").keyType("HASH").build();
        return ImportTableRequest.builder()
                .inputFormat(format)
                .s3BucketSource(source -> source.s3Bucket("local").s3KeyPrefix(prefix))
                .tableCreationParameters(table ->
                        table.tableName(name)
                                .billingMode("PAY_PER_REQUEST")
                                .attributeDefinitions(type)
                                .keySchema(key))
                .build();
    }

    private ImportTableDescription imported(ImportTableRequest request) {
        String arn = client.importTable(request).importTableDescription().importArn();
        return await().atMost(WAIT)
                .until(
                        () ->
                                client.describeImport(describe -> describe.importArn(arn))
                                        .importTableDescription(),
                        found -> found.endTime() != null);
    }

    private ExportDescription exported(ExportTableToPointInTimeRequest request) {
        String arn = client.exportTableToPointInTime(request).exportDescription().exportArn();
        return await().atMost(WAIT)
                .until(
                        () ->
                                client.describeExport(describe -> describe.exportArn(arn))
                                        .exportDescription(),
                        found -> found.endTime() != null);
    }

    private List<Map<String, AttributeValue>> items(String table) {
        return client
                .scanPaginator(scan -> scan.tableName(table).consistentRead(true))
                .items()
                .stream()
                .toList();
    }

    /// Reads an export as other tools do, from its summary, and verifies its checksums and counts.
    private List<JsonNode> records(ExportDescription export) throws Exception {
        assertThat(export.failureMessage()).isNull();
        JsonNode summary = manifest(export.exportManifest()).getFirst();
        assertThat(summary.get("s3SseAlgorithm").isNull()).isTrue();
        List<JsonNode> records = new ArrayList<>();
        for (JsonNode file : manifest(summary.get("manifestFilesS3Key").asText())) {
            records.addAll(
                    lines(
                            new GZIPInputStream(
                                    verified(
                                            file.get("dataFileS3Key").asText(),
                                            file.get("md5Checksum").asText()))));
        }
        assertThat(records).hasSize(summary.get("itemCount").asInt());
        return records;
    }

    private List<JsonNode> manifest(String key) throws Exception {
        return lines(
                verified(key, new String(bucket.get(key.replace(".json", ".md5"), 24), UTF_8)));
    }

    private InputStream verified(String key, String md5) throws Exception {
        byte[] content = bucket.get(key, 16 << 20);
        assertThat(MessageDigest.getInstance("MD5").digest(content))
                .asBase64Encoded()
                .isEqualTo(md5);
        return new ByteArrayInputStream(content);
    }

    private static List<JsonNode> lines(InputStream text) throws IOException {
        return JSON.readerFor(JsonNode.class).<JsonNode>readValues(text).readAll();
    }
}
