package io.kvasir.archive.format;

import com.google.common.collect.Iterators;
import io.kvasir.proto.internal.v1.ArchiveFile;
import io.kvasir.proto.internal.v1.ArchiveFiles;
import io.kvasir.proto.internal.v1.ArchiveRecord;
import io.kvasir.proto.internal.v1.ArchiveRecords;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// A reader that combines a scan with changes, in key order and in bounded memory.
final class TableReader {
    /// For new images: the last change of a key is its state after the changes.
    static final Comparator<ArchiveRecord> LAST =
            Comparator.comparingLong(ArchiveRecord::getVersion).reversed();

    /// For old images: the first change of a key is its state before the changes.
    static final Comparator<ArchiveRecord> FIRST = LAST.reversed();

    private static final long SORTED_OBJECTS = 4;

    /// The stored bytes that are read ahead, as a multiple of a full object's uncompressed size.
    private static final long PREFETCHED_OBJECTS = 2;

    private final BackupStore archive;
    private final KeySelection keys;

    TableReader(BackupStore archive, KeySelection keys) {
        this.archive = archive;
        this.keys = keys;
    }

    /// Returns one change per key, of those with a version above `after` and up to `until`.
    Cursor<ArchiveRecord> changes(
            List<ArchiveFile> files, long after, long until, Comparator<ArchiveRecord> preference) {
        Iterator<ArchiveRecord> all =
                records(
                        files,
                        file -> file.getVersionMax() > after && file.getVersionMin() <= until);
        return RecordSorter.sort(
                Iterators.filter(
                        all, change -> change.getVersion() > after && change.getVersion() <= until),
                preference,
                SORTED_OBJECTS * archive.objectBytes());
    }

    /// Returns the items that exist when the changes replace the scanned items, whose version is 0.
    Cursor<ArchiveRecord> items(List<ArchiveFile> base, Cursor<ArchiveRecord> changes) {
        try {
            Iterator<ArchiveRecord> merged =
                    RecordSorter.merge(List.of(records(base, _ -> true), changes), LAST);
            return Cursor.of(Iterators.filter(merged, ArchiveRecord::hasItem), changes::close);
        } catch (RuntimeException e) {
            changes.close();
            throw e;
        }
    }

    /// Returns the selected records of the wanted data objects, in the order of the references.
    Iterator<ArchiveRecord> records(List<ArchiveFile> files, Predicate<ArchiveFile> wanted) {
        Iterator<Supplier<ArchiveRecords>> objects =
                archive.readAhead()
                        .map(
                                dataObjects(files, wanted.and(keys::overlaps)),
                                file -> archive.fetch(file.getName(), ArchiveRecords.parser()),
                                ArchiveFile::getStoredBytes,
                                PREFETCHED_OBJECTS * archive.objectBytes());
        return Iterators.filter(
                Iterators.concat(
                        Iterators.transform(
                                objects, object -> object.get().getRecordsList().iterator())),
                record -> keys.contains(record.getKey()));
    }

    private Iterator<ArchiveFile> dataObjects(
            List<ArchiveFile> files, Predicate<ArchiveFile> wanted) {
        return Iterators.concat(
                Iterators.transform(
                        files.stream().filter(wanted).iterator(),
                        file ->
                                file.getIsList()
                                        ? dataObjects(
                                                archive.get(file.getName(), ArchiveFiles.parser())
                                                        .getFilesList(),
                                                wanted)
                                        : Iterators.singletonIterator(file)));
    }
}
