package io.kvasir.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.kvasir.cli.Kvasir;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.BatchWrite;
import io.kvasir.client.Expression;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.SearchVectors;
import io.kvasir.client.TableIndex;
import io.kvasir.launcher.RunningCluster;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.vector.DistanceFunction;
import io.kvasir.testkit.reference.ReferenceSearch;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.BillingMode;
import software.amazon.awssdk.services.dynamodb.model.DynamoDbException;
import software.amazon.awssdk.services.dynamodb.model.IndexStatus;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;
import software.amazon.awssdk.services.dynamodb.model.ProjectionType;
import software.amazon.awssdk.services.dynamodb.model.ReturnConsumedCapacity;
import software.amazon.awssdk.services.dynamodb.model.ScalarAttributeType;
import software.amazon.awssdk.services.dynamodb.model.SearchSchemaElement;
import software.amazon.awssdk.services.dynamodb.model.SearchVectorsRequest;
import software.amazon.awssdk.services.dynamodb.model.SearchVectorsResponse;
import software.amazon.awssdk.services.dynamodb.model.VectorIndex;
import software.amazon.awssdk.services.dynamodb.model.VectorIndexDescription;
import software.amazon.awssdk.services.dynamodb.model.VectorIndexUpdate;

/// Tests of vector indexes with AWS's SDK, the Java client and the command.
@ExtendWith(Cluster.class)
@Timeout(300)
class VectorSearchIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final VectorIndex NEAR =
            VectorIndex.builder()
                    .indexName("near")
                    .vectorAttribute(vector -> vector.attributeName("e"))
                    .dimensions(2L)
                    .distanceFunction("EUCLIDEAN")
                    .searchSchema(element("shop", "HASH"), element("price", "INLINE_FILTER"))
                    .projection(keys -> keys.projectionType(ProjectionType.KEYS_ONLY))
                    .build();
    private static final VectorIndex WHOLE =
            VectorIndex.builder()
                    .indexName("whole")
                    .vectorAttribute(vector -> vector.attributeName("e"))
                    .dimensions(2L)
                    .distanceFunction("DOT_PRODUCT")
                    .projection(all -> all.projectionType(ProjectionType.ALL))
                    .build();

    private final DynamoDbClient db;
    private final RunningCluster cluster;

    VectorSearchIT(DynamoDbClient db, RunningCluster cluster) {
        this.db = db;
        this.cluster = cluster;
    }

    private static SearchSchemaElement element(String name, String type) {
        return SearchSchemaElement.builder()
                .attributeName(name)
                .searchSchemaElementType(type)
                .build();
    }

    static AttributeValue vector(String... components) {
        return AttributeValue.fromL(Stream.of(components).map(AttributeValue::fromN).toList());
    }

    private static Map<String, AttributeValue> item(
            String id, String shop, int price, AttributeValue vector) {
        return Map.of(
                "id",
                AttributeValue.fromS(id),
                "shop",
                AttributeValue.fromS(shop),
                "price",
                AttributeValue.fromN("" + price),
                "note",
                AttributeValue.fromS("of " + id),
                "e",
                vector);
    }

    private void create(String table) {
        db.createTable(create ->
                create.tableName(table)
                        .billingMode(BillingMode.PAY_PER_REQUEST)
                        .attributeDefinitions(
                                TestTables.defined("id", ScalarAttributeType.S),
                                TestTables.defined("shop", ScalarAttributeType.S),
                                TestTables.defined("price", ScalarAttributeType.N))
                        .keySchema(
                                KeySchemaElement.builder()
                                        .attributeName("id")
                                        .keyType("HASH")
                                        .build())
                        .vectorIndexes(NEAR, WHOLE));
        TestTables.awaitActive(db, table);
        put(table, item("a", "north", 1, vector("3", "4")));
        put(table, item("b", "north", 2, vector("0.10000000001", "0")));
        put(table, item("c", "south", 3, vector("9", "9")));
        put(table, Map.of("id", AttributeValue.fromS("no-shop"), "e", vector("-1", "-1")));
        put(table, Map.of("id", AttributeValue.fromS("no-vector")));
        awaitIds(() -> whole(table), "c", "a", "b", "no-shop");
        awaitIds(() -> near(table, _ -> {}), "b", "a");
    }

    private void put(String table, Map<String, AttributeValue> item) {
        db.putItem(put -> put.tableName(table).item(item));
    }

    private SearchVectorsResponse near(
            String table, Consumer<SearchVectorsRequest.Builder> change) {
        return db.searchVectors(search ->
                search.tableName(table)
                        .indexName("near")
                        .searchVector(vector("0", "0").l())
                        .topK(10)
                        .searchConditionExpression("shop = :s")
                        .expressionAttributeValues(Map.of(":s", AttributeValue.fromS("north")))
                        .applyMutation(change));
    }

    private SearchVectorsResponse whole(String table) {
        return db.searchVectors(search ->
                search.tableName(table)
                        .indexName("whole")
                        .searchVector(vector("1", "1").l())
                        .topK(10));
    }

    private static void awaitIds(Supplier<SearchVectorsResponse> search, String... ids) {
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(search.get().searchResults())
                                .map(result -> result.item().get("id").s())
                                .containsExactly(ids));
    }

    private static void assertRejected(Runnable call, String message) {
        assertThatThrownBy(call::run)
                .isInstanceOfSatisfying(
                        DynamoDbException.class,
                        e ->
                                assertThat(e.awsErrorDetails().errorCode())
                                        .isEqualTo("ValidationException"))
                .hasMessageContaining(message);
    }

    @Test
    void ranksFiltersAndProjects() {
        String table = "vectors-ranked";
        create(table);

        var described = db.describeTable(describe -> describe.tableName(table)).table();
        assertThat(described.hasGlobalSecondaryIndexes()).isFalse();
        assertThat(described.attributeDefinitions()).hasSize(3);
        assertThat(described.vectorIndexes().getFirst().searchSchema())
                .isEqualTo(NEAR.searchSchema());
        // Each search may reach another replica, which can lag behind the one that was awaited.
        await().atMost(TIMEOUT).untilAsserted(() -> assertProjections(table));
        awaitIds(
                () ->
                        near(
                                table,
                                search ->
                                        search.topK(1)
                                                .searchConditionExpression(
                                                        "shop = :s AND price < :p")
                                                .expressionAttributeValues(
                                                        Map.of(
                                                                ":s",
                                                                AttributeValue.fromS("north"),
                                                                ":p",
                                                                AttributeValue.fromN("2")))),
                "a");

        var consumed =
                db.updateItem(update ->
                                update.tableName(table)
                                        .key(Map.of("id", AttributeValue.fromS("a")))
                                        .updateExpression("SET e = :e")
                                        .expressionAttributeValues(Map.of(":e", vector("0", "0")))
                                        .returnConsumedCapacity(ReturnConsumedCapacity.INDEXES))
                        .consumedCapacity();
        assertThat(consumed.capacityUnits()).isEqualTo(1);
        assertThat(consumed.hasGlobalSecondaryIndexes()).isFalse();
        assertThat(consumed.vectorIndexes().get("near").vectorWriteRequestBytes()).isEqualTo(1024);
        awaitIds(() -> near(table, _ -> {}), "a", "b");
        db.updateItem(update ->
                update.tableName(table)
                        .key(Map.of("id", AttributeValue.fromS("a")))
                        .updateExpression("REMOVE e"));
        awaitIds(() -> near(table, _ -> {}), "b");
    }

    private void assertProjections(String table) {
        assertThat(near(table, _ -> {}).searchResults().getLast().score()).isEqualTo(5);
        assertThat(near(table, _ -> {}).searchResults().getLast().item())
                .containsOnlyKeys("id", "shop", "price");
        assertThat(whole(table).searchResults().getFirst().item())
                .containsOnlyKeys("id", "shop", "price", "note");
        assertThat(
                        near(
                                        table,
                                        search ->
                                                search.projectionExpression(
                                                        "id, note, notes.part[0]"))
                                .searchResults())
                .map(result -> result.item().keySet())
                .containsExactly(Set.of("id"), Set.of("id"));
        assertThat(near(table, search -> search.projectionExpression("note")).searchResults())
                .map(result -> result.item())
                .containsExactly(Map.of(), Map.of());
        var projected =
                near(
                        table,
                        search ->
                                search.topK(1)
                                        .projectionExpression("e")
                                        .returnConsumedCapacity(ReturnConsumedCapacity.TOTAL));
        assertThat(projected.searchResults())
                .map(result -> result.item())
                .containsExactly(Map.of("e", vector("0.1", "0")));
        assertThat(projected.consumedCapacity().vectorSearchRequestBytes()).isEqualTo(1024);
    }

    @Test
    void rejectsInvalidWritesAndReads() {
        String table = "vectors-rejected";
        create(table);

        assertRejected(
                () -> put(table, item("x", "north", 1, vector("1"))),
                "Invalid size for parameter e, Expected: 2, Actual: 1");
        assertRejected(
                () -> put(table, item("x", "north", 1, vector("1", "1E39"))),
                "Invalid type for parameter e[1]");
        assertRejected(
                () ->
                        put(
                                table,
                                Map.of(
                                        "id",
                                        AttributeValue.fromS("x"),
                                        "price",
                                        AttributeValue.fromS("low"))),
                "Type mismatch for Index Key price");
        assertRejected(
                () ->
                        db.updateItem(update ->
                                update.tableName(table)
                                        .key(Map.of("id", AttributeValue.fromS("a")))
                                        .updateExpression("REMOVE e[0]")),
                "Invalid size for parameter e");
        assertRejected(() -> near(table, search -> search.topK(101)), "between 1 and 100");
        assertRejected(
                () -> near(table, search -> search.searchVector(vector("1").l())),
                "dimension 1 does not match vector index dimension 2");
        assertRejected(
                () -> near(table, search -> search.searchVector(vector("1", "1E39").l())),
                "Search vector contains invalid values");
        assertRejected(
                () -> near(table, search -> search.indexName("whole")), "Invalid attribute: shop");
        assertRejected(
                () -> db.scan(scan -> scan.tableName(table).indexName("near")),
                "Scan operation not supported on this index type");
        assertRejected(
                () ->
                        db.executeStatement(select ->
                                select.statement("SELECT * FROM \"" + table + "\".whole")),
                "Scan operation not supported on this index type");
        var longer =
                VectorIndexUpdate.builder()
                        .create(create ->
                                create.indexName("longer")
                                        .vectorAttribute(WHOLE.vectorAttribute())
                                        .dimensions(3L)
                                        .distanceFunction(WHOLE.distanceFunction())
                                        .projection(WHOLE.projection()));
        assertRejected(
                () -> update(table, longer),
                "were invalid: Conflicting attribute definition for 'e'.");
        assertRejected(
                () ->
                        db.updateTable(update ->
                                update.tableName(table)
                                        .billingMode(BillingMode.PROVISIONED)
                                        .provisionedThroughput(units ->
                                                units.readCapacityUnits(5L)
                                                        .writeCapacityUnits(5L))),
                "requires on-demand capacity");
    }

    @Test
    void restoreKeepsTheSelectedIndexesAndBackfillAddsOthers() {
        create("vectors-saved");
        String arn =
                db.createBackup(backup -> backup.tableName("vectors-saved").backupName("saved"))
                        .backupDetails()
                        .backupArn();
        var backup =
                await().atMost(TIMEOUT)
                        .until(
                                () ->
                                        db.describeBackup(describe -> describe.backupArn(arn))
                                                .backupDescription(),
                                each ->
                                        each.backupDetails()
                                                .backupStatusAsString()
                                                .equals("AVAILABLE"));
        assertThat(backup.sourceTableFeatureDetails().vectorIndexes()).hasSize(2);
        String table = "vectors-restored";

        assertRejected(
                () ->
                        db.restoreTableFromBackup(restore ->
                                restore.backupArn(arn)
                                        .targetTableName(table)
                                        .vectorIndexOverride(
                                                NEAR.copy(index -> index.dimensions(3L)))),
                "does not match");
        db.restoreTableFromBackup(restore ->
                restore.backupArn(arn)
                        .targetTableName(table)
                        .vectorIndexOverride(NEAR)
                        .globalSecondaryIndexOverride(List.of()));
        assertThat(TestTables.awaitActive(db, table).vectorIndexes())
                .map(VectorIndexDescription::indexName)
                .containsExactly("near");
        awaitIds(() -> near(table, _ -> {}), "b", "a");

        update(table, VectorIndexUpdate.builder().delete(delete -> delete.indexName("near")));
        put(table, item("too-long", "north", 1, vector("9", "9", "9")));
        update(
                table,
                VectorIndexUpdate.builder()
                        .create(create ->
                                create.indexName("whole")
                                        .vectorAttribute(WHOLE.vectorAttribute())
                                        .dimensions(2L)
                                        .distanceFunction(WHOLE.distanceFunction())
                                        .projection(WHOLE.projection())));
        awaitIds(() -> whole(table), "c", "a", "b", "no-shop");
    }

    private void update(String table, VectorIndexUpdate.Builder change) {
        db.updateTable(update -> update.tableName(table).vectorIndexUpdates(change.build()));
        await().atMost(TIMEOUT)
                .until(() ->
                        db
                                .describeTable(describe -> describe.tableName(table))
                                .table()
                                .vectorIndexes()
                                .stream()
                                .allMatch(index -> index.indexStatus() == IndexStatus.ACTIVE));
    }

    @Test
    void omitsExpiredItems() {
        String table = "vectors-expiring";
        create(table);
        db.updateTimeToLive(update ->
                update.tableName(table)
                        .timeToLiveSpecification(ttl -> ttl.attributeName("ends").enabled(true)));

        db.updateItem(update ->
                update.tableName(table)
                        .key(Map.of("id", AttributeValue.fromS("a")))
                        .updateExpression("SET ends = :t")
                        .expressionAttributeValues(
                                Map.of(
                                        ":t",
                                        AttributeValue.fromN(
                                                "" + (Instant.now().getEpochSecond() - 60)))));

        awaitIds(() -> whole(table), "c", "b", "no-shop");
        awaitIds(() -> near(table, _ -> {}), "b");
    }

    /// The items are so large that each partition needs several slices.
    @Test
    void strongSearchOfSplitIndexEqualsTheReference() {
        String table = "vectors-split";
        Random random = new Random(1);
        TableIndex index =
                TableIndex.vector("near", "e", 7, DistanceFunction.COSINE)
                        .andFilter("n", KeyType.N);
        List<Item> items =
                IntStream.range(0, 200)
                        .mapToObj(i ->
                                Item.of("id", io.kvasir.model.item.AttributeValue.of(i))
                                        .with("n", io.kvasir.model.item.AttributeValue.of(i))
                                        .with(
                                                "text",
                                                io.kvasir.model.item.AttributeValue.of(
                                                        "x".repeat(25_000)))
                                        .with(
                                                "e",
                                                io.kvasir.model.item.AttributeValue.ofVector(
                                                        floats(random))))
                        .toList();
        try (KvasirClient client = KvasirClient.connect(cluster.endpoint())) {
            client.createTable(table, KeySchema.of("id", KeyType.N), List.of(index));
            splitIndex(client, table);
            assertThat(
                            client.batchWrite(
                                            BatchWrite.of(
                                                            items.stream()
                                                                    .<BatchWrite.Write>map(item ->
                                                                            new BatchWrite.Put(
                                                                                    table, item))
                                                                    .toList())
                                                    .timeout(TIMEOUT))
                                    .unprocessed())
                    .isEmpty();

            for (int topK : List.of(100, 1)) {
                float[] query = floats(random);
                var result =
                        client.search(
                                SearchVectors.of(table, "near", query, topK)
                                        .where(
                                                Expression.compared(
                                                        "n",
                                                        ">=",
                                                        io.kvasir.model.item.AttributeValue.of(20)))
                                        .strong()
                                        .timeout(TIMEOUT));

                assertThat(result.scannedCount()).isEqualTo(items.size());
                assertThat(
                                new ReferenceSearch(index.vector().orElseThrow(), query)
                                        .differences(
                                                items.subList(20, 200),
                                                topK,
                                                result.matches().stream()
                                                        .map(match ->
                                                                new ReferenceSearch.Match(
                                                                        match.item(),
                                                                        match.score()))
                                                        .toList()))
                        .isEmpty();
            }
            client.deleteTable(table);
        }
    }

    private static float[] floats(Random random) {
        float[] vector = new float[7];
        for (int i = 0; i < vector.length; i++) {
            vector[i] = random.nextFloat(-1, 1);
        }
        return vector;
    }

    private static void splitIndex(KvasirClient client, String table) {
        int keyspace =
                client.admin().describe().getTablesList().stream()
                        .filter(each -> each.getName().equals(table))
                        .findFirst()
                        .orElseThrow()
                        .getIndexes(0)
                        .getKeyspace();
        var _ =
                new Repartitioner(client, table)
                        .splitAt(GlobalKey.segmentRange(new KeyspaceId(keyspace), 1, 2).start());
    }

    @Test
    void commandCreatesAndSearches() {
        String table = "vectors-command";
        create(table);

        assertThat(
                        run(
                                "index",
                                "create-vector",
                                table,
                                "angle",
                                "--attribute=e",
                                "--dimensions=2",
                                "--distance=cosine",
                                "--filter=price:N",
                                "--show"))
                .contains("angle of");
        await().atMost(TIMEOUT)
                .until(() ->
                        run("table", "describe", table)
                                .contains("vector e[2] cosine filters price:N (global, active)"));
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(
                                        run(
                                                "item",
                                                "search",
                                                table,
                                                "angle",
                                                "[1,0]",
                                                "--top=1",
                                                "--condition=price > :p",
                                                "--value=:p=1",
                                                "--attributes=id",
                                                "--strong",
                                                "--json"))
                                .contains(
                                        "{\"matches\":[{\"score\":0.0,\"item\":{\"id\":\"b\"}}],\"scannedCount\":4"));
        assertThat(run("item", "search", table, "angle", "[1,0]", "--strong"))
                .contains("4 items of 4 read");
        assertThat(run("item", "search", table, "angle", "one")).contains("must be a JSON list");
        assertThat(run("item", "query", table, "a", "--index=angle")).contains("is a vector index");
    }

    @Test
    void csvImportGivesFilterColumnsTheirTypes(@TempDir Path directory) throws IOException {
        String table = "vectors-imported";
        create(table);
        Path file = directory.resolve("items.csv");
        Files.writeString(file, "id,shop,price,e::JSON\nd,north,4,\"[0,0]\"\n");

        String output = run("import", table, file.toString());

        assertThat(
                        db.getItem(get ->
                                        get.tableName(table)
                                                .key(Map.of("id", AttributeValue.fromS("d")))
                                                .consistentRead(true))
                                .item())
                .as(output)
                .containsEntry("price", AttributeValue.fromN("4"));
        awaitIds(() -> near(table, _ -> {}), "d", "b", "a");
    }

    private String run(String... arguments) {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        PrintStream print = new PrintStream(output, true, StandardCharsets.UTF_8);
        var _ =
                Kvasir.run(
                        Screen.plain(print, print),
                        Stream.concat(
                                        Stream.of(arguments),
                                        Stream.of("--endpoint=" + cluster.endpoint()))
                                .toArray(String[]::new));
        return output.toString(StandardCharsets.UTF_8);
    }
}
