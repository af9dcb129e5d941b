package io.kvasir.node.partition.count;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.Bytes;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.AttributeValue.StringValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.item.ItemSize;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.table.Capacity;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.IndexProjection;
import io.kvasir.model.table.TableSize;
import io.kvasir.node.partition.MemoryReplica;
import io.kvasir.node.partition.Merging;
import io.kvasir.node.partition.SplitManifest;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.count.Counts.Recount;
import io.kvasir.node.partition.format.StoredItem;
import io.kvasir.node.partition.maintenance.Maintenance;
import io.kvasir.node.partition.split.Merges;
import io.kvasir.node.partition.split.Splits;
import io.kvasir.node.proposer.ItemSizeCache;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import io.kvasir.node.store.StoreReader;
import io.kvasir.node.store.StoreReader.Lookup;
import io.kvasir.node.store.StoreReader.Tier;
import io.kvasir.proto.ItemCodec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests of the item counts that partitions maintain through their logs.
class CountsTest {
    private static final KeyspaceId TABLE = new KeyspaceId(0x50000000);
    private static final KeyspaceId OTHER = new KeyspaceId(0x60000000);
    private static final Bytes CUT = key(TABLE, 50);
    private static final PartitionId CHILD = new PartitionId(7);

    private final MemoryReplica whole = new MemoryReplica(3, KeyRange.ALL);
    private boolean isCold;
    private boolean isLost;
    private final ItemSizeCache sizes = ItemSizeCache.forHeap();
    private CountTracker counting = new CountTracker(sizes.view());

    private static Bytes key(KeyspaceId table, int next) {
        return GlobalKey.keyspaceRange(table)
                .start()
                .concat(Bytes.ofOwned(new byte[] {(byte) next, 1}));
    }

    @BeforeEach
    void begin() {
        whole.log(Counts.begin(whole.state));
    }

    private static Mutation put(Bytes key, int sizeBytes) {
        Bytes at = Space.ITEM.key(key);
        return new Mutation.Put(at, new StoredItem(1, sizeBytes, Bytes.EMPTY).encode(at));
    }

    private static Mutation delete(Bytes key) {
        return new Mutation.Delete(Space.ITEM.key(key));
    }

    private Lookup look(MemoryReplica replica, Bytes key, Tier tier) {
        if (isLost) {
            throw new AssertionError("looked up: " + key);
        }
        Bytes value = replica.store.get(key);
        if (isCold && tier == Tier.CACHE) {
            return Lookup.NotCached.INSTANCE;
        }
        if (value == null) {
            return Lookup.Absent.INSTANCE;
        }
        int length = Math.min(value.length(), StoreReader.HEAD_BYTES);
        return new Lookup.Found(Bytes.ofOwned(Arrays.copyOf(value.array(), length)));
    }

    /// Proposes blind writes as a leader would.
    private void write(MemoryReplica replica, Mutation... mutations) {
        KeyRange owned = replica.state.range();
        List<Mutation> entry = new ArrayList<>();
        for (Mutation mutation : mutations) {
            entry.add(mutation);
            counting.count(owned, List.of(mutation), (key, tier) -> look(replica, key, tier));
        }
        counting.countIndexes(replica.state, List.of(mutations), replica.store::get);
        entry.addAll(counting.records(owned, replica.store::get));
        assertThat(replica.log(entry)).isTrue();
    }

    private void fill(MemoryReplica replica, KeyspaceId table, int from, int to) {
        for (int i = from; i < to; i++) {
            write(replica, put(key(table, i), 10));
        }
    }

    private static SequencedMap<Bytes, Bytes> records(MemoryReplica replica, KeyRange keys) {
        KeyRange place = Counts.place(keys);
        TreeMap<Bytes, Bytes> records = new TreeMap<>(replica.store);
        records.keySet().removeIf(key -> !place.contains(key));
        return records;
    }

    private static TableCount counted(MemoryReplica replica, KeyspaceId table) {
        return Counts.sum(records(replica, replica.state.range()))
                .getOrDefault(table.value(), TableCount.UNKNOWN);
    }

