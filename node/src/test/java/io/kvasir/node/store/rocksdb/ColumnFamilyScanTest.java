package io.kvasir.node.store.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.PartitionStore;
import io.kvasir.node.store.Space;
import io.kvasir.node.store.StagedSnapshot;
import io.kvasir.node.store.StoreReader;
import io.kvasir.node.store.StoreReader.Direction;
import io.kvasir.node.store.StoreReader.ScanEnd;
import io.kvasir.node.store.StoreReader.Tier;
import io.kvasir.testkit.Seeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.rocksdb.TickerType;

/// Tests of scans over deleted records. A cache-only scan that completes has skipped few of them.
class ColumnFamilyScanTest {
    private static final KeyRange QUEUE = range(0, 1 << 30);
    private static final int RUN = 2 * ColumnFamilyScan.SKIPPED_MAX;

    @TempDir Path directory;
    private RocksNodeStore node;
    private PartitionStore store;
    private final NavigableSet<Integer> live = new TreeSet<>();

    @BeforeEach
    void open() {
        node =
                RocksNodeStore.open(
                        directory, new RocksNodeStore.Config(128 << 20, 64 << 20, false));
        store = node.create(new PartitionId(1));
    }

    @AfterEach
    void close() {
        node.close();
    }

    @ParameterizedTest
    @EnumSource
    void cacheOnlyScanGivesUpUntilAnotherHasFoundTheGap(Direction direction) {
        delete(0, 2 * RUN);
        put(RUN, RUN + 1);
        assertThat(scan(store, QUEUE, direction, Tier.CACHE, 9)).isNull();
        assertThat(scan(store, QUEUE, direction, Tier.DISK, 9)).containsExactly(RUN);
        assertThat(scan(store, QUEUE, direction, Tier.CACHE, 9)).containsExactly(RUN);
        List<Integer> inSnapshot =
                store.atOneMoment(snapshot -> scan(snapshot, QUEUE, direction, Tier.CACHE, 9));
        assertThat(inSnapshot).containsExactly(RUN);
    }

    @ParameterizedTest
    @EnumSource
    void consumerSkipsEachTombstoneAboutOnce(Direction direction) {
        put(0, 4 * RUN);
        long before = 0;
        while (!live.isEmpty()) {
            int head = direction == Direction.FORWARD ? live.first() : live.last();
            Tier tier = live.size() > 3 * RUN ? Tier.DISK : Tier.CACHE;
            assertThat(scan(store, QUEUE, direction, tier, 1)).containsExactly(head);
            delete(head, head + 1);
            before = tier == Tier.DISK ? skipped() : before;
        }
        assertThat(skipped() - before).isBetween(3L * RUN, 5 * 3L * RUN);
    }

    /// The pattern of an outbox with random keys, and of transaction locks.
    @ParameterizedTest
    @EnumSource
    void shortLivedRecordsAmongTombstonesCostNoSkips(Direction direction) {
        int keys = 40 * RUN;
        delete(0, keys);
        long before = 0;
        for (int round = 0; round < 200; round++) {
            for (int i = 0; i < 20; i++) {
                int key = (round * 20 + i) * 7919 % keys;
                put(key, key + 1);
            }
            // Between the later scans, more keys come and go than the gaps can list.
            if (round < 10 || round % 60 == 0) {
                assertThat(scan(store, QUEUE, direction, Tier.DISK, 25))
                        .containsExactlyElementsOf(
                                direction == Direction.FORWARD ? live : live.reversed());
            }
            List.copyOf(live).forEach(key -> delete(key, key + 1));
            before = round < 5 ? skipped() : before;
        }
        assertThat(skipped() - before).isZero();
    }

    @Test
    void lastMutationOfAKeyInAGapCounts() {
        delete(0, RUN);
        assertThat(head(Tier.DISK)).isEmpty();
        put(1, 4);
        store.write(
                List.of(
                        new Mutation.Delete(key(1)),
                        new Mutation.Put(key(1), key(1)),
                        new Mutation.Put(key(2), key(2)),
                        new Mutation.Delete(key(2)),
                        new Mutation.DeleteRange(key(3), key(4))));
        assertThat(scan(store, QUEUE, Direction.FORWARD, Tier.CACHE, 9)).containsExactly(1);
    }

    @Test
    void cacheOnlyScanGivesUpAtAListedRecordOnDisk() {
        delete(0, RUN);
        assertThat(head(Tier.DISK)).isEmpty();
        put(5, 6);
        store.flush().join();
        assertThat(head(Tier.CACHE)).isNull();
        assertThat(head(Tier.DISK)).containsExactly(5);
        assertThat(head(Tier.CACHE)).containsExactly(5);
    }

