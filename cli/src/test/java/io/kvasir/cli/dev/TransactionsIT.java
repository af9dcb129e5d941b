package io.kvasir.cli.dev;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.kvasir.cli.Kvasir;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.BatchGet;
import io.kvasir.client.BatchWrite;
import io.kvasir.client.ExecuteStatement;
import io.kvasir.client.Expression;
import io.kvasir.client.GetItem;
import io.kvasir.client.InvalidRequestException;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.PutItem;
import io.kvasir.client.Query;
import io.kvasir.client.ReturnValues;
import io.kvasir.client.Scan;
import io.kvasir.client.Statement;
import io.kvasir.client.StatementPage;
import io.kvasir.client.StatementResult;
import io.kvasir.client.TransactGet;
import io.kvasir.client.TransactWrite;
import io.kvasir.client.TransactionCanceledException;
import io.kvasir.client.UpdateItem;
import io.kvasir.launcher.LocalCluster;
import io.kvasir.launcher.LocalLayout;
import io.kvasir.launcher.RunningCluster;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.routing.execute.call.AttemptTimeouts;
import io.kvasir.runtime.file.DirectoryLock;
import io.kvasir.runtime.port.LoopbackPorts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests of multi-partition transactions and statements through a router, a direct client and the
/// command.
class TransactionsIT {
    private static final String TABLE = "Trial";

    /// The last command's standard error.
    private static final AtomicReference<String> LAST_ERRORS = new AtomicReference<>("");

    @TempDir static Path directory;
    private static RunningCluster running;
    private static String endpoint;

    @BeforeAll
    static void start() throws IOException {
        Path data = directory.resolve("data");
        Files.createDirectories(data);
        LocalCluster cluster =
                LocalCluster.create(
                        data,
                        new LocalLayout(1, 3, 1, 3, 0, 0, 0),
                        new LoopbackPorts(new SplittableRandom()));
        running = RunningCluster.start(cluster, DirectoryLock.take(data));
        cluster.servers().forEach(server -> server.awaitServing(Duration.ofSeconds(60)));
        endpoint = cluster.endpoints().getFirst();
        try (KvasirClient client = client(false)) {
            client.createTable(TABLE, KeySchema.of("id", KeyType.S));
        }
    }

    @AfterAll
    static void stop() throws IOException {
        running.close();
    }

    private static KvasirClient client(boolean direct) {
        KvasirClient.Builder builder =
                KvasirClient.builder().endpoints(List.of(endpoint)).timeout(Duration.ofSeconds(30));
        return direct ? builder.direct().build() : builder.build();
    }

    private static Item key(String id) {
        return Item.of("id", AttributeValue.of(id));
    }

    private static PutItem put(String id, long n) {
        return PutItem.into(TABLE, key(id).with("n", AttributeValue.of(n)));
    }

