package io.kvasir.node.partition.bulk;

import static io.kvasir.node.partition.bulk.Leader.KEYS;
import static io.kvasir.node.partition.bulk.Leader.START_MS;
import static io.kvasir.node.partition.bulk.Leader.TABLE;
import static io.kvasir.node.partition.bulk.Leader.delete;
import static io.kvasir.node.partition.bulk.Leader.item;
import static io.kvasir.node.partition.bulk.Leader.key;
import static io.kvasir.node.partition.bulk.Leader.logged;
import static io.kvasir.node.partition.bulk.Leader.put;
import static io.kvasir.proto.internal.v1.LoadOutcome.LOAD_APPLIED;
import static io.kvasir.proto.internal.v1.LoadOutcome.LOAD_DUPLICATE;
import static io.kvasir.proto.internal.v1.LoadOutcome.LOAD_SUPERSEDED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.model.Bytes;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.key.KeyRange;
import io.kvasir.node.partition.BulkRules;
import io.kvasir.node.partition.command.LoadCommand;
import io.kvasir.node.partition.command.WriteOutcome;
import io.kvasir.node.partition.evaluation.ItemChanges;
import io.kvasir.node.partition.format.HybridTime;
import io.kvasir.node.partition.format.KeyState;
import io.kvasir.node.partition.format.StoredItem;
import io.kvasir.node.partition.maintenance.Maintenance;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.BulkScanResponse;
import io.kvasir.proto.internal.v1.ItemRecord;
import io.kvasir.proto.internal.v1.LoadOutcome;
import io.kvasir.proto.internal.v1.LogRecord;
import io.kvasir.proto.internal.v1.RegionRule;
import io.kvasir.proto.internal.v1.WriteMode;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/// Tests of replicated writes and tombstones, in region 2 of a global table.
class LastWriterWinsTest {
    private static final long GENERATION = 7;

    private final Leader leader = new Leader();
    private final long start = leader.setRules(global(0, WriteMode.WRITE_MODE_OPEN));

    private static BulkRules global(long settled, WriteMode mode) {
        return new BulkRules(
                logged(false, mode).log(),
                Optional.of(
                        RegionRule.newBuilder()
                                .setOrigin(2)
                                .setGeneration(GENERATION)
                                .setSettled(settled)
                                .build()),
                mode);
    }

    private static LoadCommand remote(int key, long version, int origin) {
        return new LoadCommand(
                key(key),
                KeyState.of(new StoredItem(version, 2, item("r"), origin)),
                OptionalLong.of(GENERATION));
    }

    private LoadOutcome load(LoadCommand load) {
        return ((LoadCommand.Loaded) leader.run(load)).outcome();
    }

    private void sweep() {
        List<Bytes> all =
                leader.replica.keys(Space.TOMBSTONE).stream().map(Space.TOMBSTONE::key).toList();
        leader.exclusive(state -> Tombstones.sweep(state, all, leader.replica.store::get));
    }

    @Test
    void ordersByVersionThenOrigin() {
        leader.run(put(1, "a"));
        long local = leader.version();
        assertThat(load(remote(1, local - 1, 3))).isEqualTo(LOAD_SUPERSEDED);
        assertThat(load(remote(1, local, 1))).isEqualTo(LOAD_SUPERSEDED);
        assertThat(load(remote(1, local, 2))).isEqualTo(LOAD_DUPLICATE);
        assertThat(load(remote(1, local, 3))).isEqualTo(LOAD_APPLIED);
        assertThat(leader.read(start, true).getRecordsList()).hasSize(1);
        assertThat(leader.read(start, false).getRecordsList())
                .extracting(LogRecord::getCommit)
                .containsExactly(local, leader.version());
    }

    @Test
    void laterLocalWriteBeatsWriteFromFastClock() {
        LoadCommand ahead = remote(1, HybridTime.ofMillis(START_MS + 1500), 3);
        assertThat(leader.failure(ahead)).isEqualTo(ErrorCode.REJECTED);
        leader.nowMs += 500;
        assertThat(load(ahead)).isEqualTo(LOAD_APPLIED);
        leader.run(put(1, "r"));
        assertThat(load(ahead)).isEqualTo(LOAD_SUPERSEDED);
        assertThat(leader.read(start, true).getRecordsList()).as("the unchanged item").hasSize(1);
    }