    private static void assertCounted(
            MemoryReplica replica, KeyspaceId table, long items, long bytes) {
        TableCount counted = counted(replica, table);
        assertThat(List.of(counted.items(), counted.bytes())).containsExactly(items, bytes);
    }

    /// Scans a table's items as a leader's recount would.
    private static Recount look(MemoryReplica replica, KeyspaceId table) {
        KeyRange owned = replica.state.range().intersection(GlobalKey.keyspaceRange(table));
        KeyRange place = Space.ITEM.range(owned);
        List<Bytes> values = new ArrayList<>();
        LocalIndexSizes[] indexes = {LocalIndexSizes.NONE};
        replica.store.forEach((key, value) -> {
            if (place.contains(key)) {
                values.add(value);
                indexes[0] =
                        indexes[0].plus(LocalIndexSizes.of(replica.state.tables(), key, value));
            }
        });
        return new Recount(
                table,
                replica.state.epoch(),
                records(replica, owned),
                values.size(),
                values.stream().mapToLong(StoredItem::sizeBytes).sum(),
                indexes[0]);
    }

    private void recount(MemoryReplica replica, Recount seen) {
        replica.log(Counts.recount(replica.state, seen, replica.store::get));
        counting.forgetSums();
    }

    @Test
    void countsEachWriteAgainstTheItemItReplaces() {
        Bytes key = key(TABLE, 1);
        write(whole, put(key, 10), put(key(TABLE, 2), 5), put(key(OTHER, 1), 7));
        assertCounted(whole, TABLE, 2, 15);
        write(whole, put(key, 30));
        assertCounted(whole, TABLE, 2, 35);
        write(whole, delete(key), delete(key(TABLE, 9)));
        assertCounted(whole, TABLE, 1, 5);
        assertCounted(whole, OTHER, 1, 7);
    }

    @Test
    void countsItemOnceWhenOneEvaluationChangesItTwice() {
        Bytes key = key(TABLE, 1);
        write(whole, put(key, 10));
        KeyRange owned = whole.state.range();
        List<Mutation> twice = List.of(delete(key), delete(key));
        counting.count(owned, twice, (at, tier) -> look(whole, at, tier));
        whole.log(counting.records(owned, whole.store::get));
        assertCounted(whole, TABLE, 0, 0);
    }

    @Test
    void skipsLookupOfItemThatEvaluationRead() {
        Bytes key = key(TABLE, 1);
        write(whole, put(key, 10));
        Function<Bytes, @Nullable Bytes> view = counting.seeing(whole.store::get);
        assertThat(view.apply(Space.ITEM.key(key))).isNotNull();
        counting.count(
                whole.state.range(),
                List.of(put(key, 11)),
                (at, tier) -> {
                    throw new AssertionError("looked up again: " + at);
                });
        whole.log(counting.records(whole.state.range(), whole.store::get));
        assertCounted(whole, TABLE, 1, 11);
    }

    @Test
    void skipsLookupOfRecentlyWrittenItem() {
        write(whole, put(key(TABLE, 1), 10), put(key(TABLE, 2), 20));
        isLost = true;
        write(whole, put(key(TABLE, 1), 11), delete(key(TABLE, 2)));
        write(whole, put(key(TABLE, 2), 5));
        assertCounted(whole, TABLE, 2, 16);
    }

    @Test
    void looksUpItemChangedByAnotherWriter() {
        write(whole, put(key(TABLE, 1), 10), put(key(TABLE, 2), 10));
        whole.log(List.of(delete(key(TABLE, 1))));
        counting.forgetItems();
        write(whole, put(key(TABLE, 1), 10));
        assertCounted(whole, TABLE, 3, 30);
        whole.log(List.of(delete(key(TABLE, 2))));
        counting = new CountTracker(sizes.view());
        write(whole, put(key(TABLE, 2), 10));
        assertCounted(whole, TABLE, 4, 40);
    }

