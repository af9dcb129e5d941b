package io.kvasir.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromN;

import io.kvasir.client.KvasirClient;
import io.kvasir.client.TableIndex;
import io.kvasir.embedded.EphemeralCluster;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.model.CreateVectorIndexAction;

/// The commands between two clusters: a short move and its way back, and what they reject.
class MigrateCommandIT {
    private static EphemeralCluster source;
    private static EphemeralCluster kvasir;

    @TempDir Path directory;

    @BeforeAll
    static void start() {
        source = EphemeralCluster.builder().start();
        kvasir = EphemeralCluster.builder().start();
    }

    @AfterAll
    static void stop() {
        kvasir.close();
        source.close();
    }

    private MigrationFixture fixture(String table, int items) throws IOException {
        var fixture =
                new MigrationFixture(
                        table, new FaultyProxy(source.dynamoDbEndpoint(), 64), kvasir, directory);
        fixture.create(items);
        return fixture;
    }

    @Test
    void movesATableUnderWritesAndBack() throws IOException {
        try (var fixture = fixture("Orders", 300)) {
            addVectorIndex(fixture);
            fixture.proxy.rate = 0.03;
            MigrationFixture.Running run;
            try (var writers = new Writers(fixture, fixture.source, 600)) {
                var first = fixture.start("run --enable-stream --read-units=8");
                fixture.killAt("Scan", 5, first);
                assertThat(fixture.migrate(1, "finish")).contains("is still copying");
                run = fixture.start("run").awaitOutput("following");
                assertThat(fixture.migrate(1, "run")).contains("another migrate command");
                writers.awaitMore(20);
            }
            fixture.migrate(0, "finish --close-stream");
            run.awaitExit(0);
            fixture.assertEqual();
            assertDefinitionIsCarriedOver(fixture);
            assertThat(fixture.migrate(1, "run")).contains("is finished");

            MigrationFixture.Running back;
            try (var writers = new Writers(fixture, fixture.destination, 600)) {
                back = fixture.start("back").awaitOutput("applying");
                writers.awaitMore(20);
            }
            fixture.migrate(0, "back --finish");
            back.awaitExit(0);
            fixture.assertEqual();
            assertThat(fixture.migrate(0, "verify")).contains(" 0 differ");
        }
    }

    @SuppressWarnings("unchecked") // The builders take generic varargs.
    private static void addVectorIndex(MigrationFixture fixture) {
        var index =
                CreateVectorIndexAction.builder()
                        .indexName("near")
                        .vectorAttribute(vector -> vector.attributeName("embedding"))
                        .dimensions(2L)
                        .distanceFunction("EUCLIDEAN")
                        .searchSchema(
                                key -> key.attributeName("group").searchSchemaElementType("HASH"),
                                filter ->
                                        filter.attributeName("version")
                                                .searchSchemaElementType("INLINE_FILTER"))
                        .projection(shown -> shown.projectionType("KEYS_ONLY"))
                        .build();
        var attributes =
                SourceTable.describe(fixture.source, fixture.table)
                        .description()
                        .attributeDefinitions();
        fixture.source.updateTable(update ->
                update.tableName(fixture.table)
                        .attributeDefinitions(
                                attributes.stream()
                                        .filter(each ->
                                                each.attributeName().matches("group|version"))
                                        .toList())
                        .vectorIndexUpdates(change -> change.create(index)));
        await().atMost(MigrationFixture.TIMEOUT)
                .until(() ->
                        SourceTable.describe(fixture.source, fixture.table)
                                .description()
                                .vectorIndexes()
                                .getFirst()
                                .indexStatusAsString()
                                .equals("ACTIVE"));
    }

    private static void assertDefinitionIsCarriedOver(MigrationFixture fixture) {
        var expected = SourceTable.describe(fixture.source, fixture.table).description();
        var actual = SourceTable.describe(fixture.destination, fixture.table).description();
        assertThat(actual.keySchema()).isEqualTo(expected.keySchema());
        assertThat(actual.globalSecondaryIndexes())
                .singleElement()
                .extracting(index -> index.keySchema(), index -> index.projection())
                .containsExactly(
                        expected.globalSecondaryIndexes().getFirst().keySchema(),
                        expected.globalSecondaryIndexes().getFirst().projection());
        assertThat(actual.vectorIndexes())
                .singleElement()
                .usingRecursiveComparison()
                .ignoringFields("indexArn", "indexSizeBytes", "itemCount", "backfilling")
                .isEqualTo(expected.vectorIndexes().getFirst());
        assertThat(actual.localSecondaryIndexes())
                .singleElement()
                .extracting(index -> index.keySchema(), index -> index.projection())
                .containsExactly(
                        expected.localSecondaryIndexes().getFirst().keySchema(),
                        expected.localSecondaryIndexes().getFirst().projection());
        assertThat(
                        fixture.destination
                                .describeTimeToLive(of -> of.tableName(fixture.table))
                                .timeToLiveDescription()
                                .attributeName())
                .isEqualTo("expires");
    }

