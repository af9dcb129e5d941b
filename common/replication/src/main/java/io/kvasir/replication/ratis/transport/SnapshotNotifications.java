package io.kvasir.replication.ratis.transport;

import java.io.IOException;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.ProtoUtils;

/// A filter for the configurations in leaders' snapshot notifications. Ratis adopts and persists
/// them unchecked, even while it rejects their sender. A notification that the network has delayed
/// would take a replica, or a leader, back to an old membership and its quorums.
public final class SnapshotNotifications {
    private final Supplier<RaftServer> server;

    /// The term of the last notification whose configuration each replica has adopted.
    private final Map<RaftServer.Division, Long> adoptedTerms =
            Collections.synchronizedMap(new WeakHashMap<>());

    public SnapshotNotifications(Supplier<RaftServer> server) {
        this.server = server;
    }

    /// Call this within the [GroupGate], and pass the result to Ratis before leaving it.
    ///
    /// @return the notification, without its configuration if that is outdated
    public InstallSnapshotRequestProto admitted(InstallSnapshotRequestProto notification) {
        RaftServer.Division replica;
        try {
            replica =
                    server.get()
                            .getDivision(
                                    ProtoUtils.toRaftGroupId(
                                            notification.getServerRequest().getRaftGroupId()));
        } catch (IOException notHere) {
            return withoutConfiguration(notification);
        }
        long term = notification.getLeaderTerm();
        long index = notification.getLastRaftConfigurationLogEntryProto().getIndex();
        if (term < replica.getInfo().getCurrentTerm()
                || (index < replica.getRaftConf().getLogEntryIndex() && follows(replica, term))) {
            return withoutConfiguration(notification);
        }
        adoptedTerms.put(replica, term);
        return notification;
    }

    /// Whether the replica has its configuration from the leader of the term. Otherwise a higher
    /// index may be that of an uncommitted change, which this leader lacks.
    private boolean follows(RaftServer.Division replica, long term) {
        TermIndex last = replica.getRaftLog().getLastEntryTermIndex();
        return (last != null && last.getTerm() == term)
                || adoptedTerms.getOrDefault(replica, -1L) == term;
    }

    private static InstallSnapshotRequestProto withoutConfiguration(
            InstallSnapshotRequestProto notification) {
        return notification.toBuilder().clearLastRaftConfigurationLogEntryProto().build();
    }
}
