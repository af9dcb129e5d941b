package io.kvasir.replication.ratis.leader;

import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.CachedEntries;

/// The sender of commit notices to one follower (decision 46).
///
/// In Raft, a follower learns of a commit from the leader's next request. On a quiet partition that
/// is a heartbeat, and until then the follower's reads miss a write that has been acknowledged.
///
/// A *commit notice* is an AppendEntries request without entries, whose previous entry is the
/// committed one. The follower checks its term and that entry as for any request, so a notice that
/// is late, repeated or from a deposed leader is as harmless as such a heartbeat. A notice needs no
/// response, and confirms nothing to the leader. If it is lost, the next request has the same
/// effect.
///
/// A notice names only an entry that the follower has acknowledged. Ratis never commits beyond what
/// a replica has synced, and would forget the rest. It also means that a notice depends on no
/// request in flight, and needs neither the stream's order nor its lock.
///
/// Example: follower A acknowledges entry 7, which commits it, and gets a notice at once. The
/// slower follower B gets one when its acknowledgement arrives, unless entry 8 has been sent by
/// then with the commit index 7.
final class CommitNotices {
    private final StreamLogAppender appender;
    private final FollowerTap tap;

    /// The highest commit index that was sent to the follower.
    private final AtomicLong announced = new AtomicLong(RaftLog.INVALID_LOG_INDEX);

    CommitNotices(StreamLogAppender appender, FollowerTap tap) {
        this.appender = appender;
        this.tap = tap;
    }

    /// Records the commit index of a request that is about to be sent.
    void carriedBy(AppendEntriesRequestProto request) {
        announced.accumulateAndGet(request.getLeaderCommit(), Math::max);
    }

    /// Call after the commit index or the follower's match index has advanced, from any thread.
    /// Never blocks.
    void sendIfDue() {
        RaftLog log = appender.getRaftLog();
        long index = Math.min(log.getLastCommittedIndex(), tap.matchIndex());
        AppendStream open = appender.sender().stream();
        if (open == null || announced.getAndAccumulate(index, Math::max) >= index) {
            return;
        }
        TermIndex committed = CachedEntries.position(log, index);
        AppendEntriesRequestProto notice =
                committed == null ? null : tap.newCommitNotice(committed);
        if (notice != null && !open.connection().appends().offerNotice(notice)) {
            appender.triggerHeartbeat();
        }
    }
}
