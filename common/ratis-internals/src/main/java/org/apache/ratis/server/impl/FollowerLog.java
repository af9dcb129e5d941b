package org.apache.ratis.server.impl;

import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.segmented.CachedEntries;
import org.apache.ratis.util.CodeInjectionForTesting;

/// A direct commit of a follower's log. Ratis would take a commit notice as a heartbeat, and build
/// futures and a response that nobody reads.
public final class FollowerLog {
    private FollowerLog() {}

    /// Commits the log up to the notice's previous entry, if the replica follows in the notice's
    /// term and has that entry. The caller must exclude concurrent appends.
    public static void commit(RaftServer.Division replica, AppendEntriesRequestProto notice) {
        RaftServerImpl server = (RaftServerImpl) replica;
        TermIndex previous = TermIndex.valueOf(notice.getPreviousLog());
        RaftPeerId leader = RaftPeerId.valueOf(notice.getServerRequest().getRequestorId());
        CodeInjectionForTesting.execute(
                RaftServerImpl.APPEND_ENTRIES, server.getId(), leader, previous, notice);
        synchronized (server) {
            long term = server.getState().getCurrentTerm();
            if (term == notice.getLeaderTerm()
                    && server.isRunning()
                    && server.getInfo().isFollower()
                    // Until a replica resumes from a snapshot, its log may contradict its state.
                    && !Roles.isReplacingState(server)
                    && previous.equals(
                            CachedEntries.position(server.getRaftLog(), previous.getIndex()))) {
                long index = Math.min(notice.getLeaderCommit(), previous.getIndex());
                server.getState().updateCommitIndex(index, term, false);
            }
        }
    }
}
