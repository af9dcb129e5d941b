package io.kvasir.node.partition.split;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.partition.MemoryReplica;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.SplitManifest;
import io.kvasir.node.partition.evaluation.TokenRecord;
import io.kvasir.node.partition.maintenance.Maintenance;
import io.kvasir.node.partition.transaction.LockRecord;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests of splits, merges and table deletion on a table that spans two partitions, with a record
/// in every key space for each item.
class RangeDataTest {
    private static final KeyspaceId TABLE = new KeyspaceId(0x50000000);
    private static final Bytes LOW = global("10");
    private static final Bytes CUT = global("80");
    private static final Bytes HIGH = global("90");
    private static final PartitionId RIGHT = new PartitionId(7);
    private final TreeMap<Bytes, Bytes> store = new TreeMap<>();
    private final PartitionState whole =
            PartitionState.initial(new PartitionId(3), Epoch.FIRST, KeyRange.ALL);

    /// Returns an item's key, given the first byte of its partition key's hash.
    private static Bytes global(String hash) {
        return collection(hash).concat(Bytes.ofHex("07"));
    }

    static Bytes collection(String hash) {
        return GlobalKey.keyspaceRange(TABLE)
                .start()
                .concat(Bytes.ofHex(hash + "00000000000000" + "610001"));
    }

    /// Returns the keys of the records associated with an item.
    private static List<Bytes> besides(Bytes key) {
        Bytes pointer = key.first(key.length() - 1).concat(Bytes.ofHex("01" + "760001" + "07"));
        return List.of(
                Space.ITEM.key(key),
                Space.LOCAL_INDEX.key(pointer),
                LockRecord.key(key),
                TokenRecord.key(key, "token"));
    }

    @BeforeEach
    void fill() {
        besides(LOW).forEach(key -> store.put(key, Bytes.EMPTY));
        besides(HIGH).forEach(key -> store.put(key, Bytes.EMPTY));
    }

    private void write(List<Mutation> mutations) {
        for (Mutation mutation : mutations) {
            if (mutation instanceof Mutation.DeleteRange(Bytes start, Bytes end)) {
                store.subMap(start, end).clear();
            }
        }
    }

    @Test
    void splitChildKeepsOnlyRecordsOfItsOwnItems() {
        SplitManifest split =
                new SplitManifest(
                        RIGHT,
                        new KeyRange(CUT, null),
                        MemoryReplica.PEERS,
                        whole.applied(),
                        0,
                        0,
                        List.of(),
                        new TreeMap<>(),
                        SplitManifest.Phase.SEED);
        write(Splits.seed(whole, split));
        assertThat(store.keySet()).containsExactlyInAnyOrderElementsOf(besides(HIGH));
    }

    @Test
    void restartedMergeDeletesPreviouslyCopiedData() {
        PartitionState left = whole.in(Epoch.FIRST, new KeyRange(Bytes.EMPTY, CUT));
        write(Merges.begin(left, Epoch.FIRST, RIGHT, new KeyRange(CUT, null), 1));
        assertThat(store.keySet()).containsExactlyInAnyOrderElementsOf(besides(LOW));
    }

    @Test
    void mergeCopiesAllRecordsOfTheItems() {
        assertThat(besides(HIGH)).allMatch(Merges.merged(new KeyRange(CUT, null)));
        assertThat(besides(LOW)).noneMatch(Merges.merged(new KeyRange(CUT, null)));
    }

    @Test
    void droppedTableLeavesOnlyTokens() {
        write(Maintenance.dropKeyspace(whole, TABLE));
        assertThat(store.keySet())
                .containsExactlyInAnyOrder(
                        TokenRecord.key(LOW, "token"), TokenRecord.key(HIGH, "token"));
    }
}
