package io.kvasir.replication.ratis.leader;

import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.SharedUpdater;
import org.apache.ratis.server.leader.LeaderState;

/// A leader's commit index, which advances to the index that a majority has replicated.
@SuppressWarnings("ReferenceEquality") // leaderships are compared by identity
public final class CommitIndex {
    private final RaftPeerId self;
    private final FollowerTaps followers;

    public CommitIndex(RaftPeerId self, FollowerTaps followers) {
        this.self = self;
        this.followers = followers;
    }

    /// Whether a majority has replicated more than is committed. Never blocks.
    public boolean isBehind(RaftServer.Division replica) {
        LeaderState leadership = SharedUpdater.leadership(replica);
        return leadership != null && replicated(replica, leadership) > committed(replica);
    }

    /// Call within one of the replica's turns.
    public void raise(RaftServer.Division replica) {
        LeaderState leadership = SharedUpdater.leadership(replica);
        if (leadership != null) {
            long replicated = replicated(replica, leadership);
            if (replicated > committed(replica)) {
                SharedUpdater.commit(replica, leadership, replicated);
            }
        }
    }

    private static long committed(RaftServer.Division replica) {
        return replica.getRaftLog().getLastCommittedIndex();
    }

    /// Ignores match indexes from earlier leaderships: those entries may have been replaced. The
    /// result is exact only if it exceeds the commit index.
    private long replicated(RaftServer.Division replica, LeaderState leadership) {
        long flushed = replica.getRaftLog().getFlushIndex();
        if (flushed <= committed(replica)) {
            return flushed;
        }
        long reached =
                Quorum.reached(
                        replica.getRaftConf(),
                        self,
                        peer ->
                                followers.of(
                                        peer,
                                        tap ->
                                                tap.leadership() == leadership
                                                        ? tap.matchIndex()
                                                        : Long.MIN_VALUE));
        return Math.min(reached, flushed);
    }
}
