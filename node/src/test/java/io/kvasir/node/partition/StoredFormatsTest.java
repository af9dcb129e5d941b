package io.kvasir.node.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.table.StreamView;
import io.kvasir.node.partition.SplitManifest.Phase;
import io.kvasir.node.partition.bulk.Tombstones;
import io.kvasir.node.partition.count.Counts;
import io.kvasir.node.partition.count.TableCount;
import io.kvasir.node.partition.format.KeyState;
import io.kvasir.node.partition.format.Stamp;
import io.kvasir.node.partition.format.StoredItem;
import io.kvasir.node.partition.index.LocalIndexPointers;
import io.kvasir.node.partition.log.Entry;
import io.kvasir.node.partition.stream.ChangeRecord;
import io.kvasir.node.partition.stream.LoggedChange;
import io.kvasir.node.partition.stream.ShardSpan;
import io.kvasir.node.partition.stream.StreamRule;
import io.kvasir.node.partition.stream.StreamedChange;
import io.kvasir.node.partition.transaction.LockRecord;
import io.kvasir.node.partition.ttl.TtlKey;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import io.kvasir.proto.internal.v1.LogRule;
import io.kvasir.proto.internal.v1.RegionRule;
import io.kvasir.proto.internal.v1.WriteMode;
import io.kvasir.replication.LogPosition;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Byte-exact tests of the store and log formats, which every later version must be able to read.
class StoredFormatsTest {
    private static final KeyspaceId TABLE = new KeyspaceId(0x80000001);
    private static final Bytes KEY = Bytes.ofHex("80000001aabbcc");

    private static void assertPut(Mutation mutation, String key, String value) {
        Mutation.Put put = (Mutation.Put) mutation;
        assertThat(put.key().toHex()).isEqualTo(key);
        assertThat(put.value().toHex()).isEqualTo(value);
    }

    @Test
    void encodesLogEntry() {
        Bytes item = Space.ITEM.key(KEY);
        Entry entry =
                new Entry(
                        2,
                        9,
                        8,
                        new Epoch(3),
                        0x1a500000000L + 2,
                        List.of(
                                new Mutation.Put(item, Bytes.ofHex("0102")),
                                new Mutation.Delete(item, 0x1a500000000L + 1),
                                new Mutation.Delete(LockRecord.key(KEY)),
                                new Mutation.DeleteRange(item, Bytes.ofHex("ff"))));
        assertThat(HexFormat.of().formatHex(entry.encode()))
                .isEqualTo(
                        "010209080382808080d0340401081080000001aabbcc02010204081080000001aabbcc000001a50000000102085080000001aabbcc03081080000001aabbcc01ff");
        assertThat(Entry.keys(Bytes.ofOwned(entry.encode())))
                .containsExactly(item, item, LockRecord.key(KEY));
        assertThat(Entry.decode(Bytes.ofOwned(entry.encode()))).isEqualTo(entry);
    }

    @Test
    void decodesLogEntryOfTheFirstRelease() {
        Bytes item = Space.ITEM.key(KEY);

        String encoded = "0102090803050102081080000001aabbcc";
        assertThat(Entry.decode(Bytes.ofHex(encoded)).mutations())
                .containsExactly(new Mutation.Delete(item));
    }

    @Test
    void encodesExpiryIndexEntry() {
        Mutation.Put note = TtlKey.indexEntry(TtlKey.step(1_800_000_000), KEY);
        assertPut(note, "608000000106b49d20aabbcc", "e76dd4b0");
        assertThat(TtlKey.globalKey(note.key())).isEqualTo(KEY);
    }

    @Test
    void encodesLocalIndexPointer() {
        assertPut(LocalIndexPointers.put(KEY), "2080000001aabbcc", "28eef98f");
    }

    @Test
    void encodesChangeRecordForIndexes() {
        ChangeRecord record =
                new ChangeRecord(
                        KEY,
                        0x0102030405060708L,
                        List.of(new ChangeRecord.IndexChange(new KeyspaceId(0x40000001), KEY)));
        assertPut(
                record.mutation(),
                "30800000010102030405060708aabbcc",
                "5d5577d40181808080040780000001aabbcc");
        Mutation.Put stored = record.mutation();
        assertThat(ChangeRecord.decode(stored.key(), stored.value())).isEqualTo(record);
    }

