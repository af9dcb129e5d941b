package io.kvasir.bench.counts;

import static io.kvasir.bench.counts.Operation.PAGE_ITEMS;
import static io.kvasir.bench.counts.Operation.TRANSACTION_ITEMS;
import static io.kvasir.bench.counts.Tables.key;
import static io.kvasir.bench.counts.Tables.keys;

import io.kvasir.archive.json.JsonFormat;
import io.kvasir.archive.json.JsonItems;
import io.kvasir.bench.store.DynamoDbHttpStore;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.runtime.json.Json;
import io.kvasir.runtime.json.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/// The operations as signed requests to the DynamoDB endpoint, over HTTP/1.1.
record DynamoDbCalls(DynamoDbHttpStore http) implements Calls {
    private record Request(String operation, Json body) {}

    @Override
    public void perform(Operation operation, Tables tables, RandomGenerator random)
            throws IOException {
        String table = tables.plain();
        Function<Item, Json> itemOf = key -> json(tables.item(key, random));
        send(
                switch (operation) {
                    case GET -> new Request("GetItem", keyed(table, key(random)));
                    case GET_STRONG ->
                            new Request(
                                    "GetItem",
                                    keyed(table, key(random)).put("ConsistentRead", true));
                    case PUT -> put(table, itemOf.apply(key(random)));
                    case UPDATE -> update(table, key(random));
                    case PUT_AND_DELETE -> {
                        Item key = Tables.newKey(random);
                        send(put(table, itemOf.apply(key)));
                        yield new Request("DeleteItem", keyed(table, key));
                    }
                    case QUERY -> new Request("Query", query(table, "k", random));
                    case SCAN ->
                            new Request("Scan", of("TableName", table).put("Limit", PAGE_ITEMS));
                    case BATCH_GET -> batchGet(table, random);
                    case BATCH_WRITE -> batchWrite(table, itemOf, random);
                    case TRANSACT_GET ->
                            new Request(
                                    "TransactGetItems",
                                    actions(random, key -> of("Get", keyed(table, key))));
                    case TRANSACT_WRITE -> transaction(table, itemOf, random);
                    case PARTIQL_SELECT -> statement(SELECT.formatted(table), key(random));
                    case PARTIQL_UPDATE -> statement(UPDATE.formatted(table), key(random));
                    case PUT_INDEXED -> put(tables.indexed(), itemOf.apply(key(random)));
                    case QUERY_INDEX ->
                            new Request(
                                    "Query",
                                    query(tables.indexed(), "g", random)
                                            .put("IndexName", Tables.INDEX));
                    case PUT_STREAMED -> put(tables.streamed(), itemOf.apply(key(random)));
                });
    }

    private void send(Request request) throws IOException {
        String error = http.post(request.operation(), request.body().bytes().array()).join();
        if (!error.isEmpty()) {
            throw new IOException(error);
        }
    }

    private static Request put(String table, Json item) {
        return new Request("PutItem", of("TableName", table).put("Item", item));
    }

    private static Request update(String table, Item key) {
        return new Request(
                "UpdateItem",
                keyed(table, key)
                        .put("UpdateExpression", "ADD n :one")
                        .put("ConditionExpression", "attribute_exists(k)")
                        .put(
                                "ExpressionAttributeValues",
                                json(Item.of(":one", AttributeValue.of(1)))));
    }

    private static JsonObject query(String table, String key, RandomGenerator random) {
        return of("TableName", table)
                .put("KeyConditionExpression", key + " = :k")
                .put("ExpressionAttributeValues", json(Item.of(":k", Tables.collection(random))));
    }

    private static Request batchGet(String table, RandomGenerator random) {
        Json keys = Json.array(keys(random, PAGE_ITEMS), DynamoDbCalls::json);
        return new Request("BatchGetItem", of("RequestItems", of(table, of("Keys", keys))));
    }

    private static Request batchWrite(
            String table, Function<Item, Json> itemOf, RandomGenerator random) {
        Json puts =
                Json.array(
                        keys(random, PAGE_ITEMS),
                        key -> of("PutRequest", of("Item", itemOf.apply(key))));
        return new Request("BatchWriteItem", of("RequestItems", of(table, puts)));
    }

    private static Request transaction(
            String table, Function<Item, Json> itemOf, RandomGenerator random) {
        JsonObject puts = actions(random, key -> of("Put", put(table, itemOf.apply(key)).body()));
        return new Request(
                "TransactWriteItems", puts.put("ClientRequestToken", UUID.randomUUID().toString()));
    }

    private static JsonObject actions(RandomGenerator random, Function<Item, Json> action) {
        return of("TransactItems", Json.array(keys(random, TRANSACTION_ITEMS), action));
    }

    private static Request statement(String text, Item key) {
        List<Json> parameters =
                key.attributes().values().stream()
                        .<Json>map(value ->
                                out -> JsonItems.writeValue(out, value, JsonFormat.DYNAMODB))
                        .toList();
        return new Request("ExecuteStatement", of("Statement", text).put("Parameters", parameters));
    }

    private static JsonObject keyed(String table, Item key) {
        return of("TableName", table).put("Key", json(key));
    }

    private static JsonObject of(String name, Object value) {
        return Json.object().put(name, value);
    }

    private static Json json(Item item) {
        return out -> JsonItems.writeItem(out, item, JsonFormat.DYNAMODB);
    }
}
