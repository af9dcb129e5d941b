package io.kvasir.node.partition.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.Bytes;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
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
import io.kvasir.model.table.LocalIndexKeys;
import io.kvasir.node.partition.MemoryReplica;
import io.kvasir.node.partition.Merging;
import io.kvasir.node.partition.SplitManifest;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.TtlRule;
import io.kvasir.node.partition.format.StoredItem;
import io.kvasir.node.partition.maintenance.Maintenance;
import io.kvasir.node.partition.maintenance.StrayEntries;
import io.kvasir.node.partition.split.Merges;
import io.kvasir.node.partition.split.Splits;
import io.kvasir.node.partition.ttl.TtlEntries;
import io.kvasir.node.partition.ttl.TtlKey;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import io.kvasir.proto.ItemCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests of the pointers of two local indexes, maintained through a partition's log.
class LocalIndexPointersTest {
    private static final KeyspaceId TABLE = new KeyspaceId(0x50000000);
    private static final Bytes COLLECTION = GlobalKey.itemCollection(TABLE, Bytes.utf8("a\0"));
    private static final Bytes CUT = key("m");
    private static final Index BY_YEAR = index(1, "year", KeyType.N);
    private static final Index BY_LABEL = index(2, "label", KeyType.S);
    private static final long NOW = 1_800_000_000;

    private MemoryReplica replica = new MemoryReplica(3, KeyRange.ALL);

    private static Index index(int number, String attribute, KeyType type) {
        return new Index(
                "by-" + attribute,
                Index.Scope.LOCAL,
                number,
                TABLE,
                List.of(new KeyAttribute("artist", KeyType.S)),
                List.of(new KeyAttribute(attribute, type)),
                IndexProjection.ALL,
                Capacity.OnDemand.UNLIMITED,
                Index.State.ACTIVE);
    }

    private static Bytes key(String song) {
        return COLLECTION.concat(Bytes.utf8(song));
    }

    private static TableRules rules(long version) {
        return new TableRules(
                version,
                Optional.of(new TtlRule(Bytes.utf8("until"), 1, false, Optional.of(Bytes.EMPTY))),
                List.of(BY_YEAR, BY_LABEL));
    }

    @BeforeEach
    void setRules() {
        replica.log(Maintenance.setRules(replica.state, TABLE, rules(1)));
    }

    /// @return the number of pointers that changed
    private static int write(MemoryReplica replica, Mutation mutation) {
        List<Mutation> kept =
                LocalIndexPointers.withPointers(
                        replica.state.tables(), List.of(mutation), replica.store::get);
        replica.log(kept);
        return kept.size() - 1;
    }

    private static int put(MemoryReplica replica, String song, Item item) {
        Bytes at = Space.ITEM.key(key(song));
        StoredItem stored = new StoredItem(1, 9, ItemCodec.fromWire(ItemCodec.toBytes(item)));
        return write(replica, new Mutation.Put(at, stored.encode(at)));
    }

    private static Item item(int year) {
        return Item.of("year", AttributeValue.of(year));
    }

    private static int delete(MemoryReplica replica, String song) {
        return write(replica, new Mutation.Delete(Space.ITEM.key(key(song))));
    }

    private static Bytes pointer(Index index, AttributeValue value, String song) {
        return LocalIndexKeys.pointer(index, value, key(song)).orElseThrow();
    }

    private static Bytes pointer(int year, String song) {
        return pointer(BY_YEAR, AttributeValue.of(year), song);
    }

    private static List<Bytes> pointers(MemoryReplica replica) {
        return replica.keys(Space.LOCAL_INDEX);
    }

    @Test
    void pointerFollowsItemAndItsIndexedAttribute() {
        assertThat(put(replica, "x", item(1959))).isEqualTo(1);
        assertThat(pointers(replica)).containsExactly(pointer(1959, "x"));
        assertThat(put(replica, "x", item(1960).with("label", AttributeValue.of("Verve"))))
                .isEqualTo(3);
        assertThat(pointers(replica))
                .containsExactly(
                        pointer(1960, "x"), pointer(BY_LABEL, AttributeValue.of("Verve"), "x"));
        assertThat(delete(replica, "x")).isEqualTo(2);
        assertThat(pointers(replica)).isEmpty();
        assertThat(delete(replica, "x")).isZero();
    }

    @Test
    void writesNoPointerWhenIndexedAttributesAreUnchanged() {
        put(replica, "x", item(1959));
        assertThat(put(replica, "x", item(1959).with("other", AttributeValue.of("new")))).isZero();
        assertThat(put(replica, "y", Item.of("other", AttributeValue.of("x")))).isZero();
        assertThat(put(replica, "y", Item.of("year", AttributeValue.of("1959")))).isZero();
    }

