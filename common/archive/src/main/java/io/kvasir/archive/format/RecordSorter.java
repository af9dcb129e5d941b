package io.kvasir.archive.format;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Iterators;
import com.google.protobuf.ByteString;
import io.kvasir.proto.internal.v1.ArchiveRecord;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;

/// An external merge sort that keeps one record per key. Its scratch files are unlinked when they
/// are opened, so a crash leaves none behind.
final class RecordSorter {
    static final Comparator<ArchiveRecord> BY_KEY =
            Comparator.comparing(ArchiveRecord::getKey, KeySelection.ORDER);

    private static final int FAN_IN = 32;

    /// @param level the number of merges that produced the run
    private record Run(FileChannel file, int level) {}

    private final Comparator<ArchiveRecord> preference;
    private final List<Run> runs = new ArrayList<>();

    private RecordSorter(Comparator<ArchiveRecord> preference) {
        this.preference = preference;
    }

    /// @param preference of the records of one key, the first in this order is kept
    static Cursor<ArchiveRecord> sort(
            Iterator<ArchiveRecord> records,
            Comparator<ArchiveRecord> preference,
            long memoryBytes) {
        RecordSorter sorter = new RecordSorter(preference);
        try {
            return Cursor.of(sorter.sorted(records, memoryBytes), () -> close(sorter.runs));
        } catch (RuntimeException e) {
            close(sorter.runs);
            throw e;
        }
    }

    /// Merges sorted sources that each have a key at most once.
    static Iterator<ArchiveRecord> merge(
            List<Iterator<ArchiveRecord>> sources, Comparator<ArchiveRecord> preference) {
        Iterator<ArchiveRecord> all =
                Iterators.mergeSorted(sources, BY_KEY.thenComparing(preference));
        return new AbstractIterator<>() {
            private ByteString last = ByteString.EMPTY;

            @Override
            protected @Nullable ArchiveRecord computeNext() {
                while (all.hasNext()) {
                    ArchiveRecord next = all.next();
                    if (!next.getKey().equals(last)) {
                        last = next.getKey();
                        return next;
                    }
                }
                return endOfData();
            }
        };
    }

    private Iterator<ArchiveRecord> sorted(Iterator<ArchiveRecord> records, long memoryBytes) {
        TreeMap<ByteString, ArchiveRecord> buffer = new TreeMap<>(KeySelection.ORDER);
        long bytes = 0;
        while (records.hasNext()) {
            ArchiveRecord record = records.next();
            buffer.merge(record.getKey(), record, BinaryOperator.minBy(preference));
            bytes += record.getSerializedSize() + DataWriter.RECORD_OVERHEAD_BYTES;
            if (bytes >= memoryBytes) {
                spill(buffer.values().iterator(), 0);
                buffer.clear();
                bytes = 0;
                compact();
            }
        }
        return merge(List.of(merged(runs), buffer.values().iterator()), preference);
    }

    private void compact() {
        while (runs.size() >= FAN_IN
                && runs.get(runs.size() - FAN_IN).level() == runs.getLast().level()) {
            int first = runs.size() - FAN_IN;
            spill(merged(runs.subList(first, first + FAN_IN)), runs.getLast().level() + 1);
            close(runs.subList(first, first + FAN_IN));
        }
    }

    private Iterator<ArchiveRecord> merged(List<Run> some) {
        return merge(some.stream().map(RecordSorter::read).toList(), preference);
    }

    private void spill(Iterator<ArchiveRecord> records, int level) {
        try {
            FileChannel file =
                    FileChannel.open(
                            Files.createTempFile("kvasir-sort", null),
                            StandardOpenOption.READ,
                            StandardOpenOption.WRITE,
                            StandardOpenOption.DELETE_ON_CLOSE);
            runs.add(new Run(file, level));
            OutputStream out = new BufferedOutputStream(Channels.newOutputStream(file));
            while (records.hasNext()) {
                records.next().writeDelimitedTo(out);
            }
            out.flush();
            file.position(0);
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "cannot write a scratch file in java.io.tmpdir: " + e, e);
        }
    }

    private static Iterator<ArchiveRecord> read(Run run) {
        InputStream in = new BufferedInputStream(Channels.newInputStream(run.file()));
        return new AbstractIterator<>() {
            @Override
            protected @Nullable ArchiveRecord computeNext() {
                try {
                    ArchiveRecord next = ArchiveRecord.parseDelimitedFrom(in);
                    return next == null ? endOfData() : next;
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        };
    }

    private static void close(List<Run> some) {
        try {
            while (!some.isEmpty()) {
                some.removeLast().file().close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
