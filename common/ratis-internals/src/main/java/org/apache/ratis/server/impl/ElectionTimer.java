package org.apache.ratis.server.impl;

import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.LeaderState.StepDownReason;
import org.apache.ratis.util.Timestamp;
import org.jspecify.annotations.Nullable;

/// A follower's election timer without a thread: one timer thread checks all replicas of a server
/// (decision 28). Ratis uses a thread per follower that sleeps for whole timeouts, and so takes up
/// to two timeouts to detect a failed leader.
@SuppressWarnings("ReferenceEquality") // each leader contact is a new object
public final class ElectionTimer extends FollowerState {
    private final RaftServerImpl replica;

    /// A longer gap between two ticks counts as a process pause.
    private final long pauseThresholdNanos;

    /// The leader contact after which the shortest timeout applies.
    private volatile @Nullable Timestamp hurriedAfter;

    /// The leader contact after which a candidate with a shorter log has asked for a vote.
    private volatile @Nullable Timestamp askedAfter;

    // Confined to the timer thread.
    private long lastTickNanos;
    private Timestamp lastContact;
    private long waitsSinceNanos;
    private long timeoutNanos;

    ElectionTimer(RaftServerImpl replica, Object reason, long nowNanos) {
        super(replica, reason);
        this.replica = replica;
        this.pauseThresholdNanos =
                replica.getSleepDeviationThreshold().toLong(TimeUnit.NANOSECONDS);
        this.lastTickNanos = nowNanos;
        this.lastContact = getLastRpcTime();
        waitSince(nowNanos);
        if (reason == StepDownReason.LOST_MAJORITY_HEARTBEATS) {
            // The others get a head start. Ratis waits 10 s, even if only this replica can win.
            timeoutNanos += replica.properties().maxRpcTimeout().toLong(TimeUnit.NANOSECONDS);
        }
    }

    /// Called by the timer thread several times per timeout. Never blocks.
    ///
    /// @param threads the executor on which a replica that has timed out starts an election
    public static void tick(RaftServer.Division replica, long nowNanos, Executor threads) {
        if (((RaftServerImpl) replica).getRole().getFollowerState().orElse(null)
                        instanceof ElectionTimer follower
                && follower.hasTimedOut(nowNanos)) {
            Timestamp last = follower.lastContact;
            threads.execute(() -> follower.startElection(last));
        }
    }

    /// Records that a candidate with a shorter log has asked for a vote, which shortens a
    /// follower's current timeout to the minimum. A message from its leader undoes that.
    static void hurry(RaftServerImpl replica) {
        if (replica.getRole().getFollowerState().orElse(null) instanceof ElectionTimer follower) {
            follower.hurriedAfter = follower.getLastRpcTime();
            follower.askedAfter = follower.getLastRpcTime();
        }
    }

    /// Returns true once per expired timeout.
    boolean hasTimedOut(long nowNanos) {
        Timestamp last = getLastRpcTime();
        boolean paused = nowNanos - lastTickNanos > pauseThresholdNanos;
        lastTickNanos = nowNanos;
        if (last != lastContact || paused) {
            // Messages sent during a pause have not been processed yet.
            lastContact = last;
            waitSince(
                    paused ? nowNanos : nowNanos - last.elapsedTime().toLong(TimeUnit.NANOSECONDS));
        }
        if (last == hurriedAfter) {
            hurriedAfter = null;
            timeoutNanos = replica.properties().minRpcTimeout().toLong(TimeUnit.NANOSECONDS);
        }
        long overdueNanos = nowNanos - waitsSinceNanos - timeoutNanos;
        if (overdueNanos < 0 || overdueNanos < handicapNanos() || getOutstandingOp() > 0) {
            return false;
        }
        waitSince(nowNanos);
        return true;
    }

    /// A replica that is unfit to lead lets the timeouts of all others expire first.
    private long handicapNanos() {
        return Roles.isFit(replica)
                        || replica.getRaftConf().getOtherPeers(replica.getId()).isEmpty()
                ? 0
                : replica.properties().maxRpcTimeout().toLong(TimeUnit.NANOSECONDS);
    }

    private void waitSince(long nanos) {
        waitsSinceNanos = nanos;
        timeoutNanos = replica.getRandomElectionTimeout().toLong(TimeUnit.NANOSECONDS);
    }

    /// Starts an election, with three exceptions. A replica that is being removed starts none,
    /// unless it has had to deny its vote to a candidate, which may be unable to win without it. A
    /// replica whose log is behind its tombstone starts none, because a candidate votes for itself.
    /// Nor does one that is installing a snapshot, because it could not lead.
    ///
    /// @param last the last leader contact when the timeout was detected
    private void startElection(Timestamp last) {
        synchronized (replica) {
            if (replica.getRole().getFollowerState().orElse(null) == this
                    && getLastRpcTime() == last
                    && replica.getInfo().isFollower()
                    && (Roles.isMember(replica)
                            || (askedAfter == last && Candidacy.mayBeNeeded(replica)))
                    && replica.isRunning()
                    && !Roles.isReplacingState(replica)
                    && !Tombstones.inherited(replica)
                            .isAheadOf(replica.getState().getLastEntry())) {
                LOG.info("{}: no leader for {} ms", replica.getMemberId(), last.elapsedTimeMs());
                replica.getLeaderElectionMetrics().onLeaderElectionTimeout();
                replica.changeToCandidate(false);
            }
        }
    }
}