    @Test
    void deletedItemStaysDeletedAfterItsTombstoneIsSwept() {
        leader.run(delete(1));
        long settled = leader.version();
        leader.run(leader.prepare(delete(2)));
        leader.setRules(global(settled, WriteMode.WRITE_MODE_OPEN));
        sweep();
        assertThat(leader.replica.keys(Space.TOMBSTONE)).containsExactly(key(2));
        assertThat(load(remote(1, start, 3))).isEqualTo(LOAD_DUPLICATE);
        assertThat(load(remote(2, start, 3))).isEqualTo(LOAD_SUPERSEDED);
        assertThat(leader.replica.keys(Space.ITEM)).isEmpty();

        leader.setRules(BulkRules.NONE);
        sweep();
        assertThat(leader.replica.keys(Space.TOMBSTONE)).isEmpty();
    }

    @Test
    void renewalInAnotherRegionSurvivesExpiry() {
        load(remote(1, start, 3));
        leader.nowMs += 60_000;
        leader.exclusive(state ->
                ItemChanges.withChangeRecords(
                        state.tables(),
                        state.hybridTime(),
                        true,
                        List.of(new Mutation.Delete(Space.ITEM.key(key(1)), state.hybridTime())),
                        leader.replica.store::get));
        assertThat(leader.read(start, true).getRecords(0).getCommit()).isEqualTo(leader.version());
        assertThat(load(remote(1, start, 3))).isEqualTo(LOAD_SUPERSEDED);
        assertThat(load(remote(1, start + 1, 1))).isEqualTo(LOAD_APPLIED);
    }

    @Test
    void rejectsLockedItemAndOtherGeneration() {
        leader.prepare(put(1, "a"));
        assertThat(leader.run(remote(1, start, 3))).isInstanceOf(WriteOutcome.Conflicted.class);
        assertThat(
                        leader.failure(
                                new LoadCommand(
                                        key(2),
                                        remote(2, start, 3).state(),
                                        OptionalLong.of(GENERATION - 1))))
                .isEqualTo(ErrorCode.REJECTED);
        assertThatThrownBy(() -> remote(1, start, 0))
                .hasMessageContaining("origin from 1 to 65535");
    }

    @Test
    void readOnlyReplicaAcceptsOnlyReplicatedWrites() {
        leader.setRules(global(0, WriteMode.WRITE_MODE_READ_ONLY));
        assertThat(leader.failure(put(1, "a"))).isEqualTo(ErrorCode.PRECONDITION_FAILED);
        assertThat(load(remote(1, start, 3))).isEqualTo(LOAD_APPLIED);
    }

    @Test
    void tombstonesFollowSplitMergeAndDrop() {
        leader.run(delete(1));
        leader.run(delete(9));
        Leader right = leader.split(5);
        assertThat(leader.replica.keys(Space.TOMBSTONE)).containsExactly(key(1));
        assertThat(right.replica.keys(Space.TOMBSTONE)).containsExactly(key(9));
        leader.merge(right);
        assertThat(leader.replica.keys(Space.TOMBSTONE)).containsExactly(key(1), key(9));
        leader.exclusive(state -> Maintenance.dropKeyspace(state, TABLE));
        assertThat(leader.replica.keys(Space.TOMBSTONE)).isEmpty();
    }

    @Test
    void scanInterleavesItemsAndTombstonesAcrossPages() {
        for (int key = 0; key < 8; key++) {
            leader.run(delete(key));
            if (key % 2 == 0) {
                leader.run(put(key, "x".repeat(390_000)));
            }
        }
        BulkScanResponse first = ScanPages.read(leader.replica, KEYS, 0, true);
        assertThat(first.getRecordsList())
                .extracting(ItemRecord::hasItem)
                .containsExactly(true, false, true, false, true, false);
        KeyRange rest = new KeyRange(ItemCodec.fromWire(first.getNext()), KEYS.end());
        BulkScanResponse last = ScanPages.read(leader.replica, rest, 0, true);
        assertThat(last.getRecordsList())
                .extracting(ItemRecord::hasItem)
                .containsExactly(true, false);
        assertThat(last.getNext()).isEmpty();
        assertThat(
                        ScanPages.read(leader.replica, rest, leader.version() - 1, true)
                                .getRecordsList())
                .containsExactly(last.getRecords(1));
    }
}
