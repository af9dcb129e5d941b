package io.kvasir.jobs.backup;

import io.kvasir.archive.format.CorruptArchiveException;
import io.kvasir.archive.format.Span;
import io.kvasir.archive.format.TableArchive;
import io.kvasir.archive.format.Timeline;
import io.kvasir.model.Versions;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.internal.v1.ArchiveFile;
import io.kvasir.proto.internal.v1.CaptureTarget;
import io.kvasir.proto.internal.v1.LogCopy;
import io.kvasir.proto.internal.v1.PendingSegment;
import io.kvasir.proto.internal.v1.RecoveryManifest;
import io.kvasir.routing.bulk.Cut;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The writer of a table's log segments. It needs no lease, so a restore can archive the newest
/// changes itself.
///
/// A segment continues the archive only if all partitions know the [Markers] at its end. Otherwise
/// the table has gone back, and the archive has writes that the table has lost. A new *history*
/// then begins after a gap in the log. No reader crosses a gap, so the new history needs a base of
/// its own, and the abandoned one stays restorable until it expires (decision 62).
record LogArchiver(BackupContext context, TableCapture capture, TableArchive archive) {
    private static final Logger LOG = LoggerFactory.getLogger(LogArchiver.class);

    /// A segment is replaced by longer ones for this many intervals, which keeps listings short.
    private static final int SEGMENT_INTERVALS = 120;

    /// Archives all changes so far, without checkpoints.
    void extend(long versionMin) {
        archive.commitIdleSpan();
        PendingSegment segment = begin(archive.head(), versionMin, 0);
        LogCopy copy = copier().copy(segment.getCopy(), _ -> {});
        if (!commit(segment.toBuilder().setCopy(copy).build())
                && archive.timeline().end() < copy.getTo()) {
            throw new RequestFailedException(
                    ErrorCode.UNAVAILABLE,
                    "table "
                            + capture.table().name()
                            + " went back while it was being archived; retry");
        }
    }

    /// Plans a segment with all changes so far. If the log no longer reaches back to the archive's
    /// end, or the table has gone back, it starts after a gap.
    PendingSegment begin(TableArchive.Head head, long versionMin, double bytesPerMs) {
        Timeline timeline = head.timeline();
        long afterEnd = Versions.endOf(Versions.millis(timeline.end()) + 1);
        long baseEnd = timeline.newestBase().map(Span::to).orElse(0L);
        TableCapture.Moment moment =
                capture.markPresent(Math.max(versionMin, Math.max(afterEnd, baseEnd)), head);
        LiveTable table = capture.table();
        // A partition that has only restarted its log lacks the markers too, but has no older one.
        boolean wentBack =
                TableCapture.lacking(moment.cuts(), head).stream()
                        .anyMatch(cut ->
                                cut.since() <= timeline.end() || cut.markers().confirmed() > 0);
        RecoveryManifest.Builder manifest =
                RecoveryManifest.newBuilder()
                        .setTable(table.definition())
                        .setDays(table.days())
                        .setDeleted(moment.isFinal())
                        .setMarker(moment.marker())
                        .setHistoryFrom(wentBack ? moment.version() : head.historyFrom());
        Optional<Span> last =
                timeline.lastSegment()
                        .filter(segment -> !wentBack && segment.to() >= moment.since());
        // Idle time has no marker. A table that went back into it, with its clocks, can have
        // changes there.
        long marked = Math.max(head.logMarker(), moment.since());
        long after =
                last.map(segment -> head.logMarker() == 0 ? segment.to() : marked)
                        .orElse(moment.version());
        long from = last.map(segment -> follow(segment, manifest)).orElse(after);
        if (last.isEmpty() && timeline.end() > 0) {
            LOG.warn(
                    "Recovery of table {} has a gap after {}: {}. A new base follows",
                    table.name(),
                    Versions.instant(timeline.end()),
                    wentBack
                            ? "the table went back to an earlier state"
                            : "its change log was trimmed or off");
        }
        timeline.newestBase().ifPresent(base -> manifest.setBase(base.name()));
        return PendingSegment.newBuilder()
                .setFrom(from)
                .setManifest(manifest)
                .setCopy(capture.plan(after, moment, bytesPerMs))
                .build();
    }

    /// Stores the manifest of a segment whose copy is complete.
    ///
    /// @return false if the segment is outdated, and another must be begun
    boolean commit(PendingSegment segment) {
        if (segment.getManifest().getMarker() != 0 && !isCurrent(segment)) {
            return false;
        }
        LogCopy copy = segment.getCopy();
        List<ArchiveFile> files = new ArrayList<>(segment.getManifest().getFilesList());
        files.addAll(copy.getFilesList());
        archive.commit(
                new Span(Span.Kind.LOG, segment.getFrom(), copy.getTo()),
                segment.getManifest().toBuilder()
                        .clearFiles()
                        .addAllFiles(copier().writer(copy.getTo(), files).flush())
                        .build());
        return true;
    }

    /// Whether the table has not gone back during the copy, nor from a manifest that another worker
    /// has added meanwhile. Once the archive has passed the segment, its marker proves nothing.
    private boolean isCurrent(PendingSegment segment) {
        List<Cut> cuts = capture.cut(0);
        TableArchive.Head head = archive.head();
        long end = head.timeline().end();
        return end <= segment.getCopy().getTo()
                && head.historyFrom() <= segment.getManifest().getHistoryFrom()
                && cuts.stream()
                        .allMatch(cut -> cut.markers().knows(segment.getManifest().getMarker()))
                && (end < segment.getFrom() || TableCapture.lacking(cuts, head).isEmpty());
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