    /// The log omits the new image, which equals the preceding item.
    @Test
    void encodesChangeRecordForStream() {
        Bytes attributes = Bytes.ofHex("0a0b0c");
        ChangeRecord record =
                new ChangeRecord(
                        KEY,
                        0x0102030405060708L,
                        List.of(new ChangeRecord.IndexChange(new KeyspaceId(0x40000001), KEY)),
                        Optional.of(
                                new StreamedChange(
                                        7,
                                        StreamedChange.Kind.MODIFY,
                                        false,
                                        Bytes.ofHex("0a"),
                                        Optional.of(Bytes.ofHex("0d0e")),
                                        Optional.of(attributes))));
        assertPut(
                record.mutation(),
                "30800000010102030405060708aabbcc",
                "b38189e0020181808080040780000001aabbcc071a010a020d0e0a0b0c");
        assertThat(ChangeRecord.decode(record.mutation().key(), record.mutation().value()))
                .isEqualTo(record);
        Bytes item = Space.ITEM.key(KEY);
        Mutation.Put put = new Mutation.Put(item, new StoredItem(9, 3, attributes).encode(item));
        Entry entry = new Entry(2, 9, 8, new Epoch(3), 9, List.of(put, record.mutation()));
        assertThat(HexFormat.of().formatHex(entry.encode()))
                .isEqualTo(
                        "0102090803090201081080000001aabbcc170330f80a010000000000000000000009000000030a0b0c051030800000010102030405060708aabbcc1ab38189e0020181808080040780000001aabbcc071a010a020d0e");
        assertThat(Entry.keys(Bytes.ofOwned(entry.encode())))
                .containsExactly(item, record.mutation().key());
        assertThat(Entry.decode(Bytes.ofOwned(entry.encode()))).isEqualTo(entry);
    }

    @Test
    void encodesTableRulesWithStream() {
        ShardSpan shard =
                new ShardSpan(
                        ShardSpan.id(1_800_000_000_000L, new PartitionId(9)),
                        Optional.of("shardId-0"),
                        new KeyRange(KEY, null),
                        5,
                        6);
        TableRules rules =
                new TableRules(5, Optional.empty())
                        .with(
                                new TableStreams(
                                        List.of(
                                                new StreamRule(
                                                        2,
                                                        StreamView.NEW_IMAGE,
                                                        24,
                                                        true,
                                                        List.of(shard))),
                                        4));
        Mutation.Put stored = rules.mutation(TABLE);
        assertPut(
                stored,
                "0172756c65732f80000001",
                "b911acc308056a5708021002181820012a4d0a25736861726449642d30303030303030313830303030303030303030302d30303030303030391209736861726449642d301a0780000001aabbcc290500000000000000310600000000000000710400000000000000");
        assertThat(TableRules.decode(stored.key(), stored.value())).isEqualTo(rules);
    }

    @Test
    void encodesTableRules() {
        TableRules rules =
                new TableRules(
                        5,
                        Optional.of(new TtlRule(Bytes.utf8("until"), 3, true, Optional.of(KEY))));
        Mutation.Put stored = rules.mutation(TABLE);
        assertPut(
                stored,
                "0172756c65732f80000001",
                "022c40de080512160a05756e74696c1003180122090a0780000001aabbcc");
        assertThat(TableRules.decode(stored.key(), stored.value())).isEqualTo(rules);
        assertThat(TableRules.keyspace(stored.key())).isEqualTo(TABLE);
    }

    @Test
    void encodesExpirySweep() {
        TtlSweep sweep = new TtlSweep(112_499_999, 112_500_000);
        assertPut(sweep.mutation(), "016578706972792d7377656570", "8ed17391a0bad235a1bad235");
        assertThat(TtlSweep.decode(((Mutation.Put) sweep.mutation()).value())).isEqualTo(sweep);
        assertThat(TtlSweep.decode(null)).isEqualTo(TtlSweep.NONE);
    }

    @Test
    void encodesTableCount() {
        KeyRange owned = new KeyRange(Bytes.EMPTY, null);
        Bytes key = Counts.first(owned, TABLE);
        TableCount count = new TableCount(300, -2, 1, 3);
        assertPut(Counts.put(key, count), "8080000001", "52d2ba0ed804030103");
        assertThat(TableCount.decode(key, count.encode(key))).isEqualTo(count);
        KeyRange later = new KeyRange(KEY, null);
        assertThat(Counts.first(later, TABLE).toHex()).isEqualTo("8080000001aabbcc");
    }

    @Test
    void encodesCountingMarker() {
        PartitionState state =
                PartitionState.initial(new PartitionId(7), Epoch.FIRST, new KeyRange(KEY, null));
        assertPut(Counts.begin(state).getLast(), "8180000001aabbcc", "58d37755");
    }

