package org.apache.ratis.server.impl;

import io.kvasir.replication.internals.PrivatePart;
import java.util.concurrent.Executor;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.LifeCycle.State;

/// The right of a new member to vote. Ratis gives it only when the leader tells the member that it
/// has caught up. A leader that ends before that may have made it a member already, in the logs of
/// others: then they need its vote, and would have no leader for ever. So it votes from when it has
/// heard any leader. That is safe at any time: a candidate needs a log that reaches as far as the
/// voter's.
public final class Suffrage {
    private Suffrage() {}

    /// From the clock, some times in each election timeout. Never waits.
    ///
    /// @param threads on which the right is given
    public static void look(RaftServer.Division replica, Executor threads) {
        RaftServerImpl server = (RaftServerImpl) replica;
        if (server.getInfo().getLifeCycleState() == State.STARTING && hasHeardLeader(server)) {
            threads.execute(() -> grant(server));
        }
    }

    /// None is heard before the replica has started.
    private static boolean hasHeardLeader(RaftServerImpl replica) {
        RaftPeerId leader = replica.getState().getLeaderId();
        return leader != null && !leader.equals(replica.getId());
    }

    private static void grant(RaftServerImpl replica) {
        synchronized (replica) {
            LifeCycle life = (LifeCycle) PrivatePart.REPLICA_LIFE.get(replica);
            if (hasHeardLeader(replica)
                    && life.compareAndTransition(State.STARTING, State.RUNNING)) {
                replica.getRole().startFollowerState(replica, "heard a leader");
            }
        }
    }
}
