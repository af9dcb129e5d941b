package io.kvasir.chaos.workload;

import io.kvasir.chaos.workload.DynamoDbCaller.Response;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;

/// A client whose user may access only the key `own`, in a table whose resource policy denies
/// deletes. Faults may fail its requests, but never change what it is allowed to do.
record AccessClient(String table, DynamoDbCaller tenant, RandomGenerator random, Recorder recorder)
        implements ClientStep {
    private static final String CHECKER = "access-control";
    static final Duration PAUSE = Duration.ofMillis(200);
    private static final List<String> OPERATIONS = List.of("GetItem", "PutItem", "DeleteItem");

    /// Creates the table. Called before the first fault.
    void open(DynamoDbCaller admin) {
        recorder.compared(CHECKER, 0, List.of());
        createTable(admin, table);
    }

    /// Creates a table whose resource policy denies `DeleteItem` to everybody.
    static void createTable(DynamoDbCaller admin, String table) {
        String policy =
                """
                {"Version":"2012-10-17","Statement":[{"Effect":"Deny","Principal":"*",\
                "Action":"dynamodb:DeleteItem","Resource":"*"}]}\
                """;
        String request =
                "{\"TableName\":\"%s\",\"ResourcePolicy\":\"%s\"%s}"
                        .formatted(table, policy.replace("\"", "\\\""), TableClient.creating());
        if (admin.call("CreateTable", request) instanceof Response.Failed failed) {
            throw new IllegalStateException("cannot create " + table + ": " + failed);
        }
    }

    @Override
    public void run() throws InterruptedException {
        var _ = request(CHECKER, "own");
    }

    /// Sends a random request, and checks the decision about it.
    ///
    /// @param key the only partition key that the caller may access
    Response request(String checker, String key) throws InterruptedException {
        String operation = OPERATIONS.get(random.nextInt(OPERATIONS.size()));
        ItemPlace place = new ItemPlace(table, random.nextBoolean() ? "own" : "foreign");
        boolean allowed = place.key().equals(key) && !operation.equals("DeleteItem");
        String request =
                "{\"TableName\":\"%s\",\"%s\":%s}"
                        .formatted(
                                table,
                                operation.equals("PutItem") ? "Item" : "Key",
                                DynamoDbCaller.json(place.keyItem()));
        Response response = tenant.call(operation, request);
        boolean denied =
                response instanceof Response.Failed failed
                        && failed.type().equals("AccessDeniedException");
        if (denied || response instanceof Response.Done) {
            recorder.compared(
                    checker,
                    1,
                    allowed == denied
                            ? List.of(operation + " of " + place + " returned " + response)
                            : List.of());
            tenant.changeRouter();
        }
        Thread.sleep(PAUSE);
        return response;
    }
}