    @Test
    void expiryDeletesPointersOfItem() {
        put(replica, "x", item(1959).with("until", AttributeValue.of(NOW)));
        put(replica, "y", item(1960));
        Mutation.Put note = TtlKey.indexEntry(TtlKey.step(NOW), key("x"));
        replica.log(List.of(note));
        replica.log(
                TtlEntries.expire(
                        replica.state, List.of(note.key()), NOW + 60, replica.store::get));
        assertThat(replica.keys(Space.ITEM)).containsExactly(key("y"));
        assertThat(pointers(replica)).containsExactly(pointer(1960, "y"));
    }

    @Test
    void droppingTableDeletesAllPointers() {
        put(replica, "x", item(1959));
        MemoryReplica left = replica;
        splitPartition();
        left.log(Maintenance.dropKeyspace(left.state, TABLE));
        assertThat(pointers(left)).isEmpty();
    }

    private SplitManifest splitPartition() {
        replica.log(
                Splits.split(
                        replica.state, Epoch.FIRST, CUT, new PartitionId(7), MemoryReplica.PEERS));
        return replica.state.pendingSplits().getFirst();
    }

    /// Deletes stray entries as a replica's background sweep would.
    private static void sweep(MemoryReplica replica) {
        KeyRange owned = replica.state.range();
        assertThat(replica.store).containsKey(StrayEntries.MARK);
        assertThat(StrayEntries.mayGo(replica.state)).isTrue();
        for (KeyRange place : StrayEntries.places(owned)) {
            replica.store
                    .keySet()
                    .removeIf(key -> place.contains(key) && !StrayEntries.isOf(owned, key));
        }
    }

    /// The split key lies inside an item collection, whose pointers sort in a different order.
    @Test
    void eachHalfOfSplitCollectionHasPointersOfItsItems() {
        put(replica, "a", item(3));
        put(replica, "b", item(1));
        put(replica, "x", item(2));
        put(replica, "y", item(0));
        SplitManifest split = splitPartition();
        put(replica, "a", item(5));
        MemoryReplica right = replica.child(split);
        assertThat(pointers(right)).contains(pointer(2, "x"), pointer(0, "y"));
        replica.write(Splits.removal(split.range()));
        replica.write(StrayEntries.left(replica.state.tables()));
        assertThat(pointers(replica)).contains(pointer(5, "a"), pointer(1, "b"));
        put(right, "x", item(9));
        sweep(right);
        assertThat(pointers(right)).containsExactly(pointer(0, "y"), pointer(9, "x"));
        replica.state = replica.state.with(split.in(SplitManifest.Phase.DONE));
        sweep(replica);
        assertThat(pointers(replica)).containsExactly(pointer(1, "b"), pointer(5, "a"));
    }

    @Test
    void mergeKeepsPointersOfBothHalvesOfCollection() {
        MemoryReplica left = new MemoryReplica(3, new KeyRange(Bytes.EMPTY, CUT));
        MemoryReplica right = new MemoryReplica(7, new KeyRange(CUT, null));
        for (MemoryReplica each : List.of(left, right)) {
            each.log(Maintenance.setRules(each.state, TABLE, rules(1)));
        }
        put(left, "a", item(3));
        put(right, "x", item(1));
        // Left behind by the split that created the two partitions.
        right.log(List.of(LocalIndexPointers.put(pointer(8, "a"))));
        merge(left, right);
        assertThat(pointers(left)).containsExactly(pointer(1, "x"), pointer(3, "a"));
        left.log(Merges.abandon(left.state, left.state.epoch()));
        assertThat(pointers(left)).hasSize(2);
    }

    /// An item that stays must not lose its pointer.
    @Test
    void abandonedMergeKeepsPointersOfLeftHalf() {
        MemoryReplica left = new MemoryReplica(3, new KeyRange(Bytes.EMPTY, CUT));
        left.log(Maintenance.setRules(left.state, TABLE, rules(1)));
        put(left, "a", item(3));
        left.log(
                Merges.begin(
                        left.state, Epoch.FIRST, new PartitionId(7), new KeyRange(CUT, null), 1));
        left.log(Merges.abandon(left.state, Epoch.FIRST));
        assertThat(pointers(left)).containsExactly(pointer(3, "a"));
    }

    private static void merge(MemoryReplica left, MemoryReplica right) {
        KeyRange range = right.state.range();
        Merging.Sealed seal = new Merging.Sealed(left.state.partition(), Epoch.FIRST);
        right.log(Merges.seal(right.state, Epoch.FIRST, seal));
        left.log(Merges.begin(left.state, Epoch.FIRST, right.state.partition(), range, 1));
        List<Mutation.Put> records = new ArrayList<>();
        right.store.forEach((key, value) -> {
            if (Merges.merged(range).test(key)) {
                records.add(new Mutation.Put(key, value));
            }
        });
        left.log(Merges.mergeIn(left.state, 1, 0, records, left.store::get));
        left.log(
                Merges.finish(
                        left.state, 1, records.size(), right.state, Map.of(), left.store::get));
        assertThat(left.state.range()).isEqualTo(KeyRange.ALL);
    }
}