    @Test
    void storesNoCountRecordWhenTotalsAreUnchanged() {
        write(whole, put(key(TABLE, 1), 10));
        write(whole, put(key(TABLE, 1), 10));
        assertThat(counting.records(whole.state.range(), whole.store::get)).isEmpty();
        counting.count(
                whole.state.range(),
                List.of(put(key(TABLE, 1), 10)),
                (key, tier) -> look(whole, key, tier));
        assertThat(counting.records(whole.state.range(), whole.store::get)).isEmpty();
    }

    @Test
    void limitsDiskLookupsOfBlindWritesAndCorrectsByRecount() {
        isCold = true;
        fill(whole, TABLE, 0, 30);
        assertCounted(whole, TABLE, 30, 300);
        fill(whole, TABLE, 30, 100);
        TableCount counted = counted(whole, TABLE);
        assertThat(counted.unsure()).isGreaterThan(50);
        assertThat(counted.items() + counted.unsure() - 1).isEqualTo(100);
        recount(whole, look(whole, TABLE));
        assertThat(counted(whole, TABLE)).isEqualTo(new TableCount(100, 1000, 0, 1));
    }

    @Test
    void writesOfCachedItemsEarnDiskLookupCredit() {
        isCold = true;
        for (int fresh = 1; fresh < 100; fresh++) {
            for (int i = 0; i < 40; i++) {
                write(whole, put(key(TABLE, 0), 10));
            }
            write(whole, put(key(TABLE, fresh), 10));
        }
        assertCounted(whole, TABLE, 100, 1000);
    }

    @Test
    void recountKeepsWritesMadeAfterItsScan() {
        fill(whole, TABLE, 0, 10);
        Recount seen = look(whole, TABLE);
        fill(whole, TABLE, 10, 15);
        recount(whole, seen);
        assertThat(counted(whole, TABLE)).isEqualTo(new TableCount(15, 150, 0, 1));
        recount(whole, seen);
        assertThat(counted(whole, TABLE)).isEqualTo(new TableCount(15, 150, 0, 1));
    }

    @Test
    void recountFindsItemsThatPredateCounting() {
        whole.log(List.of(put(key(TABLE, 1), 10), put(key(TABLE, 2), 10)));
        write(whole, put(key(TABLE, 3), 10));
        assertThat(counted(whole, TABLE)).isEqualTo(new TableCount(1, 10, 1, 0));
        recount(whole, look(whole, TABLE));
        assertThat(counted(whole, TABLE)).isEqualTo(new TableCount(3, 30, 0, 1));
    }

    private static Index local(int number, IndexProjection projection) {
        return new Index(
                "local-" + number,
                Index.Scope.LOCAL,
                number,
                TABLE,
                List.of(new KeyAttribute("pk", KeyType.S)),
                List.of(new KeyAttribute("genre", KeyType.S)),
                projection,
                Capacity.OnDemand.UNLIMITED,
                Index.State.ACTIVE);
    }

    private static Item song(int number) {
        return Item.of("pk", AttributeValue.of("p" + number));
    }

    private static Mutation put(Item item) {
        Bytes at = Space.ITEM.key(songKey(item));
        return new Mutation.Put(
                at,
                new StoredItem(
                                1,
                                (int) ItemSize.of(item),
                                ItemCodec.fromWire(ItemCodec.toBytes(item)))
                        .encode(at));
    }

    /// Songs sort by their numbers, which take the place of the start of the hash.
    private static Bytes songKey(Item item) {
        String song = ((StringValue) item.get("pk")).value();
        byte[] key = GlobalKey.of(TABLE, Bytes.utf8(song), Bytes.EMPTY).array().clone();
        key[GlobalKey.KEYSPACE_BYTES] = Byte.parseByte(song.substring(1));
        return Bytes.ofOwned(key);
    }

    private static LocalIndexSizes sizes(TableSize whole, TableSize keysOnly) {
        return new LocalIndexSizes(new TreeMap<>(Map.of(1, whole, 2, keysOnly)));
    }

