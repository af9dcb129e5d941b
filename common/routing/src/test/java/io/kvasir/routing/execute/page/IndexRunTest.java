package io.kvasir.routing.execute.page;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.kvasir.model.Bytes;
import io.kvasir.model.Limits;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.table.Capacity;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.IndexProjection;
import io.kvasir.model.table.ItemKeys;
import io.kvasir.model.table.LocalIndexKeys;
import io.kvasir.proto.ItemCodec;
import io.kvasir.routing.RoutingCoreFixture;
import io.kvasir.routing.events.RoutingEvents;
import io.kvasir.routing.execute.Execution;
import io.kvasir.routing.map.MapCache;
import io.kvasir.routing.node.Network;
import io.kvasir.routing.node.StorageNodes;
import io.kvasir.routing.request.ReadOptions;
import io.kvasir.testkit.cluster.FakeCluster;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class IndexRunTest {
    private static final Index BY_YEAR =
            new Index(
                    "by-year",
                    Index.Scope.LOCAL,
                    3,
                    FakeCluster.TABLE.keyspace(),
                    List.of(FakeCluster.TABLE.keySchema().partitionKey()),
                    List.of(new KeyAttribute("year", KeyType.N)),
                    IndexProjection.ALL,
                    Capacity.OnDemand.UNLIMITED,
                    Index.State.ACTIVE);
    private static final Comparator<Item> IN_ORDER_OF_THE_INDEX =
            Comparator.comparing((Item item) -> pointer(item).orElseThrow());

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final FakeCluster cluster = new FakeCluster(2);
    private final MapCache cache = new MapCache(RoutingEvents.NONE);
    private final StorageNodes nodes =
            new StorageNodes(
                    new Network() {
                        @Override
                        public ManagedChannel connect(String address) {
                            return ManagedChannelBuilder.forTarget(address).usePlaintext().build();
                        }

                        @Override
                        public void after(long nanos, Runnable task) {
                            var _ = timer.schedule(task, nanos, TimeUnit.NANOSECONDS);
                        }
                    },
                    System::nanoTime);
    private final Execution execution =
            new Execution(
                    cache,
                    nodes,
                    "",
                    RoutingCoreFixture.CONFIG.backoff(),
                    RoutingCoreFixture.CONFIG.timeouts(),
                    timer,
                    RoutingEvents.NONE,
                    System::nanoTime,
                    new Random(1));

    @BeforeEach
    void index() {
        cluster.index(List.of(BY_YEAR));
    }

    @AfterEach
    void stop() {
        nodes.close();
        timer.shutdown();
        cluster.close();
    }

    private static Optional<Bytes> pointer(Item item) {
        return LocalIndexKeys.pointer(
                BY_YEAR, item.get("year"), ItemKeys.ofItem(FakeCluster.TABLE, item));
    }

    private Item put(String partition, int sort, int year) {
        Item item =
                Item.of("pk", AttributeValue.of(partition))
                        .with("sk", AttributeValue.of(sort))
                        .with("year", AttributeValue.of(year));
        cluster.items().put(ItemKeys.ofItem(FakeCluster.TABLE, item), ItemCodec.toBytes(item));
        return item;
    }

    private static Bytes collection(String partition) {
        return GlobalKey.itemCollection(FakeCluster.TABLE.keyspace(), Bytes.utf8(partition));
    }

    private RangePage page(KeyRange keys, KeyRange pointers, boolean backward, int limit) {
        return page(
                keys,
                new LocalIndexRange(BY_YEAR.number(), pointers, List.of(), false),
                backward,
                limit);
    }

    private RangePage page(KeyRange keys, LocalIndexRange index, boolean backward, int limit) {
        return new RangeReads(execution)
                .read(
                        new RangeScan(
                                keys,
                                backward,
                                limit,
                                Limits.PAGE_BYTES_MAX,
                                Optional.empty(),
                                Optional.empty(),
                                false,
                                ReadOptions.EVENTUAL,
                                Optional.of(index)),
                        Deadline.after(30, TimeUnit.SECONDS))
                .join();
    }

    /// Page by page, while `between` changes the partitions.
    private List<Item> read(
            KeyRange keys, KeyRange pointers, boolean backward, int limit, Runnable between) {
        List<Item> found = new ArrayList<>();
        KeyRange rest = pointers;
        while (rest != null) {
            RangePage page = page(keys, rest, backward, limit);
            assertThat(page.scannedCount()).isEqualTo(page.items().size());
            assertThat(limit == 0 || page.scannedCount() <= limit).isTrue();
            for (ByteString item : page.items()) {
                found.add(ItemCodec.fromBytes(item));
            }
            KeyRange read = rest;
            rest = page.lastKey().map(last -> read.behind(last, backward)).orElse(null);
            between.run();
        }
        return found;
    }

    @Test
    void mergesACollectionAcrossPartitionsInIndexOrder() {
        for (long seed = 1; seed <= 8; seed++) {
            Random random = new Random(seed);
            String name = "c" + seed;
            List<Item> items = new ArrayList<>();
            int count = 1 + random.nextInt(60);
            for (int i = 0; i < count; i++) {
                items.add(put(name, i, random.nextInt(10)));
            }
            cache.update(cluster.update(2 * seed));
            long children = 100 * seed;
            long[] child = {children};
            Runnable split =
                    () -> {
                        if (child[0] < children + 6) {
                            Item at = items.get(random.nextInt(count));
                            cluster.split(ItemKeys.ofItem(FakeCluster.TABLE, at), child[0]++);
                        }
                    };
            split.run();
            if (random.nextBoolean()) {
                split.run();
                cache.update(cluster.update(2 * seed + 1));
            }
            boolean backward = random.nextBoolean();
            int limit = random.nextInt(9);
            List<Item> found =
                    read(
                            KeyRange.ofPrefix(collection(name)),
                            KeyRange.ofPrefix(LocalIndexKeys.prefix(BY_YEAR, collection(name))),
                            backward,
                            limit,
                            split);
            List<Item> expected = items.stream().sorted(IN_ORDER_OF_THE_INDEX).toList();
            assertThat(found)
                    .as("seed %d, limit %d, backward %s", seed, limit, backward)
                    .isEqualTo(backward ? expected.reversed() : expected);
        }
    }

    @Test
    void aScanFindsEachItemOfTheIndexOnce() {
        List<Item> items = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            items.add(put("c" + i % 20, i, i % 7));
            put("other" + i, i, 1);
        }
        cluster.items().values().removeIf(item -> !items.contains(ItemCodec.fromBytes(item)));
        KeyRange table = GlobalKey.keyspaceRange(FakeCluster.TABLE.keyspace());
        cache.update(cluster.update(1));
        int[] next = {0};
        List<Item> found =
                read(
                        table,
                        table,
                        false,
                        13,
                        () -> {
                            if (next[0] < 8) {
                                Item at = items.get(23 * next[0]);
                                cluster.split(
                                        ItemKeys.ofItem(FakeCluster.TABLE, at), 10 + next[0]++);
                            }
                        });
        assertThat(found).isEqualTo(items.stream().sorted(IN_ORDER_OF_THE_INDEX).toList());
    }

    @Test
    void readsACollectionInOnePartitionWithoutMerging() {
        put("c", 1, 5);
        put("c", 2, 4);
        cache.update(cluster.update(1));
        KeyRange pointers = KeyRange.ofPrefix(LocalIndexKeys.prefix(BY_YEAR, collection("c")));
        RangePage page = page(KeyRange.ofPrefix(collection("c")), pointers, false, 0);
        assertThat(page.items()).hasSize(2);
        assertThat(cluster.node(1).reads().size() + cluster.node(2).reads().size()).isOne();
        assertThat(cluster.node(1).reads())
                .allMatch(read -> !read.getRange().getLocalIndex().getWithPointers());
    }

    @Test
    void countsOnlyTheFetchedItemsThatAreOnAMergedPage() {
        List<Item> items = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            items.add(put("c", i, i % 3));
        }
        cluster.split(ItemKeys.ofItem(FakeCluster.TABLE, items.get(5)), 100);
        cache.update(cluster.update(2));
        KeyRange pointers = KeyRange.ofPrefix(LocalIndexKeys.prefix(BY_YEAR, collection("c")));

        RangePage page =
                page(
                        KeyRange.ofPrefix(collection("c")),
                        new LocalIndexRange(BY_YEAR.number(), pointers, List.of("year"), true),
                        false,
                        4);

        assertThat(page.fetchedBytes()).isEqualTo(4L * Limits.READ_UNIT_BYTES);
        assertThat(page.scannedBytes()).isEqualTo(page.fetchedBytes() + 4);
    }
}
