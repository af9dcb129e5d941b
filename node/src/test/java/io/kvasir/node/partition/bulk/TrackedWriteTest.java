package io.kvasir.node.partition.bulk;

import static io.kvasir.node.partition.bulk.Leader.delete;
import static io.kvasir.node.partition.bulk.Leader.item;
import static io.kvasir.node.partition.bulk.Leader.key;
import static io.kvasir.node.partition.bulk.Leader.logged;
import static io.kvasir.node.partition.bulk.Leader.put;
import static io.kvasir.proto.internal.v1.LoadOutcome.LOAD_APPLIED;
import static io.kvasir.proto.internal.v1.LoadOutcome.LOAD_DUPLICATE;
import static io.kvasir.proto.internal.v1.LoadOutcome.LOAD_SUPERSEDED;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.error.ErrorCode;
import io.kvasir.node.partition.BulkRules;
import io.kvasir.node.partition.command.LoadCommand;
import io.kvasir.node.partition.command.TransactionStep;
import io.kvasir.node.partition.command.WriteOutcome;
import io.kvasir.node.partition.evaluation.ItemChanges;
import io.kvasir.node.partition.format.KeyState;
import io.kvasir.node.partition.format.StoredItem;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import io.kvasir.proto.internal.v1.LoadOutcome;
import io.kvasir.proto.internal.v1.RegionRule;
import io.kvasir.proto.internal.v1.RewindFence;
import io.kvasir.proto.internal.v1.WriteMode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Tests of the condition under which a partition accepts the writes of a rewind.
class TrackedWriteTest {

    private static final long JOB = 7;
    private static final long GENERATION = 3;
    private static final BulkRules UNTRACKED = logged(false, WriteMode.WRITE_MODE_OPEN);
    private static final BulkRules TRACKED =
            new BulkRules(
                    UNTRACKED.log().map(log -> log.toBuilder().setTrackedSince(0).build()),
                    Optional.empty(),
                    WriteMode.WRITE_MODE_OPEN);

    private final Leader leader = new Leader();
    private long start = leader.setRules(TRACKED);

    private LoadCommand rewind(int key, long job, OptionalLong expected) {
        RewindFence fence = RewindFence.newBuilder().setWriter(job).setStart(start).build();
        return new LoadCommand(
                key(key),
                KeyState.of(new StoredItem(0, 4, item("old"))),
                OptionalLong.empty(),
                Optional.of(new LoadCommand.Rewind(fence, expected)));
    }

    private LoadCommand rewind(int key) {
        return rewind(key, JOB, OptionalLong.empty());
    }

    private static LoadOutcome outcome(Leader on, LoadCommand load) {
        return ((LoadCommand.Loaded) on.run(load)).outcome();
    }

    private void expire(int key) {
        leader.exclusive(state ->
                ItemChanges.withChangeRecords(
                        state.tables(),
                        state.hybridTime(),
                        true,
                        List.of(new Mutation.Delete(Space.ITEM.key(key(key)), state.hybridTime())),
                        leader.replica.store::get));
    }

    @Test
    void leavesAloneWhatWasWrittenOrDeletedAfterTheStart() {
        IntStream.rangeClosed(1, 4).forEach(key -> leader.run(put(key, "bad")));
        start = leader.version();
        leader.run(put(2, "bad"));
        leader.run(delete(3));
        leader.run(leader.prepare(delete(4)));
        leader.run(delete(5));
        assertThat(IntStream.rangeClosed(1, 6).mapToObj(key -> outcome(leader, rewind(key))))
                .containsExactly(
                        LOAD_APPLIED,
                        LOAD_SUPERSEDED,
                        LOAD_SUPERSEDED,
                        LOAD_SUPERSEDED,
                        LOAD_SUPERSEDED,
                        LOAD_APPLIED);
        assertThat(leader.replica.keys(Space.ITEM)).containsExactly(key(1), key(2), key(6));
    }

    @Test
    void recognizesOnlyItsOwnWriteHoweverLate() {
        leader.run(rewind(1));
        long written = leader.version();
        leader.nowMs += Duration.ofDays(3).toMillis();
        expire(1);
        assertThat(leader.run(rewind(1)))
                .isEqualTo(new LoadCommand.Loaded(LOAD_DUPLICATE, written));
        assertThat(outcome(leader, rewind(1, JOB + 1, OptionalLong.empty())))
                .isEqualTo(LOAD_SUPERSEDED);
        assertThat(leader.replica.keys(Space.ITEM)).isEmpty();
    }

