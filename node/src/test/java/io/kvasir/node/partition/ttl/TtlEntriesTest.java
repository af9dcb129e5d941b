package io.kvasir.node.partition.ttl;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.Bytes;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Decimal;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.partition.KnownTables;
import io.kvasir.node.partition.MemoryReplica;
import io.kvasir.node.partition.Merging;
import io.kvasir.node.partition.SplitManifest;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.TtlRule;
import io.kvasir.node.partition.command.WriteCommand;
import io.kvasir.node.partition.evaluation.Commands;
import io.kvasir.node.partition.evaluation.EvaluationContext;
import io.kvasir.node.partition.format.StoredItem;
import io.kvasir.node.partition.maintenance.Maintenance;
import io.kvasir.node.partition.maintenance.StrayEntries;
import io.kvasir.node.partition.split.Merges;
import io.kvasir.node.partition.split.Splits;
import io.kvasir.node.partition.transaction.LockRecord;
import io.kvasir.node.partition.transaction.TransactionId;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import io.kvasir.proto.ItemCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests of TTL deletion through a partition's log.
class TtlEntriesTest {
    private static final KeyspaceId TABLE = new KeyspaceId(0x50000000);
    private static final long NOW = 1_800_000_000;
    private static final Bytes A = key(0x10);
    private static final Bytes B = key(0x90);
    private static final Bytes CUT = key(0x80);
    private static final TableRules EXPIRES = rules(1, 1);

    private MemoryReplica replica = new MemoryReplica(3, KeyRange.ALL);

    private static Bytes key(int next) {
        return GlobalKey.keyspaceRange(TABLE)
                .start()
                .concat(Bytes.ofOwned(new byte[] {(byte) next, 1}));
    }

    private static TableRules rules(long version, long since) {
        return new TableRules(
                version,
                Optional.of(
                        new TtlRule(Bytes.utf8("until"), since, false, Optional.of(Bytes.EMPTY))));
    }

    @BeforeEach
    void setRules() {
        replica.log(Maintenance.setRules(replica.state, TABLE, EXPIRES));
    }

    private void put(Bytes key, AttributeValue until) {
        Item item = Item.of("until", until).with("other", AttributeValue.of("x"));
        StoredItem stored = new StoredItem(1, 9, ItemCodec.fromWire(ItemCodec.toBytes(item)));
        Bytes at = Space.ITEM.key(key);
        replica.log(
                TtlEntries.withIndexEntries(
                        replica.state.tables(),
                        NOW,
                        List.of(new Mutation.Put(at, stored.encode(at)))));
    }

    private void put(Bytes key, long until) {
        put(key, AttributeValue.of(until));
    }

    /// Runs a leader's sweep at the given time.
    private void sweep(long nowSeconds) {
        long over = TtlKey.lastOver(nowSeconds);
        replica.log(TtlEntries.open(replica.state, over));
        expire(nowSeconds);
        replica.log(TtlEntries.close(replica.state, over));
    }

    private void expire(long nowSeconds) {
        KeyRange due = TtlKey.ofTable(TABLE, replica.state.tables().sweep());
        List<Bytes> notes = replica.store.keySet().stream().filter(due::contains).toList();
        replica.log(TtlEntries.expire(replica.state, notes, nowSeconds, replica.store::get));
    }

    private List<Bytes> items() {
        return replica.keys(Space.ITEM);
    }

    @Test
    void deletesItemWithinHalfAMinuteAfterItExpires() {
        put(A, NOW + 100);
        put(B, NOW + 1_000);
        sweep(NOW + 99);
        assertThat(items()).containsExactly(A, B);
        sweep(NOW + 100 + 30);
        assertThat(items()).containsExactly(B);
        assertThat(replica.keys(Space.EXPIRY)).hasSize(1);
    }

    @Test
    void deletesItemWithSeveralIndexEntriesOnce() {
        put(A, NOW + 20);
        put(A, NOW + 100);
        List<Bytes> entries = replica.store.keySet().stream().filter(Space.EXPIRY::holds).toList();

        assertThat(TtlEntries.expire(replica.state, entries, NOW + 200, replica.store::get))
                .hasSize(3)
                .containsOnlyOnce(new Mutation.Delete(Space.ITEM.key(A)));
    }

    @Test
    void ignoresTtlThatIsNotANumberOrOlderThanFiveYears() {
        put(A, AttributeValue.of(Long.toString(NOW)));
        put(B, NOW - 5 * 366 * 86_400L);
        put(key(0x20), 0);
        put(key(0x30), new AttributeValue.NumberValue(Decimal.parse("1E100")));
        assertThat(replica.keys(Space.EXPIRY)).isEmpty();
        sweep(NOW + 60);
        assertThat(items()).hasSize(4);
    }

    @Test
    void deletionRemovesAnExpiredItemThatIsHidden() {
        put(A, NOW - 1);
        WriteCommand delete =
                new WriteCommand(
                        A,
                        Optional.empty(),
                        new WriteCommand.Change.Delete(),
                        Optional.empty(),
                        WriteCommand.ReturnedAttributes.NONE,
                        false,
                        true);
        EvaluationContext context =
                new EvaluationContext(2, 0, replica.store::get, false, replica.state.tables());
        replica.log(Commands.evaluateWithRules(delete, context, NOW).mutations());
        assertThat(items()).isEmpty();
    }

