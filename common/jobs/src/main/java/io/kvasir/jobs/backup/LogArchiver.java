package io.kvasir.jobs.backup;

import com.google.protobuf.ByteString;
import io.kvasir.archive.format.CorruptArchiveException;
import io.kvasir.archive.format.DataWriter;
import io.kvasir.archive.format.Span;
import io.kvasir.archive.format.TableArchive;
import io.kvasir.archive.format.Timeline;
import io.kvasir.model.Versions;
import io.kvasir.proto.internal.v1.ArchiveFile;
import io.kvasir.proto.internal.v1.LogRecord;
import io.kvasir.proto.internal.v1.RecoveryManifest;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The writer of a table's log segments. It needs no lease, so a restore can archive the newest
/// changes itself.
record LogArchiver(BackupContext context, TableCapture capture, TableArchive archive) {
    private static final Logger LOG = LoggerFactory.getLogger(LogArchiver.class);

    /// A segment is replaced by longer ones for this many intervals, which keeps listings short.
    private static final int SEGMENT_INTERVALS = 120;

    /// @param storedBytes the size of the new data objects
    /// @param isFinal whether the table is deleted, and its last write is archived
    record Archived(long version, long storedBytes, boolean isFinal) {}

    /// Archives all changes so far. If the log no longer reaches back to the archive's end, the new
    /// segment starts after a gap.
    Archived extend(Timeline timeline, long versionMin) {
        TableCapture.Moment moment =
                capture.closePresent(
                        Math.max(versionMin, Versions.endOf(Versions.millis(timeline.end()) + 1)));
        LiveTable table = capture.table();
        RecoveryManifest.Builder manifest =
                RecoveryManifest.newBuilder()
                        .setTable(table.definition())
                        .setDays(table.days())
                        .setDeleted(moment.isFinal());
        Optional<Span> last =
                timeline.lastSegment().filter(segment -> segment.to() >= moment.since());
        long after = last.map(Span::to).orElse(moment.version());
        long from = last.map(segment -> follow(segment, manifest)).orElse(after);
        if (last.isEmpty() && timeline.end() > 0) {
            LOG.warn(
                    "Recovery of table {} has a gap after {}: its change log was trimmed or off. A new base follows",
                    table.name(),
                    Versions.instant(timeline.end()));
        }
        timeline.newestBase().ifPresent(base -> manifest.setBase(base.name()));
        List<ArchiveFile> earlier = List.copyOf(manifest.getFilesList());
        List<ArchiveFile> files =
                capture.copyLog(
                        after,
                        moment,
                        LogArchiver::newImage,
                        archive.writer(moment.version(), earlier, context.random()));
        archive.commit(
                new Span(Span.Kind.LOG, from, moment.version()),
                manifest.clearFiles().addAllFiles(files).build());
        return new Archived(
                moment.version(),
                DataWriter.storedBytes(files) - DataWriter.storedBytes(earlier),
                moment.isFinal());
    }

    /// Makes a manifest supersede or succeed the last segment, and returns its start.
    private long follow(Span last, RecoveryManifest.Builder manifest) {
        RecoveryManifest previous;
        try {
            previous = archive.manifest(last);
        } catch (CorruptArchiveException e) {
            if (archive.timeline().end() > last.to()) {
                return last.to();
            }
            // A gap makes the archiver write a base that does not depend on the bad manifest.
            LOG.warn(
                    "Recovery of table {} starts a new base: {}",
                    capture.table().name(),
                    e.getMessage());
            return last.to() + 1;
        }
        if (previous.getTable().equals(manifest.getTable())
                && Versions.millis(last.to() - last.from())
                        < SEGMENT_INTERVALS * context.interval().toMillis()) {
            manifest.setPrevious(previous.getPrevious()).addAllFiles(previous.getFilesList());
            return last.from();
        }
        manifest.setPrevious(last.name());
        return last.to();
    }

    private static Optional<ByteString> newImage(LogRecord change) {
        return change.getState().hasItem()
                ? Optional.of(change.getState().getItem())
                : Optional.empty();
    }
}
