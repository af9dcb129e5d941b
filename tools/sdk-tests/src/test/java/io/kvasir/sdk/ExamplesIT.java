package io.kvasir.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.kvasir.client.DeleteItem;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.Query;
import io.kvasir.examples.ChatRoom;
import io.kvasir.examples.DocumentCart;
import io.kvasir.examples.Gallery;
import io.kvasir.examples.HelpDesk;
import io.kvasir.examples.RowCart;
import io.kvasir.examples.SessionStore;
import io.kvasir.examples.ShardedCounter;
import io.kvasir.examples.SingleTable;
import io.kvasir.examples.UrlShortener;
import io.kvasir.examples.client.Catalog;
import io.kvasir.examples.client.FirstSteps;
import io.kvasir.examples.client.FullTextSearch;
import io.kvasir.examples.client.Outbox;
import io.kvasir.examples.client.RegionTotals;
import io.kvasir.launcher.RunningCluster;
import io.kvasir.model.item.Item;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.TransactionCanceledException;

/// Tests that the programs in `examples/` behave as documented.
@ExtendWith(Cluster.class)
class ExamplesIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final DynamoDbClient db;

    ExamplesIT(DynamoDbClient db) {
        this.db = db;
    }

    @Test
    void urlShortenerRetriesOnNameCollision() {
        Iterator<String> draws = List.of("abc", "abc", "def").iterator();
        UrlShortener shortener = new UrlShortener(db, draws::next);
        assertThat(shortener.shorten("https://example.org/1")).isEqualTo("abc");
        assertThat(shortener.shorten("https://example.org/2")).isEqualTo("def");
        assertThat(shortener.visit("abc")).hasValue("https://example.org/1");
        assertThat(shortener.visit("abc")).hasValue("https://example.org/1");
        assertThat(shortener.visits("abc")).isEqualTo(2);
        assertThat(shortener.visit("nobody's")).isEmpty();
    }

    @Test
    void sessionExpiresAfterIdleTimeout() {
        Instant now = Instant.parse("2030-01-01T00:00:00Z");
        SessionStore sessions = new SessionStore(db, Duration.ofMinutes(30));
        sessions.begin("s", "nina", now);
        sessions.put("s", "language", "en");
        assertThat(sessions.use("s", now.plus(Duration.ofMinutes(29)))).hasValue("nina");
        assertThat(sessions.use("s", now.plus(Duration.ofMinutes(58)))).hasValue("nina");
        assertThat(sessions.get("s", "language")).hasValue("en");
        assertThat(sessions.use("s", now.plus(Duration.ofMinutes(89)))).isEmpty();
        sessions.begin("t", "nina", now);
        sessions.end("t");
        assertThat(sessions.use("t", now)).isEmpty();
    }

    @Test
    void documentCartAddsQuantitiesAndRemovesLines() {
        DocumentCart cart = new DocumentCart(db);
        cart.add("nina", "tea", 2);
        cart.add("nina", "milk", 1);
        cart.add("nina", "tea", 1);
        assertThat(cart.lines("nina")).isEqualTo(Map.of("tea", 3L, "milk", 1L));
        cart.remove("nina", "milk");
        assertThat(cart.lines("nina")).isEqualTo(Map.of("tea", 3L));
        assertThat(cart.lines("nobody")).isEmpty();
    }

    @Test
    void rowCartConvertsToOrder() {
        RowCart cart = new RowCart(db);
        cart.add("nina", "tea", 2);
        cart.add("nina", "milk", 1);
        cart.add("nina", "tea", 1);
        cart.order("nina", "1");
        assertThat(cart.lines("nina")).isEmpty();
        assertThat(cart.ordered("nina", "1")).isEqualTo(Map.of("tea", 3L, "milk", 1L));
    }

    @Test
    void chatPagesInReverseOrder() {
        ChatRoom capacity = new ChatRoom(db);
        for (int i = 1; i <= 7; i++) {
            capacity.say("lobby", 1_000 + i / 3, i, "m" + i);
        }
        ChatRoom.Page newest = capacity.newest("lobby", 3);
        assertThat(newest.messages()).containsExactly("m7", "m6", "m5");
        ChatRoom.Page older = capacity.older("lobby", 3, newest.next());
        assertThat(older.messages()).containsExactly("m4", "m3", "m2");
        assertThat(capacity.older("lobby", 3, older.next()).messages()).containsExactly("m1");
    }

    @Test
    void singleTableReturnsCustomerWithNewestOrders() {
        SingleTable shop = new SingleTable(db);
        shop.register("c1", "Nina");
        shop.order("c1", "2030-01-01", "tea");
        shop.order("c1", "2030-01-02", "milk");
        assertThat(shop.overview("c1", 10))
                .isEqualTo(new SingleTable.Overview("Nina", List.of("milk", "tea")));
        assertThat(shop.overview("c1", 1).orders()).containsExactly("milk");
        assertThat(shop.customerOf("2030-01-01")).isEqualTo("c1");
        assertThatExceptionOfType(TransactionCanceledException.class)
                .isThrownBy(() -> shop.order("nobody", "2030-01-03", "tea"));
    }

    @Test
    void overloadedIndexFindsAgentsByMailAndOpenTicketsByQueue() {
        HelpDesk desk = new HelpDesk(db);
        desk.hire("nina", "nina@example.org");
        desk.open("t2", "billing", "2030-01-02");
        desk.open("t1", "billing", "2030-01-01");
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(desk.waiting("billing"))
                                .containsExactly("ticket#t1", "ticket#t2"));
        desk.close("t1");
        await().atMost(TIMEOUT)
                .untilAsserted(
                        () -> assertThat(desk.waiting("billing")).containsExactly("ticket#t2"));
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(desk.agentsWith("nina@example.org"))
                                .containsExactly("agent#nina"));
    }

    @Test
    void shardedCounterCountsConcurrentIncrements() throws Exception {
        ShardedCounter counter = new ShardedCounter(db, 8, new Random(1));
        List<Future<?>> adding = new ArrayList<>();
        try (ExecutorService many = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 1; i <= 100; i++) {
                int amount = i;
                adding.add(many.submit(() -> counter.add("visits", amount)));
            }
        }
        for (Future<?> each : adding) {
            each.get();
        }
        assertThat(counter.sum("visits")).isEqualTo(5_050);
        assertThat(counter.sum("other")).isZero();
    }

    @Test
    void mainProgramRunsAllExamples(URI endpoint) {
        Gallery.main(new String[] {endpoint.toString()});
    }

    @Test
    void firstStepsExampleIsRepeatable(RunningCluster cluster) {
        for (int run = 0; run < 2; run++) {
            FirstSteps.main(new String[] {cluster.endpoint()});
        }
        var played =
                db.getItem(request ->
                        request.tableName("JavaSongs")
                                .consistentRead(true)
                                .key(
                                        Map.of(
                                                "Artist", AttributeValue.fromS("Nina Simone"),
                                                "Song", AttributeValue.fromS("Sinnerman"))));
        assertThat(played.item().get("Plays")).isEqualTo(AttributeValue.fromN("2"));
    }

    @Test
    void catalogLosesNoConcurrentPriceChange(RunningCluster cluster) {
        try (KvasirClient client = KvasirClient.connect(cluster.endpoint())) {
            Catalog catalog = new Catalog(client);
            LocalDate listed = LocalDate.of(2030, 1, 1);
            URI image = URI.create("images/lamp.png");
            catalog.add("lamp", 3200, listed, image);
            try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
                for (int i = 0; i < 4; i++) {
                    threads.execute(() -> catalog.halvePrice("lamp"));
                }
            }
            assertThat(catalog.halvePrice("lamp"))
                    .isEqualTo(new Catalog.Product("lamp", 100, listed, image, 6));
        }
    }

    @Test
    void regionTotalsTrackOrders(RunningCluster cluster) {
        try (KvasirClient client = KvasirClient.connect(cluster.endpoint())) {
            RegionTotals totals = new RegionTotals(client);
            Thread counting = Thread.startVirtualThread(totals::run);
            totals.order("1", "north", 10);
            totals.order("2", "north", 5);
            totals.order("3", "south", 1);
            totals.order("2", "south", 7);
            totals.order("3", "south", 2);
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> {
                        assertThat(totals.total("north")).isEqualTo(10);
                        assertThat(totals.total("south")).isEqualTo(9);
                    });
            counting.interrupt();
            assertThat(counting).satisfies(thread -> thread.join(TIMEOUT));
        }
    }

    @Test
    void outboxSendsCommittedMessagesWithStableNumbers(RunningCluster cluster) {
        Map<String, String> received = new ConcurrentHashMap<>();
        try (KvasirClient client = KvasirClient.connect(cluster.endpoint())) {
            Outbox outbox = new Outbox(client);
            outbox.open("nina");
            assertThatExceptionOfType(io.kvasir.client.TransactionCanceledException.class)
                    .isThrownBy(() -> outbox.open("nina"));
            // The first delivery is not acknowledged, so the same message is delivered again.
            AtomicInteger calls = new AtomicInteger();
            Thread sending =
                    Thread.startVirtualThread(() ->
                            outbox.run((number, text) -> {
                                received.put(number, text);
                                if (calls.incrementAndGet() == 1) {
                                    throw new IllegalStateException(
                                            "the receiver's answer is lost");
                                }
                            }));
            await().atMost(TIMEOUT).until(() -> calls.get() >= 2);
            outbox.open("miles");
            await().atMost(TIMEOUT).until(() -> received.size() >= 2);
            sending.interrupt();
            assertThat(sending).satisfies(thread -> thread.join(TIMEOUT));
        }
        assertThat(received.values()).containsExactlyInAnyOrder("Welcome, nina", "Welcome, miles");
    }

    @Test
    void fullTextSearchFindsNotesAndCatchesUpAfterDowntime(
            RunningCluster cluster, @TempDir Path directory) throws Exception {
        try (KvasirClient client = KvasirClient.connect(cluster.endpoint())) {
            FullTextSearch.createTable(client);
            try (FullTextSearch search = new FullTextSearch(client, directory.resolve("one"))) {
                Thread following = Thread.startVirtualThread(search::run);
                search.write("changed", "Tea for two");
                search.write("deleted", "Two cups of tea");
                search.write("expired", "Tea at five");
                search.write("kept", "The kettle is boiling");
                awaitFound(search, "tea", "changed", "deleted", "expired");
                awaitFound(search, "Boiled kettles", "kept");
                search.write("changed", "Coffee for two");
                search.delete("deleted");
                search.write("expired", "Tea at five", Instant.now());
                awaitFound(search, "tea");
                assertThat(search.find("two")).containsExactly("changed");
                end(following);
                search.write("missed", "More tea");
                search.delete("changed");
            }
            restartGroup(client);
            try (FullTextSearch search = new FullTextSearch(client, directory.resolve("one"))) {
                assertThat(search.find("kettle")).containsExactly("kept");
                Thread following = Thread.startVirtualThread(search::run);
                awaitFound(search, "tea", "missed");
                awaitFound(search, "two");
                assertThat(search.find("kettle")).containsExactly("kept");
                end(following);
            }
            try (FullTextSearch search = new FullTextSearch(client, directory.resolve("another"))) {
                assertThat(search.find("tea")).containsExactly("missed");
                assertThat(search.find("kettle")).containsExactly("kept");
            }
        }
    }

    private static void awaitFound(FullTextSearch search, String words, String... ids) {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(search.find(words)).containsExactlyInAnyOrder(ids));
    }

    private static void end(Thread following) {
        following.interrupt();
        assertThat(following).satisfies(thread -> thread.join(TIMEOUT));
    }

    /// Restarts the consumer group so that every retained change is delivered again.
    private static void restartGroup(KvasirClient client) {
        Query states =
                Query.of(
                        "kvasir.groups",
                        "group",
                        io.kvasir.model.item.AttributeValue.of("SearchNotes/search"));
        for (Item state : client.pages(states.strong()).items().toList()) {
            client.delete(
                    DeleteItem.from(
                            "kvasir.groups",
                            Item.of("group", state.get("group"))
                                    .with("entry", state.get("entry"))));
        }
    }
}
