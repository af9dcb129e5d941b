package io.kvasir.replication.ratis.storage;

import io.kvasir.files.DurableFiles;
import io.kvasir.replication.GroupId;
import io.kvasir.replication.LogCorruptedException;
import io.kvasir.replication.LogPosition;
import io.kvasir.replication.probe.Probe;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogFormat;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;

/// The validation of a stored log before Ratis opens it, because Ratis may vote as soon as it is
/// open. A torn last entry was never acknowledged, and is truncated. Any other missing entry was
/// acknowledged, and means corruption.
///
/// Readable data may exist only in the page cache: after a failed sync, Linux keeps the pages and
/// marks them clean, so later syncs succeed without writing. A segment with entries that no sync is
/// known to have covered is therefore rewritten as a new file before use (decision 31).
public final class LogScan {
    /// `log_inprogress_<first>` and `log_<first>-<last>`.
    private static final Pattern SEGMENT =
            Pattern.compile("log_(?:inprogress_)?(\\d+)(?:-(\\d+))?");

    private static final long OPEN = -1;

    record Segment(Path path, long first, long last) {}

    private final GroupId group;
    private final int entryBytesMax;
    private final Predicate<Path> fresh;
    private final CRC32C checksum = new CRC32C();

    /// Open segments with bytes after their last valid entry, and the offset where that entry ends.
    private final Map<Path, Integer> torn = new HashMap<>();

    /// A reused buffer. Its first `length` bytes are the current segment.
    private byte[] bytes = new byte[0];

    private int length;

    /// The length of the segment's header and valid entries.
    private int wholeLength;

    /// @param fresh whether all of a segment's content was synced since the server started
    public LogScan(GroupId group, int entryBytesMax, Predicate<Path> fresh) {
        this.group = group;
        this.entryBytesMax = entryBytesMax;
        this.fresh = fresh;
    }

    /// Reads every segment. Otherwise a log with an incomplete middle segment would open, and the
    /// replica would vote and acknowledge without ever applying the later entries. Segments before
    /// a gap left by a snapshot are deleted, because Ratis opens no log with a gap.
    ///
    /// @param durable the index up to which the state no longer needs the log
    /// @param synced the index up to which the log is known to be synced
    /// @return the index of the last valid entry, which is durable; -1 if there is none
    public long lastIndex(Path logDirectory, long durable, long synced) {
        long last = -1;
        List<Segment> before = new ArrayList<>();
        for (Segment segment : segments(logDirectory.resolve("current"))) {
            long end = lastIndex(segment, synced);
            if (end < segment.first()) {
                continue;
            }
            // An installed snapshot may have left a gap below the state's position.
            long next = Math.max(last, durable) + 1;
            if (end > durable && segment.first() > next) {
                throw new LogCorruptedException(
                        group, "the log lacks entries " + next + " to " + (segment.first() - 1));
            }
            if (segment.first() > last + 1) {
                before.forEach(this::delete);
                before.clear();
            }
            before.add(segment);
            last = end;
        }
        return last;
    }

    /// The log's configuration entries, in order. Slow, because it decodes all entries.
    public List<LogEntryProto> configurations(Path logDirectory) {
        return segments(logDirectory.resolve("current")).stream()
                .flatMap(segment -> entries(segment).stream())
                .filter(LogEntryProto::hasConfigurationEntry)
                .toList();
    }

    /// Whether the log is from before a snapshot: it ends before the snapshot's index, or has an
    /// entry of another term there. That happens after a crash between the snapshot's installation
    /// and the deletion of the old log.
    ///
    /// @param last the log's last index
    public boolean isReplacedBy(LogPosition snapshot, Path logDirectory, long last) {
        return last < snapshot.index()
                || contradicts(segments(logDirectory.resolve("current")), snapshot);
    }

    /// Deletes all segments, the newest first, so that an interrupted deletion leaves a log that
    /// [#isReplacedBy] still recognizes.
    public void discard(Path logDirectory) {
        segments(logDirectory.resolve("current")).reversed().forEach(this::delete);
    }

    private boolean contradicts(List<Segment> segments, LogPosition snapshot) {
        return segments.reversed().stream()
                .filter(segment -> segment.first() <= snapshot.index())
                .limit(1)
                .flatMap(segment -> entries(segment).stream())
                .anyMatch(entry ->
                        entry.getIndex() == snapshot.index() && entry.getTerm() != snapshot.term());
    }

    private List<LogEntryProto> entries(Segment segment) {
        try {
            return entries(Files.readAllBytes(segment.path()));
        } catch (IOException e) {
            throw new LogCorruptedException(group, segment.path() + " cannot be read: " + e);
        }
    }

