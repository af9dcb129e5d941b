package org.apache.ratis.server.impl;

import io.kvasir.replication.internals.PrivateMember;
import io.kvasir.replication.probe.Probe;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.LeaderState;

/// The first phase of a membership change, in which new members catch up and nothing is logged.
/// Ratis ends it only if they are silent, and rejects other changes and transfers meanwhile.
public final class Staging {
    private Staging() {}

    /// Ends a leadership if a follower is in a later term. Ratis ignores the term of a new member,
    /// which would reject every attempt to add it. Never blocks.
    ///
    /// @throws IllegalStateException if the replica is in a later term itself
    public static boolean stepDownIfBehind(LeaderState leadership, long followerTerm) {
        LeaderStateImpl leader = (LeaderStateImpl) leadership;
        boolean behind = followerTerm > leader.getCurrentTerm();
        if (behind) {
            Probe.FOLLOWER_IN_LATER_TERM.reached();
            leader.submitStepDownEvent(followerTerm, LeaderState.StepDownReason.HIGHER_TERM);
        }
        return behind;
    }

    /// Fails the change, if it is still in this phase. Blocks on the replica's lock.
    public static void abort(RaftServer.Division replica) {
        RaftServerImpl server = (RaftServerImpl) replica;
        synchronized (server) {
            server.getRole()
                    .getLeaderState()
                    .filter(leader -> leader.isRunning() && leader.inStagingState())
                    .map(PrivateMember.LEADER_STAGING::get)
                    .ifPresent(staging -> {
                        Probe.CHANGE_ABORTED.reached();
                        PrivateMember.STAGING_FAIL.call(staging);
                    });
        }
    }
}
