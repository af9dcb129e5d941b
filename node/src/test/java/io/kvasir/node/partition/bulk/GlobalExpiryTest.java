package io.kvasir.node.partition.bulk;

import static io.kvasir.node.partition.bulk.Leader.KEYS;
import static io.kvasir.node.partition.bulk.Leader.START_MS;
import static io.kvasir.node.partition.bulk.Leader.TABLE;
import static io.kvasir.node.partition.bulk.Leader.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.Bytes;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.table.StreamView;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.command.LoadCommand;
import io.kvasir.node.partition.command.WriteCommand;
import io.kvasir.node.partition.evaluation.ItemChanges;
import io.kvasir.node.partition.format.HybridTime;
import io.kvasir.node.partition.format.KeyState;
import io.kvasir.node.partition.format.Stamp;
import io.kvasir.node.partition.format.StoredItem;
import io.kvasir.node.partition.maintenance.Maintenance;
import io.kvasir.node.partition.stream.ChangeRecord;
import io.kvasir.node.partition.stream.StreamedChange;
import io.kvasir.node.partition.ttl.TtlEntries;
import io.kvasir.node.store.Space;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.StreamCodec;
import io.kvasir.proto.internal.v1.ItemRecord;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests of TTL in region 2 of a global table.
class GlobalExpiryTest {
    private static final long GENERATION = 7;
    private static final long UNTIL = START_MS / 1000 + 5;
    private static final Stamp REMOTE = new Stamp(HybridTime.ofMillis(START_MS), 3, false);
    private static final Bytes ITEM =
            ItemCodec.fromWire(ItemCodec.toBytes(Item.of("until", AttributeValue.of(UNTIL))));

    private final Leader leader = new Leader();

    /// Key 1 is written here, and key 2 in another region.
    @BeforeEach
    void writeItems() {
        settle(0);
        leader.run(Leader.write(1, new WriteCommand.Change.Put(ITEM, 9)));
        replicate(KeyState.of(new StoredItem(REMOTE.version(), 9, ITEM, REMOTE.origin())));
    }

    @Test
    void leavesAnItemToTheRegionThatWroteItForAWhile() {
        expire(UNTIL + 31);
        assertThat(leader.replica.keys(Space.ITEM)).containsExactly(key(2));
        expire(UNTIL + 32);
        assertThat(leader.replica.keys(Space.ITEM)).isEmpty();
    }

    @Test
    void marksOnlyItsOwnDeletionsInTheStream() {
        expire(UNTIL);
        replicate(KeyState.deleted(new Stamp(REMOTE.version(), REMOTE.origin(), true)));

        assertThat(
                        leader.replica.store.entrySet().stream()
                                .filter(each -> Space.CHANGE.holds(each.getKey()))
                                .map(each -> ChangeRecord.decode(each.getKey(), each.getValue()))
                                .flatMap(record -> record.streamed().stream())
                                .filter(change -> change.kind() == StreamedChange.Kind.REMOVE))
                .extracting(StreamedChange::expired)
                .containsExactly(true, false);
    }

    @Test
    void keepsAndScansATombstoneUntilItsDeletionIsSettled() {
        long written = leader.version();
        expire(UNTIL);
        replicate(KeyState.deleted(new Stamp(REMOTE.version(), REMOTE.origin(), true)));
        long deleted = leader.version();

        settle(written);
        assertThat(ScanPages.read(leader.replica, KEYS, written, true).getRecordsList())
                .extracting(ItemRecord::getExpired)
                .containsExactly(true, true);
        assertThat(ScanPages.read(leader.replica, KEYS, deleted, true).getRecordsList()).isEmpty();

        settle(deleted);
        assertThat(leader.replica.keys(Space.TOMBSTONE)).isEmpty();
    }

    private void replicate(KeyState state) {
        leader.run(new LoadCommand(key(2), state, OptionalLong.of(GENERATION)));
    }

    private void expire(long nowSeconds) {
        leader.nowMs = nowSeconds * 1000;
        List<Bytes> entries = storeKeys(Space.EXPIRY);
        leader.exclusive(state ->
                ItemChanges.withChangeRecords(
                        state.tables(),
                        state.hybridTime(),
                        true,
                        TtlEntries.expire(state, entries, nowSeconds, leader.replica.store::get),
                        leader.replica.store::get));
    }

    /// Sets the rules with this settled version, and sweeps the tombstones.
    private void settle(long settled) {
        var rules = io.kvasir.proto.internal.v1.TableRules.newBuilder().setVersion(settled + 1);
        rules.getExpiryBuilder().setAttribute("until").setSince(1);
        rules.getLogBuilder().setRetentionSeconds(100);
        rules.getRegionBuilder().setOrigin(2).setGeneration(GENERATION).setSettled(settled);
        rules.addStreamsBuilder()
                .setNumber(1)
                .setView(StreamCodec.toWire(StreamView.KEYS_ONLY))
                .setRetentionHours(24);
        leader.exclusive(
                state -> Maintenance.setRules(state, TABLE, TableRules.fromWire(rules.build())));
        List<Bytes> tombstones = storeKeys(Space.TOMBSTONE);
        leader.exclusive(state -> Tombstones.sweep(state, tombstones, leader.replica.store::get));
    }

    private List<Bytes> storeKeys(Space space) {
        return leader.replica.store.keySet().stream().filter(space::holds).toList();
    }
}
