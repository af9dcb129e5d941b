package io.kvasir.chaos.workload;

import static io.kvasir.chaos.workload.DynamoDbCaller.json;

import io.kvasir.chaos.workload.DynamoDbCaller.Response;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.testkit.history.Action;
import io.kvasir.testkit.history.Result;
import io.kvasir.testkit.history.Stamp;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/// A client that sends DynamoDB batch requests for the items that other clients access
/// individually. Each write and read in a batch is checked as a separate operation.
final class DynamoDbBatchClient implements ClientStep {
    private static final int ITEMS_MAX = 6;
    private static final String ACCESS_PATH = "dynamodb";

    private final int number;
    private final DynamoDbCaller caller;
    private final KeyPool keys;
    private final RandomGenerator random;
    private final Recorder recorder;
    private int writes;

    DynamoDbBatchClient(
            int number,
            DynamoDbCaller caller,
            KeyPool keys,
            RandomGenerator random,
            Recorder recorder) {
        this.number = number;
        this.caller = caller;
        this.keys = keys;
        this.random = random;
        this.recorder = recorder;
    }

    @Override
    public void run() {
        boolean reads = random.nextInt(3) == 0;
        Map<KeyPool.Incarnation, Action> actions = new LinkedHashMap<>();
        for (int left = 1 + random.nextInt(ITEMS_MAX); left > 0; left--) {
            KeyPool.Incarnation incarnation = keys.pick(random);
            if (!incarnation.isCounter()) {
                actions.put(
                        incarnation,
                        reads ? new Action.Read(Action.Consistency.STRONG) : writeAction());
            }
        }
        if (!actions.isEmpty()) {
            long invoked = Recorder.now();
            Response response =
                    reads
                            ? call(
                                    "BatchGetItem",
                                    actions,
                                    "{\"ConsistentRead\":true,\"Keys\":[%s]}")
                            : call("BatchWriteItem", actions, "[%s]");
            actions.forEach((incarnation, action) -> ended(incarnation, action, invoked, response));
        }
    }

    private Action writeAction() {
        return random.nextInt(10) == 0
                ? new Action.Delete()
                : new Action.Put("c" + number + "-" + ++writes);
    }

    /// @param ofTable the request template for one table, with a placeholder for the items
    private Response call(
            String operation, Map<KeyPool.Incarnation, Action> actions, String ofTable) {
        Map<String, String> tables = new TreeMap<>();
        actions.forEach((incarnation, action) ->
                tables.merge(
                        incarnation.place().table(),
                        part(incarnation.place(), action),
                        (before, more) -> before + "," + more));
        StringBuilder requests = new StringBuilder();
        tables.forEach((table, parts) ->
                requests.append(requests.isEmpty() ? "" : ",")
                        .append("\"" + table + "\":" + ofTable.formatted(parts)));
        return caller.call(operation, "{\"RequestItems\":{" + requests + "}}");
    }

    private static String part(ItemPlace place, Action action) {
        if (action instanceof Action.Put(String value)) {
            return "{\"PutRequest\":{\"Item\":" + json(place.holding(value)) + "}}";
        }
        String key = json(place.keyItem());
        return action.isRead() ? key : "{\"DeleteRequest\":{\"Key\":" + key + "}}";
    }

    private void ended(
            KeyPool.Incarnation incarnation, Action action, long invoked, Response response) {
        Function<Response.Done, Result> done =
                action.isRead()
                        ? body -> seen(body, incarnation.place())
                        : body -> written(body, incarnation.place());
        Result result = response.result(done);
        ItemPlace place = incarnation.place();
        recorder.operation(
                ACCESS_PATH,
                place.table(),
                number,
                place.table() + "/" + place.key(),
                action,
                invoked,
                result);
        incarnation.learn(action, result);
    }

    /// Items returned as unprocessed for a table may still have been written.
    private static Result written(Response.Done response, ItemPlace place) {
        return response.of("UnprocessedItems").has(place.table())
                ? new Result.Unknown("returned as unprocessed")
                : new Result.Written(Stamp.NONE);
    }

    private static Result seen(Response.Done response, ItemPlace place) {
        return response.of("UnprocessedKeys").has(place.table())
                ? new Result.Rejected("returned as unprocessed")
                : Result.Seen.of(
                        ItemPlace.shown(
                                response.of("Responses").items(place.table()).stream()
                                        .filter(item ->
                                                AttributeValue.of(place.key())
                                                        .equals(item.get(ItemPlace.KEY)))
                                        .findFirst()));
    }
}
