package io.kvasir.chaos.workload;

import static io.kvasir.chaos.workload.DynamoDbCaller.json;

import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.testkit.history.Action;
import io.kvasir.testkit.history.Expectation;
import io.kvasir.testkit.history.Result;
import io.kvasir.testkit.history.Stamp;
import java.util.Optional;
import java.util.random.RandomGenerator;

/// An access path through the routers' DynamoDB endpoint, using single-item operations and their
/// PartiQL equivalents. Responses carry neither versions nor staleness, so all reads are strong.
final class DynamoDbPath implements AccessPath {
    private final DynamoDbCaller caller;
    private final RandomGenerator random;

    /// @param random the calling client's generator
    DynamoDbPath(DynamoDbCaller caller, RandomGenerator random) {
        this.caller = caller;
        this.random = random;
    }

    @Override
    public String name() {
        return "dynamodb";
    }

    @Override
    public boolean takes(Action action) {
        return action.isStrong();
    }

    @Override
    public boolean takesTokens() {
        return false;
    }

    @Override
    public Result perform(
            ItemPlace place, Action action, ClientSession session, Optional<String> token) {
        String statement = random.nextBoolean() ? statement(place, action) : "";
        DynamoDbCaller.Response response =
                statement.isEmpty()
                        ? request(place, action)
                        : caller.call(
                                "ExecuteStatement",
                                "{\"Statement\":\"%s\",\"ConsistentRead\":%s}"
                                        .formatted(
                                                statement.replace("\"", "\\\""), action.isRead()));
        return response.result(done ->
                switch (action) {
                    case Action.Read _ ->
                            Result.Seen.of(
                                    ItemPlace.shown(
                                            done.item("Item")
                                                    .or(() ->
                                                            done.items("Items").stream()
                                                                    .findFirst())));
                    case Action.Add _ ->
                            new Result.Added(
                                    ItemPlace.counted(done.item("Attributes").orElseThrow()),
                                    Stamp.NONE);
                    case Action.Put _, Action.PutIf _, Action.Delete _, Action.DeleteIf _ ->
                            new Result.Written(Stamp.NONE);
                });
    }

    private DynamoDbCaller.Response request(ItemPlace place, Action action) {
        return switch (action) {
            case Action.Read _ ->
                    call("GetItem", place, "Key", place.keyItem(), "\"ConsistentRead\":true");
            case Action.Put(String value) ->
                    call("PutItem", place, "Item", place.holding(value), "");
            case Action.PutIf(Expectation expected, String value) ->
                    call("PutItem", place, "Item", place.holding(value), condition(expected));
            case Action.Delete _ -> call("DeleteItem", place, "Key", place.keyItem(), "");
            case Action.DeleteIf(Expectation expected) ->
                    call("DeleteItem", place, "Key", place.keyItem(), condition(expected));
            case Action.Add(long delta) ->
                    call(
                            "UpdateItem",
                            place,
                            "Key",
                            place.keyItem(),
                            "\"ReturnValues\":\"ALL_NEW\",\"UpdateExpression\":\"ADD n :d\","
                                    + values(":d", AttributeValue.of(delta)));
        };
    }

    /// @param more additional request fields; may be empty
    private DynamoDbCaller.Response call(
            String operation, ItemPlace place, String name, Item item, String more) {
        return caller.call(
                operation,
                "{\"TableName\":\"%s\",\"%s\":%s%s}"
                        .formatted(
                                place.table(), name, json(item), more.isEmpty() ? "" : "," + more));
    }

    private static String condition(Expectation expected) {
        return switch (expected) {
            case Expectation.Absent _ -> "\"ConditionExpression\":\"attribute_not_exists(k)\"";
            case Expectation.Present _ -> "\"ConditionExpression\":\"attribute_exists(k)\"";
            case Expectation.Value(String value) ->
                    "\"ConditionExpression\":\"v = :v\"," + values(":v", AttributeValue.of(value));
            case Expectation.Version _ ->
                    throw new IllegalArgumentException("version conditions are not supported");
        };
    }

    private static String values(String name, AttributeValue value) {
        return "\"ExpressionAttributeValues\":" + json(Item.of(name, value));
    }

    /// The equivalent PartiQL statement; empty if there is none.
    private static String statement(ItemPlace place, Action action) {
        String table = "\"" + place.table() + "\"";
        String key = place.key();
        return switch (action) {
            case Action.Read _ -> "SELECT * FROM %s WHERE k = '%s'".formatted(table, key);
            case Action.PutIf(Expectation.Absent _, String value) ->
                    "INSERT INTO %s VALUE {'k': '%s', 'v': '%s'}".formatted(table, key, value);
            case Action.PutIf(Expectation.Value(String present), String value) ->
                    "UPDATE %s SET v = '%s' WHERE k = '%s' AND v = '%s'"
                            .formatted(table, value, key, present);
            case Action.Delete _ -> "DELETE FROM %s WHERE k = '%s'".formatted(table, key);
            // A statement's condition is met where there is no item.
            case Action.DeleteIf _, Action.Put _, Action.PutIf _, Action.Add _ -> "";
        };
    }

    /// The `DynamoDbCaller` is not owned by this path.
    @Override
    public void close() {}
}