    @Test
    void countsOnlyIndexedItemsAtTheirProjectedSize() {
        whole.log(
                Maintenance.setRules(
                        whole.state,
                        TABLE,
                        new TableRules(
                                1,
                                Optional.empty(),
                                List.of(
                                        local(1, IndexProjection.ALL),
                                        local(2, IndexProjection.KEYS_ONLY)),
                                List.of("pk"))));
        Item keys = song(1).with("genre", AttributeValue.of("jazz"));
        Item jazz = keys.with("year", AttributeValue.of(1959));
        write(whole, put(jazz), put(song(2)));
        assertThat(counted(whole, TABLE).indexes())
                .isEqualTo(
                        sizes(
                                new TableSize(1, ItemSize.of(jazz)),
                                new TableSize(1, ItemSize.of(keys))));

        Item longer = jazz.with("title", AttributeValue.of("So What"));
        Item other = song(60).with("genre", AttributeValue.of("soul"));
        write(whole, put(longer), put(other));
        LocalIndexSizes both =
                sizes(
                        new TableSize(2, ItemSize.of(longer) + ItemSize.of(other)),
                        new TableSize(2, ItemSize.of(keys) + ItemSize.of(other)));
        assertThat(counted(whole, TABLE).indexes()).isEqualTo(both);

        MemoryReplica child = whole.child(splitPartition(0.7));
        assertThat(counted(whole, TABLE).indexes().plus(counted(child, TABLE).indexes()))
                .isEqualTo(both);
        recount(whole, look(whole, TABLE));
        recount(child, look(child, TABLE));
        assertThat(counted(child, TABLE).indexes())
                .isEqualTo(
                        sizes(
                                new TableSize(1, ItemSize.of(other)),
                                new TableSize(1, ItemSize.of(other))));
        write(whole, delete(songKey(longer)));
        assertThat(counted(whole, TABLE).indexes()).isEqualTo(LocalIndexSizes.NONE);
        assertThat(counted(whole, TABLE).items()).isEqualTo(1);
    }

    private SplitManifest splitPartition(double share) {
        List<Mutation> mutations =
                new ArrayList<>(
                        Splits.split(whole.state, Epoch.FIRST, CUT, CHILD, MemoryReplica.PEERS));
        mutations.addAll(Counts.split(whole.state, CUT, share, whole.store::get));
        assertThat(whole.log(mutations)).isTrue();
        counting = new CountTracker(sizes.view());
        return whole.state.pendingSplits().getFirst();
    }

    @Test
    void splitPreservesTotalsAndMovesWholeTablesUnchanged() {
        fill(whole, TABLE, 0, 100);
        fill(whole, OTHER, 0, 10);
        recount(whole, look(whole, OTHER));
        MemoryReplica child = whole.child(splitPartition(0.3));
        assertCounted(whole, TABLE, 70, 700);
        assertCounted(child, TABLE, 30, 300);
        assertThat(counted(child, OTHER)).isEqualTo(new TableCount(10, 100, 0, 1));
        assertThat(child.state.tables().counted()).isTrue();
        recount(whole, look(whole, TABLE));
        recount(child, look(child, TABLE));
        assertCounted(whole, TABLE, 50, 500);
        assertCounted(child, TABLE, 50, 500);
    }

    /// The child's replicas are seeded at different times, after the parent has moved on.
    @Test
    void splitChildHasSameCountsWheneverItIsSeeded() {
        fill(whole, TABLE, 0, 100);
        SplitManifest split = splitPartition(0.5);
        MemoryReplica early = whole.child(split);
        write(whole, put(key(TABLE, 1), 99), put(key(TABLE, 2), 98));
        recount(whole, look(whole, TABLE));
        MemoryReplica late = whole.child(whole.state.pendingSplits().getFirst());
        assertThat(late.store.tailMap(Space.COUNT.key(Bytes.EMPTY)))
                .isEqualTo(early.store.tailMap(Space.COUNT.key(Bytes.EMPTY)));
    }

    @Test
    void childOfUncountedPartitionAlwaysStartsUncounted() {
        MemoryReplica silent = new MemoryReplica(3, KeyRange.ALL);
        silent.log(Splits.split(silent.state, Epoch.FIRST, CUT, CHILD, MemoryReplica.PEERS));
        silent.log(Counts.begin(silent.state));
        MemoryReplica child = silent.child(silent.state.pendingSplits().getFirst());
        assertThat(silent.reloaded().tables().counted()).isTrue();
        assertThat(child.state.tables().counted()).isFalse();
    }