    /// A table whose copy is complete, with the shortest waits.
    private MigrationFixture copied(MigrationFixture fixture) throws IOException {
        fixture.settleSeconds = 1;
        fixture.quietSeconds = 1;
        assertThat(fixture.copy()).contains("the source is arn:aws:dynamodb:");
        return fixture;
    }

    @Test
    @Tag("soak")
    void aFinishThatFailsAfterClosingAStreamSucceedsOnlyByComparison() throws IOException {
        try (var fixture = copied(fixture("Closed", 3))) {
            fixture.proxy.beforeNext(
                    "GetRecords",
                    () -> fixture.proxy.errors.put("DescribeTimeToLive", "AccessDeniedException"));
            fixture.migrate(1, "finish --close-stream");
            fixture.proxy.errors.clear();
            fixture.put(fixture.source, MigrationFixture.item(7, 1));

            assertThat(fixture.migrate(1, "finish --close-stream"))
                    .containsPattern("missing .*\"7\"")
                    .contains("verify --repair")
                    .doesNotContain("finished");
            fixture.migrate(1, "verify --repair");
            fixture.migrate(0, "finish --close-stream");
            fixture.assertEqual();

            // A `back --finish` that closed Kvasir's stream and then failed.
            new StateDirectory(fixture.state.resolve(fixture.table))
                    .save(Map.of("closed-at", Instant.now()));
            fixture.destination.updateTable(update ->
                    update.tableName(fixture.table)
                            .streamSpecification(stream -> stream.streamEnabled(false)));
            fixture.put(fixture.destination, MigrationFixture.item(8, 1));

            assertThat(fixture.migrate(1, "back --finish")).containsPattern("missing .*\"8\"");
            fixture.migrate(1, "verify --repair");
            assertThat(fixture.migrate(0, "back --finish"))
                    .containsSubsequence(
                            "aws dynamodb update-table --table-name Closed",
                            "StreamEnabled=true,StreamViewType=KEYS_ONLY",
                            "start the writers");
            assertThat(fixture.contents(fixture.source)).hasSize(5);
        }
    }

    @Test
    void finishClosesNoStreamWhileAnotherTableTakesWrites() throws IOException {
        try (var rare = copied(fixture("Rare", 1));
                var busy = copied(fixture("Busy", 1))) {
            AtomicLong version = new AtomicLong();
            rare.proxy.beforePoll =
                    () -> busy.put(busy.source, MigrationFixture.item(0, version.addAndGet(1)));
            rare.settleSeconds = 2;

            assertThat(rare.migrate(1, "finish Busy --close-stream"))
                    .contains("Busy still takes writes");

            assertThat(SourceTable.describe(rare.source, rare.table).streamArn()).isPresent();
        }
    }

    @Test
    @Tag("soak")
    void aGlobalTableFinishesWhileAnotherRegionDeletesExpiredItems() throws IOException {
        try (var fixture = fixture("Global", 1)) {
            fixture.proxy.description.put("Replicas", List.of(Map.of("RegionName", "eu-west-1")));
            copied(fixture);
            assertThat(fixture.migrate(1, "finish --close-stream")).contains("global table");
            assertThat(fixture.proxy.count("UpdateTable")).isOne();

            var expired = MigrationFixture.item(9, 0);
            expired.put("expires", fromN(String.valueOf(Instant.now().getEpochSecond() - 60)));
            fixture.put(fixture.destination, expired);
            fixture.proxy.deletedKey = Journal.format(SdkItems.fromSdk(MigrationFixture.key(9)));
            fixture.migrate(0, "finish");
            fixture.assertEqual();
        }
    }

