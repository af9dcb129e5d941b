package io.kvasir.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromS;

import io.kvasir.client.BatchGet;
import io.kvasir.client.BatchGetResult;
import io.kvasir.client.BatchWrite;
import io.kvasir.client.CacheStatistics;
import io.kvasir.client.DeleteItem;
import io.kvasir.client.ExecuteStatement;
import io.kvasir.client.Expiry;
import io.kvasir.client.GetItem;
import io.kvasir.client.GetResult;
import io.kvasir.client.InvalidRequestException;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.KvasirException;
import io.kvasir.client.PageResult;
import io.kvasir.client.PutItem;
import io.kvasir.client.Query;
import io.kvasir.client.ReplyInfo;
import io.kvasir.client.Session;
import io.kvasir.client.Statement;
import io.kvasir.client.TableIndex;
import io.kvasir.client.TableNotFoundException;
import io.kvasir.client.TransactWrite;
import io.kvasir.client.UpdateItem;
import io.kvasir.launcher.RunningCluster;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.table.CacheBound;
import io.kvasir.model.table.TableChange;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.BatchStatementRequest;
import software.amazon.awssdk.services.dynamodb.model.DynamoDbResponse;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;
import software.amazon.awssdk.services.dynamodb.model.KeysAndAttributes;
import software.amazon.awssdk.services.dynamodb.model.Tag;

/// Tests of the caches of the router and of the Java client, against the shared cluster.
@ExtendWith(Cluster.class)
class CacheIT {
    private static final Duration WAIT = Duration.ofSeconds(60);
    private static final KeySchema SCHEMA = KeySchema.of("pk", KeyType.S, "sk", KeyType.S);
    private static final Item KEY = key("1");
    private static final AttributeValue PK = AttributeValue.of("a");

    private final RunningCluster cluster;
    private final KvasirClient plain;

    /// A writer that bypasses every cache.
    private final KvasirClient direct;

    private final List<KvasirClient> clients = new ArrayList<>();

    /// The location of the cache under test.
    enum Place {
        ROUTER,
        CLIENT,
        DIRECT_CLIENT
    }

    CacheIT(RunningCluster cluster) {
        this.cluster = cluster;
        this.plain = open(builder());
        this.direct = open(builder().direct());
    }

    @AfterEach
    void close() {
        clients.forEach(KvasirClient::close);
    }

    @ParameterizedTest
    @EnumSource
    void seesWritesThatBypassIt(Place place) {
        String table = "cache-bypassed-" + place;
        plain.createTable(
                table,
                SCHEMA,
                List.of(
                        TableIndex.global("global", "pk", KeyType.S).andSortKey("n", KeyType.N),
                        TableIndex.local("local", "n", KeyType.N)));
        KvasirClient cached = cached(place, table, 1_000);
        Query query = Query.of(table, "pk", PK);
        List<Supplier<Read>> reads =
                List.of(
                        () -> get(cached, table),
                        () ->
                                Read.of(
                                        table,
                                        cached.batchGet(
                                                BatchGet.from(table, List.of(KEY, key("absent"))))),
                        () -> Read.of(cached.query(query)),
                        () -> Read.of(cached.query(query.index("local"))),
                        () -> Read.of(cached.query(query.index("global"))));
        reads.forEach(read -> awaitHit(read, List.of()));

        direct.put(PutItem.into(table, item(1)));
        reads.forEach(read -> awaitHit(read, List.of(item(1))));

        direct.transactWrite(TransactWrite.of().put(PutItem.into(table, item(2))));
        reads.forEach(read -> awaitHit(read, List.of(item(2))));

        assertThat(cached.get(GetItem.from(table, KEY).strong()).info().cached()).isFalse();
        Session session = Session.start();
        direct.delete(DeleteItem.from(table, KEY).in(session));
        assertThat(cached.get(GetItem.from(table, KEY).in(session)).item()).isEmpty();
        reads.forEach(read -> awaitHit(read, List.of()));
    }

