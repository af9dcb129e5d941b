package io.kvasir.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.kvasir.client.IndexPartitionKey;
import io.kvasir.client.IndexSortKey;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.PartitionKey;
import io.kvasir.client.PutItem;
import io.kvasir.client.Query;
import io.kvasir.client.RecordTable;
import io.kvasir.client.Scan;
import io.kvasir.client.SortKey;
import io.kvasir.client.TableDescription;
import io.kvasir.client.TableIndex;
import io.kvasir.launcher.RunningCluster;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.proto.v1.Operation;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/// Tests of secondary indexes through Kvasir's Java client, against the shared cluster.
@ExtendWith(Cluster.class)
class JavaClientIndexIT {
    private static final Duration WAIT = Duration.ofSeconds(60);

    private final RunningCluster cluster;

    JavaClientIndexIT(RunningCluster cluster) {
        this.cluster = cluster;
    }

    record Stay(
            @PartitionKey String guest,
            @SortKey @IndexSortKey("by-city") String day,
            @IndexPartitionKey("by-city") Optional<String> city,
            @IndexSortKey("by-nights") int nights) {}

    @Test
    void recordTableCreatesAndQueriesItsIndexes() {
        try (KvasirClient own = KvasirClient.connect(cluster.endpoint())) {
            RecordTable<Stay> stays = own.table("stays", Stay.class);
            assertThat(stays.create().indexes())
                    .extracting(TableIndex::name)
                    .containsExactlyInAnyOrder("by-city", "by-nights");
            Stay paris = new Stay("nina", "2030-01-01", Optional.of("Paris"), 3);
            Stay later = new Stay("miles", "2030-02-01", Optional.of("Paris"), 1);
            Stay home = new Stay("nina", "2030-03-01", Optional.empty(), 2);
            List.of(paris, later, home).forEach(stays::put);

            assertThat(stays.query(stays.byIndex("by-nights", AttributeValue.of("nina")).strong()))
                    .containsExactly(home, paris);
            Query inParis = stays.byIndex("by-city", AttributeValue.of("Paris"));
            await().atMost(WAIT)
                    .untilAsserted(() ->
                            assertThat(stays.query(inParis.descending()))
                                    .containsExactly(later, paris));
            assertThat(
                            stays.query(
                                    inParis.sortKeyBeginsWith("day", AttributeValue.of("2030-02"))
                                            .strong()))
                    .containsExactly(later);
        }
    }

    @Test
    void createsAndQueriesIndexesWithMultiAttributeKeys() {
        try (KvasirClient own = KvasirClient.connect(cluster.endpoint())) {
            TableDescription made =
                    own.createTable(
                            "parcels",
                            KeySchema.of("id", KeyType.S),
                            List.of(
                                    TableIndex.global("by-place", "country", KeyType.S)
                                            .andPartitionKey("city", KeyType.S)
                                            .andSortKey("street", KeyType.S)
                                            .andSortKey("number", KeyType.N)
                                            .showingOnly("weight")));
            assertThat(made.state()).isEqualTo(TableDescription.State.ACTIVE);
            assertThat(made.indexes())
                    .singleElement()
                    .matches(index -> index.state() == TableIndex.State.ACTIVE);
            for (int i = 0; i < 6; i++) {
                Item parcel =
                        Item.of("id", AttributeValue.of("p" + i))
                                .with("country", AttributeValue.of("NO"))
                                .with("city", AttributeValue.of("Oslo"))
                                .with("street", AttributeValue.of(i < 4 ? "A" : "B"))
                                .with("number", AttributeValue.of(10 - i))
                                .with("weight", AttributeValue.of(i))
                                .with("note", AttributeValue.of("x"));
                own.put(PutItem.into("parcels", parcel));
            }
            Query found =
                    Query.of("parcels", "country", AttributeValue.of("NO"))
                            .sortKey("city", "=", AttributeValue.of("Oslo"))
                            .sortKey("street", "=", AttributeValue.of("A"))
                            .sortKey("number", "<", AttributeValue.of(10))
                            .index("by-place")
                            .strong();
            assertThat(own.query(found).items())
                    .extracting(item -> item.get("id"))
                    .containsExactly(
                            AttributeValue.of("p3"),
                            AttributeValue.of("p2"),
                            AttributeValue.of("p1"));
            assertThat(own.query(found).items().getFirst().attributes())
                    .containsKey("weight")
                    .doesNotContainKey("note");
            await().atMost(WAIT)
                    .until(() ->
                            own.scan(Scan.of("parcels").index("by-place")).items().size() == 6);
        }
    }

    @Test
    void listsIndexBackfillAsOperation() {
        try (KvasirClient own = KvasirClient.connect(cluster.endpoint())) {
            own.createTable("logins", KeySchema.of("id", KeyType.S));
            own.put(PutItem.into("logins", session("one", 0)));
            own.createIndex("logins", TableIndex.global("by-user", "user", KeyType.S));
            await().atMost(WAIT)
                    .untilAsserted(() ->
                            assertThat(own.admin().operations())
                                    .extracting(
                                            Operation::getKind,
                                            Operation::getSubject,
                                            Operation::getGoal,
                                            Operation::getEnded)
                                    .contains(
                                            tuple(
                                                    Operation.Kind.BACKFILL,
                                                    "logins",
                                                    "gets the index by-user",
                                                    true)));
        }
    }

    @Test
    void indexHidesExpiredItems(DynamoDbClient aws) {
        try (KvasirClient own = KvasirClient.connect(cluster.endpoint())) {
            own.createTable(
                    "sessions",
                    KeySchema.of("id", KeyType.S),
                    List.of(
                            TableIndex.global("by-user", "user", KeyType.S),
                            TableIndex.global("keys", "user", KeyType.S).showingOnly()));
            own.updateExpiry("sessions", Optional.of("until"));
            Item lasting = session("lasting", Instant.now().getEpochSecond() + 3_600);
            own.put(PutItem.into("sessions", lasting));

            Query ofUser = Query.of("sessions", "user", AttributeValue.of("nina")).index("by-user");
            // A TTL sweep may delete the item at any time. It counts as hidden only if the DynamoDB
            // API, which shows it until deletion, still returns it afterwards.
            await().atMost(WAIT)
                    .untilAsserted(() -> {
                        own.put(PutItem.into("sessions", session("over", Long.MAX_VALUE)));
                        assertThat(own.query(ofUser.index("keys").strong()).items()).hasSize(2);
                        own.put(
                                PutItem.into(
                                        "sessions",
                                        session("over", Instant.now().getEpochSecond() - 2)));
                        assertThat(own.query(ofUser.strong()).items()).containsExactly(lasting);
                        assertThat(own.query(ofUser.index("keys").strong()).items())
                                .containsExactly(
                                        Item.of("id", AttributeValue.of("lasting"))
                                                .with("user", AttributeValue.of("nina")));
                        assertThat(
                                        aws.scan(scan ->
                                                        scan.tableName("sessions")
                                                                .indexName("by-user"))
                                                .count())
                                .isEqualTo(2);
                    });
        }
    }

    private static Item session(String id, long until) {
        return Item.of("id", AttributeValue.of(id))
                .with("user", AttributeValue.of("nina"))
                .with("until", AttributeValue.of(until));
    }
}
