package io.kvasir.node.partition.bulk;

import static io.kvasir.node.partition.bulk.Leader.TABLE;
import static io.kvasir.node.partition.bulk.Leader.delete;
import static io.kvasir.node.partition.bulk.Leader.key;
import static io.kvasir.node.partition.bulk.Leader.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.Bytes;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.expression.ConditionExpression;
import io.kvasir.model.expression.ExpressionKind;
import io.kvasir.model.expression.Substitutions;
import io.kvasir.model.expression.UpdateExpression;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.table.managed.BulkBatch;
import io.kvasir.node.partition.BulkRules;
import io.kvasir.node.partition.command.TransactionStep;
import io.kvasir.node.partition.command.WriteCommand;
import io.kvasir.node.partition.command.WriteOutcome;
import io.kvasir.node.partition.format.StoredItem;
import io.kvasir.node.partition.maintenance.Maintenance;
import io.kvasir.node.store.Space;
import io.kvasir.proto.AttributeFinder;
import io.kvasir.proto.internal.v1.WriteMode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests of the bulk updates `a` and `b`, which add 1 to `n` in the items that have `v`.
class UpdateMarksTest {
    private static final AttributeValue ONCE = AttributeValue.of(1);

    private final Leader leader = new Leader();

    @BeforeEach
    void start() {
        leader.setRules(running("a", "b"));
        leader.run(put(1, "x"));
        leader.run(put(9, "x"));
    }

    @Test
    void batchIsAppliedOnceAndALaterOneSkipsTheItem() {
        assertThat(leader.run(add(1, "a", 5))).isInstanceOf(WriteOutcome.Done.class);
        assertThat(leader.run(add(1, "a", 5))).isInstanceOf(WriteOutcome.Done.class);
        assertThat(leader.failure(add(1, "a", 6))).isEqualTo(ErrorCode.CONDITION_FAILED);
        assertThat(sum(leader, 1)).isEqualTo(ONCE);

        leader.run(delete(1));
        leader.run(put(1, "again"));
        leader.run(add(1, "a", 5));
        assertThat(sum(leader, 1)).isNull();
    }

    @Test
    void failureIsFinalForItsBatchAndEarlierOnes() {
        assertThat(leader.failure(add(2, "a", 5))).isEqualTo(ErrorCode.CONDITION_FAILED);
        leader.run(put(2, "x"));
        assertThat(leader.failure(add(2, "a", 5))).isEqualTo(ErrorCode.CONDITION_FAILED);
        assertThat(leader.failure(add(2, "a", 4))).isEqualTo(ErrorCode.CONDITION_FAILED);
        assertThat(sum(leader, 2)).isNull();

        leader.run(add(2, "a", 6));
        assertThat(sum(leader, 2)).isEqualTo(ONCE);
    }

    @Test
    void lockedItemIsNotMarked() {
        TransactionStep.Resolve commit = leader.prepare(put(1, "y"));
        assertThat(leader.run(add(1, "a", 5))).isInstanceOf(WriteOutcome.Conflicted.class);
        leader.run(commit);
        leader.run(add(1, "a", 5));
        assertThat(sum(leader, 1)).isEqualTo(ONCE);
    }

    @Test
    void marksLastUntilAllTheirJobsAreRejected() {
        List.of("a", "b", "a", "b").forEach(job -> leader.run(add(1, job, 5)));
        leader.run(add(9, "a", 5));
        sweep();
        assertThat(leader.replica.keys(Space.UPDATE_MARK)).containsExactly(key(1), key(9));

        leader.setRules(running("b"));
        sweep();
        assertThat(leader.replica.keys(Space.UPDATE_MARK)).containsExactly(key(1));
        assertThat(leader.failure(add(9, "a", 5))).isEqualTo(ErrorCode.REJECTED);
        leader.run(add(1, "b", 5));
        assertThat(sum(leader, 1)).isEqualTo(AttributeValue.of(2));
        assertThat(sum(leader, 9)).isEqualTo(ONCE);
    }

    @Test
    void marksFollowSplitMergeAndDrop() {
        leader.run(add(9, "a", 5));
        Leader right = leader.split(5);
        assertThat(leader.replica.keys(Space.UPDATE_MARK)).isEmpty();
        assertThat(right.run(add(9, "a", 5))).isInstanceOf(WriteOutcome.Done.class);
        assertThat(sum(right, 9)).isEqualTo(ONCE);

        leader.merge(right);
        assertThat(leader.run(add(9, "a", 5))).isInstanceOf(WriteOutcome.Done.class);
        assertThat(sum(leader, 9)).isEqualTo(ONCE);

        leader.exclusive(state -> Maintenance.dropKeyspace(state, TABLE));
        assertThat(leader.replica.keys(Space.UPDATE_MARK)).isEmpty();
    }

    @Test
    void mergeWithALaggingPartitionDoesNotAdmitAnEndedJob() {
        Leader right = leader.split(5);
        right.setRules(running());
        leader.merge(right);
        assertThat(leader.failure(add(9, "a", 5))).isEqualTo(ErrorCode.REJECTED);
    }

    private void sweep() {
        Obsolescence marks = UpdateMarks::isObsolete;
        List<Bytes> keys =
                leader.replica.keys(Space.UPDATE_MARK).stream()
                        .map(Space.UPDATE_MARK::key)
                        .toList();
        leader.replica.log(
                marks.sweep(leader.replica.state, keys, leader.replica.store::get),
                leader.version());
    }

    private static BulkRules running(String... jobs) {
        return new BulkRules(
                Optional.empty(), Optional.empty(), WriteMode.WRITE_MODE_OPEN, List.of(jobs));
    }

    private static WriteCommand add(int key, String job, long batch) {
        Substitutions one = Substitutions.of(null, Map.of(":one", ONCE));
        return new WriteCommand(
                key(key),
                Optional.empty(),
                new WriteCommand.Change.Update(
                        UpdateExpression.parse("ADD n :one").bind(one),
                        Item.EMPTY,
                        Optional.of(new BulkBatch(job, batch))),
                Optional.of(
                        ConditionExpression.parse(ExpressionKind.CONDITION, "attribute_exists(v)")
                                .bind(one)),
                WriteCommand.ReturnedAttributes.NONE,
                false);
    }

    private static AttributeValue sum(Leader partition, int number) {
        Bytes key = Space.ITEM.key(key(number));
        return AttributeFinder.find(
                StoredItem.decode(key, partition.replica.store.get(key)).attributes(), "n");
    }
}
