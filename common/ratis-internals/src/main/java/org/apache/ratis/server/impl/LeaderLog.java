package org.apache.ratis.server.impl;

import java.util.OptionalLong;
import java.util.function.LongConsumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.segmented.SharedLog;

/// A direct append to a leader's log, on the caller's thread. Ratis's own path is for clients that
/// wait for a reply: it tracks each request, and leaks it if the entry is applied before the
/// request is registered.
public final class LeaderLog {
    public enum Response {
        APPENDED,
        NOT_LEADING,
        /// The entries of earlier leaders are not all applied yet.
        NOT_READY,
        /// A leadership transfer is in progress.
        TRANSFERRING
    }

    private LeaderLog() {}

    /// May block until the log's write queue has space.
    ///
    /// @param handedOver receives the leader's term immediately before the entry enters the log
    /// @throws IllegalStateException if the log is closed or has failed
    public static Response append(
            RaftServer.Division replica, StateMachineLogEntryProto entry, LongConsumer handedOver) {
        return append(
                replica, LogEntryProto.newBuilder().setStateMachineLogEntry(entry), handedOver);
    }

    /// Appends an entry that state machines skip, if the replica is a ready leader.
    public static void appendNoOp(RaftServer.Division replica) {
        var _ =
                append(
                        replica,
                        LogEntryProto.newBuilder()
                                .setMetadataEntry(MetadataProto.getDefaultInstance()),
                        _ -> {});
    }

    /// Appends an entry that state machines skip, and that begins a new segment on every replica.
    ///
    /// @return its index; empty unless the replica is a ready leader
    public static OptionalLong appendBoundary(RaftServer.Division replica) {
        long[] index = {-1};
        Response response =
                append(
                        replica,
                        LogEntryProto.newBuilder().setMetadataEntry(SharedLog.BOUNDARY),
                        _ -> index[0] = replica.getRaftLog().getNextIndex());
        return response == Response.APPENDED ? OptionalLong.of(index[0]) : OptionalLong.empty();
    }

    private static Response append(
            RaftServer.Division replica, LogEntryProto.Builder entry, LongConsumer handedOver) {
        RaftServerImpl server = (RaftServerImpl) replica;
        LeaderStateImpl leader;
        synchronized (server) {
            leader = server.getRole().getLeaderState().orElse(null);
            if (leader == null || !server.getInfo().isLeader()) {
                return Response.NOT_LEADING;
            }
            if (!leader.isReady()) {
                return Response.NOT_READY;
            }
            if (server.isSteppingDown()) {
                return Response.TRANSFERRING;
            }
            long term = leader.getCurrentTerm();
            handedOver.accept(term);
            ((SharedLog) server.getRaftLog()).append(term, entry);
        }
        leader.notifySenders();
        return Response.APPENDED;
    }
}
