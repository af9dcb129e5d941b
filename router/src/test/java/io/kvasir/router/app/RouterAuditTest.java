package io.kvasir.router.app;

import static io.kvasir.router.app.SecuredRouter.SECRET;
import static io.kvasir.router.app.SecuredRouter.WAIT;
import static io.kvasir.router.app.SecuredRouterTest.call;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.hash.Hashing;
import io.kvasir.model.Bytes;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.table.ItemKeys;
import io.kvasir.proto.internal.v1.StorageError;
import io.kvasir.proto.internal.v1.WriteResponse;
import io.kvasir.proto.internal.v1.WriteResult;
import io.kvasir.testkit.cluster.FakeCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

@Timeout(180)
class RouterAuditTest {
    private static final String EVERYTHING = "{'Effect':'Allow','Action':'*','Resource':'*'}";

    private static SecuredRouter router;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        router = new SecuredRouter(directory, FakeCluster.TABLE, Map.of("ann", EVERYTHING));
        // The keys `good` and `poor` are in different partitions, and writes to the latter fail.
        router.cluster.split(Collections.max(List.of(key("good"), key("poor"))), 2);
        router.controlPlane.send(router.cluster.update(2));
        WriteResponse rejection =
                WriteResponse.newBuilder()
                        .addResults(
                                WriteResult.newBuilder()
                                        .setError(
                                                StorageError.newBuilder()
                                                        .setCode(
                                                                ErrorCode.ITEM_TOO_LARGE.number())))
                        .build();
        router.cluster
                .node(1)
                .onWrite(request -> request.toString().contains("poor") ? rejection : null);
        await().atMost(WAIT)
                .until(() -> call(router.as("root"), "WatchMap", "").contains("version: 2"));
    }

    @AfterAll
    static void stop() {
        router.close();
    }

    @Test
    void showsWhatAnAdministrativeCallChangesButNoKeys() throws IOException {
        call(router.as("root"), "UpdateTable", "@T deletion_protection:false table_class:1");
        call(router.as("root"), "UpdateRecovery", "@T");
        call(router.as("root"), "SplitPartition", "partition:7 at:'private'");
        call(router.as("root"), "RestoreItems", "@T keys{attributes{key:'pk' value{s:'private'}}}");

        router.awaitAudit(
                "dynamodb:UpdateTable", "\"deletion_protection\":false", "\"table_class\":\"");
        router.awaitAudit("UpdateContinuousBackups", ":false");
        router.awaitAudit("SplitPartition", "\"request\":{\"partition\":7}");
        router.awaitAudit("RestoreTableToPointInTime", "\"apply\":false");
        assertThat(router.audit()).doesNotContain("private");
    }

    @Test
    void recordsWhoWatchesKeyPrefixes() {
        call(router.as("root"), "DescribeLoad", "@T by:BY_KEY_PREFIX duration_ms:100");

        router.awaitAudit("\"audit\":\"read\"", "root", "kvasir:GetDiagnostics", "done");
        router.awaitAudit("\"audit\":\"read\"", "root", "kvasir:ListHotKeys", "table/things");
    }

    @Test
    void namesARevokedKeyAndItsOwnerButNoOtherText() throws IOException {
        router.writeUsers(Map.of("bob", EVERYTHING), SECRET);
        await().atMost(WAIT)
                .until(() -> call(router.as("ann"), "DescribeCluster", "").startsWith("UNAUTH"));
        call(router.as("misplaced-secret"), "DescribeCluster", "");
        call(router.as("KVAK0123456789ABCDEF"), "DescribeCluster", "");
        try (DynamoDbClient client = router.sdk("https", "ann", SECRET)) {
            assertThatThrownBy(client::listTables).hasMessageContaining("invalid");
        }

        String key = "\"user\":\"ann\",\"accessKeyId\":\"ann\"";
        router.awaitAudit(key, "grpc", "UNAUTHENTICATED");
        router.awaitAudit(key, "UnrecognizedClientException");
        router.awaitAudit("KVAK0123456789ABCDEF");
        assertThat(router.audit()).doesNotContain("misplaced", SECRET);
    }

    @Test
    void givesEachStatementOfABatchItsOutcome() {
        String delete = "statements{text:\"DELETE FROM %s WHERE pk='%s' AND sk=1\"}";
        call(
                router.as("root"),
                "BatchExecuteStatement",
                delete.formatted("things", "good")
                        + delete.formatted("things", "poor")
                        + delete.formatted("absent", "good"));

        router.awaitAudit("PartiQLDelete", "\"done\"," + hashes("good"));
        router.awaitAudit("PartiQLDelete", "\"ITEM_TOO_LARGE\"," + hashes("poor"));
        router.awaitAudit("PartiQLDelete", "table/absent", "TABLE_NOT_FOUND");
    }

    @Test
    void givesEachWriteOfABatchItsOutcome() {
        String put =
                "writes{@T put{attributes{key:'pk' value{s:'%s'}} attributes{key:'sk' value{n:'1'}}}}";
        call(router.as("root"), "BatchWriteItem", put.formatted("good") + put.formatted("poor"));

        router.awaitAudit("BatchWriteItem", "\"done\"," + hashes("good"));
        router.awaitAudit("BatchWriteItem", "\"ITEM_TOO_LARGE\"," + hashes("poor"));
    }

    private static Bytes key(String key) {
        return ItemKeys.ofItem(
                FakeCluster.TABLE,
                Item.of("pk", AttributeValue.of(key)).with("sk", AttributeValue.of(1)));
    }

    private static String hashes(String key) {
        return "\"keyHashes\":[\"%.16s\"]"
                .formatted(Hashing.sha256().hashString(key, StandardCharsets.UTF_8));
    }
}
