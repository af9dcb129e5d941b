package io.kvasir.chaos.workload;

import static io.kvasir.chaos.workload.DynamoDbCaller.json;

import io.kvasir.chaos.workload.DynamoDbCaller.Response;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// A client that creates a table, writes to it, protects it, deletes it, and recreates it under the
/// same name. The new table must hold every acknowledged write and nothing from the old one, and a
/// protected table must not be deleted.
final class TableClient implements ClientStep {
    private static final String CHECKER = "tables";
    private static final int ITEMS = 4;
    private static final int ATTEMPTS_MAX = 10;
    private static final long PAUSE_MILLIS = 500;

    private final String prefix;
    private final DynamoDbCaller caller;
    private final Recorder recorder;
    private int names;
    private int incarnations;

    /// Whether a request for the current name had an unknown outcome.
    private boolean isInDoubt;

    TableClient(String prefix, DynamoDbCaller caller, Recorder recorder) {
        this.prefix = prefix;
        this.caller = caller;
        this.recorder = recorder;
        recorder.compared(CHECKER, 0, List.of());
    }

    /// Runs one create-to-delete cycle. After an unknown outcome the name is abandoned, because the
    /// pending request could still affect the next table.
    @Override
    public void run() throws InterruptedException {
        String incarnation = "life-" + ++incarnations;
        boolean ended =
                done("CreateTable", creating())
                        && isWritten(incarnation)
                        && done("UpdateTable", protecting(true))
                        && isProtected()
                        && done("UpdateTable", protecting(false))
                        && done("DeleteTable", "");
        if (!ended || isInDoubt) {
            names++;
            isInDoubt = false;
        }
    }

    private boolean isWritten(String incarnation) throws InterruptedException {
        Set<String> acknowledged = new LinkedHashSet<>();
        for (int i = 0; i < ITEMS; i++) {
            // The first key is reused in every cycle.
            ItemPlace place = new ItemPlace(name(), i == 0 ? "always" : incarnation + "-" + i);
            if (call("PutItem", ",\"Item\":" + json(place.holding(incarnation)))
                    instanceof Response.Done) {
                acknowledged.add(place.key());
            }
        }
        for (int i = 0; i < ATTEMPTS_MAX; i++) {
            if (call("Scan", ",\"ConsistentRead\":true") instanceof Response.Done done) {
                recorder.compared(
                        CHECKER,
                        1,
                        differences(name(), incarnation, acknowledged, done.items("Items")));
                return true;
            }
            Thread.sleep(PAUSE_MILLIS);
        }
        return false;
    }

    /// The differences between a strong scan of the table and its expected contents.
    static List<String> differences(
            String table, String incarnation, Set<String> acknowledged, List<Item> read) {
        List<String> wrong = new ArrayList<>();
        Set<AttributeValue> found = new LinkedHashSet<>();
        for (Item item : read) {
            found.add(item.get(ItemPlace.KEY));
            if (!AttributeValue.of(incarnation).equals(item.get(ItemPlace.VALUE))) {
                wrong.add("%s is in %s of table %s".formatted(item, incarnation, table));
            }
        }
        for (String key : acknowledged) {
            if (!found.contains(AttributeValue.of(key))) {
                wrong.add("%s is missing in %s of table %s".formatted(key, incarnation, table));
            }
        }
        return wrong;
    }

    private boolean isProtected() {
        boolean deleted = call("DeleteTable", "") instanceof Response.Done;
        recorder.compared(
                CHECKER,
                1,
                deleted ? List.of("table " + name() + " was deleted though protected") : List.of());
        return !deleted;
    }

    private String name() {
        return prefix + names;
    }

    static String creating() {
        return """
        ,"BillingMode":"PAY_PER_REQUEST",
        "AttributeDefinitions":[{"AttributeName":"k","AttributeType":"S"}],
        "KeySchema":[{"AttributeName":"k","KeyType":"HASH"}]\
        """;
    }

    private static String protecting(boolean wanted) {
        return ",\"DeletionProtectionEnabled\":" + wanted;
    }

    /// Retries while the request has no effect.
    ///
    /// @return false if the retries are exhausted or the outcome is unknown
    private boolean done(String operation, String more) throws InterruptedException {
        for (int i = 0; i < ATTEMPTS_MAX; i++) {
            switch (call(operation, more)) {
                case Response.Done _ -> {
                    return true;
                }
                case Response.Failed(_, _, boolean unknown) when unknown -> {
                    return false;
                }
                case Response.Failed _ -> Thread.sleep(PAUSE_MILLIS);
            }
        }
        return false;
    }

    /// @param more additional request fields, each preceded by a comma
    private Response call(String operation, String more) {
        long invoked = Recorder.now();
        Response response =
                caller.call(operation, "{\"TableName\":\"" + name() + "\"" + more + "}");
        isInDoubt |= response instanceof Response.Failed failed && failed.unknown();
        recorder.event(
                "dynamodb",
                operation + " of a short-lived table",
                "",
                invoked,
                switch (response) {
                    case Response.Done _ -> Recorder.Ending.DONE;
                    case Response.Failed failed ->
                            failed.unknown() ? Recorder.Ending.UNKNOWN : Recorder.Ending.REJECTED;
                });
        return response;
    }
}