    @Test
    void expiryIsNoWriteAndHidesNone() {
        leader.run(put(1, "bad"));
        start = leader.version();
        leader.run(put(2, "new"));
        expire(1);
        expire(2);
        assertThat(outcome(leader, rewind(1))).isEqualTo(LOAD_APPLIED);
        assertThat(outcome(leader, rewind(2))).isEqualTo(LOAD_SUPERSEDED);
    }

    @Test
    void waitsForALockedItem() {
        TransactionStep.Resolve commit = leader.prepare(put(1, "new"));
        assertThat(leader.run(rewind(1))).isInstanceOf(WriteOutcome.Conflicted.class);
        leader.run(commit);
        assertThat(outcome(leader, rewind(1))).isEqualTo(LOAD_SUPERSEDED);
    }

    @Test
    void leavesAloneAnEarlierWriteOfAnotherRegionThatArrivesLater() {
        Optional<RegionRule> region =
                Optional.of(RegionRule.newBuilder().setOrigin(2).setGeneration(GENERATION).build());
        leader.setRules(new BulkRules(TRACKED.log(), region, WriteMode.WRITE_MODE_OPEN));
        leader.run(
                new LoadCommand(
                        key(1),
                        KeyState.of(new StoredItem(start - 1, 2, item("r"), 1)),
                        OptionalLong.of(GENERATION)));
        assertThat(outcome(leader, rewind(1))).isEqualTo(LOAD_SUPERSEDED);

        leader.setRules(new BulkRules(TRACKED.log(), region, WriteMode.WRITE_MODE_READ_ONLY));
        assertThat(leader.failure(rewind(2))).isEqualTo(ErrorCode.PRECONDITION_FAILED);
    }

    @Test
    void undoNeedsTheVersionThatTheRewindWrote() {
        leader.run(put(1, "a"));
        leader.run(put(2, "a"));
        start = leader.version();
        assertThat(outcome(leader, rewind(1, JOB, OptionalLong.of(start))))
                .isEqualTo(LOAD_SUPERSEDED);
        assertThat(outcome(leader, rewind(1, JOB, OptionalLong.of(0)))).isEqualTo(LOAD_SUPERSEDED);
        assertThat(outcome(leader, rewind(3, JOB, OptionalLong.of(start))))
                .isEqualTo(LOAD_SUPERSEDED);
        assertThat(outcome(leader, rewind(2, JOB, OptionalLong.of(start)))).isEqualTo(LOAD_APPLIED);
        assertThat(outcome(leader, rewind(3, JOB, OptionalLong.of(0)))).isEqualTo(LOAD_APPLIED);
    }

    @Test
    void writesStayKnownAcrossSplitsAndMerges() {
        leader.run(delete(8));
        Leader right = leader.split(5);
        assertThat(outcome(right, rewind(8))).isEqualTo(LOAD_SUPERSEDED);
        right.run(delete(9));
        leader.merge(right);
        assertThat(outcome(leader, rewind(8))).isEqualTo(LOAD_SUPERSEDED);
        assertThat(outcome(leader, rewind(9))).isEqualTo(LOAD_SUPERSEDED);
        assertThat(outcome(leader, rewind(7))).isEqualTo(LOAD_APPLIED);
    }

    @Test
    void rejectsARewindThatStartedBeforeAGapInTheTracking() {
        Leader right = leader.split(5);
        right.setRules(UNTRACKED);
        right.run(delete(9));
        assertThat(right.failure(rewind(9))).isEqualTo(ErrorCode.PRECONDITION_FAILED);
        right.setRules(TRACKED);
        leader.merge(right);
        assertThat(leader.failure(rewind(9))).isEqualTo(ErrorCode.PRECONDITION_FAILED);
    }

    @Test
    void storesNothingOnceTheTrackingHasEnded() {
        Leader right = leader.split(5);
        leader.run(put(1, "a"));
        right.run(put(9, "a"));
        leader.setRules(UNTRACKED);
        leader.merge(right);
        leader.run(put(2, "a"));
        assertThat(leader.replica.keys(Space.TRACKED)).isEmpty();
    }
}