    @Test
    void refilledGapIsIteratedAfterOneScan() {
        int count = ColumnFamilyScan.REFILLED_RECORDS;
        delete(0, RUN);
        assertThat(head(Tier.DISK)).isEmpty();
        put(0, count);
        assertThat(scan(store, QUEUE, Direction.FORWARD, Tier.CACHE, count)).isNull();
        assertThat(lookups()).isEqualTo(ColumnFamilyScan.CACHED_LOOKUPS_MAX);
        for (int i = 0; i < 3; i++) {
            assertThat(scan(store, QUEUE, Direction.FORWARD, Tier.DISK, RUN)).hasSize(count);
        }
        assertThat(lookups()).isEqualTo(ColumnFamilyScan.CACHED_LOOKUPS_MAX + count);
    }

    private long lookups() {
        return node.rocksOptions().statistics.getTickerCount(TickerType.MEMTABLE_HIT);
    }

    @Test
    void fullestGapShrinksToItsEnds() {
        Gaps gaps = Gaps.NONE.with(range(0, 5)).with(range(10, 9000)).withRecord(key(1));
        for (int i = 0; i < Gaps.LISTED_MAX; i++) {
            gaps = gaps.withRecord(key(20 + i));
        }
        assertThat(gaps.listed(range(0, 5))).containsExactly(key(1));
        assertThat(gaps.isEmpty(range(10, 20))).isTrue();
        assertThat(gaps.first(range(20, 19 + Gaps.LISTED_MAX), false)).isNull();
        assertThat(gaps.isEmpty(range(20 + Gaps.LISTED_MAX, 9000))).isTrue();
    }

    @Test
    void borrowingVisitorSeesValuesOfAnyLength() {
        List<String> written = new ArrayList<>();
        for (int length : new int[] {3, 3, 19, 0, 3, 4, 5000, 4}) {
            String value = String.valueOf(written.size()).repeat(length);
            store.write(
                    List.of(
                            new Mutation.Put(
                                    Space.ITEM.key(Bytes.utf8("k" + written.size())),
                                    Bytes.utf8(value))));
            written.add(value);
        }
        List<String> read = new ArrayList<>();
        StoreReader.BorrowingVisitor visitor =
                (_, value) -> read.add(new String(value.array(), StandardCharsets.UTF_8));

        store.scan(Space.ITEM.range(KeyRange.ALL), Direction.FORWARD, Tier.DISK, visitor);

        assertThat(read).isEqualTo(written);
    }

    @Test
    void gapSurvivesRefillAndPutsAtTheHead() {
        delete(1, RUN);
        assertThat(head(Tier.DISK)).isEmpty();
        put(RUN, RUN + 3 * Gaps.LISTED_MAX);
        for (int i = 0; i < 10; i++) {
            put(i, i + 1);
            assertThat(head(Tier.CACHE)).containsExactly(i);
            delete(i, i + 1);
            assertThat(scan(store, QUEUE, Direction.FORWARD, Tier.CACHE, 100)).hasSize(100);
        }
    }

    @Test
    void cacheOnlyScanCrossesFewGaps() {
        int gaps = ColumnFamilyScan.GAPS_CROSSED_MAX + 2;
        delete(0, gaps * RUN);
        IntStream.rangeClosed(1, gaps).forEach(i -> put(i * RUN, i * RUN + 1));
        assertThat(scan(store, QUEUE, Direction.FORWARD, Tier.DISK, gaps)).hasSize(gaps);
        assertThat(scan(store, QUEUE, Direction.FORWARD, Tier.CACHE, gaps - 2)).hasSize(gaps - 2);
        assertThat(scan(store, QUEUE, Direction.FORWARD, Tier.CACHE, gaps)).isNull();
    }

    @Test
    void evictsTheOldestGap() {
        Gaps gaps = Gaps.NONE;
        for (int i = Gaps.COUNT_MAX; i >= 0; i--) {
            gaps = gaps.with(range(i, i + 1));
        }
        assertThat(gaps.first(QUEUE, false)).isEqualTo(range(0, 1));
        assertThat(gaps.first(QUEUE, true)).isEqualTo(range(Gaps.COUNT_MAX - 1, Gaps.COUNT_MAX));
    }

    @Test
    void gapListsTheWriteInFlight() {
        GapCache cache = new GapCache();
        cache.beginWrite(List.of(new Mutation.Put(key(5), Bytes.EMPTY)));
        try (GapCache.View view = cache.open(node.rocks(), QUEUE)) {
            cache.endWrite();
            view.add(QUEUE);
        }
        try (GapCache.View view = cache.open(node.rocks(), QUEUE)) {
            assertThat(view.known.listed(QUEUE)).containsExactly(key(5));
        }
    }

    @Test
    void snapshotThatMissedTooManyPutsHidesNone() {
        delete(0, RUN);
        List<Integer> old =
                store.atOneMoment(snapshot -> {
                    put(RUN, RUN + GapCache.MISSED_PUTS_MAX + 1);
                    put(5, 6);
                    return scan(snapshot, QUEUE, Direction.FORWARD, Tier.DISK, 1);
                });
        assertThat(old).isEmpty();
        assertThat(head(Tier.DISK)).containsExactly(5);
    }

