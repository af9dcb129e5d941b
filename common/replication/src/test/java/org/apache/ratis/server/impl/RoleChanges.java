package org.apache.ratis.server.impl;

import java.io.IOException;
import java.lang.reflect.Field;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.LeaderState.StepDownReason;
import org.apache.ratis.util.TimeDuration;

/// Changes of a replica's role at a moment that a test chooses.
public final class RoleChanges {
    private RoleChanges() {}

    /// Acts as if the replica had learned of a term.
    ///
    /// @return a future that completes when the threads of its previous role have ended
    public static CompletableFuture<Void> follow(RaftServer.Division replica, long term)
            throws IOException {
        return ((RaftServerImpl) replica).changeToFollowerAndPersistMetadata(term, false, "a test");
    }

    /// Steps down as Ratis does when no majority responds. Ratis's wait after that is made endless,
    /// so that a test need not measure it.
    public static void loseQuorum(RaftServer.Division leader) throws Exception {
        Field wait = RaftServerImpl.class.getDeclaredField("leaderStepDownWaitTime");
        wait.setAccessible(true);
        wait.set(leader, TimeDuration.ONE_DAY);
        ((RaftServerImpl) leader)
                .getRole()
                .getLeaderStateNonNull()
                .submitStepDownEvent(StepDownReason.LOST_MAJORITY_HEARTBEATS);
    }

    /// Starts an election without a pre-vote, which a live leader's followers would reject.
    public static void standAtOnce(RaftServer.Division replica) {
        ((RaftServerImpl) replica).changeToCandidate(true);
    }

    /// Acts as if the election timeout had expired.
    public static void stand(RaftServer.Division replica) {
        ((RaftServerImpl) replica).changeToCandidate(false);
    }
}
