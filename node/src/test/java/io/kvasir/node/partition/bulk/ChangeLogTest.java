package io.kvasir.node.partition.bulk;

import static io.kvasir.node.partition.bulk.Leader.START_MS;
import static io.kvasir.node.partition.bulk.Leader.TABLE;
import static io.kvasir.node.partition.bulk.Leader.delete;
import static io.kvasir.node.partition.bulk.Leader.item;
import static io.kvasir.node.partition.bulk.Leader.key;
import static io.kvasir.node.partition.bulk.Leader.logged;
import static io.kvasir.node.partition.bulk.Leader.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.Bytes;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.node.partition.BulkRules;
import io.kvasir.node.partition.command.LoadCommand;
import io.kvasir.node.partition.command.WriteOutcome;
import io.kvasir.node.partition.evaluation.Commands;
import io.kvasir.node.partition.evaluation.EvaluationContext;
import io.kvasir.node.partition.format.KeyState;
import io.kvasir.node.partition.format.RangeData;
import io.kvasir.node.partition.format.StoredItem;
import io.kvasir.node.partition.index.IndexFeeds;
import io.kvasir.node.store.Space;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.LoadOutcome;
import io.kvasir.proto.internal.v1.LogRecord;
import io.kvasir.proto.internal.v1.WriteMode;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/// Tests of a partition's change log, its cuts and its write modes.
class ChangeLogTest {
    private static final BulkRules LOGGED = logged(false, WriteMode.WRITE_MODE_OPEN);

    private final Leader leader = new Leader();

    private static List<Bytes> keys(Leader of, long after) {
        return of.read(after, false).getRecordsList().stream()
                .map(record -> ItemCodec.fromWire(record.getState().getKey()))
                .toList();
    }

    @Test
    void recordsOldImagesOnlyWhileTheRuleRequiresThem() {
        long start = leader.setRules(LOGGED);
        leader.run(put(1, "a"));
        leader.setRules(logged(true, WriteMode.WRITE_MODE_OPEN));
        leader.run(delete(1));
        leader.run(put(1, "b"));

        List<LogRecord> records = leader.read(start, false).getRecordsList();
        assertThat(records)
                .extracting(LogRecord::getOldImageRecorded)
                .containsExactly(false, true, true);
        assertThat(records).extracting(LogRecord::hasOldImage).containsExactly(false, true, false);
        assertThat(records.get(1).getOldImage()).isEqualTo(records.get(0).getState().getItem());
        assertThat(leader.replica.keys(Space.TOMBSTONE)).isEmpty();
    }

    @Test
    void logsBlindPutWithoutReadingTheStore() {
        leader.setRules(LOGGED);
        var context =
                new EvaluationContext(
                        leader.version() + 1,
                        START_MS,
                        key -> {
                            throw new AssertionError("read " + key);
                        },
                        false,
                        leader.replica.state.tables());
        assertThat(Commands.evaluateWithRules(put(1, "a"), context, 0).mutations()).hasSize(2);
    }

    @Test
    void cutStaysBelowTransactionThatHoldsALock() {
        long start = leader.setRules(LOGGED);
        var commit = leader.prepare(put(1, "a"));
        leader.nowMs += 1000;
        assertThat(leader.cut().getClosed()).isLessThan(commit.version());

        leader.run(commit);
        assertThat(leader.cut().getClosed()).isEqualTo(leader.version());
        assertThat(leader.read(start, false).getRecordsList())
                .extracting(LogRecord::getCommit)
                .containsExactly(commit.version());
    }

    @Test
    void frozenTableCompletesOnlyPreparedTransactions() {
        long start = leader.setRules(LOGGED);
        var commit = leader.prepare(put(1, "a"));
        leader.setRules(logged(false, WriteMode.WRITE_MODE_FROZEN));
        assertThat(leader.failure(put(2, "b"))).isEqualTo(ErrorCode.TABLE_NOT_FOUND);
        assertThat(leader.cut().getFrozen()).isFalse();

        leader.run(commit);
        assertThat(leader.cut().getFrozen()).isTrue();
        assertThat(keys(leader, start)).containsExactly(key(1));
    }

    @Test
    void acceptsEitherFillsOrClientWrites() {
        LoadCommand fill =
                new LoadCommand(
                        key(1), KeyState.of(new StoredItem(0, 2, item("a"))), OptionalLong.empty());
        assertThat(leader.failure(fill)).isEqualTo(ErrorCode.REJECTED);
        leader.setRules(logged(false, WriteMode.WRITE_MODE_FILLING));
        assertThat(leader.run(fill)).isEqualTo(new LoadCommand.Loaded(LoadOutcome.LOAD_APPLIED));
        assertThat(leader.failure(put(1, "b"))).isEqualTo(ErrorCode.REJECTED);
        leader.setRules(BulkRules.NONE);
        assertThat(leader.run(put(1, "b"))).isInstanceOf(WriteOutcome.Done.class);
        assertThat(leader.failure(fill)).isEqualTo(ErrorCode.PRECONDITION_FAILED);
    }

    @Test
    void positionSurvivesSplitAndMerge() {
        long start = leader.setRules(LOGGED);
        leader.run(put(9, "a"));
        Leader right = leader.split(5);
        leader.run(put(1, "b"));
        right.nowMs += 1000;
        right.run(put(8, "c"));
        assertThat(keys(leader, start)).containsExactly(key(1));
        assertThat(keys(right, start)).containsExactly(key(9), key(8));

        leader.merge(right);
        assertThat(keys(leader, start)).containsExactly(key(9), key(1), key(8));
    }

    @Test
    void reportsGapAfterMergeWithPartitionThatHadNoLog() {
        Leader right = leader.split(5);
        long start = leader.setRules(LOGGED);
        right.nowMs += 1000;
        right.run(put(9, "a"));
        leader.merge(right);
        assertThat(leader.covers(start)).isFalse();
        assertThat(leader.covers(right.version())).isTrue();
    }

    @Test
    void reportsGapAfterLogWasDisabledOrRestarted() {
        long first = leader.setRules(LOGGED);
        leader.setRules(BulkRules.NONE);
        long second = leader.setRules(LOGGED);
        assertThat(leader.covers(first)).isFalse();
        assertThat(leader.covers(second)).isTrue();
        leader.exclusive(state -> LogTrims.restart(state, state.hybridTime()));
        assertThat(leader.covers(second)).isFalse();
    }

    @Test
    void trimsOnlyChangesPastRetention() {
        leader.setRules(LOGGED);
        leader.run(put(1, "a"));
        long old = leader.version();
        leader.nowMs += 50_000;
        leader.run(put(2, "b"));
        assertThat(due(0)).isZero();
        assertThat(due(START_MS + 99_000)).isZero();
        assertThat(due(START_MS + 110_000)).isEqualTo(old);
        assertThat(LogTrims.expiryMs(LOGGED.log().orElseThrow(), old))
                .isEqualTo(START_MS + 102_000);
        assertThat(due(START_MS + 102_000)).isEqualTo(old);

        leader.exclusive(state -> LogTrims.trim(state, TABLE, old));
        leader.replica.write(
                IndexFeeds.consumed(leader.replica.state, TABLE).stream()
                        .map(RangeData::deletion)
                        .toList());
        assertThat(leader.replica.keys(Space.CHANGE)).hasSize(1);
        assertThat(leader.covers(old - 1)).isFalse();
        assertThat(keys(leader, old)).containsExactly(key(2));
        assertThat(due(START_MS + 110_000)).isZero();
    }

    private long due(long nowMs) {
        return LogTrims.due(leader.replica.state, leader.replica, TABLE, nowMs);
    }
}
