package io.kvasir.sdk;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.BillingMode;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;
import software.amazon.awssdk.services.dynamodb.model.KeyType;
import software.amazon.awssdk.services.dynamodb.model.ScalarAttributeType;
import software.amazon.awssdk.services.dynamodb.model.TableDescription;
import software.amazon.awssdk.services.dynamodb.model.TableStatus;

/// A factory of per-test tables with the keys `id` and `at`.
final class TestTables {
    private static final AtomicInteger MADE = new AtomicInteger();

    private TestTables() {}

    /// @return the table's name
    static String textAndNumber(DynamoDbClient client) {
        String name = "table-" + MADE.incrementAndGet();
        client.createTable(request ->
                request.tableName(name)
                        .billingMode(BillingMode.PAY_PER_REQUEST)
                        .attributeDefinitions(
                                defined("id", ScalarAttributeType.S),
                                defined("at", ScalarAttributeType.N))
                        .keySchema(key("id", KeyType.HASH), key("at", KeyType.RANGE)));
        client.waiter().waitUntilTableExists(request -> request.tableName(name));
        return name;
    }

    static TableDescription awaitActive(DynamoDbClient client, String name) {
        return await().atMost(Duration.ofMinutes(2))
                .until(
                        () -> client.describeTable(request -> request.tableName(name)).table(),
                        table -> table.tableStatus() == TableStatus.ACTIVE);
    }

    static AttributeDefinition defined(String name, ScalarAttributeType type) {
        return AttributeDefinition.builder().attributeName(name).attributeType(type).build();
    }

    static KeySchemaElement key(String name, KeyType type) {
        return KeySchemaElement.builder().attributeName(name).keyType(type).build();
    }
}
