package io.kvasir.chaos.workload;

import static io.kvasir.chaos.workload.DynamoDbCaller.json;

import io.kvasir.chaos.workload.DynamoDbCaller.Response;
import io.kvasir.testkit.history.ListTransaction;
import io.kvasir.testkit.history.ListTransaction.Ending;
import io.kvasir.testkit.history.ListTransaction.Step.Append;
import io.kvasir.testkit.history.ListTransaction.Step.ReadList;
import java.util.List;
import java.util.random.RandomGenerator;

/// A client that reads and writes the transaction workload's lists with single requests to the
/// DynamoDB endpoint. Each request is checked as a one-step transaction.
final class DynamoDbListClient implements ClientStep {
    private static final String ACCESS_PATH = "dynamodb";

    private final int number;
    private final DynamoDbCaller caller;
    private final ListKeys keys;
    private final RandomGenerator random;
    private final Recorder recorder;

    DynamoDbListClient(
            int number,
            DynamoDbCaller caller,
            ListKeys keys,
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
        ItemPlace place = keys.pick(random);
        if (random.nextInt(3) == 0) {
            read(place);
        } else {
            append(place);
        }
    }

    private void read(ItemPlace place) {
        long invoked = Recorder.now();
        Response response =
                caller.call(
                        "GetItem",
                        "{\"TableName\":\"%s\",\"Key\":%s,\"ConsistentRead\":true}"
                                .formatted(place.table(), json(place.keyItem())));
        if (response instanceof Response.Done done) {
            List<Long> values = done.item("Item").map(TransactionClient::values).orElse(List.of());
            record(invoked, new ReadList(TransactionClient.name(place), values), Ending.COMMITTED);
        } else {
            recorder.event(
                    ACCESS_PATH,
                    "single list read",
                    place.table(),
                    invoked,
                    Recorder.Ending.REJECTED);
        }
    }

    private void append(ItemPlace place) {
        long value = recorder.nextId();
        keys.appended(place);
        long invoked = Recorder.now();
        Response response =
                caller.call(
                        "UpdateItem",
                        """
                        {"TableName":"%s","Key":%s,
                         "UpdateExpression":"SET l = list_append(if_not_exists(l, :none), :more)",
                         "ExpressionAttributeValues":{":none":{"L":[]},":more":{"L":[{"N":"%d"}]}}}
                        """
                                .formatted(place.table(), json(place.keyItem()), value));
        record(
                invoked,
                new Append(TransactionClient.name(place), value),
                switch (response) {
                    case Response.Done _ -> Ending.COMMITTED;
                    case Response.Failed failed ->
                            failed.unknown() ? Ending.UNKNOWN : Ending.ABORTED;
                });
    }

    private void record(long invoked, ListTransaction.Step step, Ending ending) {
        recorder.transaction(
                ACCESS_PATH,
                "",
                step instanceof Append ? "single list append" : "single list read",
                new ListTransaction(
                        recorder.nextId(), number, List.of(step), invoked, Recorder.now(), ending));
    }
}
