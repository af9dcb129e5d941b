package io.kvasir.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.BillingMode;
import software.amazon.awssdk.services.dynamodb.model.Capacity;
import software.amazon.awssdk.services.dynamodb.model.ConsumedCapacity;
import software.amazon.awssdk.services.dynamodb.model.GlobalSecondaryIndex;
import software.amazon.awssdk.services.dynamodb.model.ItemCollectionMetrics;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;
import software.amazon.awssdk.services.dynamodb.model.KeyType;
import software.amazon.awssdk.services.dynamodb.model.LocalSecondaryIndex;
import software.amazon.awssdk.services.dynamodb.model.Projection;
import software.amazon.awssdk.services.dynamodb.model.ProjectionType;
import software.amazon.awssdk.services.dynamodb.model.ReturnConsumedCapacity;
import software.amazon.awssdk.services.dynamodb.model.ReturnItemCollectionMetrics;
import software.amazon.awssdk.services.dynamodb.model.ScalarAttributeType;
import software.amazon.awssdk.services.dynamodb.model.TransactWriteItem;
import software.amazon.awssdk.services.dynamodb.model.WriteRequest;

/// Tests of the consumed capacity and item collection metrics of writes to indexed tables.
@ExtendWith(Cluster.class)
class IndexCapacityIT {
    private static final String TABLE = "costly";

    private final DynamoDbClient client;

    IndexCapacityIT(DynamoDbClient client) {
        this.client = client;
    }

    @BeforeAll
    static void create(DynamoDbClient client) {
        client.createTable(table ->
                table.tableName(TABLE)
                        .billingMode(BillingMode.PAY_PER_REQUEST)
                        .attributeDefinitions(
                                List.of("id", "at", "g", "l").stream()
                                        .map(name ->
                                                AttributeDefinition.builder()
                                                        .attributeName(name)
                                                        .attributeType(ScalarAttributeType.S)
                                                        .build())
                                        .toList())
                        .keySchema(key("id", KeyType.HASH), key("at", KeyType.RANGE))
                        .globalSecondaryIndexes(
                                GlobalSecondaryIndex.builder()
                                        .indexName("global")
                                        .keySchema(key("g", KeyType.HASH))
                                        .projection(projection(ProjectionType.ALL))
                                        .build())
                        .localSecondaryIndexes(
                                LocalSecondaryIndex.builder()
                                        .indexName("local")
                                        .keySchema(key("id", KeyType.HASH), key("l", KeyType.RANGE))
                                        .projection(projection(ProjectionType.KEYS_ONLY))
                                        .build()));
        client.waiter().waitUntilTableExists(request -> request.tableName(TABLE));
    }

    private static Projection projection(ProjectionType type) {
        return Projection.builder().projectionType(type).build();
    }

    private static KeySchemaElement key(String name, KeyType type) {
        return KeySchemaElement.builder().attributeName(name).keyType(type).build();
    }

    private static Map<String, AttributeValue> keyOf(String id) {
        return Map.of("id", AttributeValue.fromS(id), "at", AttributeValue.fromS("1"));
    }

    private static Map<String, AttributeValue> item(String id) {
        return Map.of(
                "id", AttributeValue.fromS(id),
                "at", AttributeValue.fromS("1"),
                "g", AttributeValue.fromS("g"),
                "l", AttributeValue.fromS("l"));
    }

    private static void assertUnits(
            ConsumedCapacity reported, double table, double global, double local) {
        assertThat(reported.capacityUnits()).isEqualTo(table + global + local);
        assertThat(reported.table().capacityUnits()).isEqualTo(table);
        assertThat(units(reported.globalSecondaryIndexes(), "global")).isEqualTo(global);
        assertThat(units(reported.localSecondaryIndexes(), "local")).isEqualTo(local);
    }

    private static double units(Map<String, Capacity> indexes, String name) {
        return indexes.containsKey(name) ? indexes.get(name).capacityUnits() : 0;
    }

    private static void assertCollection(ItemCollectionMetrics reported, String id) {
        assertThat(reported.itemCollectionKey()).isEqualTo(Map.of("id", AttributeValue.fromS(id)));
        assertThat(reported.sizeEstimateRangeGB()).containsExactly(0.0, 1.0);
    }