    @Test
    void encodesSplitManifestWithChangedRules() {
        SplitManifest first =
                new SplitManifest(
                        new PartitionId(7),
                        new KeyRange(KEY, null),
                        MemoryReplica.PEERS,
                        new LogPosition(2, 9),
                        1,
                        0,
                        List.of(5),
                        new TreeMap<>(),
                        Phase.SEED);
        assertPut(
                first.mutation(),
                "0173706c69742f0000000000000007",
                "75cae8ab0101070780000001aabbcc00020901010f6e312e30303030303030303030303106686f73743a3105");
        SplitManifest later = first.withRules(TABLE, Bytes.ofHex("0102")).withToggledDrop(6);
        Mutation.Put stored = (Mutation.Put) later.mutation();
        assertPut(
                stored,
                "0173706c69742f0000000000000007",
                "c9a4b8550201070780000001aabbcc00020901010f6e312e30303030303030303030303106686f73743a31020506018180808008020102");
        assertThat(SplitManifest.decode(stored.key(), stored.value())).isEqualTo(later);
        SplitManifest timed = first.applied(new LogPosition(2, 9), 1, 300);
        Mutation.Put withTime = (Mutation.Put) timed.mutation();
        assertPut(
                withTime,
                "0173706c69742f0000000000000007",
                "6603438f0201070780000001aabbcc00020901010f6e312e30303030303030303030303106686f73743a31010500ac02");
        assertThat(SplitManifest.decode(withTime.key(), withTime.value())).isEqualTo(timed);
    }

    /// The stream and the log share the new image.
    @Test
    void encodesChangeRecordForLogAndStream() {
        StoredItem item = new StoredItem(0x0506, 9, Bytes.ofHex("0a0b0c"), 3);
        ChangeRecord record =
                new ChangeRecord(
                        KEY,
                        0x0102030405060708L,
                        List.of(),
                        Optional.of(
                                new StreamedChange(
                                        7,
                                        StreamedChange.Kind.MODIFY,
                                        false,
                                        Bytes.ofHex("0a"),
                                        Optional.empty(),
                                        Optional.of(item.attributes()))),
                        Optional.of(
                                new LoggedChange(
                                        KeyState.of(item),
                                        0x0708,
                                        true,
                                        Optional.of(Bytes.ofHex("0d0e")))));
        Mutation.Put stored = record.mutation();
        assertPut(
                stored,
                "30800000010102030405060708aabbcc",
                "52055d1b0300020702010a0700000000000007080900000000000005060300020d0e0a0b0c");
        assertThat(ChangeRecord.decode(stored.key(), stored.value())).isEqualTo(record);
    }

    @Test
    void encodesTombstone() {
        Stamp stamp = new Stamp(0x0506, 300, true);
        Mutation.Put stored = Tombstones.put(KEY, stamp, 0x0708);
        assertPut(stored, "9080000001aabbcc", "3f164625010000000000000506ac02010000000000000708");
        assertThat(Tombstones.decode(stored.key(), stored.value()))
                .isEqualTo(new Tombstones.Tombstone(stamp, 0x0708));
    }

    @Test
    void decodesTombstoneWithoutTheTimeOfItsDeletion() {
        Stamp stamp = new Stamp(0x0506, 300, true);
        Mutation.Put stored =
                new Mutation.Put(
                        Bytes.ofHex("9080000001aabbcc"),
                        Bytes.ofHex("2ac59e7c010000000000000506ac0201"));
        assertThat(Tombstones.decode(stored.key(), stored.value()))
                .isEqualTo(new Tombstones.Tombstone(stamp, 0x0506));
    }

    @Test
    void encodesItemOfAnotherRegion() {
        StoredItem item = new StoredItem(0x0506, 9, Bytes.ofHex("0a0b0c"), 0xfedc);
        Bytes key = Space.ITEM.key(KEY);
        assertThat(item.encode(key).toHex())
                .isEqualTo("af09a0d00100fedc0000000000000506000000090a0b0c");
        assertThat(StoredItem.decode(key, item.encode(key))).isEqualTo(item);
    }

    @Test
    void encodesRulesOfGlobalTable() {
        TableRules rules =
                new TableRules(4, Optional.empty())
                        .with(
                                new BulkRules(
                                        Optional.of(
                                                LogRule.newBuilder()
                                                        .setRetentionSeconds(100)
                                                        .setOldImages(true)
                                                        .setSince(5)
                                                        .build()),
                                        Optional.of(
                                                RegionRule.newBuilder()
                                                        .setOrigin(2)
                                                        .setGeneration(6)
                                                        .setSettled(7)
                                                        .build()),
                                        WriteMode.WRITE_MODE_READ_ONLY));
        Mutation.Put stored = rules.mutation(TABLE);
        assertPut(
                stored,
                "0172756c65732f80000001",
                "b3ade21408047a0d086410011905000000000000008201140802110600000000000000190700000000000000880102");
        assertThat(TableRules.decode(stored.key(), stored.value())).isEqualTo(rules);
    }
}