    @Test
    void keepsItemWhoseTtlWasExtended() {
        put(A, NOW + 10);
        put(A, NOW + 10_000);
        sweep(NOW + 60);
        assertThat(items()).containsExactly(A);
        sweep(NOW + 10_060);
        assertThat(items()).isEmpty();
    }

    @Test
    void expiredItemWrittenDuringSweepIsDeletedByNextSweep() {
        put(A, NOW);
        replica.log(TtlEntries.open(replica.state, TtlKey.lastOver(NOW + 60)));
        put(B, NOW);
        expire(NOW + 60);
        replica.log(TtlEntries.close(replica.state, TtlKey.lastOver(NOW + 60)));
        assertThat(items()).containsExactly(B);
        sweep(NOW + 90);
        assertThat(items()).isEmpty();
    }

    /// The new leader's clock may be behind that of the leader that started the sweep.
    @Test
    void newLeaderWithSlowerClockMissesNoExpiry() {
        put(A, NOW + 50);
        replica.log(TtlEntries.open(replica.state, TtlKey.lastOver(NOW + 90)));
        expire(NOW);
        replica.log(TtlEntries.close(replica.state, TtlKey.lastOver(NOW + 90)));
        assertThat(items()).containsExactly(A);
        sweep(NOW + 150);
        assertThat(items()).isEmpty();
    }

    @Test
    void defersExpiryOfLockedItem() {
        put(A, NOW);
        Bytes lock = LockRecord.key(A);
        TransactionId transaction = new TransactionId(A, Bytes.utf8("t"), 1, Bytes.utf8("x"));
        replica.log(
                List.of(
                        new Mutation.Put(
                                lock,
                                new LockRecord(transaction, 1, 1, new LockRecord.Prepared.Keep())
                                        .encode(lock))));
        sweep(NOW + 60);
        assertThat(items()).containsExactly(A);
        replica.log(List.of(new Mutation.Delete(lock)));
        sweep(NOW + 90);
        assertThat(items()).isEmpty();
    }

    @Test
    void backfillIndexesExistingItemsOnce() {
        replica.log(
                TtlEntries.walk(
                        replica.state,
                        replica.state.epoch(),
                        TABLE,
                        1,
                        Bytes.EMPTY,
                        List.of(new TtlEntries.Due(A, NOW)),
                        Optional.of(CUT)));
        assertThat(replica.keys(Space.EXPIRY)).hasSize(1);
        assertThat(replica.state.tables().rules(TABLE).orElseThrow().isSettled()).isFalse();
        List<Mutation> late =
                TtlEntries.walk(
                        replica.state,
                        replica.state.epoch(),
                        TABLE,
                        1,
                        Bytes.EMPTY,
                        List.of(new TtlEntries.Due(B, NOW)),
                        Optional.empty());
        assertThat(late).isEmpty();
        replica.log(
                TtlEntries.walk(
                        replica.state,
                        replica.state.epoch(),
                        TABLE,
                        1,
                        CUT,
                        List.of(),
                        Optional.empty()));
        assertThat(replica.reloaded().tables().rules(TABLE).orElseThrow().isSettled()).isTrue();
    }

    @Test
    void expiresNothingWithoutTtlRule() {
        put(A, NOW);
        replica.log(
                Maintenance.setRules(replica.state, TABLE, new TableRules(2, Optional.empty())));
        assertThat(replica.keys(Space.EXPIRY)).isEmpty();
        sweep(NOW + 60);
        assertThat(items()).containsExactly(A);
        assertThat(Maintenance.setRules(replica.state, TABLE, EXPIRES)).isEmpty();
    }

    @Test
    void droppingTableDeletesRulesAndExpiryIndex() {
        put(A, NOW);
        replica.log(Maintenance.dropKeyspace(replica.state, TABLE));
        assertThat(replica.keys(Space.EXPIRY)).isEmpty();
        assertThat(replica.reloaded().tables().rules()).isEmpty();
        assertThat(Maintenance.setRules(replica.state, TABLE, rules(9, 9))).isEmpty();
    }

    private SplitManifest splitPartition() {
        replica.log(
                Splits.split(
                        replica.state, Epoch.FIRST, CUT, new PartitionId(7), MemoryReplica.PEERS));
        return replica.state.pendingSplits().getFirst();
    }

    /// The child's replicas are seeded at different times, after the parent has moved on.
    @Test
    void splitChildIsIdenticalWheneverItIsSeeded() {
        put(A, NOW);
        put(B, NOW);
        MemoryReplica early = replica.child(splitPartition());
        replica.log(
                TtlEntries.walk(
                        replica.state,
                        replica.state.epoch(),
                        TABLE,
                        1,
                        Bytes.EMPTY,
                        List.of(),
                        Optional.empty()));
        sweep(NOW + 60);
        replica.log(Maintenance.setRules(replica.state, TABLE, rules(2, 1)));
        SplitManifest split = replica.reloaded().pendingSplits().getFirst();
        MemoryReplica late = replica.child(split);
        assertThat(items()).containsExactly(B);
        assertThat(late.state.tables()).isEqualTo(early.state.tables());
        assertThat(late.state.appliedMutation()).isEqualTo(early.state.appliedMutation());
        assertThat(late.state.tables().rules(TABLE)).isEqualTo(Optional.of(EXPIRES));
        replica = late;
        sweep(NOW + 60);
        assertThat(items()).isEmpty();
    }