    /// With the longest bound, a poll rarely falls between a write and the next read.
    @ParameterizedTest
    @EnumSource(names = {"ROUTER", "CLIENT"})
    void readsItsOwnWritesOfEveryKind(Place place) {
        String table = "cache-own-" + place;
        plain.createTable(table, SCHEMA);
        KvasirClient cached = cached(place, table, 5_000);
        String update = "UPDATE \"" + table + "\" SET n = ? WHERE pk = 'a' AND sk = '1'";
        List<IntConsumer> writes =
                List.of(
                        n -> cached.put(PutItem.into(table, item(n))),
                        n ->
                                cached.update(
                                        UpdateItem.in(table, KEY).set("n", AttributeValue.of(n))),
                        n ->
                                cached.batchWrite(
                                        BatchWrite.of(List.of(new BatchWrite.Put(table, item(n))))),
                        n ->
                                cached.transactWrite(
                                        TransactWrite.of().put(PutItem.into(table, item(n)))),
                        n ->
                                cached.execute(
                                        ExecuteStatement.of(
                                                Statement.of(update, AttributeValue.of(n)))),
                        n ->
                                cached.executeBatch(
                                        List.of(Statement.of(update, AttributeValue.of(n)))),
                        n ->
                                cached.executeTransaction(
                                        List.of(Statement.of(update, AttributeValue.of(n)))));
        List<Supplier<Read>> reads =
                List.of(
                        () -> get(cached, table),
                        () -> Read.of(cached.query(Query.of(table, "pk", PK))));
        for (int n = 0; n < writes.size(); n++) {
            List<Item> before = n == 0 ? List.of() : List.of(item(n - 1));
            reads.forEach(read -> awaitHit(read, before));

            writes.get(n).accept(n);

            for (Supplier<Read> read : reads) {
                // A read that bypasses the cache may reach a lagging replica.
                Read next = read.get();
                assertThat(next.info().cached() ? next.items() : List.of(item(n)))
                        .as("write %d", n)
                        .containsExactly(item(n));
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"ROUTER", "CLIENT"})
    void servesNothingOfADeletedTable(Place place) {
        String table = "cache-recreated-" + place;
        plain.createTable(table, SCHEMA);
        KvasirClient cached = cached(place, table, 1_000);
        direct.put(PutItem.into(table, item(1)));
        awaitHit(() -> get(cached, table), List.of(item(1)));

        direct.deleteTable(table);
        await().atMost(WAIT)
                .untilAsserted(() ->
                        assertThatThrownBy(() -> get(cached, table))
                                .isInstanceOf(TableNotFoundException.class));
        await().atMost(WAIT)
                .ignoreExceptionsInstanceOf(KvasirException.class)
                .until(() -> plain.createTable(table, SCHEMA) != null);
        if (place == Place.ROUTER) {
            tag(table, "1s");
        }

        awaitHit(() -> get(cached, table), List.of());
    }

    @Test
    void hidesAnItemWhenItExpiresAndCountsHits() {
        String table = "cache-expiring";
        plain.createTable(table, SCHEMA);
        plain.updateExpiry(table, Optional.of("n"));
        await().atMost(WAIT)
                .until(() -> plain.describeExpiry(table).status() == Expiry.Status.ENABLED);
        KvasirClient cached = cached(Place.CLIENT, table, 1_000);
        Item lasting = item(Instant.now().getEpochSecond() + 3_600);
        direct.put(PutItem.into(table, lasting));
        awaitHit(() -> get(cached, table), List.of(lasting));

        cached.put(PutItem.into(table, item(Instant.now().getEpochSecond() + 2)));
        awaitHit(() -> get(cached, table), List.of());

        CacheStatistics statistics = cached.cacheStatistics();
        assertThat(statistics.hits()).isGreaterThanOrEqualTo(2);
        assertThat(statistics.hitRate()).isStrictlyBetween(0.0, 1.0);
        assertThat(statistics.meanHitAge()).isPositive();
        assertThat(statistics.bytes()).isPositive();
    }

    @Test
    void dynamoDbEndpointStatesTheAgeOfHitsAndChargesNothing(DynamoDbClient aws) {
        String table = "cache-sdk";
        plain.createTable(table, SCHEMA);
        direct.put(PutItem.into(table, item(1)));
        var key = Map.of("pk", fromS("a"), "sk", fromS("1"));
        String select = "SELECT * FROM \"" + table + "\" WHERE pk = 'a' AND sk = '1'";
        List<Supplier<DynamoDbResponse>> reads =
                List.of(
                        () -> aws.getItem(get -> get.tableName(table).key(key)),
                        () ->
                                aws.query(query ->
                                        query.tableName(table)
                                                .keyConditionExpression("pk = :pk")
                                                .expressionAttributeValues(
                                                        Map.of(":pk", fromS("a")))),
                        () ->
                                aws.batchGetItem(batch ->
                                        batch.requestItems(
                                                Map.of(
                                                        table,
                                                        KeysAndAttributes.builder()
                                                                .keys(List.of(key))
                                                                .build()))),
                        () -> aws.executeStatement(one -> one.statement(select)),
                        () ->
                                aws.batchExecuteStatement(batch ->
                                        batch.statements(
                                                List.of(
                                                        BatchStatementRequest.builder()
                                                                .statement(select)
                                                                .build()))));
        reads.forEach(read -> assertThat(age(read.get())).isEmpty());

        tag(table, "2s");

        reads.forEach(read ->
                await().pollDelay(Duration.ZERO)
                        .atMost(WAIT)
                        .untilAsserted(() ->
                                assertThat(age(read.get()).orElse(0L)).isBetween(1L, 2_000L)));
        await().atMost(WAIT)
                .untilAsserted(() -> {
                    var got =
                            aws.getItem(get ->
                                    get.tableName(table).key(key).returnConsumedCapacity("TOTAL"));
                    assertThat(got.item()).containsKey("n");
                    assertThat(got.consumedCapacity().capacityUnits()).isZero();
                });
        assertThat(age(aws.getItem(get -> get.tableName(table).key(key).consistentRead(true))))
                .isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"ROUTER", "CLIENT"})
    void hitsDoNotHideAnInvalidBatch(Place place) {
        String table = "cache-invalid-" + place;
        plain.createTable(table, SCHEMA);
        KvasirClient cached = cached(place, table, 5_000);
        awaitHit(() -> get(cached, table), List.of());

        for (Item other : List.of(KEY, Item.of("pk", PK))) {
            assertThatThrownBy(() -> cached.batchGet(BatchGet.from(table, List.of(KEY, other))))
                    .isInstanceOf(InvalidRequestException.class);
        }
    }

