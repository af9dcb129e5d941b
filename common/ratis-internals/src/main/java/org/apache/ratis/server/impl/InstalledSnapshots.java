package org.apache.ratis.server.impl;

import io.kvasir.replication.internals.PrivateMember;
import io.kvasir.replication.probe.Probe;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;

/// The last step of a snapshot's installation, in which the log continues after the snapshot.
///
/// Ratis takes that step only on the leader's next snapshot notification. None comes if the leader
/// has died, or if its successor has a longer log. Until then the replica accepts no entries and
/// cannot lead, although it may have the only up-to-date copy.
public final class InstalledSnapshots {
    private InstalledSnapshots() {}

    /// Takes the step, unless Ratis has taken it or no snapshot is ready. Blocks on the replica's
    /// lock.
    @SuppressWarnings("unchecked") // the type of Ratis's field
    public static void resume(RaftServer.Division replica) {
        RaftServerImpl server = (RaftServerImpl) replica;
        Object handler = PrivateMember.REPLICA_INSTALLATION.get(server);
        var installed = (AtomicReference<TermIndex>) PrivateMember.INSTALLATION_RESULT.get(handler);
        synchronized (server) {
            TermIndex snapshot =
                    installed.getAndSet(SnapshotInstallationHandler.INVALID_TERM_INDEX);
            if (snapshot != null
                    && snapshot.getIndex() > RaftLog.INVALID_LOG_INDEX
                    && server.getInfo().isAlive()) {
                Probe.RESUMED_WITHOUT_NOTIFICATION.reached();
                server.getStateMachine().pause();
                server.getState().reloadStateMachine(snapshot);
                ((AtomicLong) PrivateMember.INSTALLATION_INDEX.get(handler))
                        .set(RaftLog.INVALID_LOG_INDEX);
            }
        }
    }
}
