package io.kvasir.replication.ratis.read;

import io.kvasir.model.batch.BatchPacer;
import io.kvasir.replication.GroupId;
import io.kvasir.replication.ReadIndexResult;
import io.kvasir.replication.ReadVote;
import io.kvasir.replication.ReplicationMetrics;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Raft's ReadIndex protocol, which confirms leadership for a batch of reads per round. A round
/// records the commit index, waits until a majority has responded to requests sent after that, and
/// then waits until the index is applied. It needs no clocks: no responder knew a later term when
/// it responded, so no later leader had been elected when the round began. A [ReadLease] proves the
/// same without a round.
///
/// A call may bring a [ReadVote]: the term that a follower had after the call's reads arrived at
/// its machine. If that is the leader's term and the two form a quorum, no later leader had been
/// elected when those reads began, and the call only waits for the commit index. The vote may be
/// arbitrarily old for any other call, so it confirms no round and no lease.
///
/// Rounds overlap, so a read does not wait for the end of the previous one. A [BatchPacer] spreads
/// them over the round trip, and the reads that arrive between two of them share the next.
public final class ReadIndex {
    private static final int ROUNDS_PER_ROUND_TRIP = 8;

    private static final int CALLS_MAX = 1 << 16;

    /// The leader state that ReadIndex needs. No method blocks.
    public interface Leader {
        /// The term in which this replica is currently the ready leader; 0 if it is not.
        long readyTerm();

        long commitIndex();

        long appliedIndex();

        /// The highest round that a majority has confirmed.
        long confirmedRound();

        /// The time for which no other leader can be elected; at most 0 without a lease.
        long leaseNanos(long nowNanos);

        /// Whether the voter is another member, forms a quorum with this replica, and neither disk
        /// has gone back in time.
        boolean formsQuorumWith(ReadVote vote);

        /// Queries the followers for this round, unless they were already queried and `again` is
        /// false.
        void demand(long round, boolean again);

        /// Calls [ReadIndex#advance] after this time.
        void advanceAfter(long nanos);
    }

    private record Call(CompletableFuture<ReadIndexResult> future, long startNanos) {}

    private record Round(
            long number, long term, long index, long deadlineNanos, List<Call> calls) {}

    private final GroupId group;
    private final Leader leader;
    private final long waitNanos;
    private final ReplicationMetrics metrics;

    private final Object lock = new Object();
    private final ArrayDeque<Round> confirming = new ArrayDeque<>();
    private final BatchPacer pacer = new BatchPacer(ROUNDS_PER_ROUND_TRIP, Integer.MAX_VALUE);
    private final PriorityQueue<Round> applying =
            new PriorityQueue<>(Comparator.comparingLong(Round::index));
    private List<Call> gathering = new ArrayList<>();
    private int waiting;
    private volatile long round;

    /// The lowest index that a round waits for, so the apply thread usually needs one volatile
    /// read.
    private volatile long applyingFrom = Long.MAX_VALUE;

    public ReadIndex(GroupId group, Leader leader, long waitNanos, ReplicationMetrics metrics) {
        this.group = group;
        this.leader = leader;
        this.waitNanos = waitNanos;
        this.metrics = metrics;
    }

    /// The number of the latest round. Requests sent from now on belong to it.
    public long round() {
        return round;
    }

    public CompletableFuture<ReadIndexResult> call(long nowNanos) {
        return call(nowNanos, null);
    }

    public CompletableFuture<ReadIndexResult> call(long nowNanos, @Nullable ReadVote vote) {
        Call call = new Call(new CompletableFuture<>(), nowNanos);
        long leaseNanos = leader.leaseNanos(nowNanos);
        String rejection = null;
        Round confirmed = null;
        boolean begun = false;
        synchronized (lock) {
            long term = leader.readyTerm();
            if (term == 0) {
                rejection = "not the leader, or not ready";
            } else if (waiting >= CALLS_MAX) {
                rejection = CALLS_MAX + " reads are waiting for ReadIndex";
            } else if (leaseNanos > 0 || confirms(vote, term)) {
                waiting++;
                confirmed =
                        new Round(
                                round,
                                term,
                                leader.commitIndex(),
                                nowNanos + waitNanos,
                                List.of(call));
                // If the lease is about to end, start a round without any calls to renew it.
                begun =
                        leaseNanos > 0
                                && leaseNanos < ReadLease.NANOS / 4
                                && confirming.isEmpty()
                                && begin(nowNanos);
            } else {
                waiting++;
                gathering.add(call);
                begun = beginIfDue(nowNanos);
            }
        }
        if (rejection != null) {
            end(call, new ReadIndexResult.Failed(rejection), nowNanos);
        } else if (confirmed != null) {
            if (leaseNanos <= 0) {
                metrics.barrierVoted(group);
            }
            settle(confirmed, nowNanos);
        }
        if (begun) {
            advance(nowNanos);
        }
        return call.future();
    }

    private boolean confirms(@Nullable ReadVote vote, long term) {
        return vote != null && vote.term() == term && leader.formsQuorumWith(vote);
    }