    private static void merge(MemoryReplica left, MemoryReplica right) {
        KeyRange range = right.state.range();
        Merging.Sealed seal = new Merging.Sealed(left.state.partition(), left.state.epoch());
        right.log(Merges.seal(right.state, right.state.epoch(), seal));
        left.log(Merges.begin(left.state, left.state.epoch(), right.state.partition(), range, 1));
        List<Mutation.Put> records = new ArrayList<>();
        right.store.forEach((key, value) -> {
            if (Merges.merged(range).test(key)) {
                records.add(new Mutation.Put(key, value));
            }
        });
        left.log(Merges.mergeIn(left.state, 1, 0, records, left.store::get));
        left.log(
                Merges.finish(
                        left.state,
                        1,
                        records.size(),
                        right.reloaded(),
                        Map.of(),
                        left.store::get));
        assertThat(left.state.range()).isEqualTo(KeyRange.ALL);
        assertThat(left.reloaded().tables()).isEqualTo(left.state.tables());
    }

    @Test
    void mergeAddsCountsOfBothPartitions() {
        fill(whole, TABLE, 0, 100);
        fill(whole, OTHER, 0, 10);
        MemoryReplica child = whole.child(splitPartition(0.4));
        whole.write(Splits.removal(child.state.range()));
        merge(whole, child);
        assertCounted(whole, TABLE, 100, 1000);
        assertCounted(whole, OTHER, 10, 100);
        counting = new CountTracker(sizes.view());
        write(whole, put(key(TABLE, 90), 20), delete(key(TABLE, 1)));
        assertCounted(whole, TABLE, 99, 1000);
        recount(whole, look(whole, TABLE));
        assertThat(counted(whole, TABLE).unsure()).isZero();
        assertCounted(whole, TABLE, 99, 1000);
        assertThat(records(whole, GlobalKey.keyspaceRange(TABLE))).hasSize(1);
    }

    @Test
    void mergeRecountsATableThatTheNeighbourHasNotFoundYet() {
        MemoryReplica left = new MemoryReplica(3, new KeyRange(Bytes.EMPTY, CUT));
        MemoryReplica right = new MemoryReplica(7, new KeyRange(CUT, null));
        left.log(Counts.begin(left.state));
        fill(left, TABLE, 0, 10);
        recount(left, look(left, TABLE));
        right.log(List.of(put(key(TABLE, 60), 10)));
        right.log(Counts.begin(right.state));

        merge(left, right);

        assertThat(counted(left, TABLE).unsure()).isPositive();
        recount(left, look(left, TABLE));
        assertCounted(left, TABLE, 11, 110);
    }

    @Test
    void mergeWithUncountedPartitionRestartsCounting() {
        MemoryReplica left = new MemoryReplica(3, new KeyRange(Bytes.EMPTY, CUT));
        MemoryReplica right = new MemoryReplica(7, new KeyRange(CUT, null));
        left.log(Counts.begin(left.state));
        fill(left, TABLE, 0, 10);
        merge(left, right);
        assertThat(left.state.tables().counted()).isFalse();
        left.log(Counts.begin(left.state));
        assertThat(left.state.tables().counted()).isTrue();
        assertThat(counted(left, TABLE)).isEqualTo(TableCount.UNKNOWN);
    }

    @Test
    void droppingTableDeletesItsCountAndKeepsCounting() {
        fill(whole, TABLE, 0, 10);
        fill(whole, OTHER, 0, 10);
        Recount seen = look(whole, TABLE);
        whole.log(Maintenance.dropKeyspace(whole.state, TABLE));
        recount(whole, seen);
        assertThat(records(whole, GlobalKey.keyspaceRange(TABLE))).isEmpty();
        assertCounted(whole, OTHER, 10, 100);
        assertThat(whole.reloaded().tables().counted()).isTrue();
    }
}
