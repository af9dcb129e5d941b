package io.kvasir.replication.ratis.transport;

import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.segmented.SharedLog;

/// A predicate for the append requests that a replica can accept without blocking on the disk. The
/// replica must be a follower in the request's term, so that no metadata needs a sync, and its
/// write queue must have space for the whole request.
public final class NonBlockingAppends {
    // Far below half the capacity of a log's write queue.
    public static final int BYTES_MAX = 512 << 10;
    public static final int ENTRIES_MAX = 128;

    private NonBlockingAppends() {}

    public static boolean test(RaftServer.Division replica, AppendEntriesRequestProto request) {
        if (request.getEntriesCount() > ENTRIES_MAX || request.getSerializedSize() > BYTES_MAX) {
            return false;
        }
        DivisionInfo info = replica.getInfo();
        return info.isFollower()
                && info.getCurrentTerm() == request.getLeaderTerm()
                && ((SharedLog) replica.getRaftLog()).isHalfEmpty();
    }
}