    @Test
    void installedSnapshotHasNoGaps() throws IOException {
        delete(0, RUN);
        assertThat(head(Tier.DISK)).isEmpty();
        try (StagedSnapshot snapshot = store.stage()) {
            snapshot.put(key(5), Bytes.EMPTY);
            snapshot.commit();
        }
        assertThat(head(Tier.DISK)).containsExactly(5);
    }

    @Test
    void concurrentScansAlwaysSeeARecordThatMovesAtomically() {
        delete(0, 2 * RUN);
        put(0, 1);
        CompletableFuture<Void> moves =
                CompletableFuture.runAsync(() -> {
                    for (int i = 0; i < 5000; i++) {
                        int to = (i + 1) * 37 % (2 * RUN);
                        store.write(
                                List.of(
                                        new Mutation.Delete(key(i * 37 % (2 * RUN))),
                                        new Mutation.Put(key(to), Bytes.EMPTY)));
                        assertThat(head(Tier.DISK)).containsExactly(to);
                    }
                });
        while (!moves.isDone()) {
            for (Direction direction : Direction.values()) {
                assertThat(scan(store, QUEUE, direction, Tier.DISK, 9)).hasSize(1);
            }
        }
        moves.join();
    }

    @Test
    void scansMatchASortedSet() {
        Seeds.each(
                3,
                seed -> {
                    RandomGenerator random = seed.random("operations");
                    node.drop(store.partition());
                    store = node.create(store.partition());
                    live.clear();
                    for (int round = 0; round < 200; round++) {
                        NavigableSet<Integer> before = new TreeSet<>(live);
                        var _ =
                                store.atOneMoment(snapshot -> {
                                    for (int step = 0; step < 4; step++) {
                                        change(random);
                                        check(store, live, random);
                                        check(snapshot, before, random);
                                    }
                                    return true;
                                });
                        if (round == 100) {
                            store.flush().join();
                        }
                    }
                });
    }

    private void change(RandomGenerator random) {
        int from = random.nextInt(2 * RUN);
        if (random.nextInt(4) == 0) {
            delete(from, from + random.nextInt(RUN / 2));
        } else {
            put(from, from + random.nextInt(6));
        }
    }

    private static void check(
            StoreReader reader, NavigableSet<Integer> model, RandomGenerator random) {
        int from = random.nextInt(2 * RUN);
        int to = from + 1 + random.nextInt(2 * RUN);
        int limit = 1 + random.nextInt(30);
        Direction direction = random.nextBoolean() ? Direction.FORWARD : Direction.BACKWARD;
        Tier tier = List.of(Tier.values()).get(random.nextInt(Tier.values().length));
        NavigableSet<Integer> within = model.subSet(from, true, to, false);
        var ordered = direction == Direction.FORWARD ? within : within.reversed();
        List<Integer> found = scan(reader, range(from, to), direction, tier, limit);
        if (found != null || tier != Tier.CACHE) {
            assertThat(found).isEqualTo(ordered.stream().limit(limit).toList());
        }
    }

    @Test
    void compactsAFileWithManyTombstones() {
        int count = RocksOptions.TOMBSTONES_FOR_COMPACTION;
        put(0, count + 1);
        store.flush().join();
        delete(0, count);
        store.flush().join();
        await().atMost(Duration.ofMinutes(3)).until(() -> store.storedBytes() < count);
        assertThat(head(Tier.BULK)).containsExactly(count);
        assertThat(skipped()).isZero();
    }

    private long skipped() {
        return node.rocksOptions().statistics.getTickerCount(TickerType.NUMBER_ITER_SKIP);
    }

    private List<Integer> head(Tier tier) {
        return scan(store, QUEUE, Direction.FORWARD, tier, 1);
    }

    /// @return null if the tier is insufficient
    private static List<Integer> scan(
            StoreReader reader, KeyRange range, Direction direction, Tier tier, int limit) {
        List<Integer> found = new ArrayList<>();
        ScanEnd end =
                reader.scan(
                        range,
                        direction,
                        tier,
                        (key, _) -> {
                            found.add(ByteBuffer.wrap(key.array()).getInt());
                            return found.size() < limit;
                        });
        return end == ScanEnd.COMPLETE ? found : null;
    }

    private void put(int from, int to) {
        IntStream.range(from, to).forEach(live::add);
        store.write(
                IntStream.range(from, to)
                        .<Mutation>mapToObj(i -> new Mutation.Put(key(i), key(i)))
                        .toList());
    }

    private void delete(int from, int to) {
        live.subSet(from, to).clear();
        store.write(
                IntStream.range(from, to)
                        .<Mutation>mapToObj(i -> new Mutation.Delete(key(i)))
                        .toList());
    }

    private static KeyRange range(int from, int to) {
        return new KeyRange(key(from), key(to));
    }

    private static Bytes key(int number) {
        return Bytes.ofOwned(ByteBuffer.allocate(Integer.BYTES).putInt(number).array());
    }
}