    @ParameterizedTest
    @CsvSource({"false, 0", "true, 0", "false, 3", "true, 3"})
    void returnsItsValuesUnlessItIsARetry(boolean direct, int largeItems) {
        String run = "returning-" + direct + largeItems;
        try (KvasirClient client = client(direct)) {
            client.put(put(run, 1));
            TransactWrite write =
                    TransactWrite.of()
                            .token(run)
                            .update(
                                    UpdateItem.in(TABLE, key(run))
                                            .add("n", AttributeValue.of(2))
                                            .returning(ReturnValues.UPDATED_NEW))
                            .put(put(run + "new", 1).returning(ReturnValues.ALL_OLD));
            // Items that exceed one log entry take two phases.
            for (int i = 0; i < largeItems; i++) {
                write =
                        write.put(
                                PutItem.into(
                                        TABLE,
                                        key(run + i)
                                                .with(
                                                        "text",
                                                        AttributeValue.of("x".repeat(300_000)))));
            }

            assertThat(client.transactWrite(write).items())
                    .hasSize(2 + largeItems)
                    .startsWith(Optional.of(Item.of("n", AttributeValue.of(3))), Optional.empty());
            assertThat(client.transactWrite(write).items()).isEmpty();
            String delete = "DELETE FROM Trial WHERE id = '" + run + "' RETURNING ALL OLD *";
            assertThat(client.executeTransaction(List.of(Statement.of(delete))).items())
                    .containsExactly(Optional.of(put(run, 3).item()));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void writesAtomically(boolean direct) {
        String run = direct ? "direct-" : "routed-";
        try (KvasirClient client = client(direct)) {
            TransactWrite ten = TransactWrite.of();
            List<GetItem> gets = new ArrayList<>();
            for (int i = 0; i < 10; i++) {
                ten = ten.put(put(run + i, i));
                gets.add(GetItem.from(TABLE, key(run + i)));
            }
            assertThat(client.transactWrite(ten.token(run)).info())
                    .satisfies(info -> {
                        assertThat(info.capacityUnits()).isEqualTo(20);
                        assertThat(info.capacityUnitsByTable())
                                .containsExactly(Map.entry(TABLE, 20.0));
                    });
            client.transactWrite(ten.token(run));
            assertThat(client.transactGet(TransactGet.of(gets)).items())
                    .extracting(item -> item.orElseThrow().get("n"))
                    .containsExactlyElementsOf(
                            java.util.stream.LongStream.range(0, 10)
                                    .mapToObj(AttributeValue::of)
                                    .toList());

            TransactWrite wrong =
                    TransactWrite.of()
                            .update(
                                    UpdateItem.in(TABLE, key(run + "1"))
                                            .add("n", AttributeValue.of(100)))
                            .put(
                                    put(run + "2", 0)
                                            .onlyIfAbsent("id")
                                            .returningItemOnConditionFailure())
                            .check(TABLE, key(run + "none"), Expression.notExists("id"));
            TransactionCanceledException canceled =
                    catchThrowableOfType(
                            TransactionCanceledException.class, () -> client.transactWrite(wrong));
            assertThat(canceled.reasons())
                    .extracting(reason -> reason.code())
                    .containsExactly(
                            Optional.empty(),
                            Optional.of(ErrorCode.CONDITION_FAILED),
                            Optional.empty());
            assertThat(canceled.reasons().get(1).item().orElseThrow().get("n"))
                    .isEqualTo(AttributeValue.of(2));
            assertThat(client.transactGet(TransactGet.of(gets.get(1))).items().getFirst())
                    .hasValueSatisfying(
                            item -> assertThat(item.get("n")).isEqualTo(AttributeValue.of(1)));
        }
    }

    /// Only a read's first attempt prefers the leader. After its timeout any replica may serve it.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void defaultReadsSeeWholeAcknowledgedTransactions(boolean direct) {
        // Tables are spread over the key space, and so over several partitions.
        List<Item> keys = List.of(key("whole-" + direct));
        List<String> tables = IntStream.range(0, 6).mapToObj(i -> "Whole" + i + direct).toList();
        try (KvasirClient client = client(direct)) {
            tables.forEach(table -> client.createTable(table, KeySchema.of("id", KeyType.S)));
            for (long n = 1, checked = 0; checked < 20; n++) {
                TransactWrite all = TransactWrite.of();
                for (String table : tables) {
                    all =
                            all.put(
                                    PutItem.into(
                                            table,
                                            keys.getFirst().with("n", AttributeValue.of(n))));
                }
                client.transactWrite(all);
                long start = System.nanoTime();
                List<Item> found = new ArrayList<>();
                if (checked % 4 == 0) {
                    BatchGet batch = BatchGet.of(List.of());
                    for (String table : tables) {
                        batch = batch.and(table, keys);
                    }
                    client.batchGet(batch).items().values().forEach(found::addAll);
                }
                for (String table : tables) {
                    switch ((int) (checked % 4)) {
                        case 1 ->
                                client.get(GetItem.from(table, keys.getFirst()))
                                        .item()
                                        .ifPresent(found::add);
                        case 2 ->
                                found.addAll(
                                        client.query(
                                                        Query.of(
                                                                table,
                                                                "id",
                                                                keys.getFirst().get("id")))
                                                .items());
                        case 3 -> found.addAll(client.scan(Scan.of(table)).items());
                        default -> {}
                    }
                }
                if (System.nanoTime() - start < AttemptTimeouts.DEFAULT.keys().toNanos()) {
                    assertThat(found)
                            .as("read %s of transaction %s", checked % 4, n)
                            .hasSize(tables.size())
                            .extracting(item -> item.get("n"))
                            .containsOnly(AttributeValue.of(n));
                    checked++;
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void statementsReadAndWrite(boolean direct) {
        String run = direct ? "sd" : "sr";
        AttributeValue id = AttributeValue.of(run);
        try (KvasirClient client = client(direct)) {
            Statement insert = Statement.of("INSERT INTO Trial VALUE {'id': ?, 'n': 1}", id);
            client.execute(ExecuteStatement.of(insert));
            assertThatThrownBy(() -> client.execute(ExecuteStatement.of(insert)))
                    .hasMessageContaining("Duplicate primary key");
            StatementPage updated =
                    client.execute(
                            ExecuteStatement.of(
                                    Statement.of(
                                            "UPDATE Trial SET n = n + 1 WHERE id = ?"
                                                    + " RETURNING ALL NEW *",
                                            id)));
            assertThat(updated.items().getFirst().get("n")).isEqualTo(AttributeValue.of(2));
            List<StatementResult> batch =
                    client.executeBatch(
                            List.of(
                                    Statement.of("DELETE FROM Trial WHERE id = ? AND n = 9", id),
                                    Statement.of(
                                            "INSERT INTO Trial VALUE {'id': ?}",
                                            AttributeValue.of(run + "x"))));
            assertThat(batch.get(0).failure().orElseThrow().code())
                    .isEqualTo(ErrorCode.CONDITION_FAILED);
            assertThat(batch.get(1).failure()).isEmpty();
            client.executeTransaction(
                    List.of(
                            Statement.of("UPDATE Trial SET n = 7 WHERE id = ?", id),
                            Statement.of(
                                    "DELETE FROM Trial WHERE id = ?",
                                    AttributeValue.of(run + "x"))));
            assertThat(
                            client.executeTransaction(
                                            List.of(
                                                    Statement.of(
                                                            "SELECT n FROM Trial WHERE id = ?",
                                                            id)))
                                    .items())
                    .containsExactly(Optional.of(Item.of("n", AttributeValue.of(7))));
            assertThatThrownBy(() -> client.execute(ExecuteStatement.of(Statement.of("SELEC"))))
                    .isInstanceOf(InvalidRequestException.class);
        }
    }

    @Test
    void contendedTransactionsAndWritesApplyExactlyOnce() throws Exception {
        List<String> tables = IntStream.range(0, 4).mapToObj(i -> "Contended" + i).toList();
        List<UpdateItem> adds =
                tables.stream()
                        .map(table ->
                                UpdateItem.in(table, key("hot")).add("n", AttributeValue.of(1)))
                        .toList();
        try (KvasirClient client = client(false);
                var callers = Executors.newVirtualThreadPerTaskExecutor()) {
            tables.forEach(table -> client.createTable(table, KeySchema.of("id", KeyType.S)));
            List<Callable<Integer>> calls = new ArrayList<>();
            for (int i = 0; i < 32; i++) {
                UpdateItem one = adds.get(i % 4);
                TransactWrite both =
                        TransactWrite.of().update(one).update(adds.get((i + 1 + i % 3) % 4));
                calls.add(() -> {
                    client.update(one);
                    try {
                        client.transactWrite(both);
                        return 3;
                    } catch (TransactionCanceledException conflict) {
                        return 1;
                    }
                });
            }
            long added = 0;
            for (var call : callers.invokeAll(calls)) {
                added += call.get();
            }
            var gets = tables.stream().map(table -> GetItem.from(table, key("hot"))).toList();
            long stored = 0;
            for (var item : client.transactGet(TransactGet.of(gets)).items()) {
                stored +=
                        Long.parseLong(
                                ((AttributeValue.NumberValue) item.orElseThrow().get("n"))
                                        .value()
                                        .toString());
            }
            assertThat(stored).isEqualTo(added).isGreaterThan(calls.size());
        }
    }

    @Test
    void paginatesSelects() {
        try (KvasirClient client = client(false)) {
            client.transactWrite(
                    TransactWrite.of()
                            .put(put("p1", 5_001))
                            .put(put("p2", 5_002))
                            .put(put("p3", 5_003)));
            ExecuteStatement select =
                    ExecuteStatement.of(
                                    Statement.of(
                                            "SELECT id FROM Trial WHERE n > ?",
                                            AttributeValue.of(5_000)))
                            .limit(1)
                            .strong();
            List<Item> found = new ArrayList<>();
            StatementPage page = client.execute(select);
            while (true) {
                found.addAll(page.items());
                if (page.next().isEmpty()) {
                    break;
                }
                page = client.execute(select.startingAt(page.next().get()));
            }
            assertThat(found).containsExactlyInAnyOrder(key("p1"), key("p2"), key("p3"));
        }
    }

    @Test
    void commandRunsTransactionsAndStatements() throws IOException {
        Path file = directory.resolve("actions.json");
        Files.writeString(
                file,
                """
                [{"put": {"table": "Trial", "item": {"id": "c1", "n": 1}}},
                 {"update": {"table": "Trial", "key": {"id": "c2"}, "set": "#n = :n",
                             "names": {"#n": "n"}, "values": {":n": 2}}}]
                """);
        assertThat(kvasir(0, "item", "transact", file.toString())).isEmpty();
        Files.writeString(
                file,
                """
                [{"check": {"table": "Trial", "key": {"id": "c1"}, "condition": "n = :n",
                            "values": {":n": 5}}},
                 {"delete": {"table": "Trial", "key": {"id": "c2"}}}]
                """);
        assertThat(kvasir(3, "item", "transact", file.toString())).contains("c1");
        Files.writeString(
                file,
                """
                [{"get": {"table": "Trial", "key": {"id": "c2"}, "projection": "n"}},
                 {"get": {"table": "Trial", "key": {"id": "none"}}}]
                """);
        assertThat(kvasir(0, "item", "transact", file.toString(), "--json"))
                .isEqualTo("{\"n\":2}\nnull\n");
        assertThat(
                        kvasir(
                                0,
                                "sql",
                                "SELECT n FROM Trial WHERE id = ?",
                                "--param",
                                "c1",
                                "--strong",
                                "--json"))
                .contains("{\"items\":[{\"n\":1}],\"count\":1");
    }

    @Test
    void commandUpdatesSetsAndPrintsItemOnConditionFailure() {
        kvasir(0, "item", "put", TABLE, "{\"id\":\"s1\",\"n\":4}");
        kvasir(0, "item", "update", TABLE, "id=s1", "--add", "tags=[\"a\",\"b\",\"c\"]");
        kvasir(0, "item", "update", TABLE, "id=s1", "--delete", "tags={\"SS\":[\"b\"]}");
        String changed =
                kvasir(
                        0,
                        "item",
                        "update",
                        TABLE,
                        "id=s1",
                        "--delete",
                        "tags=[\"c\"]",
                        "--return",
                        "UPDATED_NEW",
                        "--dynamodb-json");
        assertThat(changed).isEqualTo("{\"tags\":{\"SS\":[\"a\"]}}\n");
        assertThat(kvasir(2, "item", "update", TABLE, "id=s1", "--delete", "tags=[\"c\",1]"))
                .isEmpty();

        for (String[] write :
                List.of(
                        new String[] {"item", "put", TABLE, "id=s1"},
                        new String[] {"item", "delete", TABLE, "id=s1"},
                        new String[] {"item", "update", TABLE, "id=s1", "--remove", "n"})) {
            List<String> rejected = new ArrayList<>(List.of(write));
            rejected.addAll(List.of("--if", "n=5", "--json"));
            assertThat(kvasir(3, rejected.toArray(String[]::new))).isEmpty();
            rejected.add("--return-on-failure");
            assertThat(kvasir(3, rejected.toArray(String[]::new))).contains("\"n\":4");
        }
        String statement = "UPDATE Trial SET n = 1 WHERE id = 's1' AND n = 5";
        assertThat(kvasir(3, "sql", statement, "--return-on-failure", "--json"))
                .contains("\"n\":4");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void exactCapacityOfAPutIncludesTheReplacedItem(boolean direct) {
        String id = "replaced-" + direct;
        PutItem large =
                PutItem.into(TABLE, key(id).with("v", AttributeValue.of("x".repeat(3_000))));
        PutItem small = put(id, 1);
        try (KvasirClient client = client(direct)) {
            client.put(large);
            assertThat(client.put(small.exactCapacity()).info().capacityUnits()).isEqualTo(3);
            client.put(large);
            assertThat(client.put(small).info().capacityUnits()).as("does not look").isEqualTo(1);
            client.put(large);
            assertThat(client.put(small.onlyIfExists("id")).info().capacityUnits())
                    .as("looks anyway")
                    .isEqualTo(3);
            client.put(large);
            BatchWrite batch = BatchWrite.EMPTY.put(TABLE, small.item());
            assertThat(client.batchWrite(batch.withExactCapacity()).info().capacityUnits())
                    .isEqualTo(3);
            client.put(large);
            assertThat(client.batchWrite(batch).info().capacityUnits()).isEqualTo(1);
            client.put(large);
            assertThat(client.transactWrite(TransactWrite.of().put(small)).info().capacityUnits())
                    .as("twice, and always exact")
                    .isEqualTo(6);
        }
    }

    @Test
    void commandRunsBatchesAndReportsCapacity() throws IOException {
        Path file = directory.resolve("batch.json");
        Files.writeString(
                file,
                """
                [{"put": {"table": "Trial", "item": {"id": "b1", "n": 1}}},
                 {"put": {"table": "Trial", "item": {"id": "b2", "m": {"x": 2, "y": 3}}}},
                 {"delete": {"table": "Trial", "key": {"id": "b3"}}}]
                """);
        kvasir(0, "item", "batch", file.toString(), "--capacity");
        assertThat(LAST_ERRORS.get()).contains("consumed 3.0 units: Trial 3.0");
        Files.writeString(
                file,
                """
                [{"get": {"table": "Trial", "key": {"id": "b2"}, "projection": "m.y"}},
                 {"get": {"table": "Trial", "key": {"id": "b3"}}}]
                """);
        assertThat(kvasir(0, "item", "batch", file.toString(), "--strong", "--json", "--capacity"))
                .isEqualTo("{\"m\":{\"y\":3}}\n");
        assertThat(LAST_ERRORS.get()).contains("consumed 2.0 units: Trial 2.0");
        assertThat(kvasir(0, "item", "transact", file.toString(), "--json", "--capacity"))
                .contains("null");
        assertThat(LAST_ERRORS.get()).contains("consumed 4.0 units: Trial 4.0");
        Files.writeString(file, "[{\"check\": {\"table\": \"Trial\", \"key\": {\"id\": \"b1\"}}}]");
        kvasir(2, "item", "batch", file.toString());

        kvasir(0, "item", "get", TABLE, "id=b1", "--capacity", "--strong");
        assertThat(LAST_ERRORS.get()).contains("consumed 1.0 units");
        assertThat(
                        kvasir(
                                0,
                                "item",
                                "get",
                                TABLE,
                                "id=b2",
                                "--projection",
                                "m.x",
                                "--json",
                                "--strong"))
                .isEqualTo("{\"m\":{\"x\":2}}\n");
        kvasir(0, "item", "scan", TABLE, "--capacity", "--strong", "--count");
        assertThat(LAST_ERRORS.get()).contains("consumed ");
    }

    @Test
    void commandRunsSeveralStatements() {
        kvasir(
                0,
                "sql",
                "--transaction",
                "INSERT INTO Trial VALUE {'id': ?, 'n': ?}",
                "INSERT INTO Trial VALUE {'id': 'q?2', 'n': ?}",
                "--param",
                "q1",
                "--param",
                "1",
                "--param",
                "2");
        assertThat(
                        kvasir(
                                0,
                                "sql",
                                "--batch",
                                "--strong",
                                "--json",
                                "SELECT n FROM Trial WHERE id = 'q1'",
                                "SELECT n FROM Trial WHERE id = 'q?2'"))
                .isEqualTo("{\"n\":1}\n{\"n\":2}\n");
        assertThat(
                        kvasir(
                                1,
                                "sql",
                                "--batch",
                                "--json",
                                "UPDATE Trial SET n = 3 WHERE id = 'q1'",
                                "UPDATE Trial SET n = 3 WHERE id = 'none'"))
                .isEqualTo("null\n");
        assertThat(LAST_ERRORS.get()).contains("The conditional request failed");
        kvasir(2, "sql", "SELECT * FROM Trial", "SELECT * FROM Trial");
    }

    @Test
    void commandReportsAWriteAsDoneAndAMissingItemAsMissing() {
        String insert = "INSERT INTO Trial VALUE {'id': 'done'}";
        String update = "UPDATE Trial SET n = 1 WHERE id = 'done'";
        for (String[] write :
                List.of(
                        new String[] {"sql", insert},
                        new String[] {"sql", "--batch", update},
                        new String[] {"sql", "--transaction", update})) {
            assertThat(kvasir(0, write)).isEmpty();
            assertThat(LAST_ERRORS.get()).isEqualTo("done\n");
        }
        String select = "/* a read */ SELECT * FROM Trial WHERE id = 'none'";
        kvasir(0, "sql", select);
        assertThat(LAST_ERRORS.get()).startsWith("0 items");
        assertThat(kvasir(0, "sql", "--batch", select)).isEqualTo("no item\n");
        assertThat(kvasir(0, "sql", "--transaction", select)).isEqualTo("no item\n");
    }

    @Test
    void commandFindsNoPlaceholdersInComments() {
        String first = "INSERT INTO Trial VALUE {'id': ?} -- why?";
        String second = "/* it's */ INSERT INTO Trial VALUE {'id': ?}";
        String last = "INSERT INTO Trial VALUE {'id': ?}";
        kvasir(0, "sql", "--batch", "--param=k1", "--param=k2", "--param=k3", first, second, last);
    }

    private static String kvasir(int status, String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--endpoint", endpoint));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int ended =
                Kvasir.run(
                        Screen.plain(
                                new PrintStream(out, true, StandardCharsets.UTF_8),
                                new PrintStream(err, true, StandardCharsets.UTF_8)),
                        all.toArray(String[]::new));
        assertThat(ended).as(err.toString(StandardCharsets.UTF_8)).isEqualTo(status);
        LAST_ERRORS.set(err.toString(StandardCharsets.UTF_8));
        return out.toString(StandardCharsets.UTF_8);
    }
}