    /// Truncates everything after the last valid entry, because Ratis would not open the log. Call
    /// only once the log is known to be complete, so that a corrupt log stays untouched.
    public void cutTornEnd() {
        torn.forEach((file, whole) -> {
            Probe.LOG_TORN.reached();
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                channel.truncate(whole);
            } catch (IOException e) {
                throw new UncheckedIOException("cannot truncate " + file, e);
            }
        });
    }

    private void delete(Segment segment) {
        torn.remove(segment.path());
        try {
            Files.delete(segment.path());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete " + segment.path(), e);
        }
    }

    private long lastIndex(Segment segment, long synced) {
        boolean closed = segment.last() != OPEN;
        long most = closed ? segment.last() - segment.first() + 1 : Long.MAX_VALUE;
        long count;
        try {
            count = wholeEntries(segment.path(), most);
        } catch (IOException e) {
            throw new LogCorruptedException(group, segment.path() + " cannot be read: " + e);
        }
        // A closed segment was fully synced before it was renamed.
        if (closed && count != most) {
            throw new LogCorruptedException(
                    group, segment.path() + " has only " + count + " whole entries");
        }
        long last = segment.first() + count - 1;
        if (!closed && last > synced && !fresh.test(segment.path())) {
            rewrite(segment.path());
        }
        if (!closed && wholeLength < length) {
            torn.put(segment.path(), wholeLength);
        }
        return last;
    }

    /// The file must be the one that was read last.
    private void rewrite(Path file) {
        try {
            DurableFiles.replace(file, ByteBuffer.wrap(bytes, 0, length));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot rewrite " + file, e);
        }
    }

    /// Counts the valid entries from the start of a file. Each consists of a varint length, the
    /// data, and the CRC-32C of both. Ratis's own reader decodes each entry and computes the
    /// checksum in Java, which is many times slower at startup, and Ratis reads everything again
    /// anyway.
    private long wholeEntries(Path file, long most) throws IOException {
        read(file);
        return wholeEntries(most, _ -> {});
    }

    /// Decodes the valid entries at the start of a segment's content.
    List<LogEntryProto> entries(byte[] content) throws IOException {
        bytes = content;
        length = content.length;
        List<Integer> offsets = new ArrayList<>();
        wholeEntries(Long.MAX_VALUE, offsets::add);
        List<LogEntryProto> entries = new ArrayList<>();
        for (int at : offsets) {
            entries.add(
                    LogEntryProto.parseFrom(
                            CodedInputStream.newInstance(bytes, at, length - at).readBytes()));
        }
        return entries;
    }

    private long wholeEntries(long most, IntConsumer offsets) throws IOException {
        wholeLength = 0;
        ByteBuffer header = SegmentedRaftLogFormat.getHeaderBytebuffer();
        int start = header.remaining();
        if (length < start || !header.equals(ByteBuffer.wrap(bytes, 0, start))) {
            return 0;
        }
        CodedInputStream in = CodedInputStream.newInstance(bytes, start, length - start);
        long count = 0;
        try {
            while (count < most && skipEntry(in, start)) {
                offsets.accept(Math.max(start, wholeLength));
                count++;
                wholeLength = start + in.getTotalBytesRead();
            }
        } catch (InvalidProtocolBufferException torn) {
            // The file ends within an entry.
        }
        return count;
    }

    private boolean skipEntry(CodedInputStream in, int start) throws IOException {
        int from = start + in.getTotalBytesRead();
        int size = in.readRawVarint32();
        // Zeros are preallocated space.
        if (size <= 0 || size > entryBytesMax) {
            return false;
        }
        in.skipRawBytes(size);
        checksum.reset();
        checksum.update(bytes, from, start + in.getTotalBytesRead() - from);
        return Integer.reverseBytes(in.readRawLittleEndian32()) == (int) checksum.getValue();
    }

    private void read(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            int size = Math.toIntExact(Files.size(file));
            if (bytes.length < size) {
                bytes = new byte[size];
            }
            length = in.readNBytes(bytes, 0, size);
        }
    }

    /// Returns the index before the newest segment that was last written before a time, or -1. The
    /// log may be open.
    public static long supersededBefore(Path logDirectory, Instant time) {
        for (Segment segment : segments(logDirectory.resolve("current")).reversed()) {
            // 0 if the file has just been renamed or deleted.
            long writtenMs = segment.path().toFile().lastModified();
            if (writtenMs != 0 && writtenMs < time.toEpochMilli()) {
                return segment.first() - 1;
            }
        }
        return -1;
    }

    static List<Segment> segments(Path directory) {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.flatMap(file -> segment(file).stream())
                    .sorted(Comparator.comparingLong(Segment::first))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot list " + directory, e);
        }
    }

    private static List<Segment> segment(Path file) {
        Matcher name = SEGMENT.matcher(file.getFileName().toString());
        if (!name.matches()) {
            return List.of();
        }
        String last = name.group(2);
        return List.of(
                new Segment(
                        file,
                        Long.parseLong(name.group(1)),
                        last == null ? OPEN : Long.parseLong(last)));
    }
}
