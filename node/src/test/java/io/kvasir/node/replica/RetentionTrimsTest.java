package io.kvasir.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.node.partition.stream.ChangeLogReader;
import io.kvasir.node.partition.stream.ChangeRecord;
import io.kvasir.node.store.StoreReader;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class RetentionTrimsTest {
    private static final KeyspaceId TABLE = new KeyspaceId(0x80000001);
    private static final Bytes OWN =
            GlobalKey.keyspaceRange(TABLE).start().concat(Bytes.ofHex("50"));
    private static final Bytes FOREIGN =
            GlobalKey.keyspaceRange(TABLE).start().concat(Bytes.ofHex("90"));
    private static final long HORIZON = 100;

    private final TreeSet<Bytes> keys = new TreeSet<>();

    private long version = 200;

    private final class Store implements StoreReader {
        @Override
        public Lookup get(Bytes key, Tier tier) {
            throw new UnsupportedOperationException();
        }

        @Override
        public ScanEnd scan(KeyRange range, Direction direction, Tier tier, Visitor visitor) {
            for (Bytes key : direction == Direction.BACKWARD ? keys.reversed() : keys) {
                if (range.contains(key) && !visitor.visit(key, Bytes.EMPTY)) {
                    break;
                }
            }
            return ScanEnd.COMPLETE;
        }
    }

    private void changes(Bytes key, long... versions) {
        for (long version : versions) {
            keys.add(new ChangeRecord(key, version, List.of(), Optional.empty()).mutation().key());
        }
    }

    private long trimPoint(long previous) {
        return RetentionTrims.trimPoint(
                new ChangeLogReader(new Store(), TABLE, version),
                KeyRange.ofPrefix(OWN),
                previous,
                HORIZON);
    }

    @Test
    void removesTheLastChangeTooOnceItIsBelowTheLaterHorizon() {
        changes(OWN, 50);
        ChangeLogReader log = new ChangeLogReader(new Store(), TABLE, version);

        assertThat(RetentionTrims.pastAll(log, 21, 50)).isZero();
        assertThat(RetentionTrims.pastAll(log, 21, 51)).isEqualTo(51);
        assertThat(RetentionTrims.pastAll(log, 51, HORIZON)).isZero();
    }

    @Test
    void countsTheChangesOfOneVersion() {
        changes(OWN, 40, 50, 60);
        changes(FOREIGN, 50);
        int count = RetentionTrims.count(new ChangeLogReader(new Store(), TABLE, version), 50);

        assertThat(count).isEqualTo(2);
    }

    @Test
    void keepsTheLastExpiredChangeAndLiesJustAboveTheNewestRemovedOne() {
        changes(OWN, 10, 20, 50, HORIZON, 150);
        assertThat(trimPoint(0)).isEqualTo(21);
    }

    @Test
    void staysBelowThePartitionsVersionWhileAMergeCopiesLaterChanges() {
        version = 30;
        changes(FOREIGN, 10, 60, 70);
        assertThat(trimPoint(0)).isEqualTo(11);
    }

    @Test
    void doesNotMoveWhenNothingIsRemoved() {
        assertThat(trimPoint(0)).isZero();
        changes(OWN, 50);
        assertThat(trimPoint(0)).isZero();
        changes(OWN, 20);
        assertThat(trimPoint(21)).isZero();
        assertThat(trimPoint(50)).isZero();
    }

    @Test
    void changesThatASplitLeftBehindExpireButNeverDisplaceTheLastOwnOne() {
        changes(FOREIGN, 10, 60, 70);
        assertThat(trimPoint(0)).isEqualTo(71);
        changes(OWN, 50);
        assertThat(trimPoint(0)).isEqualTo(11);
    }
}