    @Test
    void splitMarksForeignIndexEntriesAsStray() {
        put(A, NOW + 1_000);
        put(B, NOW + 1_000);
        MemoryReplica child = replica.child(splitPartition());
        assertThat(child.keys(Space.EXPIRY)).hasSize(2);
        assertThat(child.store).containsKey(StrayEntries.MARK);
        assertThat(child.store.keySet().stream().filter(Space.EXPIRY::holds))
                .filteredOn(key -> !StrayEntries.isOf(child.state.range(), key))
                .hasSize(1);
        assertThat(StrayEntries.mayGo(child.state)).isTrue();
        assertThat(StrayEntries.mayGo(replica.state)).isFalse();
    }

    @Test
    void mergeKeepsNewerRulesAndRestartsBackfillIfOneSideLackedThem() {
        MemoryReplica left = new MemoryReplica(3, new KeyRange(Bytes.EMPTY, CUT));
        MemoryReplica right = new MemoryReplica(7, new KeyRange(CUT, null));
        left.log(Maintenance.setRules(left.state, TABLE, rules(1, 1)));
        left.log(
                TtlEntries.walk(
                        left.state,
                        left.state.epoch(),
                        TABLE,
                        1,
                        Bytes.EMPTY,
                        List.of(),
                        Optional.empty()));
        right.log(Maintenance.setRules(right.state, TABLE, rules(2, 2)));
        right.log(
                TtlEntries.walk(
                        right.state,
                        right.state.epoch(),
                        TABLE,
                        2,
                        Bytes.EMPTY,
                        List.of(),
                        Optional.empty()));
        merge(left, right);
        assertThat(left.state.tables().rules(TABLE)).isEqualTo(Optional.of(rules(2, 2)));
    }

    @Test
    void scanFromBeforeMergeDoesNotEndBackfill() {
        MemoryReplica left = new MemoryReplica(3, new KeyRange(Bytes.EMPTY, CUT));
        MemoryReplica right = new MemoryReplica(4, new KeyRange(CUT, null));
        left.log(Maintenance.setRules(left.state, TABLE, EXPIRES));
        right.log(Maintenance.setRules(right.state, TABLE, EXPIRES));
        Epoch scanned = left.state.epoch();
        merge(left, right);
        assertThat(
                        TtlEntries.walk(
                                left.state,
                                scanned,
                                TABLE,
                                1,
                                Bytes.EMPTY,
                                List.of(),
                                Optional.empty()))
                .isEmpty();
    }

    @Test
    void mergeOfBackfilledPartitionsDoesNotRestartBackfill() {
        MemoryReplica left = new MemoryReplica(3, new KeyRange(Bytes.EMPTY, CUT));
        MemoryReplica right = new MemoryReplica(7, new KeyRange(CUT, null));
        for (MemoryReplica each : List.of(left, right)) {
            each.log(Maintenance.setRules(each.state, TABLE, EXPIRES));
            each.log(
                    TtlEntries.walk(
                            each.state,
                            each.state.epoch(),
                            TABLE,
                            1,
                            Bytes.EMPTY,
                            List.of(),
                            Optional.empty()));
        }
        Mutation.Put note = TtlKey.indexEntry(TtlKey.step(NOW), B);
        right.log(List.of(note));
        merge(left, right);
        assertThat(left.state.tables().rules(TABLE).orElseThrow().isSettled()).isTrue();
        assertThat(left.store).containsKey(note.key());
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
        assertThat(left.reloaded().tables()).isEqualTo(left.state.tables());
    }

    @Test
    void hidesExpiredItemUnlessTableReturnsExpiredItems() {
        put(A, NOW + 10);
        Bytes at = Space.ITEM.key(A);
        KnownTables tables = replica.state.tables();
        assertThat(TtlEntries.hidingExpired(tables, NOW + 9, replica.store::get).apply(at))
                .isNotNull();
        assertThat(TtlEntries.hidingExpired(tables, NOW + 10, replica.store::get).apply(at))
                .isNull();
        assertThat(TtlEntries.hidingExpired(tables, 0, replica.store::get).apply(at)).isNotNull();
        TtlRule returning = new TtlRule(Bytes.utf8("until"), 1, true, Optional.of(Bytes.EMPTY));
        replica.log(
                Maintenance.setRules(
                        replica.state, TABLE, new TableRules(2, Optional.of(returning))));
        assertThat(
                        TtlEntries.hidingExpired(
                                        replica.state.tables(), NOW + 10, replica.store::get)
                                .apply(at))
                .isNotNull();
    }
}
