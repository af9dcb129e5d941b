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

/// A reader that combines a scan with changes, in key order and in bounded memory.
final class TableReader {
    /// For new images: the last change of a key is its state after the changes.
    static final Comparator<ArchiveRecord> LAST =
            Comparator.comparingLong(ArchiveRecord::getVersion).reversed();

    /// For old images: the first change of a key is its state before the changes.
    static final Comparator<ArchiveRecord> FIRST = LAST.reversed();

    private static final long SORTED_OBJECTS = 4;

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

    private Iterator<ArchiveRecord> records(
            List<ArchiveFile> files, Predicate<ArchiveFile> wanted) {
        Iterator<ArchiveFile> selected =
                files.stream().filter(wanted.and(keys::overlaps)).iterator();
        return Iterators.concat(Iterators.transform(selected, file -> records(file, wanted)));
    }

    private Iterator<ArchiveRecord> records(ArchiveFile file, Predicate<ArchiveFile> wanted) {
        if (file.getIsList()) {
            return records(
                    archive.get(file.getName(), ArchiveFiles.parser()).getFilesList(), wanted);
        }
        List<ArchiveRecord> all =
                archive.get(file.getName(), ArchiveRecords.parser()).getRecordsList();
        return Iterators.filter(all.iterator(), record -> keys.contains(record.getKey()));
    }
}
