package io.kvasir.replication.search;

import io.kvasir.replication.LogPosition;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.UUID;
import java.util.function.Function;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;

/// A reader of the entries and votes that one server's disk has synced, for the [Rules]. It parses
/// the files itself, so that it does not depend on what the server believes to be durable.
final class SyncedRecords {
    static final String VOTE = "raft-meta";

    private static final int SEGMENT_HEADER_BYTES = 8;

    /// A checksum, the length and the turn.
    private static final int BATCH_HEADER_BYTES = 16;

    /// The end of the batches that were read from a file of the journal.
    private record Cursor(long turn, long offset) {}

    private final String self;
    private final Function<RaftGroupId, Rules> groups;
    private final Map<Path, Cursor> cursors = new HashMap<>();

    SyncedRecords(String self, Function<RaftGroupId, Rules> groups) {
        this.self = self;
        this.groups = groups;
    }

    static boolean isAppendedTo(Path file) {
        return isJournal(file) || file.getFileName().toString().startsWith("log_inprogress_");
    }

    private static boolean isJournal(Path file) {
        return file.getParent().endsWith("journal");
    }

    /// Whether this is the first vote file of a log, which Ratis syncs without a probe.
    static boolean isFormatted(Path file) throws IOException {
        return file.endsWith(VOTE) && "0".equals(properties(file).getProperty("term"));
    }

    /// @param content a file with the same content as `file`
    void syncedContent(Path file, Path content, long bytes) throws IOException {
        if (isJournal(file)) {
            try (var in = new RandomAccessFile(content.toFile(), "r")) {
                journal(file, in);
            }
        } else if (file.getFileName().toString().contains("log_")) {
            byte[] segment = Files.readAllBytes(content);
            int length = (int) Math.min(bytes, segment.length) - SEGMENT_HEADER_BYTES;
            if (length > 0) {
                entries(file.getParent(), ByteBuffer.wrap(segment, SEGMENT_HEADER_BYTES, length));
            }
        }
    }

    void syncedVote(Path directory, Path content) throws IOException {
        Properties vote = properties(content);
        long term = Long.parseLong(vote.getProperty("term", "0"));
        rules(directory).at(self, own -> own.syncedVote(term, vote.getProperty("votedFor")));
    }

    private static Properties properties(Path file) throws IOException {
        Properties properties = new Properties();
        properties.load(new StringReader(Files.readString(file)));
        return properties;
    }

    private void journal(Path file, RandomAccessFile in) throws IOException {
        long turn = read(in, 0, BATCH_HEADER_BYTES).getLong(Long.BYTES);
        Cursor last = cursors.get(file);
        long offset = last != null && last.turn() == turn ? last.offset() : 0;
        while (offset + BATCH_HEADER_BYTES <= in.length()) {
            ByteBuffer header = read(in, offset, BATCH_HEADER_BYTES);
            if (header.getLong(Long.BYTES) != turn) {
                break;
            }
            ByteBuffer batch = read(in, offset + BATCH_HEADER_BYTES, header.getInt(Integer.BYTES));
            while (batch.hasRemaining()) {
                byte[] name = new byte[batch.getShort()];
                int length = batch.get(name).position(batch.position() + Long.BYTES).getInt();
                entries(
                        Path.of(new String(name, StandardCharsets.UTF_8)).getParent(),
                        batch.slice(batch.position(), length));
                batch.position(batch.position() + length);
            }
            offset += BATCH_HEADER_BYTES + batch.capacity();
        }
        cursors.put(file, new Cursor(turn, offset));
    }

    private static ByteBuffer read(RandomAccessFile in, long offset, int length)
            throws IOException {
        byte[] bytes = new byte[length];
        in.seek(offset);
        in.readFully(bytes);
        return ByteBuffer.wrap(bytes);
    }

    /// Each entry is a length, a message and a checksum.
    private void entries(Path directory, ByteBuffer bytes) throws IOException {
        Rules rules = rules(directory);
        CodedInputStream in = CodedInputStream.newInstance(bytes);
        try {
            while (!in.isAtEnd()) {
                LogEntryProto entry = LogEntryProto.parseFrom(in.readByteBuffer());
                in.skipRawBytes(Integer.BYTES);
                rules.at(
                        self,
                        own -> own.synced(new LogPosition(entry.getTerm(), entry.getIndex())));
            }
        } catch (InvalidProtocolBufferException torn) {
            // A crash has left part of an entry.
        }
    }

    /// @param directory `…/<group>/current`
    private Rules rules(Path directory) {
        String group = directory.getParent().getFileName().toString();
        return groups.apply(RaftGroupId.valueOf(UUID.fromString(group)));
    }
}
