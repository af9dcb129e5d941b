package org.apache.ratis.server.raftlog.segmented;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto.LogEntryBodyCase;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.LogSegment.LogRecord;
import org.apache.ratis.util.SizeInBytes;
import org.jspecify.annotations.Nullable;

/// Direct access to Ratis's entry cache. It evicts entries of the open segment, which Ratis would
/// keep however long ago they were applied, and reads evicted entries without caching them, where
/// Ratis would load and cache a whole segment. Both need package-private access.
public final class CachedEntries {
    private CachedEntries() {}

    /// Evicts a range of entries. Later reads get them from the segment file.
    ///
    /// @param from the first index; indexes before the start of the log are skipped
    /// @param upTo the last index; it must be in the file
    public static void release(RaftLog log, long from, long upTo) {
        SegmentedRaftLogCache cache = SharedLog.segments(log).getRaftLogCache();
        long first = from == upTo ? from : Math.max(from, cache.getStartIndex());
        for (long index = first; index <= upTo; index++) {
            LogSegment segment = cache.getSegment(index);
            LogRecord record = segment == null ? null : segment.getLogRecord(index);
            if (record != null) {
                segment.removeEntryCache(record.getTermIndex(), LogSegment.Op.REMOVE_CACHE);
            }
        }
    }

    /// Evicts the segment that Ratis has loaded while opening the log. With hundreds of logs, those
    /// segments would fill the heap.
    public static void releaseLoaded(RaftLog log) {
        SegmentedRaftLogCache cache = SharedLog.segments(log).getRaftLogCache();
        LogSegment last = cache.getSegment(cache.getEndIndex());
        if (last != null) {
            release(log, last.getStartIndex(), last.getEndIndex());
        }
    }

    /// The last index, read without the log's lock, whose holder may be waiting for the disk.
    public static long lastIndex(RaftLog log) {
        SegmentedRaftLogCache cache = SharedLog.segments(log).getRaftLogCache();
        LogSegment open = cache.getOpenSegment();
        return open == null ? cache.getEndIndex() : open.getEndIndex();
    }

    /// The term and index of an entry, cached or not, also read without the log's lock.
    ///
    /// @return null if the entry is not in the log
    public static @Nullable TermIndex position(RaftLog log, long index) {
        LogRecord record = record(SharedLog.segments(log).getRaftLogCache(), index);
        return record == null ? null : record.getTermIndex();
    }

    /// Whether one of the entries from `first` to `last`, cached or not, is a configuration, or is
    /// missing. Ratis hands an entry to the writer before it lists it, so a missing one may be
    /// synced.
    public static boolean mayHaveConfiguration(RaftLog log, long first, long last) {
        SegmentedRaftLogCache cache = SharedLog.segments(log).getRaftLogCache();
        for (long index = first; index <= last; index++) {
            LogRecord record = record(cache, index);
            if (record == null
                    || record.getLogEntryHeader().getLogEntryBodyCase()
                            == LogEntryBodyCase.CONFIGURATIONENTRY) {
                return true;
            }
        }
        return false;
    }

    private static @Nullable LogRecord record(SegmentedRaftLogCache cache, long index) {
        LogSegment segment = cache.getSegment(index);
        return segment == null ? null : segment.getLogRecord(index);
    }

    /// Whether the entries from `first` to `last`, cached or not, are larger than `bytes` together.
    public static boolean exceed(RaftLog log, long first, long last, long bytes) {
        SegmentedRaftLogCache cache = SharedLog.segments(log).getRaftLogCache();
        long sum = 0;
        for (long next = first; next <= last && sum <= bytes; ) {
            LogSegment segment = cache.getSegment(next);
            LogRecord start = segment == null ? null : segment.getLogRecord(next);
            if (start == null) {
                break;
            }
            LogRecord after = segment.getLogRecord(last + 1);
            sum += (after == null ? segment.getTotalFileSize() : after.getOffset());
            sum -= start.getOffset();
            next = segment.getEndIndex() + 1;
        }
        return sum > bytes;
    }

    /// Consecutive cached entries.
    ///
    /// @param bytesMax no entry is added once this size is reached
    /// @return empty if the first entry is not cached or not in the log
    public static List<LogEntryProto> onHeap(RaftLog log, long first, int bytesMax) {
        SegmentedRaftLogCache cache = SharedLog.segments(log).getRaftLogCache();
        List<LogEntryProto> entries = new ArrayList<>(1);
        int bytes = 0;
        for (LogEntryProto next = at(cache, first);
                next != null && bytes < bytesMax;
                next = at(cache, next.getIndex() + 1)) {
            entries.add(next);
            bytes += next.getSerializedSize();
        }
        return entries;
    }

    /// @return null if the entry is not cached or not in the log
    public static @Nullable LogEntryProto at(RaftLog log, long index) {
        return at(SharedLog.segments(log).getRaftLogCache(), index);
    }

    private static @Nullable LogEntryProto at(SegmentedRaftLogCache cache, long index) {
        LogSegment segment = cache.getSegment(index);
        LogRecord record = segment == null ? null : segment.getLogRecord(index);
        return record == null ? null : segment.getEntryFromCache(record.getTermIndex());
    }

    /// Reads consecutive evicted entries from one segment file.
    ///
    /// @param last no later entry is read
    /// @param bytesMax no entry is added once this size is reached
    /// @return empty if the first entry is cached or not in the log
    /// @throws NoSuchFileException if the file is being renamed
    public static List<LogEntryProto> read(RaftLog log, long first, long last, int bytesMax)
            throws IOException {
        SegmentedRaftLog segmented = SharedLog.segments(log);
        LogSegment segment = segmented.getRaftLogCache().getSegment(first);
        LogRecord start = segment == null ? null : segment.getLogRecord(first);
        if (start == null || !isReleased(segment, first)) {
            return List.of();
        }
        List<LogEntryProto> entries = new ArrayList<>();
        try (SegmentedRaftLogReader reader =
                SegmentedRaftLogReader.newInstance(
                        segment.getFile(),
                        SizeInBytes.valueOf(Integer.MAX_VALUE),
                        segmented.getRaftLogMetrics())) {
            reader.skipFully(start.getOffset());
            int bytes = 0;
            for (long next = first;
                    next <= last && bytes < bytesMax && isReleased(segment, next);
                    next++) {
                LogEntryProto entry = reader.readEntry();
                if (entry == null || entry.getIndex() != next) {
                    throw new IOException(segment.getFile() + " has no entry " + next);
                }
                entries.add(entry);
                bytes += entry.getSerializedSize();
            }
        }
        return entries;
    }

    private static boolean isReleased(LogSegment segment, long index) {
        LogRecord record = segment.getLogRecord(index);
        return record != null && segment.getEntryFromCache(record.getTermIndex()) == null;
    }
}