    /// Begins a round for the gathered calls, or makes sure that a timer will.
    private boolean beginIfDue(long nowNanos) {
        if (gathering.isEmpty()) {
            return false;
        }
        long wait = pacer.waitNanos(nowNanos);
        if (wait > 0 && pacer.needsTimer(nowNanos, wait)) {
            leader.advanceAfter(wait);
        }
        return wait == 0 && begin(nowNanos);
    }

    private Round removeOldestRound() {
        Round oldest = confirming.removeFirst();
        pacer.end(oldest.number());
        return oldest;
    }

    /// The term is read before the index and checked again at the end, which proves it unchanged.
    private boolean begin(long nowNanos) {
        long term = leader.readyTerm();
        List<Call> calls = gathering;
        gathering = new ArrayList<>();
        long number = pacer.begin(nowNanos, calls.size(), false);
        confirming.add(new Round(number, term, leader.commitIndex(), nowNanos + waitNanos, calls));
        round = number;
        metrics.barrierRound(group, calls.size());
        return true;
    }

    /// Call when a follower has responded, a round has begun or the next is due.
    public void advance(long nowNanos) {
        List<Round> confirmed;
        long wanted = -1;
        synchronized (lock) {
            if (confirming.isEmpty()) {
                return;
            }
            confirmed = new ArrayList<>();
            long reached = leader.confirmedRound();
            while (!confirming.isEmpty() && confirming.getFirst().number() <= reached) {
                confirmed.add(removeOldestRound());
            }
            beginIfDue(nowNanos);
            if (!confirming.isEmpty()) {
                wanted = confirming.getLast().number();
            }
        }
        if (wanted >= 0) {
            leader.demand(wanted, false);
        }
        for (Round one : confirmed) {
            settle(one, nowNanos);
        }
    }

    private void settle(Round confirmed, long nowNanos) {
        if (leader.readyTerm() != confirmed.term() || confirmed.term() == 0) {
            end(confirmed, new ReadIndexResult.Failed("leadership was lost"), nowNanos);
            return;
        }
        long applied = leader.appliedIndex();
        if (applied < confirmed.index()) {
            synchronized (lock) {
                applying.add(confirmed);
                applyingFrom = applying.element().index();
            }
            applied(leader.appliedIndex());
            if (leader.readyTerm() != confirmed.term()) {
                // Leadership may have been lost, and all waiters failed, just before this was
                // added.
                fail("leadership was lost");
            }
        } else {
            end(confirmed, new ReadIndexResult.Passed(applied), nowNanos);
        }
    }

    /// Everything up to this index has been applied.
    public void applied(long index) {
        if (index < applyingFrom) {
            return;
        }
        List<Round> reached = new ArrayList<>();
        synchronized (lock) {
            while (!applying.isEmpty() && applying.element().index() <= index) {
                reached.add(applying.remove());
            }
            applyingFrom = applying.isEmpty() ? Long.MAX_VALUE : applying.element().index();
        }
        long now = System.nanoTime();
        for (Round one : reached) {
            end(one, new ReadIndexResult.Passed(index), now);
        }
    }

    /// Fails rounds that have timed out, and repeats queries in case a message was lost.
    public void tick(long nowNanos) {
        List<Round> late;
        long wanted = -1;
        synchronized (lock) {
            if (waiting == 0 && confirming.isEmpty()) {
                return;
            }
            late = new ArrayList<>();
            while (!confirming.isEmpty() && confirming.getFirst().deadlineNanos() - nowNanos <= 0) {
                late.add(removeOldestRound());
            }
            applying.removeIf(one -> one.deadlineNanos() - nowNanos <= 0 && late.add(one));
            applyingFrom = applying.isEmpty() ? Long.MAX_VALUE : applying.element().index();
            beginIfDue(nowNanos);
            if (!confirming.isEmpty()) {
                wanted = confirming.getLast().number();
            }
        }
        if (wanted >= 0) {
            leader.demand(wanted, true);
        }
        for (Round one : late) {
            end(
                    one,
                    new ReadIndexResult.Failed("no majority confirmed the leader in time"),
                    nowNanos);
        }
    }

    /// Fails all calls, because leadership was lost or the replica is stopping.
    public void fail(String reason) {
        List<Round> failed = new ArrayList<>();
        List<Call> calls;
        synchronized (lock) {
            failed.addAll(confirming);
            failed.addAll(applying);
            confirming.clear();
            pacer.end(round);
            applying.clear();
            applyingFrom = Long.MAX_VALUE;
            calls = gathering;
            gathering = new ArrayList<>();
        }
        ReadIndexResult.Failed result = new ReadIndexResult.Failed(reason);
        long now = System.nanoTime();
        for (Round one : failed) {
            end(one, result, now);
        }
        end(calls, result, now);
    }

    private void end(Round ended, ReadIndexResult result, long nowNanos) {
        end(ended.calls(), result, nowNanos);
    }

    private void end(List<Call> calls, ReadIndexResult result, long nowNanos) {
        synchronized (lock) {
            waiting -= calls.size();
        }
        for (Call call : calls) {
            end(call, result, nowNanos);
        }
    }

    private void end(Call call, ReadIndexResult result, long nowNanos) {
        metrics.barrierEnded(group, result, Math.max(0, nowNanos - call.startNanos()));
        call.future().complete(result);
    }
}
