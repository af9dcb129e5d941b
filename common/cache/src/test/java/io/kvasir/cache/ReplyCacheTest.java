package io.kvasir.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.kvasir.model.Bytes;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeyHashes;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.table.Capacity;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.IndexProjection;
import io.kvasir.model.table.ItemKeys;
import io.kvasir.model.table.ItemOrder;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableClass;
import io.kvasir.model.table.TableName;
import io.kvasir.model.table.TableSettings;
import io.kvasir.model.table.TtlStatus;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.ExpressionCache;
import io.kvasir.proto.v1.ListChangedRequest;
import io.kvasir.proto.v1.ListChangedResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ReplyCacheTest {
    private static final long BOUND = Duration.ofSeconds(3).toNanos();
    private static final Table TABLE = table("one", 1);
    private static final Item KEY = key("a", "1");

    private final Queue<CompletableFuture<ListChangedResponse>> polls = new ArrayDeque<>();
    private final Queue<Runnable> timers = new ArrayDeque<>();
    private long now;
    private final ReplyCache cache =
            new ReplyCache(
                    1 << 20,
                    new ReplyCache.Environment() {
                        @Override
                        public CompletableFuture<ListChangedResponse> listChanged(
                                ListChangedRequest request) {
                            CompletableFuture<ListChangedResponse> poll = new CompletableFuture<>();
                            polls.add(poll);
                            return poll;
                        }

                        @Override
                        public long nanoTime() {
                            return now;
                        }

                        @Override
                        public void after(long nanos, Runnable task) {
                            timers.add(task);
                        }
                    });

    @Test
    void bypassesUntilTheFirstPollHasSucceeded() {
        assertThat(token(KEY)).isNull();
        assertThat(token(KEY)).isNull();
        assertThat(polls).hasSize(1);

        polls.remove().complete(reset(TABLE).build());

        assertThat(token(KEY)).isNotNull();
        assertThat(cache.counts()).isEqualTo(new CacheCounts(0, 1, 2, 0, 0));
    }

    @Test
    void countsTheAgeFromWhenThePollWasSent() {
        start(reset(TABLE));
        store(KEY);
        pass(1_000);
        timers.remove().run();
        pass(700);
        polls.remove().complete(ListChangedResponse.getDefaultInstance());

        assertThat(hit(KEY)).isEqualTo(new ReplyCache.Hit<>("value", 701));
    }

    @Test
    void bypassesBeyondTheBoundAndKeepsResultsForTheNextPoll() {
        start(reset(TABLE));
        store(KEY);
        fail(ErrorCode.UNAVAILABLE);
        pass(3_000);
        assertThat(hit(KEY)).isNull();
        assertThat(token(KEY)).isNull();

        respond(ListChangedResponse.newBuilder());

        assertThat(hit(KEY)).isNotNull();
    }

    @Test
    void dropsOnlyWhatChanged() {
        start(reset(TABLE));
        Item sibling = key("a", "2");
        store(KEY);
        store(sibling);
        cache.put("page a", queryToken("a"), "value", 0, Token.NEVER);
        cache.put("page b", queryToken("b"), "value", 0, Token.NEVER);

        respond(changed(KEY));

        assertThat(Stream.of(KEY, sibling, "page a", "page b").filter(key -> hit(key) != null))
                .containsExactly(sibling, "page b");
    }

    @Test
    void dropsAResultThatWasInFlightDuringAChangeOrAReset() {
        start(reset(TABLE));
        for (Runnable change :
                List.<Runnable>of(
                        () -> respond(changed(KEY)),
                        () -> respond(reset(TABLE)),
                        () -> cache.invalidate("table", () -> KEY),
                        () -> cache.invalidate("table"))) {
            Token before = token(KEY);
            change.run();
            cache.put(KEY, before, "value", 0, Token.NEVER);

            assertThat(hit(KEY)).isNull();
        }
    }

    @Test
    void ignoresAWriteWithoutAValidKey() {
        start(reset(TABLE));
        store(KEY);

        cache.invalidate("table", () -> Item.EMPTY);

        assertThat(hit(KEY)).isNotNull();
        assertThat(token(Item.EMPTY)).isNull();
    }

    @Test
    void servesNothingOfADeletedTableToItsSuccessor() {
        start(reset(TABLE));
        store(KEY);

        fail(ErrorCode.TABLE_NOT_FOUND);
        assertThat(hit(KEY)).isNull();
        timers.remove().run();
        assertThat(polls).isEmpty();
        start(reset(table("two", 2)));

        assertThat(hit(KEY)).isNull();
    }

    @Test
    void startsToServeOnceTheRouterSupportsThePoll() {
        assertThat(token(KEY)).isNull();
        polls.remove().completeExceptionally(new RequestFailedException(ErrorCode.UNSUPPORTED, ""));
        assertThat(token(KEY)).isNull();
        assertThat(polls).isEmpty();

        respond(reset(TABLE));

        assertThat(token(KEY)).isNotNull();
    }

    @Test
    void stopsServingAndPausesAfterADenial() {
        start(reset(TABLE));
        store(KEY);
        fail(ErrorCode.PERMISSION_DENIED);

        assertThat(hit(KEY)).isNull();
        assertThat(token(KEY)).isNull();
        assertThat(polls).isEmpty();
    }

    @Test
    void stopsPollingATableThatIsNotRead() {
        start(reset(TABLE));
        store(KEY);
        respond(ListChangedResponse.newBuilder());
        pass(61_000);

        timers.remove().run();

        assertThat(polls).isEmpty();
        assertThat(timers).isEmpty();
    }

    @Test
    void stopsServingAnItemBeforeItExpires() {
        start(reset(withTtl()).setExpirySeconds(2_000_000_000));
        Token token = token(KEY);
        assertThat(token.expiresAt(Stream.of(KEY.with("until", AttributeValue.of(0))), 1, false))
                .isEqualTo(Token.NEVER);
        Item expiring = KEY.with("until", AttributeValue.of(2_000_000_010));
        cache.put(KEY, token, "value", 0, token.expiresAt(Stream.of(KEY, expiring), 2, false));
        assertThat(hit(KEY)).isNotNull();

        respond(ListChangedResponse.newBuilder().setExpirySeconds(2_000_000_007));
        pass(2_000);

        assertThat(hit(KEY)).isNull();
    }

    @Test
    void storesNoResultWhoseExpiryIsUnknown() {
        start(reset(withTtl()));
        Token token = token(KEY);

        cache.put("projected", token, "value", 0, token.expiresAt(Stream.of(KEY), 1, true));
        cache.put("counted", token, "value", 0, token.expiresAt(Stream.of(), 1, false));
        cache.put("whole", token, "value", 0, token.expiresAt(Stream.of(KEY), 1, false));
        cache.put("absent", token, "value", 0, token.expiresAt(Stream.of(), 0, true));

        assertThat(
                        Stream.of("projected", "counted", "whole", "absent")
                                .filter(key -> hit(key) != null))
                .containsExactly("whole", "absent");
    }

    @Test
    void staysWithinItsSize() {
        start(reset(TABLE));

        for (int i = 0; i < 1_000; i++) {
            cache.put(i, token(KEY), "value", 10_000, Token.NEVER);
        }

        assertThat(cache.counts().bytes()).isBetween(1L << 19, 1L << 20);
    }

    @Test
    void batchStoresFoundAndAbsentItemsButNoUnprocessedOnes() {
        start(reset(TABLE));
        BatchMisses misses = new BatchMisses();
        for (String sk : List.of("found", "absent", "unprocessed")) {
            misses.add(sk, token(key("a", sk)), key("a", sk));
        }
        Item found = key("a", "found").with("more", AttributeValue.of(1));

        misses.found("table", found);
        misses.unprocessed("table", key("a", "unprocessed"));

        assertThat(misses.outcomes())
                .extracting(BatchMisses.Outcome::cacheKey, BatchMisses.Outcome::item)
                .containsExactly(tuple("found", found), tuple("absent", null));
    }

    private void start(ListChangedResponse.Builder first) {
        assertThat(token(KEY)).isNull();
        polls.remove().complete(first.build());
    }

    private void respond(ListChangedResponse.Builder response) {
        timers.remove().run();
        polls.remove().complete(response.build());
    }

    private void fail(ErrorCode code) {
        timers.remove().run();
        polls.remove().completeExceptionally(new RequestFailedException(code, ""));
    }

    private void pass(long millis) {
        now += Duration.ofMillis(millis).toNanos();
    }

    @Test
    void storesNoResultOfAGlobalIndexThatLacksTheTtlAttribute() {
        start(reset(withTtl()));
        Index index =
                new Index(
                        "keys",
                        Index.Scope.GLOBAL,
                        1,
                        KeyspaceId.ofCounter(2),
                        List.of(new KeySchema.KeyAttribute("sk", KeyType.S)),
                        List.of(),
                        IndexProjection.KEYS_ONLY,
                        Capacity.OnDemand.UNLIMITED,
                        Index.State.ACTIVE);
        Token token =
                new Token(token(KEY).feed(), 0, new ItemOrder(withTtl(), Optional.of(index)), 0, 0);

        assertThat(token.expiresAt(Stream.of(KEY), 1, false)).isZero();
    }

    private Token token(Item key) {
        return cache.tokenForItem("table", key, BOUND);
    }

    private Token queryToken(String pk) {
        return cache.tokenForQuery(
                "table",
                "",
                () ->
                        KeyConditions.bind(
                                new ExpressionCache(),
                                "pk = :pk",
                                Map.of(),
                                Map.of(":pk", AttributeValue.of(pk))),
                BOUND);
    }

    private void store(Item key) {
        cache.put(key, token(key), "value", 0, Token.NEVER);
        assertThat(hit(key)).isNotNull();
    }

    private ReplyCache.Hit<String> hit(Object key) {
        return cache.get(key, String.class, BOUND);
    }

    private static ListChangedResponse.Builder reset(Table table) {
        return ListChangedResponse.newBuilder().setReset(ClusterCodec.toWire(table));
    }

    private static ListChangedResponse.Builder changed(Item key) {
        Bytes global = ItemKeys.ofKey(TABLE, key);
        return ListChangedResponse.newBuilder()
                .addHashes(KeyHashes.item(global, 0))
                .addHashes(KeyHashes.collection(global, 0));
    }

    private static Item key(String pk, String sk) {
        return Item.of("pk", AttributeValue.of(pk)).with("sk", AttributeValue.of(sk));
    }

    static Table table(String id, int keyspace) {
        return new Table(
                new TableName("table"),
                id,
                KeyspaceId.ofCounter(keyspace),
                KeySchema.of("pk", KeyType.S, "sk", KeyType.S),
                Table.State.ACTIVE,
                Instant.EPOCH);
    }

    static Table withTtl() {
        return TABLE.with(TtlStatus.ENABLED)
                .with(
                        new TableSettings(
                                Capacity.OnDemand.UNLIMITED,
                                false,
                                TableClass.STANDARD,
                                Optional.of("until"),
                                false,
                                false,
                                new LinkedHashMap<>()));
    }
}
