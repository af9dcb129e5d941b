package io.kvasir.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.client.DeleteItem;
import io.kvasir.client.ExecuteStatement;
import io.kvasir.client.Expiry;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.PutItem;
import io.kvasir.client.Query;
import io.kvasir.client.Scan;
import io.kvasir.client.Statement;
import io.kvasir.client.TableIndex;
import io.kvasir.embedded.EphemeralCluster;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Tests of the extension's lifecycle, and of the cluster that it starts.
@ExtendWith(KvasirExtension.class)
class KvasirExtensionIT {
    private static final int ROUNDS = 20;
    private static final Duration LAG = Duration.ofMillis(500);

    private static void create(KvasirClient client, String table) {
        client.createTable(
                table,
                KeySchema.of("id", KeyType.S),
                List.of(TableIndex.global("ByTag", "tag", KeyType.S)));
    }

    private static Item key(String id) {
        return Item.of("id", AttributeValue.of(id));
    }

    private static Item item(String id, String tag) {
        return key(id).with("tag", AttributeValue.of(tag));
    }

    private static Query tagged(String table, String tag) {
        return Query.of(table, "tag", AttributeValue.of(tag)).index("ByTag");
    }

    @BeforeAll
    static void createTable(KvasirClient client) {
        create(client, "Shared");
    }

    @AfterAll
    static void clusterOutlivesTestsAndNestedClasses(KvasirClient client) {
        assertThat(client.listTables()).contains("Shared");
    }

    @Test
    void indexReadsSeeEarlierWritesAndTransactions(KvasirClient client) {
        create(client, "Reads");
        for (int i = 0; i < ROUNDS; i++) {
            String tag = "tag" + i;
            client.put(PutItem.into("Reads", item("a", tag)));
            assertThat(client.query(tagged("Reads", tag)).items()).containsExactly(item("a", tag));
            client.executeTransaction(
                    List.of(
                            Statement.of("DELETE FROM Reads WHERE id = 'a'"),
                            Statement.of("INSERT INTO Reads VALUE {'id': 'b', 'tag': 'new'}")));
            Statement select = Statement.of("SELECT * FROM Reads.ByTag");
            assertThat(client.execute(ExecuteStatement.of(select)).items())
                    .containsExactly(item("b", "new"));
            client.delete(DeleteItem.from("Reads", key("b")));
            assertThat(client.scan(Scan.of("Reads").index("ByTag")).items()).isEmpty();
        }
    }

    @Test
    void dynamoDbIndexReadSeesTheWriteAndIsChargedAsEventual(
            KvasirClient client, EphemeralCluster cluster) throws Exception {
        client.put(PutItem.into("Shared", item("a", "seen")));
        String scan =
                """
                {"TableName": "Shared", "IndexName": "ByTag", "ReturnConsumedCapacity": "TOTAL",
                 "ConsistentRead": %s}
                """;
        assertThat(call(cluster, "Scan", scan.formatted(false)))
                .contains("\"seen\"", "\"CapacityUnits\":0.5");
        assertThat(call(cluster, "Scan", scan.formatted(true))).contains("ValidationException");
    }

    @Test
    void itemCountIsExactAtOnce(KvasirClient client, EphemeralCluster cluster) throws Exception {
        create(client, "Counted");
        // The items fill several pages of a scan.
        AttributeValue text = AttributeValue.of("x".repeat(100_000));
        client.put(PutItem.into("Counted", key("not in the index")));
        for (int i = 1; i <= ROUNDS; i++) {
            client.put(PutItem.into("Counted", item("id" + i, "tag").with("text", text)));

            assertThat(call(cluster, "DescribeTable", "{\"TableName\": \"Counted\"}"))
                    .contains("\"ItemCount\":" + i + ",\"IndexArn")
                    .contains("\"ItemCount\":" + (i + 1) + ",\"TableArn");
        }
    }

    private static String call(EphemeralCluster cluster, String operation, String body)
            throws Exception {
        HttpRequest request =
                HttpRequest.newBuilder(cluster.dynamoDbEndpoint())
                        .header("Content-Type", "application/x-amz-json-1.0")
                        .header("X-Amz-Target", "DynamoDB_20120810." + operation)
                        .header("X-Amz-Date", "20260101T000000Z")
                        .header(
                                "Authorization",
                                "AWS4-HMAC-SHA256 Credential=any/20260101/us-east-1/dynamodb/"
                                        + "aws4_request, SignedHeaders=host, Signature=0")
                        .POST(HttpRequest.BodyPublishers.ofString(body))
                        .build();
        try (HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            return http.send(request, HttpResponse.BodyHandlers.ofString()).body();
        }
    }

    @Test
    void timeToLiveChangeIsCompleteWhenItReturns(EphemeralCluster cluster) {
        try (KvasirClient client =
                KvasirClient.builder()
                        .endpoints(List.of(cluster.grpcEndpoint()))
                        .timeout(Duration.ofMinutes(1))
                        .build()) {
            client.createTable("Expiring", KeySchema.of("id", KeyType.S));
            assertThat(client.updateExpiry("Expiring", Optional.of("until")).status())
                    .isEqualTo(Expiry.Status.ENABLED);
            assertThat(client.updateExpiry("Expiring", Optional.empty()).status())
                    .isEqualTo(Expiry.Status.DISABLED);
        }
    }

    @Test
    void rejectsAnIndexLagOutOfRange() {
        for (Duration lag : List.of(Duration.ofMillis(-1), Duration.ofSeconds(6))) {
            assertThatThrownBy(() -> EphemeralCluster.builder().indexLag(lag))
                    .isInstanceOf(InvalidArgumentException.class);
        }
    }

    @Nested
    class InAnInstanceField {
        @RegisterExtension
        final KvasirExtension lagging =
                new KvasirExtension(EphemeralCluster.builder().indexLag(LAG));

        /// The repetition fails to create the table unless each test has a cluster of its own.
        @RepeatedTest(2)
        void changeReachesTheIndexOnlyAfterTheLag() {
            KvasirClient client = lagging.client();
            create(client, "Late");
            long start = System.nanoTime();
            client.put(PutItem.into("Late", item("a", "x")));
            List<Item> early = client.query(tagged("Late", "x")).items();
            if (System.nanoTime() - start < LAG.toNanos() / 2) {
                assertThat(early).isEmpty();
            }
            assertThat(client.query(tagged("Late", "x").strong()).items()).hasSize(1);
            assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(LAG.dividedBy(2));
        }
    }
}
