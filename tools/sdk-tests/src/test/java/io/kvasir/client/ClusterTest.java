package io.kvasir.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.table.ItemKeys;
import io.kvasir.router.app.Router;
import io.kvasir.router.app.RouterConfig;
import io.kvasir.testkit.cluster.FakeCluster;
import io.kvasir.testkit.cluster.FakeControlPlane;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests of the client with real routers over a fake cluster, in router and direct mode.
@Timeout(120)
class ClusterTest {
    private static final Duration WAIT = Duration.ofSeconds(60);
    private static final String TABLE = FakeCluster.TABLE.name().value();
    private static final PartitionId FIRST = new PartitionId(1);

    record Thing(String pk, long sk, String text) {}

    private FakeCluster cluster;
    private FakeControlPlane controlPlane;
    private final List<Router> routers = new ArrayList<>();

    @BeforeEach
    void start() {
        cluster = new FakeCluster(3);
        controlPlane = new FakeControlPlane(cluster.update(1));
        for (int i = 0; i < 2; i++) {
            Router router =
                    Router.start(
                            RouterConfig.of(List.of(controlPlane.address())).withPorts(0, 0, 0));
            routers.add(router);
            await().atMost(WAIT).until(() -> router.notReady().isEmpty());
        }
    }

    @AfterEach
    void stop() {
        routers.forEach(Router::close);
        controlPlane.close();
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void putsReadsQueriesAndDeletesItems(boolean direct) {
        try (KvasirClient client = client(direct)) {
            Session session = Session.start();
            Item item = item("a", 1, "hello");
            WriteResult written = client.put(PutItem.into(TABLE, item).in(session));
            assertThat(written.info().capacityUnits()).isEqualTo(1.0);
            assertThat(session.token()).isNotEmpty();
            GetResult read = client.get(GetItem.from(TABLE, key("a", 1)).in(session));
            assertThat(read.item()).contains(item);
            assertThat(read.info().staleness()).isEqualTo(Duration.ofMillis(7));
            assertThat(client.get(GetItem.from(TABLE, key("a", 1)).strong()).info().staleness())
                    .isZero();
            client.delete(DeleteItem.from(TABLE, key("a", 1)));
            assertThat(client.get(GetItem.from(TABLE, key("a", 1)).strong()).item()).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void writesRecordsInBatchesAndReadsByPageSegmentAndKey(boolean direct) {
        try (KvasirClient client = client(direct)) {
            RecordTable<Thing> things = client.table(TABLE, Thing.class);
            List<Thing> all =
                    IntStream.range(0, 130)
                            .mapToObj(i -> new Thing(i < 70 ? "c" : "p" + i, i, "text " + i))
                            .toList();
            BatchWriteResult written =
                    client.batchWrite(
                            BatchWrite.of(
                                    all.stream()
                                            .map(things.mapper()::toItem)
                                            .map(item -> new BatchWrite.Put(TABLE, item))
                                            .toList()));
            assertThat(written.unprocessed()).isEmpty();
            assertThat(written.info().capacityUnits()).isEqualTo(130.0);
            cluster.split(ItemKeys.ofItem(FakeCluster.TABLE, item("c", 33, "")), 2);
            Query query =
                    Query.of(TABLE, "pk", AttributeValue.of("c"))
                            .sortKeyBetween("sk", AttributeValue.of(10), AttributeValue.of(59))
                            .limit(7);
            assertThat(things.query(query)).isEqualTo(all.subList(10, 60));
            assertThat(things.query(query.descending())).isEqualTo(all.subList(10, 60).reversed());
            Set<Item> scanned = ConcurrentHashMap.newKeySet();
            client.scan(Scan.of(TABLE), 8, 4, page -> scanned.addAll(page.items()));
            assertThat(scanned.stream().map(things.mapper()::fromItem))
                    .containsExactlyInAnyOrderElementsOf(all);
            List<Item> keys = all.stream().map(thing -> key(thing.pk(), thing.sk())).toList();
            assertThat(client.batchGet(BatchGet.from(TABLE, keys)).items().get(TABLE)).hasSize(130);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void strongBatchSeesTheCommitBehindAKeyThatWasThrottled(boolean direct) {
        List<Item> committed = List.of(item("a", 1, "committed"), item("a", 2, "committed"));
        committed.forEach(
                item -> cluster.locks().commit(ItemKeys.ofItem(FakeCluster.TABLE, item), item));
        cluster.node(1).throttleOnce(ItemKeys.ofItem(FakeCluster.TABLE, committed.getLast()));
        try (KvasirClient client = client(direct)) {
            BatchGet batch = BatchGet.from(TABLE, List.of(key("a", 1), key("a", 2))).strong();
            assertThat(client.batchGet(batch).items().get(TABLE)).isEqualTo(committed);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void rejectsInvalidWriteImmediatelyWithoutAffectingOthers(boolean direct) {
        AttributeValue deep = AttributeValue.of("x");
        for (int i = 0; i < 5_000; i++) {
            deep = new AttributeValue.ListValue(List.of(deep));
        }
        Item nested = key("bad", 1).with("v", deep);
        Item large = key("bad", 1).with("v", AttributeValue.of("x".repeat(25_000_000)));
        Duration timeout = Duration.ofMinutes(10);
        try (KvasirClient blocking = client(direct)) {
            KvasirAsyncClient client = blocking.async();
            for (Item bad : List.of(nested, large)) {
                List<CompletableFuture<WriteResult>> neighbours = new ArrayList<>();
                for (int i = 0; i < 20; i++) {
                    neighbours.add(client.put(PutItem.into(TABLE, item("good", i, "x"))));
                }
                assertThat(client.put(PutItem.into(TABLE, bad).timeout(timeout)))
                        .failsWithin(WAIT)
                        .withThrowableThat()
                        .withCauseInstanceOf(InvalidRequestException.class);
                assertThat(client.transactWrite(TransactWrite.of().put(PutItem.into(TABLE, bad))))
                        .failsWithin(WAIT)
                        .withThrowableThat()
                        .withCauseInstanceOf(InvalidRequestException.class);
                neighbours.forEach(put -> assertThat(put).succeedsWithin(WAIT));
            }
        }
    }

    @Test
    void resumesFromAnotherClientsCursor() {
        Optional<Cursor> next;
        try (KvasirClient client = client(false)) {
            for (int i = 0; i < 10; i++) {
                client.put(PutItem.into(TABLE, item("c", i, "x")));
            }
            next = client.query(Query.of(TABLE, "pk", AttributeValue.of("c")).limit(4)).next();
        }
        try (KvasirClient client = client(true)) {
            Cursor cursor = new Cursor(next.orElseThrow().text());
            Query rest = Query.of(TABLE, "pk", AttributeValue.of("c")).startingAt(cursor);
            assertThat(client.pages(rest).items().map(item -> item.get("sk")))
                    .isEqualTo(IntStream.range(4, 10).mapToObj(AttributeValue::of).toList());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void appliesWritesOnceAcrossFailover(boolean direct) {
        try (KvasirClient client = client(direct)) {
            client.put(PutItem.into(TABLE, item("first", 0, "connects")));
            List<CompletableFuture<WriteResult>> writes = new ArrayList<>();
            for (int i = 0; i < 400; i++) {
                writes.add(client.async().put(PutItem.into(TABLE, item("w" + i, i, "x"))));
                if (i == 200) {
                    cluster.node(1).close();
                    cluster.lead(FIRST, cluster.node(2));
                }
            }
            writes.forEach(CompletableFuture::join);
            assertThat(cluster.items()).hasSize(401);
            assertThat(cluster.changes()).as("each once").isEqualTo(401);
        }
    }

    @Test
    void skipsUnreachableRouter() {
        try (KvasirClient client = client(false)) {
            client.put(PutItem.into(TABLE, item("a", 1, "x")));
            routers.getFirst().close();
            for (int i = 0; i < 50; i++) {
                client.put(PutItem.into(TABLE, item("b" + i, i, "x")));
            }
            assertThat(cluster.changes()).isEqualTo(51);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void reportsSameErrorsInBothModes(boolean direct) {
        try (KvasirClient client = client(direct)) {
            assertThatThrownBy(() -> client.get(GetItem.from(TABLE, item("a", 1, "x"))))
                    .isInstanceOf(InvalidRequestException.class)
                    .hasMessageContaining("The provided key element does not match the schema");
            assertThatThrownBy(() -> client.get(GetItem.from("absent", key("a", 1))))
                    .isInstanceOf(TableNotFoundException.class);
            assertThatThrownBy(() -> client.get(GetItem.from("x", key("a", 1))))
                    .isInstanceOf(InvalidRequestException.class)
                    .hasMessageContaining("TableName");
            assertThatThrownBy(() ->
                            client.put(
                                    PutItem.into(TABLE, item("a", 1, "x"))
                                            .onlyIf(Expression.of("sk = :missing"))))
                    .isInstanceOf(InvalidRequestException.class)
                    .hasMessageContaining(":missing");
        }
    }

    @Test
    void directClientSeesItsOwnTableChangesImmediately() {
        try (KvasirClient client = client(true)) {
            GetItem get = GetItem.from("new-things", key("a", 1));
            assertThatThrownBy(() -> client.get(get)).isInstanceOf(TableNotFoundException.class);
            client.createTable("new-things", FakeCluster.TABLE.keySchema());
            client.put(PutItem.into("new-things", item("a", 1, "x")));
            client.deleteTable("new-things");
            assertThatThrownBy(() -> client.get(get)).isInstanceOf(TableNotFoundException.class);
        }
    }

    private KvasirClient client(boolean direct) {
        KvasirClient.Builder builder =
                KvasirClient.builder()
                        .endpoints(routers.stream().map(Router::grpcAddress).toList());
        return (direct ? builder.direct() : builder).build();
    }

    private static Item key(String partition, long sort) {
        return Item.of("pk", AttributeValue.of(partition)).with("sk", AttributeValue.of(sort));
    }

    private static Item item(String partition, long sort, String text) {
        return key(partition, sort).with("text", AttributeValue.of(text));
    }
}