    @Test
    void singleItemWritesReportCapacityPerIndex() {
        var put =
                client.putItem(request ->
                        request.tableName(TABLE)
                                .item(item("a"))
                                .returnConsumedCapacity(ReturnConsumedCapacity.INDEXES)
                                .returnItemCollectionMetrics(ReturnItemCollectionMetrics.SIZE));
        assertUnits(put.consumedCapacity(), 1, 1, 1);
        assertCollection(put.itemCollectionMetrics(), "a");

        var updated =
                client.updateItem(request ->
                        request.tableName(TABLE)
                                .key(keyOf("a"))
                                .updateExpression("SET g = :g, x = :g")
                                .expressionAttributeValues(Map.of(":g", AttributeValue.fromS("h")))
                                .returnConsumedCapacity(ReturnConsumedCapacity.INDEXES)
                                .returnItemCollectionMetrics(ReturnItemCollectionMetrics.SIZE));
        assertUnits(updated.consumedCapacity(), 1, 2, 0);
        assertCollection(updated.itemCollectionMetrics(), "a");

        var deleted =
                client.deleteItem(request ->
                        request.tableName(TABLE)
                                .key(keyOf("a"))
                                .returnConsumedCapacity(ReturnConsumedCapacity.TOTAL)
                                .returnItemCollectionMetrics(ReturnItemCollectionMetrics.SIZE));
        assertThat(deleted.consumedCapacity().capacityUnits()).isEqualTo(3);
        assertThat(deleted.consumedCapacity().table()).isNull();
        assertCollection(deleted.itemCollectionMetrics(), "a");
    }

    @Test
    void batchesAndTransactionsReportCapacityPerIndex() {
        List<WriteRequest> puts =
                List.of("b", "c").stream()
                        .map(id ->
                                WriteRequest.builder()
                                        .putRequest(put -> put.item(item(id)))
                                        .build())
                        .toList();
        var batch =
                client.batchWriteItem(request ->
                        request.requestItems(Map.of(TABLE, puts))
                                .returnConsumedCapacity(ReturnConsumedCapacity.INDEXES)
                                .returnItemCollectionMetrics(ReturnItemCollectionMetrics.SIZE));
        assertUnits(batch.consumedCapacity().getFirst(), 2, 2, 2);
        assertThat(batch.itemCollectionMetrics().get(TABLE)).hasSize(2);
        assertCollection(batch.itemCollectionMetrics().get(TABLE).getFirst(), "b");

        // If a transaction's response is lost, the retry reports only the cost of finding that it
        // already committed.
        await().atMost(Duration.ofMinutes(1)).untilAsserted(this::assertTransaction);
    }

    private void assertTransaction() {
        List<String> ids = List.of(UUID.randomUUID().toString(), UUID.randomUUID().toString());
        List<TransactWriteItem> puts =
                ids.stream()
                        .map(id ->
                                TransactWriteItem.builder()
                                        .put(put -> put.tableName(TABLE).item(item(id)))
                                        .build())
                        .toList();
        var transaction =
                client.transactWriteItems(request ->
                        request.transactItems(puts)
                                .returnConsumedCapacity(ReturnConsumedCapacity.INDEXES)
                                .returnItemCollectionMetrics(ReturnItemCollectionMetrics.SIZE));
        assertUnits(transaction.consumedCapacity().getFirst(), 4, 2, 2);
        assertThat(transaction.itemCollectionMetrics().get(TABLE))
                .extracting(each -> each.itemCollectionKey().get("id").s())
                .isEqualTo(ids);
    }

    @Test
    void omitsItemCollectionMetricsWithoutLocalIndexes() {
        String plain = TestTables.textAndNumber(client);
        var put =
                client.putItem(request ->
                        request.tableName(plain)
                                .item(
                                        Map.of(
                                                "id", AttributeValue.fromS("a"),
                                                "at", AttributeValue.fromN("1")))
                                .returnItemCollectionMetrics(ReturnItemCollectionMetrics.SIZE));
        assertThat(put.itemCollectionMetrics()).isNull();
    }
}