    @Test
    void rejectsABadBound(DynamoDbClient aws) {
        String table = "cache-bad-tag";
        plain.createTable(table, SCHEMA);

        for (String bad :
                List.of("", "1", "on", "99ms", "6s", "-1s", "1.5s", "99999999999999999999s")) {
            assertThatThrownBy(() -> tag(table, bad))
                    .isInstanceOf(InvalidRequestException.class)
                    .hasMessageContainingAll("kvasir:cache", "'" + bad + "'", "100ms to 5s");
        }
        assertThatThrownBy(() ->
                        aws.createTable(create ->
                                create.tableName("cache-never")
                                        .billingMode("PAY_PER_REQUEST")
                                        .keySchema(
                                                List.of(
                                                        KeySchemaElement.builder()
                                                                .attributeName("pk")
                                                                .keyType("HASH")
                                                                .build()))
                                        .attributeDefinitions(
                                                List.of(
                                                        AttributeDefinition.builder()
                                                                .attributeName("pk")
                                                                .attributeType("S")
                                                                .build()))
                                        .tags(
                                                List.of(
                                                        Tag.builder()
                                                                .key(CacheBound.TAG)
                                                                .value("1m")
                                                                .build()))))
                .hasMessageContaining("100ms to 5s");
        assertThatThrownBy(() -> builder().cache(1 << 20, Duration.ofSeconds(6)))
                .hasMessageContaining("100 ms to 5 s");
        assertThatThrownBy(() -> builder().cache(64, Duration.ofSeconds(1)))
                .hasMessageContaining("at least 65536");
    }

    private record Read(List<Item> items, ReplyInfo info) {
        static Read of(PageResult page) {
            return new Read(page.items(), page.info());
        }

        static Read of(String table, BatchGetResult batch) {
            return new Read(batch.items().get(table), batch.info());
        }
    }

    private static Read get(KvasirClient client, String table) {
        GetResult got = client.get(GetItem.from(table, KEY));
        return new Read(got.item().stream().toList(), got.info());
    }

    private static void awaitHit(Supplier<Read> read, List<Item> expected) {
        await().pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(10))
                .atMost(WAIT)
                .untilAsserted(() -> {
                    Read hit = read.get();
                    assertThat(hit.items()).isEqualTo(expected);
                    assertThat(hit.info().cached()).isTrue();
                    assertThat(hit.info().capacityUnits()).isZero();
                    assertThat(hit.info().staleness()).isPositive();
                });
    }

    private static Optional<Long> age(DynamoDbResponse response) {
        return response.sdkHttpResponse()
                .firstMatchingHeader("x-kvasir-staleness-ms")
                .map(Long::valueOf);
    }

    private KvasirClient cached(Place place, String table, long boundMillis) {
        if (place == Place.ROUTER) {
            tag(table, boundMillis + "ms");
            return plain;
        }
        return open(
                (place == Place.CLIENT ? builder() : builder().direct())
                        .cache(1 << 20, Duration.ofMillis(boundMillis)));
    }

    private void tag(String table, String value) {
        plain.updateTable(
                table, TableChange.builder().putTags(Map.of(CacheBound.TAG, value)).build());
    }

    private KvasirClient.Builder builder() {
        return KvasirClient.builder().endpoints(List.of(cluster.endpoint()));
    }

    private KvasirClient open(KvasirClient.Builder builder) {
        clients.add(builder.build());
        return clients.getLast();
    }

    private static Item key(String sk) {
        return Item.of("pk", AttributeValue.of("a")).with("sk", AttributeValue.of(sk));
    }

    private static Item item(long n) {
        return KEY.with("n", AttributeValue.of(n));
    }
}
