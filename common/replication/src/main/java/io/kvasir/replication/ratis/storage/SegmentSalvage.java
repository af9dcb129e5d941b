package io.kvasir.replication.ratis.storage;

import io.kvasir.model.Bytes;
import io.kvasir.replication.GroupId;
import io.kvasir.replication.LogPosition;
import io.kvasir.replication.LogSalvage;
import io.kvasir.replication.ratis.convert.EntryBytes;
import io.kvasir.replication.ratis.convert.RatisNames;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogFormat;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.jspecify.annotations.Nullable;

/// The `LogSalvage` of Ratis's segment files. After a corrupt entry it searches for the next one
/// with a valid checksum and a plausible index.
///
/// @param root the server's Raft directory
public record SegmentSalvage(Path root) implements LogSalvage {
    /// Every entry begins with the tag of its term.
    private static final byte TERM_TAG = 0x08;

    private static final int ENTRY_BYTES_MIN = 8;

    private record Found(LogEntryProto entry, int end) {}

    @Override
    public Extent read(GroupId group, long after, Reader reader) throws IOException {
        Path log = root.resolve("log").resolve(RatisNames.group(group).getUuid().toString());
        LogPosition last = LogPosition.NONE;
        long missing = 0;
        boolean resumes = false;
        for (LogScan.Segment segment : LogScan.segments(log.resolve("current"))) {
            for (LogEntryProto entry :
                    entries(Files.readAllBytes(segment.path()), segment.first())) {
                long skipped = entry.getIndex() - Math.max(after, last.index()) - 1;
                if (skipped < 0) {
                    continue;
                }
                last = new LogPosition(entry.getTerm(), entry.getIndex());
                missing += skipped;
                resumes |= skipped > 0;
                if (entry.hasStateMachineLogEntry()) {
                    reader.accept(
                            last,
                            Bytes.ofOwned(
                                    EntryBytes.of(entry.getStateMachineLogEntry().getLogData())),
                            resumes);
                    resumes = false;
                }
            }
        }
        return new Extent(last, missing);
    }

    private static List<LogEntryProto> entries(byte[] content, long first) {
        List<LogEntryProto> entries = new ArrayList<>();
        long next = first;
        int end = SegmentedRaftLogFormat.getHeaderLength();
        for (int at = end; at < content.length; at = Math.max(at + 1, end)) {
            Found found = content[at] == 0 ? null : entryAt(content, at);
            if (found != null
                    && found.entry().getIndex() >= next
                    && found.entry().getIndex() <= next + (at - end) / ENTRY_BYTES_MIN) {
                entries.add(found.entry());
                next = found.entry().getIndex() + 1;
                end = found.end();
            }
        }
        return entries;
    }

    private static @Nullable Found entryAt(byte[] content, int at) {
        try {
            CodedInputStream in = CodedInputStream.newInstance(content, at, content.length - at);
            int size = in.readRawVarint32();
            int start = at + in.getTotalBytesRead();
            if (size <= 0
                    || size > content.length - start - Integer.BYTES
                    || content[start] != TERM_TAG) {
                return null;
            }
            CRC32C checksum = new CRC32C();
            checksum.update(content, at, start + size - at);
            return (int) checksum.getValue() == ByteBuffer.wrap(content).getInt(start + size)
                    ? new Found(
                            LogEntryProto.parser().parseFrom(content, start, size),
                            start + size + Integer.BYTES)
                    : null;
        } catch (IOException malformed) {
            return null;
        }
    }
}
