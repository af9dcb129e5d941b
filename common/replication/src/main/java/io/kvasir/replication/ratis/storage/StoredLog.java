package io.kvasir.replication.ratis.storage;

import io.kvasir.model.Bytes;
import io.kvasir.replication.GroupId;
import io.kvasir.replication.LogPosition;
import io.kvasir.replication.log.SyncJournal;
import io.kvasir.replication.ratis.convert.EntryBytes;
import io.kvasir.replication.ratis.convert.RatisNames;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.BiConsumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/// A reader of a stopped server's log. It changes no file.
public final class StoredLog {
    private StoredLog() {}

    /// Passes the state machine's entries after an index to `reader` in order, committed or not.
    ///
    /// @param root the server's Raft directory
    /// @return false if it stopped at a gap in the log
    public static boolean read(
            Path root, GroupId group, long after, BiConsumer<LogPosition, Bytes> reader)
            throws IOException {
        Path logs = root.resolve("log");
        Path current =
                logs.resolve(RatisNames.group(group).getUuid().toString()).resolve("current");
        LogScan scan = new LogScan(group, Integer.MAX_VALUE, _ -> true);
        long next = after + 1;
        for (LogScan.Segment segment : LogScan.segments(current)) {
            if (segment.first() > next) {
                return false;
            }
            // After a power loss, only the journal has the last entries.
            byte[] content = SyncJournal.read(root.resolve("journal"), logs, segment.path());
            for (LogEntryProto entry : scan.entries(content)) {
                if (entry.getIndex() >= next && entry.hasStateMachineLogEntry()) {
                    reader.accept(
                            new LogPosition(entry.getTerm(), entry.getIndex()),
                            Bytes.ofOwned(
                                    EntryBytes.of(entry.getStateMachineLogEntry().getLogData())));
                }
                next = Math.max(next, entry.getIndex() + 1);
            }
        }
        return true;
    }
}
