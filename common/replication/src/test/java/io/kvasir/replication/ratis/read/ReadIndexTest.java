package io.kvasir.replication.ratis.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.batch.BatchPacer;
import io.kvasir.replication.GroupId;
import io.kvasir.replication.ReadIndexResult;
import io.kvasir.replication.ReadVote;
import io.kvasir.replication.ReplicationMetrics;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ReadIndexTest {
    private static final long WAIT_NANOS = 1000;

    /// A fake leader whose state the test controls.
    private static final class Leader implements ReadIndex.Leader {
        long term = 3;
        long commit = 10;
        long applied = 10;
        long confirmed = -1;
        long leaseUntil;
        final List<Long> demanded = new ArrayList<>();
        final List<Long> timers = new ArrayList<>();
        Runnable beforeApplied = () -> {};

        @Override
        public long readyTerm() {
            return term;
        }

        @Override
        public long commitIndex() {
            return commit;
        }

        @Override
        public long appliedIndex() {
            beforeApplied.run();
            return applied;
        }

        @Override
        public long confirmedRound() {
            return confirmed;
        }

        @Override
        public long leaseNanos(long nowNanos) {
            return leaseUntil - nowNanos;
        }

        @Override
        public boolean formsQuorumWith(ReadVote vote) {
            return vote.voter().equals("deciding");
        }

        @Override
        public void demand(long round, boolean again) {
            demanded.add(round);
        }

        @Override
        public void advanceAfter(long nanos) {
            timers.add(nanos);
        }
    }

    private final Leader leader = new Leader();
    private final ReadIndex barrier =
            new ReadIndex(new GroupId(1), leader, WAIT_NANOS, ReplicationMetrics.NONE);

    @Test
    void passesOnlyAfterQuorumConfirmsItsRound() {
        CompletableFuture<ReadIndexResult> call = barrier.call(0);
        assertThat(leader.demanded).containsExactly(1L);
        leader.confirmed = 0;
        barrier.advance(1);
        assertThat(call).isNotDone();
        leader.confirmed = 1;
        barrier.advance(2);
        assertThat(call.join()).isEqualTo(new ReadIndexResult.Passed(10));
    }

    @Test
    void waitsUntilCommitIndexIsApplied() {
        leader.applied = 7;
        CompletableFuture<ReadIndexResult> call = barrier.call(0);
        leader.commit = 50;
        leader.confirmed = 1;
        barrier.advance(1);
        leader.applied = 9;
        barrier.applied(9);
        assertThat(call).isNotDone();
        leader.applied = 10;
        barrier.applied(10);
        assertThat(call.join()).isEqualTo(new ReadIndexResult.Passed(10));
    }

    @Test
    void callsDuringRoundShareNextRound() {
        var alone = Stream.generate(() -> barrier.call(0)).limit(BatchPacer.FEW_REQUESTS).toList();
        CompletableFuture<ReadIndexResult> fifth = barrier.call(0);
        CompletableFuture<ReadIndexResult> sixth = barrier.call(0);
        assertThat(barrier.round()).isEqualTo(4);
        leader.confirmed = 4;
        barrier.advance(1);
        assertThat(alone).allMatch(CompletableFuture::isDone);
        assertThat(fifth).isNotDone();
        assertThat(barrier.round()).isEqualTo(5);
        leader.confirmed = 5;
        barrier.advance(2);
        assertThat(fifth).isDone();
        assertThat(sixth).isDone();
    }

    @Test
    void nextRoundBeginsWithoutAResponseToTheEarlierOnes() {
        var calls = Stream.generate(() -> barrier.call(0)).limit(10).toList();
        assertThat(leader.timers).containsExactly(BatchPacer.GAP_NANOS_MIN);

        barrier.advance(BatchPacer.GAP_NANOS_MIN);

        assertThat(leader.demanded).endsWith(5L);
        leader.confirmed = 5;
        barrier.advance(40 * BatchPacer.GAP_NANOS_MIN);
        assertThat(calls).allMatch(CompletableFuture::isDone);
    }

    @Test
    void leaseSavesTheRoundButNotTheWaitForTheCommitIndex() {
        leader.leaseUntil = ReadLease.NANOS;
        assertThat(barrier.call(0)).isCompletedWithValue(new ReadIndexResult.Passed(10));

        leader.commit = 11;
        CompletableFuture<ReadIndexResult> call = barrier.call(0);
        assertThat(call).isNotDone();
        barrier.applied(11);
        assertThat(call).isCompletedWithValue(new ReadIndexResult.Passed(11));
        assertThat(leader.demanded).isEmpty();
    }

    @Test
    void renewsALeaseOnceBeforeItEnds() {
        leader.leaseUntil = ReadLease.NANOS;
        assertThat(barrier.call(ReadLease.NANOS - 2)).isDone();
        assertThat(barrier.call(ReadLease.NANOS - 1)).isDone();
        assertThat(leader.demanded).containsExactly(1L);

        assertThat(barrier.call(ReadLease.NANOS)).isNotDone();
    }

    @Test
    void leaseEndsWithTheLeadership() {
        leader.leaseUntil = ReadLease.NANOS;
        leader.term = 0;
        assertThat(barrier.call(0).join()).isInstanceOf(ReadIndexResult.Failed.class);
    }

    @Test
    void voteSavesTheRoundButNotTheWaitForTheCommitIndex() {
        assertThat(barrier.call(0, vote("deciding", 3)))
                .isCompletedWithValue(new ReadIndexResult.Passed(10));

        leader.commit = 11;
        CompletableFuture<ReadIndexResult> call = barrier.call(0, vote("deciding", 3));
        assertThat(call).isNotDone();
        barrier.applied(11);
        assertThat(call).isCompletedWithValue(new ReadIndexResult.Passed(11));
        assertThat(leader.demanded).isEmpty();
    }

    @Test
    void voteConfirmsNoOtherCall() {
        CompletableFuture<ReadIndexResult> earlier = barrier.call(0);
        assertThat(barrier.call(1, vote("deciding", 3))).isDone();
        CompletableFuture<ReadIndexResult> later = barrier.call(2);
        barrier.advance(3);

        assertThat(List.of(earlier, later)).noneMatch(CompletableFuture::isDone);
    }

    @Test
    void voteOfAnotherTermOrWithoutAQuorumNeedsARound() {
        var calls =
                Stream.of(vote("deciding", 2), vote("deciding", 4), vote("other", 3))
                        .map(vote -> barrier.call(0, vote))
                        .toList();
        assertThat(calls).noneMatch(CompletableFuture::isDone);

        leader.confirmed = barrier.round();
        barrier.advance(1);
        assertThat(calls).allMatch(call -> call.getNow(null) instanceof ReadIndexResult.Passed);
    }

    @Test
    void voteNeedsAReadyLeader() {
        leader.term = 0;
        assertThat(barrier.call(0, vote("deciding", 0)).join())
                .isInstanceOf(ReadIndexResult.Failed.class);
    }

    private static ReadVote vote(String voter, long term) {
        return new ReadVote(voter, term, 0, 0);
    }

    @Test
    void failsWhenTermChanges() {
        CompletableFuture<ReadIndexResult> call = barrier.call(0);
        leader.term = 5;
        leader.confirmed = 1;
        barrier.advance(1);
        assertThat(call.join()).isInstanceOf(ReadIndexResult.Failed.class);
    }

    @Test
    void failsWithoutLeadership() {
        CompletableFuture<ReadIndexResult> call = barrier.call(0);
        CompletableFuture<ReadIndexResult> next = barrier.call(0);
        var _ = List.of(barrier.call(0), barrier.call(0));
        CompletableFuture<ReadIndexResult> gathered = barrier.call(0);
        barrier.fail("lost");
        assertThat(call.join()).isEqualTo(new ReadIndexResult.Failed("lost"));
        assertThat(next.join()).isEqualTo(new ReadIndexResult.Failed("lost"));
        assertThat(gathered.join()).isEqualTo(new ReadIndexResult.Failed("lost"));
        leader.term = 0;
        assertThat(barrier.call(0).join()).isInstanceOf(ReadIndexResult.Failed.class);
    }

    @Test
    void retriesThenTimesOut() {
        CompletableFuture<ReadIndexResult> call = barrier.call(0);
        barrier.tick(WAIT_NANOS / 2);
        assertThat(call).isNotDone();
        assertThat(leader.demanded).containsExactly(1L, 1L);
        barrier.tick(WAIT_NANOS);
        assertThat(call.join()).isInstanceOf(ReadIndexResult.Failed.class);
        leader.applied = 0;
        CompletableFuture<ReadIndexResult> unapplied = barrier.call(WAIT_NANOS);
        leader.confirmed = 2;
        barrier.advance(WAIT_NANOS + 1);
        barrier.tick(3 * WAIT_NANOS);
        assertThat(unapplied.join()).isInstanceOf(ReadIndexResult.Failed.class);
    }

    /// No timer runs for the read barriers of a stopped replica.
    @Test
    void completesWhenReplicaStopsDuringConfirmation() {
        leader.applied = 7;
        CompletableFuture<ReadIndexResult> call = barrier.call(0);
        leader.confirmed = 1;
        leader.beforeApplied =
                () -> {
                    leader.term = 0;
                    barrier.fail("stopped");
                };
        barrier.advance(1);
        assertThat(call).isDone();
        assertThat(call.join()).isInstanceOf(ReadIndexResult.Failed.class);
    }

    @Test
    void singleMemberPassesAtOnce() {
        leader.confirmed = Long.MAX_VALUE;
        assertThat(barrier.call(0).join()).isEqualTo(new ReadIndexResult.Passed(10));
    }
}
