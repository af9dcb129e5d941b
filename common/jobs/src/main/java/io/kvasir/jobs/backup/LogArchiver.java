package io.kvasir.jobs.backup;

import io.kvasir.archive.format.CorruptArchiveException;
import io.kvasir.archive.format.Span;
import io.kvasir.archive.format.TableArchive;
import io.kvasir.archive.format.Timeline;
import io.kvasir.model.Versions;
import io.kvasir.proto.internal.v1.ArchiveFile;
import io.kvasir.proto.internal.v1.CaptureTarget;
import io.kvasir.proto.internal.v1.LogCopy;
import io.kvasir.proto.internal.v1.PendingSegment;
import io.kvasir.proto.internal.v1.RecoveryManifest;
import java.util.ArrayList;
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

    /// Archives all changes so far, without checkpoints.
    void extend(long versionMin) {
        archive.commitIdleSpan();
        PendingSegment segment = begin(archive.timeline(), versionMin, 0);
        commit(segment.toBuilder().setCopy(copier().copy(segment.getCopy(), _ -> {})).build());
    }

    /// Plans a segment with all changes so far. If the log no longer reaches back to the archive's
    /// end, it starts after a gap.
    PendingSegment begin(Timeline timeline, long versionMin, double bytesPerMs) {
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
        return PendingSegment.newBuilder()
                .setFrom(from)
                .setManifest(manifest)
                .setCopy(capture.plan(after, moment, bytesPerMs))
                .build();
    }

    /// Stores the manifest of a segment whose copy is complete.
    void commit(PendingSegment segment) {
        LogCopy copy = segment.getCopy();
        List<ArchiveFile> files = new ArrayList<>(segment.getManifest().getFilesList());
        files.addAll(copy.getFilesList());
        archive.commit(
                new Span(Span.Kind.LOG, segment.getFrom(), copy.getTo()),
                segment.getManifest().toBuilder()
                        .clearFiles()
                        .addAllFiles(copier().writer(copy.getTo(), files).flush())
                        .build());
    }

    CaptureTarget target() {
        return capture.target(capture.table().archive(), "");
    }

    private RangeCopier copier() {
        return new RangeCopier(context, target(), capture.deadlines());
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
}