    @Test
    void planFindsWhatWouldFailLater() throws IOException {
        try (var fixture = fixture("Problems", 1)) {
            fixture.quietSeconds = 1;
            fixture.source.updateTable(update ->
                    update.tableName(fixture.table)
                            .streamSpecification(stream ->
                                    stream.streamEnabled(true).streamViewType("KEYS_ONLY")));
            var stream = SourceTable.describe(fixture.source, fixture.table).streamArn();
            fixture.proxy.description.putAll(
                    Map.of(
                            "Replicas",
                            List.of(Map.of("RegionName", "eu-west-1")),
                            "OnDemandThroughput",
                            Map.of("MaxReadRequestUnits", 2),
                            "ItemCount",
                            1000,
                            "TableSizeBytes",
                            400_000_000));
            fixture.proxy.beforeNext(
                    "GetRecords", () -> fixture.put(fixture.source, MigrationFixture.item(1, 1)));

            assertThat(fixture.migrate(0, "plan"))
                    .contains("--close-stream cannot work", "writes are faster than the pace")
                    .contains("at 1 per second; then 98 per changed key", "verify: 195,663 read")
                    .doesNotContain("no permission", "could not");
            assertThat(SourceTable.describe(fixture.source, fixture.table).streamArn())
                    .isEqualTo(stream);

            var denied =
                    List.of("Scan", "BatchGetItem", "BatchWriteItem", "UpdateTable", "GetRecords");
            denied.forEach(each -> fixture.proxy.errors.put(each, "AccessDeniedException"));
            String plan = fixture.migrate(0, "plan");
            denied.forEach(each -> assertThat(plan).containsPattern("no permission for .*" + each));
        }
    }

    @Test
    @Tag("soak")
    void aGapBlocksFinishUntilItIsRepaired() throws IOException {
        try (var fixture = fixture("Gaps", 10)) {
            var run = fixture.start("run --enable-stream").awaitOutput("following");
            fixture.proxy.trim.set(true);
            run.awaitOutput("may have missed changes: injected").kill();
            assertThat(fixture.migrate(1, "finish")).contains("verify --repair");
            assertThat(fixture.migrate(1, "verify")).contains(" 0 differ", "verify --repair");
            // The second scan reads each of the 10 items from DynamoDB.
            Instant start = Instant.now();
            fixture.migrate(0, "verify --repair --read-units=5");
            assertThat(Instant.now()).isAfter(start.plusSeconds(2));

            fixture.source.updateTable(update ->
                    update.tableName(fixture.table)
                            .streamSpecification(stream -> stream.streamEnabled(false)));
            fixture.put(fixture.source, MigrationFixture.item(10, 1));
            fixture.put(fixture.source, MigrationFixture.item(1, 1));
            fixture.delete(fixture.source, 2);
            assertThat(fixture.migrate(1, "finish --close-stream"))
                    .contains("has no enabled stream");
            run = fixture.start("run --enable-stream").awaitOutput("disabled and enabled again");
            assertThat(fixture.migrate(1, "verify --repair"))
                    .contains(" 3 differ")
                    .containsPattern("missing .*\"10\"")
                    .containsPattern("altered .*\"1\"")
                    .containsPattern("extra .*\"2\"");
            assertThat(fixture.migrate(0, "finish")).contains("no proof");
            run.awaitExit(0);
            fixture.assertEqual();
        }
    }

    @Test
    void rejectsKvasirsOwnTableAsTheSource() throws IOException {
        var proxy = new FaultyProxy(kvasir.dynamoDbEndpoint(), 64);
        try (var fixture = new MigrationFixture("Same", proxy, kvasir, directory)) {
            fixture.create(0);
            for (String command : List.of("plan", "run --enable-stream")) {
                assertThat(fixture.migrate(1, command)).contains("is Kvasir's own table");
            }
        }
    }

    @Test
    void planChangesNothingAndRunRejectsWhatItCannotMove() throws IOException {
        try (var fixture = fixture("Plans", 3)) {
            assertThat(fixture.migrate(0, "plan"))
                    .contains(
                            "source: arn:aws:dynamodb:",
                            "will be created",
                            "partition pk:S, sort sk:N",
                            "needs --enable-stream",
                            "not carried over: tags\n")
                    .doesNotContain("point-in-time", "could not", "no permission");
            assertThat(fixture.contents(fixture.source)).hasSize(3);
            assertThat(fixture.migrate(1, "verify")).contains("has not started");
            assertThat(fixture.migrate(2, "run --read-units=0"))
                    .contains("--read-units is 0; it must be from 1");
            assertThat(fixture.state).doesNotExist();
            assertThat(fixture.migrate(1, "run")).contains("has no enabled stream");
            assertThat(fixture.destination.listTables().tableNames()).doesNotContain(fixture.table);

            try (var client = KvasirClient.connect(kvasir.grpcEndpoint())) {
                client.createTable(
                        fixture.table,
                        KeySchema.of("pk", KeyType.S, "sk", KeyType.N),
                        List.of(TableIndex.global("numeric", "group", KeyType.N)));
            }
            fixture.put(fixture.destination, MigrationFixture.key(7));
            assertThat(fixture.migrate(1, "run --enable-stream"))
                    .contains("exists in Kvasir with items");
            fixture.delete(fixture.destination, 7);
            assertThat(fixture.migrate(1, "run"))
                    .containsPattern("Kvasir rejects .*ключ.* of Plans");
        }
    }
}
