package io.kvasir.archive.format;

import io.kvasir.proto.internal.v1.ArchiveFile;
import io.kvasir.proto.internal.v1.RecoveryManifest;
import java.util.List;
import java.util.Optional;

/// The merge of a log segment's small data objects. A table with few writes stores one every 30
/// seconds, and a restore would otherwise need up to 20,000 requests for a week of them.
///
/// A merge only adds. It copies the records into a new object, and then replaces the manifest
/// atomically by one with the same name and the same changes:
///
/// - The small objects stay until they expire. A running restore may still read them, and a stale
///   worker may still store a manifest that lists them.
/// - A crash before the manifest is stored leaves an object that no manifest lists. It has the
///   segment's version in its name, so it expires with the segment.
/// - Only a segment with a successor is merged, because the last one can still be marked as
///   deleted.
/// - The format is that of any segment, so every release reads the result.
///
/// @param writer for the segment's `to`
record SegmentMerge(BackupStore archive, DataWriter writer) {
    /// Bounds the bytes that are stored twice. Larger objects soon cause a new base anyway.
    private static final long SMALL_BYTES_MAX = 64 << 10;

    private static final int OBJECTS_MIN = 4;

    /// Stores the merged objects, and returns the manifest that lists them; empty if too few are
    /// small.
    Optional<RecoveryManifest> merged(RecoveryManifest segment) {
        List<ArchiveFile> small =
                segment.getFilesList().stream().filter(SegmentMerge::isSmall).toList();
        if (small.stream().noneMatch(ArchiveFile::getIsList) && small.size() < OBJECTS_MIN) {
            return Optional.empty();
        }
        new TableReader(archive, KeySelection.ALL)
                .records(small, _ -> true)
                .forEachRemaining(record -> {
                    writer.add(record);
                    if (writer.isFull()) {
                        var _ = writer.flush();
                    }
                });
        return Optional.of(
                segment.toBuilder()
                        .clearFiles()
                        .addAllFiles(
                                segment.getFilesList().stream()
                                        .filter(file -> !isSmall(file))
                                        .toList())
                        .addAllFiles(writer.flush())
                        .build());
    }

    /// The size of a list is that of all its objects.
    private static boolean isSmall(ArchiveFile file) {
        return file.getStoredBytes() <= SMALL_BYTES_MAX;
    }
}
