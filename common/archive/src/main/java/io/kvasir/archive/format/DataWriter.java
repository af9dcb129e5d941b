package io.kvasir.archive.format;

import com.google.common.primitives.UnsignedLongs;
import com.google.protobuf.MessageLite;
import io.kvasir.proto.internal.v1.ArchiveFile;
import io.kvasir.proto.internal.v1.ArchiveFiles;
import io.kvasir.proto.internal.v1.ArchiveRecord;
import io.kvasir.proto.internal.v1.ArchiveRecords;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.random.RandomGenerator;

/// A writer of data objects. Their names are random, so two workers never overwrite each other's.
/// Long lists of references move into objects of their own, which bounds manifests and job states.
public final class DataWriter {

    private static final int FILES_MAX = 256;
    private static final int ATTEMPTS_MAX = 4;

    /// The approximate heap size of a record beyond its content.
    static final int RECORD_OVERHEAD_BYTES = 128;

    private final BackupStore archive;
    private final String prefix;
    private final RandomGenerator random;
    private final List<ArchiveFile> files;
    private final List<ArchiveRecord> buffer = new ArrayList<>();
    private long bufferedBytes;
    private boolean hasStored;

    DataWriter(
            BackupStore archive, String prefix, List<ArchiveFile> earlier, RandomGenerator random) {
        this.archive = archive;
        this.prefix = prefix;
        this.files = new ArrayList<>(earlier);
        this.random = random;
    }

    public static long storedBytes(List<ArchiveFile> files) {
        return files.stream().mapToLong(ArchiveFile::getStoredBytes).sum();
    }

    /// Estimates the uncompressed size of the records, for dividing work.
    public static long estimatedBytes(List<ArchiveFile> files) {
        return storedBytes(files)
                + RECORD_OVERHEAD_BYTES * files.stream().mapToLong(ArchiveFile::getRecords).sum();
    }

    /// Reads the selected records of a writer's objects, in the order in which they were added.
    public static Iterator<ArchiveRecord> read(
            BackupStore archive, List<ArchiveFile> files, KeySelection keys) {
        return new TableReader(archive, keys).records(files, _ -> true);
    }

    public void add(ArchiveRecord record) {
        buffer.add(record);
        bufferedBytes += record.getSerializedSize() + RECORD_OVERHEAD_BYTES;
    }

    /// Whether the caller should flush.
    public boolean isFull() {
        return bufferedBytes >= archive.objectBytes();
    }

    /// Stores the buffered records, and returns the references to all records so far.
    public List<ArchiveFile> flush() {
        if (!buffer.isEmpty()) {
            ArchiveFile.Builder file =
                    store(ArchiveRecords.newBuilder().addAllRecords(buffer).build());
            buffer.forEach(
                    record -> widen(file, KeySelection.hash(record.getKey()), record.getVersion()));
            files.add(file.setRecords(buffer.size()).build());
            buffer.clear();
            bufferedBytes = 0;
        }
        if (files.size() >= FILES_MAX) {
            int lists = (int) files.stream().filter(ArchiveFile::getIsList).count();
            fold(files.subList(lists < FILES_MAX / 2 ? lists : 0, files.size()));
        }
        return List.copyOf(files);
    }

    private void fold(List<ArchiveFile> tail) {
        ArchiveFile.Builder list = store(ArchiveFiles.newBuilder().addAllFiles(tail).build());
        for (ArchiveFile file : tail) {
            widen(list, file.getHashMin(), file.getVersionMin());
            widen(list, file.getHashMax(), file.getVersionMax());
            list.setRecords(list.getRecords() + file.getRecords());
        }
        list.setIsList(true).setStoredBytes(storedBytes(tail));
        tail.clear();
        tail.add(list.build());
    }

    private ArchiveFile.Builder store(MessageLite content) {
        String name = prefix + BackupStore.hex(random.nextLong());
        return ArchiveFile.newBuilder()
                .setName(name)
                .setStoredBytes(put(name, content))
                .setHashMin(-1)
                .setVersionMin(Long.MAX_VALUE);
    }

    /// Stores an object. A failure is retried only if this writer has already stored another
    /// object. The caller starts over after an exception, so that work would be lost.
    private int put(String name, MessageLite content) {
        for (int attempt = 1; ; attempt++) {
            try {
                int bytes = archive.put(name, content);
                hasStored = true;
                return bytes;
            } catch (UncheckedIOException e) {
                if (!hasStored
                        || attempt == ATTEMPTS_MAX
                        || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
            }
        }
    }

    private static void widen(ArchiveFile.Builder file, long hash, long version) {
        file.setHashMin(UnsignedLongs.min(file.getHashMin(), hash))
                .setHashMax(UnsignedLongs.max(file.getHashMax(), hash))
                .setVersionMin(Math.min(file.getVersionMin(), version))
                .setVersionMax(Math.max(file.getVersionMax(), version));
    }
}
