package io.kvasir.routing;

import static io.kvasir.routing.RoutingCoreFixture.core;
import static io.kvasir.routing.RoutingCoreFixture.failure;
import static io.kvasir.routing.RoutingCoreFixture.key;
import static io.kvasir.routing.RoutingCoreFixture.within;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.Bytes;
import io.kvasir.model.Limits;
import io.kvasir.model.batch.BatchScope;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.item.ItemSize;
import io.kvasir.model.table.ItemKeys;
import io.kvasir.model.table.ItemOrder;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.ReadAdmission;
import io.kvasir.proto.internal.v1.ReadRequest;
import io.kvasir.proto.internal.v1.ReadResponse;
import io.kvasir.routing.request.ByIndex;
import io.kvasir.routing.request.EncodedItem;
import io.kvasir.routing.request.Page;
import io.kvasir.routing.request.PageOptions;
import io.kvasir.routing.request.Query;
import io.kvasir.routing.request.Scan;
import io.kvasir.routing.request.Substitutions;
import io.kvasir.testkit.cluster.FakeCluster;
import io.kvasir.testkit.cluster.FakeNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class PageRoutingTest {
    private FakeCluster cluster;
    private RoutingCore core;

    @BeforeEach
    void start() {
        cluster = new FakeCluster(3);
        core = core(cluster);
    }

    @AfterEach
    void stop() {
        core.close();
        cluster.close();
    }

    @Test
    void pagesOfAnySizeOverAnyPartitionsFindEveryItemOnceInOrder() {
        for (long seed = 1; seed <= 12; seed++) {
            Random random = new Random(seed);
            cluster.close();
            core.close();
            cluster = new FakeCluster(3);
            core = core(cluster);
            List<Item> items = new ArrayList<>();
            int count = 1 + random.nextInt(60);
            for (int i = 0; i < count; i++) {
                items.add(put(item("c", i, "x".repeat(random.nextInt(200)))));
                put(item("other" + i, i, "y"));
            }
            for (long child = 2; child < 2 + random.nextInt(6); child++) {
                cluster.split(keyOf(item("c", random.nextInt(count) - 0.5, "")), child);
            }
            boolean backward = random.nextBoolean();
            int limit = random.nextInt(9);
            List<Item> found = new ArrayList<>();
            Optional<Item> start = Optional.empty();
            do {
                Page page = query("pk = :p", backward, limit, start);
                assertThat(page.count()).isEqualTo(page.items().size());
                assertThat(limit == 0 || page.scannedCount() <= limit).isTrue();
                page.items().stream().map(EncodedItem::item).forEach(found::add);
                start = page.lastEvaluatedKey();
            } while (start.isPresent());
            assertThat(found)
                    .as("seed %d, limit %d, backward %s", seed, limit, backward)
                    .isEqualTo(backward ? items.reversed() : items);
        }
    }

    @Test
    void equalQueriesShareOneReadAndKeepTheirOwnOutcomes() {
        ReadResponse.Builder response = ReadResponse.newBuilder().setScannedBytes(5000);
        response.addPartialThrottlesBuilder()
                .setAdmitted(2)
                .getErrorBuilder()
                .setCode(ErrorCode.THROTTLED.number());
        List<FakeNode> nodes = List.of(cluster.node(1), cluster.node(2), cluster.node(3));
        nodes.forEach(node -> node.onRead(_ -> response.build()));
        Query query =
                new Query(
                        FakeCluster.TABLE.name(),
                        "pk = :p",
                        false,
                        options(Map.of(":p", AttributeValue.of("c"))));
        List<CompletableFuture<Page>> pages = new ArrayList<>();

        BatchScope.run(() -> {
            for (int i = 0; i < 3; i++) {
                pages.add(core.data().query(query, within(60_000)));
            }
        });

        assertThat(DataPlane.await(pages.get(0))).isEqualTo(DataPlane.await(pages.get(1)));
        assertThat(RoutingCoreFixture.failure(pages.get(2)).code()).isEqualTo(ErrorCode.THROTTLED);
        assertThat(nodes.stream().flatMap(node -> node.reads().stream()))
                .extracting(ReadRequest::getCallersList)
                .containsExactly(List.of(3));
    }

    @Test
    void onlyTheFirstPartOfAPageCanBeThrottled() {
        put(item("c", 1, "x"));
        put(item("c", 3, "x"));
        cluster.split(keyOf(item("c", 2, "")), 2);

        assertThat(query("pk = :p", false, 0, Optional.empty()).count()).isEqualTo(2);

        assertThat(
                        IntStream.rangeClosed(1, 3)
                                .boxed()
                                .flatMap(i -> cluster.node(i).reads().stream()))
                .extracting(ReadRequest::getAdmission)
                .containsOnly(ReadAdmission.WHOLE_REQUEST, ReadAdmission.CONTINUATION);
    }

    @Test
    void pagesOfAnIndexFindEveryEntryOfOneKeyOnceOverAnyPartitions() {
        ItemOrder order = ItemOrder.of(FakeCluster.TABLE, Optional.of("by-text"));
        Set<Item> expected = new HashSet<>();
        for (int i = 0; i < 40; i++) {
            Item item = item("p" + i % 7, i, i % 4 == 0 ? "other" : "same");
            cluster.items().put(order.key(item), ItemCodec.toBytes(item));
            if (i % 4 > 0) {
                expected.add(item);
            }
            if (i % 9 == 0) {
                cluster.split(order.key(item("p" + i % 7, i, "same")), 2 + i);
            }
        }
        List<Item> found = new ArrayList<>();
        Optional<Item> start = Optional.empty();
        do {
            PageOptions options =
                    PageOptions.DEFAULT
                            .withSubstitutions(
                                    new Substitutions(
                                            Map.of("#t", "text"),
                                            Map.of(":t", AttributeValue.of("same"))))
                            .withLimit(4)
                            .startingAfter(start);
            Query query =
                    new Query(
                            FakeCluster.TABLE.name(),
                            Optional.of(new ByIndex("by-text", false)),
                            "#t = :t",
                            true,
                            options);
            Page page = DataPlane.await(core.data().query(query, within(5_000)));
            page.items().stream().map(EncodedItem::item).forEach(found::add);
            start = page.lastEvaluatedKey();
        } while (start.isPresent());
        assertThat(found).hasSize(30).containsExactlyInAnyOrderElementsOf(expected);
        assertThat(found.stream().map(order::key).toList())
                .isSortedAccordingTo(Comparator.reverseOrder());
    }

    @Test
    void aPageEndsWithTheItemThatMakesItOneMegabyte() {
        List<Item> items = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            items.add(put(item("c", i, "x".repeat(100_000))));
        }
        cluster.split(keyOf(item("c", 4.5, "")), 2);
        Page page = query("pk = :p", false, 0, Optional.empty());
        long size = ItemSize.of(items.getFirst());
        int expected = (int) Math.ceilDiv(Limits.PAGE_BYTES_MAX, size);
        assertThat(page.items()).hasSize(expected);
        assertThat(page.lastEvaluatedKey()).contains(key("c", expected - 1));
        assertThat(page.info().capacityUnits())
                .isEqualTo(Math.ceilDiv(expected * size, 4096L) * 0.5);
    }

    @Test
    void aLimitReachedExactlyAtAPartitionsEndStillNamesItsLastKey() {
        for (int i = 0; i < 10; i++) {
            put(item("c", i, "x"));
        }
        cluster.split(keyOf(item("c", 5, "")), 2);
        Page page = query("pk = :p", false, 5, Optional.empty());
        assertThat(page.items()).hasSize(5);
        assertThat(page.lastEvaluatedKey()).contains(key("c", 4));
        Page rest = query("pk = :p", false, 0, page.lastEvaluatedKey());
        assertThat(rest.items()).hasSize(5);
        assertThat(rest.lastEvaluatedKey()).isEmpty();
    }

    @Test
    void sortKeyConditionsBecomeRanges() {
        for (int i = -5; i <= 5; i++) {
            put(item("c", i, "x"));
        }
        assertThat(sortKeys("pk = :p AND sk < :v", Map.of(":v", AttributeValue.of(-3))))
                .containsExactly("-5", "-4");
        assertThat(
                        sortKeys(
                                "pk = :p AND sk BETWEEN :v AND :w",
                                Map.of(":v", AttributeValue.of(-1), ":w", AttributeValue.of(1))))
                .containsExactly("-1", "0", "1");
        assertThat(sortKeys("pk = :p AND sk >= :v", Map.of(":v", AttributeValue.of(4))))
                .containsExactly("4", "5");
    }

    @Test
    void segmentsOfAScanTogetherFindEveryItemOnce() {
        List<Item> items = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            items.add(put(item("p" + i, i, "x")));
        }
        cluster.split(keyOf(items.get(17)), 2);
        cluster.split(keyOf(items.get(42)), 3);
        List<Item> found = new ArrayList<>();
        for (int segment = 0; segment < 7; segment++) {
            Optional<Item> start = Optional.empty();
            do {
                PageOptions options = PageOptions.DEFAULT.withLimit(13).startingAfter(start);
                Page page =
                        DataPlane.await(
                                core.data()
                                        .scan(
                                                new Scan(
                                                        FakeCluster.TABLE.name(),
                                                        segment,
                                                        7,
                                                        options),
                                                within(5_000)));
                page.items().stream().map(EncodedItem::item).forEach(found::add);
                start = page.lastEvaluatedKey();
            } while (start.isPresent());
        }
        assertThat(found).containsExactlyInAnyOrderElementsOf(items);
    }

    @Test
    void rejectsAStartKeyOutsideTheQuery() {
        var query =
                new Query(
                        FakeCluster.TABLE.name(),
                        "pk = :p",
                        false,
                        options(Map.of(":p", AttributeValue.of("c")))
                                .startingAfter(Optional.of(key("d", 1))));
        assertThat(failure(core.data().query(query, within(5_000))).code())
                .isEqualTo(ErrorCode.INVALID_ARGUMENT);
    }

    private List<String> sortKeys(String condition, Map<String, AttributeValue> values) {
        Map<String, AttributeValue> all = new java.util.LinkedHashMap<>(values);
        all.put(":p", AttributeValue.of("c"));
        Page page =
                DataPlane.await(
                        core.data()
                                .query(
                                        new Query(
                                                FakeCluster.TABLE.name(),
                                                condition,
                                                false,
                                                options(all)),
                                        within(5_000)));
        return page.items().stream()
                .map(item -> (AttributeValue.NumberValue) item.item().get("sk"))
                .map(number -> number.value().toString())
                .toList();
    }

    private Page query(String condition, boolean backward, int limit, Optional<Item> start) {
        PageOptions options =
                options(Map.of(":p", AttributeValue.of("c"))).withLimit(limit).startingAfter(start);
        return DataPlane.await(
                core.data()
                        .query(
                                new Query(FakeCluster.TABLE.name(), condition, backward, options),
                                within(10_000)));
    }

    private static PageOptions options(Map<String, AttributeValue> values) {
        return PageOptions.DEFAULT.withSubstitutions(new Substitutions(Map.of(), values));
    }

    private Item put(Item item) {
        cluster.items().put(keyOf(item), ItemCodec.toBytes(item));
        return item;
    }

    private static Item item(String partition, double sort, String text) {
        return Item.of("pk", AttributeValue.of(partition))
                .with(
                        "sk",
                        AttributeValue.of(
                                io.kvasir.model.item.Decimal.parse(Double.toString(sort))))
                .with("text", AttributeValue.of(text));
    }

    private static Bytes keyOf(Item item) {
        return ItemKeys.ofItem(FakeCluster.TABLE, item);
    }
}
