package io.kvasir.replication.ratis.leader;

import java.util.List;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.NotificationProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;

/// A builder of one leadership's requests to one follower. Its AppendEntries equal Ratis's, except
/// that those with entries for a caught-up member omit the members' commit indexes. Only Ratis's
/// metrics read those, and they are most of a small request's overhead. Only [#commitNotice] may be
/// called concurrently.
final class AppendRequests {
    private final RaftServer.Division replica;
    private final LeaderState leadership;
    private final FollowerInfo follower;

    /// @param addresses has the call id of commit notices, which so share it
    private record Header(RaftRpcRequestProto addresses, long term) {
        RaftRpcRequestProto ofCall(long callId) {
            return callId == addresses.getCallId()
                    ? addresses
                    : addresses.toBuilder().setCallId(callId).build();
        }
    }

    /// The header of the last request that Ratis built. Set once the follower has caught up, which
    /// is permanent.
    private volatile @Nullable Header header;

    AppendRequests(RaftServer.Division replica, LeaderState leadership, FollowerInfo follower) {
        this.replica = replica;
        this.leadership = leadership;
        this.follower = follower;
    }

    /// @param entries entries read from the log before this call
    /// @throws IllegalStateException if the replica is in a later term, because the entries may
    ///   then be another leader's
    AppendEntriesRequestProto of(
            List<LogEntryProto> entries, @Nullable TermIndex previous, long callId) {
        long committed = replica.getRaftLog().getLastCommittedIndex();
        Header current = currentHeader();
        if (current == null || previous == null || entries.isEmpty()) {
            return byRatis(entries, previous, callId);
        }
        return request(current, previous, callId)
                .addAllEntries(entries)
                .setLeaderCommit(Math.min(committed, previous.getIndex() + entries.size()))
                .build();
    }

    /// A request without entries that commits the follower's log up to an entry, if it has that.
    ///
    /// @param committed a committed entry, read from the log before this call
    /// @return null if the follower has not caught up, or the replica is in a later term
    @Nullable AppendEntriesRequestProto commitNotice(TermIndex committed) {
        Header current = currentHeader();
        return current == null
                ? null
                : request(current, committed, FollowerTap.HEARTBEAT_CALL)
                        .setLeaderCommit(committed.getIndex())
                        .build();
    }

    private @Nullable Header currentHeader() {
        Header last = header;
        return last != null && last.term() == replica.getInfo().getCurrentTerm() ? last : null;
    }

    private static AppendEntriesRequestProto.Builder request(
            Header header, TermIndex previous, long callId) {
        return AppendEntriesRequestProto.newBuilder()
                .setServerRequest(header.ofCall(callId))
                .setLeaderTerm(header.term())
                .setPreviousLog(previous.toProto());
    }

    /// A snapshot notification in this leadership's term. Ratis's own carries the replica's current
    /// term, so a deposed leader could pass for its successor. It also needs the group's lock,
    /// under which a leader that steps down waits for its appenders.
    ///
    /// @throws IllegalStateException if the replica is in a later term
    InstallSnapshotRequestProto notification(TermIndex first) {
        // Read before the term is checked, or it might be a later leader's.
        RaftConfiguration members = replica.getRaftConf();
        AppendEntriesRequestProto heartbeat = byRatis(List.of(), null, 0);
        return InstallSnapshotRequestProto.newBuilder()
                .setServerRequest(heartbeat.getServerRequest())
                .setLeaderTerm(heartbeat.getLeaderTerm())
                .setNotification(
                        NotificationProto.newBuilder().setFirstAvailableTermIndex(first.toProto()))
                .setLastRaftConfigurationLogEntryProto(
                        LogProtoUtils.toLogEntryProto(members, null, members.getLogEntryIndex()))
                .build();
    }

    private AppendEntriesRequestProto byRatis(
            List<LogEntryProto> entries, @Nullable TermIndex previous, long callId) {
        AppendEntriesRequestProto request =
                leadership.newAppendEntriesRequestProto(follower, entries, previous, callId);
        header =
                request.getInitializing()
                        ? null
                        : new Header(
                                request.getServerRequest().toBuilder()
                                        .setCallId(FollowerTap.HEARTBEAT_CALL)
                                        .build(),
                                request.getLeaderTerm());
        if (previous != null) {
            return request;
        }
        // Without a previous entry, Ratis assumes that the follower's entry 0 matches, and lets it
        // commit one entry more than the request has. That may be an earlier leader's.
        long matching =
                entries.isEmpty() ? RaftLog.INVALID_LOG_INDEX : entries.getLast().getIndex();
        return request.toBuilder()
                .setLeaderCommit(Math.min(request.getLeaderCommit(), matching))
                .build();
    }
}
