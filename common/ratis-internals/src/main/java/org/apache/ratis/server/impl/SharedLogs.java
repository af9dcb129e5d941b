package org.apache.ratis.server.impl;

import io.kvasir.replication.internals.PrivateMember;
import io.kvasir.replication.log.LogWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;
import org.apache.ratis.server.raftlog.segmented.SharedLog;
import org.apache.ratis.server.raftlog.segmented.SharedLog.Backpressure;
import org.apache.ratis.server.raftlog.segmented.Tombstone;
import org.apache.ratis.server.storage.DurableStorage;
import org.apache.ratis.server.storage.RaftStorageImpl;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.util.MemoizedCheckedSupplier;
import org.apache.ratis.util.MemoizedSupplier;

/// The installer of [SharedLog], which lets one thread write all logs of a server (decision 26),
/// and of its [DurableStorage]. Ratis creates both itself and has no extension point for them.
public final class SharedLogs {
    private SharedLogs() {}

    /// Call before the replica opens its log, that is, while its state machine is initialized.
    ///
    /// @param flushed runs whenever the flush index advances; must not block
    /// @param tombstone left by earlier replicas of the group on this disk
    /// @param loaded receives each configuration in the stored log, in order
    /// @throws IllegalStateException if the log is already open
    public static void writeBy(
            LogWriter writer,
            RaftServer.Division replica,
            Runnable flushed,
            Tombstone tombstone,
            Configurations configurations,
            Consumer<LogEntryProto> loaded,
            Backpressure backpressure)
            throws IOException {
        RaftServerImpl server = (RaftServerImpl) replica;
        Object present = PrivateMember.REPLICA_LOG.get(server.getState());
        if (((MemoizedSupplier<?>) present).isInitialized()) {
            throw new IllegalStateException(server.getMemberId() + " has opened its log");
        }
        RaftStorageImpl opened = server.getState().getStorage();
        MemoizedCheckedSupplier<RaftStorageImpl, IOException> storage =
                MemoizedCheckedSupplier.valueOf(() -> new DurableStorage(opened));
        // Ratis requires the supplier to have its value already.
        var _ = storage.get();
        PrivateMember.REPLICA_STORAGE.set(server.getState(), storage);
        PrivateMember.REPLICA_LOG.set(
                server.getState(),
                MemoizedSupplier.valueOf(() ->
                        open(
                                server,
                                writer,
                                flushed,
                                tombstone,
                                configurations,
                                loaded,
                                backpressure)));
    }

    private static RaftLog open(
            RaftServerImpl server,
            LogWriter writer,
            Runnable flushed,
            Tombstone tombstone,
            Configurations configurations,
            Consumer<LogEntryProto> loaded,
            Backpressure backpressure) {
        SegmentedRaftLog segments =
                SegmentedRaftLog.newBuilder()
                        .setMemberId(server.getMemberId())
                        .setServer(server)
                        .setNotifyTruncatedLogEntry(server::notifyTruncatedLogEntry)
                        // Only entries appended on this server have one.
                        .setGetTransactionContext((_, _) -> null)
                        .setStorage(server.getRaftStorage())
                        .setSnapshotIndexSupplier(() -> snapshotIndex(server))
                        .setProperties(server.getRaftServer().getProperties())
                        .build();
        SharedLog log =
                new SharedLog(
                        segments, server, flushed, writer, tombstone, configurations, backpressure);
        try {
            log.open(
                    log.getSnapshotIndex(),
                    entry -> {
                        if (entry.hasConfigurationEntry()) {
                            loaded.accept(entry);
                            configurations.appended(List.of(entry), entry.getIndex() + 1);
                        }
                    });
        } catch (IOException e) {
            throw new UncheckedIOException(server.getMemberId() + " cannot open its log", e);
        }
        return log;
    }

    private static long snapshotIndex(RaftServerImpl server) {
        SnapshotInfo latest = server.getStateMachine().getLatestSnapshot();
        return latest == null ? RaftLog.INVALID_LOG_INDEX : latest.getIndex();
    }
}
