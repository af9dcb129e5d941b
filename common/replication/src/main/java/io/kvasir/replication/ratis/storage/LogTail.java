package io.kvasir.replication.ratis.storage;

import io.kvasir.model.Bytes;
import io.kvasir.replication.LogPosition;
import io.kvasir.replication.ReplicatedLog.Received;
import io.kvasir.replication.ratis.convert.EntryBytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.CachedEntries;
import org.jspecify.annotations.Nullable;

/// Access to the unapplied end of a log. A null replica has stopped.
public final class LogTail {
    private static final int READ_BYTES_MAX = 1 << 20;

    private LogTail() {}

    public static LogPosition last(RaftServer.@Nullable Division replica, LogPosition applied) {
        TermIndex last = replica == null ? null : replica.getRaftLog().getLastEntryTermIndex();
        return last == null || last.getIndex() < applied.index()
                ? applied
                : new LogPosition(last.getTerm(), last.getIndex());
    }

    /// Takes no lock of the log, and reads no file.
    ///
    /// @see io.kvasir.replication.ReplicatedLog#receivedAfter
    public static List<Received> cached(
            RaftServer.@Nullable Division replica, long after, int entriesMax) {
        if (replica == null) {
            return List.of();
        }
        RaftLog log = replica.getRaftLog();
        long last = CachedEntries.lastIndex(log);
        if (last <= after || last - after > entriesMax) {
            return List.of();
        }
        List<Received> entries = new ArrayList<>();
        for (long index = after + 1; index <= last; index++) {
            LogEntryProto entry = CachedEntries.at(log, index);
            if (entry != null && entry.hasStateMachineLogEntry()) {
                entries.add(received(entry));
            }
        }
        return entries;
    }

    private static Received received(LogEntryProto entry) {
        return new Received(
                new LogPosition(entry.getTerm(), entry.getIndex()),
                Bytes.ofOwned(EntryBytes.of(entry.getStateMachineLogEntry().getLogData())));
    }

    /// Passes the state machine's entries after an index to `reader`, in order. For a replica whose
    /// group will never commit again.
    public static void read(
            RaftServer.@Nullable Division replica,
            long after,
            BiConsumer<LogPosition, Bytes> reader)
            throws IOException {
        if (replica == null) {
            throw new IOException("the replica is stopped");
        }
        RaftLog log = replica.getRaftLog();
        long last = last(replica, LogPosition.NONE).index();
        long next = after + 1;
        while (next <= last) {
            List<LogEntryProto> entries = CachedEntries.onHeap(log, next, READ_BYTES_MAX);
            if (entries.isEmpty()) {
                entries = CachedEntries.read(log, next, last, READ_BYTES_MAX);
            }
            if (entries.isEmpty()) {
                throw new IOException("the log has no entry " + next);
            }
            for (LogEntryProto entry : entries) {
                if (entry.hasStateMachineLogEntry()) {
                    Received each = received(entry);
                    reader.accept(each.position(), each.entry());
                }
            }
            next += entries.size();
        }
    }
}
