package io.kvasir.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.enhanced.dynamodb.DynamoDbEnhancedClient;
import software.amazon.awssdk.enhanced.dynamodb.DynamoDbTable;
import software.amazon.awssdk.enhanced.dynamodb.Key;
import software.amazon.awssdk.enhanced.dynamodb.TableSchema;
import software.amazon.awssdk.enhanced.dynamodb.model.EnhancedLocalSecondaryIndex;
import software.amazon.awssdk.enhanced.dynamodb.model.QueryConditional;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.CreateGlobalSecondaryIndexAction;
import software.amazon.awssdk.services.dynamodb.model.DynamoDbException;
import software.amazon.awssdk.services.dynamodb.model.GlobalSecondaryIndexDescription;
import software.amazon.awssdk.services.dynamodb.model.GlobalSecondaryIndexUpdate;
import software.amazon.awssdk.services.dynamodb.model.IndexStatus;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;
import software.amazon.awssdk.services.dynamodb.model.KeyType;
import software.amazon.awssdk.services.dynamodb.model.LocalSecondaryIndexDescription;
import software.amazon.awssdk.services.dynamodb.model.Projection;
import software.amazon.awssdk.services.dynamodb.model.ProjectionType;
import software.amazon.awssdk.services.dynamodb.model.ScalarAttributeType;
import software.amazon.awssdk.services.dynamodb.model.TableDescription;

@ExtendWith(Cluster.class)
class SecondaryIndexIT {
    private static final Duration WAIT = Duration.ofSeconds(60);

    private final DynamoDbClient client;

    SecondaryIndexIT(DynamoDbClient client) {
        this.client = client;
    }

    @Test
    void queriesBeansByIndex() {
        DynamoDbTable<Visit> visits =
                DynamoDbEnhancedClient.builder()
                        .dynamoDbClient(client)
                        .build()
                        .table("visits", TableSchema.fromBean(Visit.class));
        visits.createTable(table ->
                table.globalSecondaryIndices(index ->
                                index.indexName("by-city")
                                        .projection(all -> all.projectionType(ProjectionType.ALL)))
                        .localSecondaryIndices(
                                EnhancedLocalSecondaryIndex.create(
                                        "by-length",
                                        Projection.builder()
                                                .projectionType(ProjectionType.KEYS_ONLY)
                                                .build())));
        client.waiter().waitUntilTableExists(request -> request.tableName("visits"));
        visits.putItem(Visit.of("nina", "2030-01-01", "Paris", 3));
        visits.putItem(Visit.of("nina", "2030-02-01", "Rome", 1));
        visits.putItem(Visit.of("miles", "2030-01-05", "Paris", 2));
        visits.putItem(Visit.of("miles", "2030-01-06", null, 2));

        assertThat(days(visits, "by-length", "nina")).containsExactly("2030-02-01", "2030-01-01");
        await().atMost(WAIT)
                .untilAsserted(() ->
                        assertThat(days(visits, "by-city", "Paris"))
                                .containsExactly("2030-01-01", "2030-01-05"));
        visits.deleteItem(Visit.of("nina", "2030-01-01", null, 0));
        visits.putItem(Visit.of("miles", "2030-01-05", "Oslo", 2));
        await().atMost(WAIT).until(() -> days(visits, "by-city", "Paris").isEmpty());
        assertThat(days(visits, "by-length", "nina")).containsExactly("2030-02-01");
        await().atMost(WAIT)
                .untilAsserted(() -> {
                    TableDescription reported = visits.describeTable().table();
                    LocalSecondaryIndexDescription byLength =
                            reported.localSecondaryIndexes().getFirst();
                    assertThat(byLength.itemCount()).isEqualTo(3);
                    assertThat(byLength.indexSizeBytes())
                            .isBetween(1L, reported.tableSizeBytes() - 1);
                });
    }

    private static List<String> days(DynamoDbTable<Visit> visits, String index, String value) {
        Key key = Key.builder().partitionValue(value).build();
        // The DynamoDB API reads only a local index strongly.
        boolean isLocal = index.equals("by-length");
        return visits
                .index(index)
                .query(request ->
                        request.queryConditional(QueryConditional.keyEqualTo(key))
                                .consistentRead(isLocal))
                .stream()
                .flatMap(page -> page.items().stream())
                .map(Visit::getDay)
                .toList();
    }

    @Test
    void backfillsAddedIndexAndPagesThroughEqualKeys() {
        String table = TestTables.textAndNumber(client);
        for (int i = 0; i < 50; i++) {
            put(table, i, AttributeValue.fromS("c" + i % 2));
        }
        put(table, 99, AttributeValue.fromN("7"));
        client.updateTable(request ->
                request.tableName(table)
                        .attributeDefinitions(
                                AttributeDefinition.builder()
                                        .attributeName("colour")
                                        .attributeType(ScalarAttributeType.S)
                                        .build())
                        .globalSecondaryIndexUpdates(
                                GlobalSecondaryIndexUpdate.builder()
                                        .create(
                                                CreateGlobalSecondaryIndexAction.builder()
                                                        .indexName("by-colour")
                                                        .keySchema(
                                                                KeySchemaElement.builder()
                                                                        .attributeName("colour")
                                                                        .keyType(KeyType.HASH)
                                                                        .build())
                                                        .projection(keys ->
                                                                keys.projectionType(
                                                                        ProjectionType.KEYS_ONLY))
                                                        .build())
                                        .build()));
        await().atMost(WAIT)
                .until(() -> indexes(table).getFirst().indexStatus() == IndexStatus.ACTIVE);

        await().atMost(WAIT)
                .untilAsserted(() ->
                        assertThat(pagedByColour(table))
                                .hasSize(25)
                                .doesNotHaveDuplicates()
                                .allMatch(at -> at % 2 == 1));
        await().atMost(WAIT).until(() -> indexes(table).getFirst().itemCount() == 50);
        // Each entry holds the two key attributes with their names, and the colour.
        assertThat(indexes(table).getFirst().indexSizeBytes()).isBetween(50 * 15L, 50 * 20L);
        assertThatThrownBy(() -> put(table, 100, AttributeValue.fromN("7")))
                .isInstanceOf(DynamoDbException.class)
                .hasMessageContaining("Type mismatch for Index Key colour Expected: S Actual: N");

        client.updateTable(request ->
                request.tableName(table)
                        .globalSecondaryIndexUpdates(
                                GlobalSecondaryIndexUpdate.builder()
                                        .delete(index -> index.indexName("by-colour"))
                                        .build()));
        await().atMost(WAIT).until(() -> indexes(table).isEmpty());
        put(table, 100, AttributeValue.fromN("7"));
    }

    private List<Integer> pagedByColour(String table) {
        List<Integer> found = new ArrayList<>();
        client.queryPaginator(request ->
                        request.tableName(table)
                                .indexName("by-colour")
                                .limit(7)
                                .keyConditionExpression("colour = :c")
                                .expressionAttributeValues(
                                        Map.of(":c", AttributeValue.fromS("c1"))))
                .items()
                .forEach(item -> found.add(Integer.parseInt(item.get("at").n())));
        return found;
    }

    private List<GlobalSecondaryIndexDescription> indexes(String table) {
        return client.describeTable(request -> request.tableName(table))
                .table()
                .globalSecondaryIndexes();
    }

    private void put(String table, int at, AttributeValue colour) {
        client.putItem(request ->
                request.tableName(table)
                        .item(
                                Map.of(
                                        "id", AttributeValue.fromS("i" + at % 5),
                                        "at", AttributeValue.fromN(Integer.toString(at)),
                                        "colour", colour)));
    }
}
