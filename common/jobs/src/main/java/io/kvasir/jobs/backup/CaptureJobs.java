package io.kvasir.jobs.backup;

import io.kvasir.archive.format.HashRanges;
import io.kvasir.jobs.JobHandler;
import io.kvasir.jobs.JobResult;
import io.kvasir.jobs.Lease;
import io.kvasir.jobs.Parts;
import io.kvasir.model.Versions;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.internal.v1.ArchiveFile;
import io.kvasir.proto.internal.v1.CapturePart;
import io.kvasir.proto.internal.v1.CaptureTarget;
import io.kvasir.proto.internal.v1.HashRange;
import io.kvasir.proto.internal.v1.LogCopy;
import io.kvasir.proto.internal.v1.ScanState;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// The jobs that scan one hash range of a table, or copy its changes, for a backup or for recovery.
public record CaptureJobs(BackupContext context) implements JobHandler {
    public static final String SCAN_KIND = "scan-part";
    public static final String LOG_KIND = "log-part";

    /// After this time, a scan lets those of other tables run.
    private static final Duration SCAN_SLICE = Duration.ofSeconds(10);

    /// The combined state of all ranges.
    ///
    /// @param waiting the parent's result while the work is incomplete
    record Step<T>(T state, boolean isComplete, Supplier<JobResult> waiting) {}

    Parts<CapturePart> scans() {
        return new Parts<>(context.jobs(), SCAN_KIND, CapturePart.parser());
    }

    Parts<CapturePart> logs() {
        return new Parts<>(context.jobs(), LOG_KIND, CapturePart.parser());
    }

    /// Continues a small scan by one data object, or starts or polls a large one. The parent
    /// records the state, and deletes [#scans] once it is complete.
    Step<ScanState> scan(Lease parent, CaptureTarget target, ScanState scan) {
        if (scan.getParts() <= 1) {
            ScanState next = copier(parent, target).scan(HashRanges.of(1).getFirst(), scan);
            return new Step<>(
                    withProgress(next, List.of(next)).build(),
                    next.getComplete(),
                    () -> JobResult.again(Duration.ZERO));
        }
        Parts.Status<CapturePart> parts =
                scans().advance(
                                parent,
                                Long.toHexString(scan.getFrom()),
                                HashRanges.of(scan.getParts()).stream()
                                        .map(range ->
                                                part(target, range)
                                                        .setScan(
                                                                ScanState.newBuilder()
                                                                        .setFrom(scan.getFrom()))
                                                        .build())
                                        .toList());
        List<ScanState> ranges = parts.states().stream().map(CapturePart::getScan).toList();
        ScanState.Builder all = withProgress(scan, ranges);
        if (parts.isComplete()) {
            List<ArchiveFile> files =
                    ranges.stream().flatMap(each -> each.getFilesList().stream()).toList();
            all.setComplete(true)
                    .clearFiles()
                    .addAllFiles(copier(parent, target).writer(scan.getFrom(), files).flush());
        }
        return new Step<>(all.build(), parts.isComplete(), parts::again);
    }

    private ScanState.Builder withProgress(ScanState scan, List<ScanState> ranges) {
        return scan.toBuilder()
                .setProgress(
                        CopyEstimates.sum(
                                ranges.stream().map(ScanState::getProgress).toList(),
                                context.nowMs() - scan.getStartedAtMs()));
    }

    /// Runs a small copy of the log, or starts or polls a large one. The parent records its
    /// completion, and then deletes [#logs]. Fails with `TRIMMED` if changes are lost.
    Step<LogCopy> copy(
            Lease parent, CaptureTarget target, LogCopy copy, Consumer<LogCopy> checkpoint) {
        if (copy.getParts() == 1 || copy.getReadsCount() == 0) {
            return new Step<>(
                    copier(parent, target).copy(copy, checkpoint),
                    true,
                    () -> JobResult.again(Duration.ZERO));
        }
        checkpoint.accept(copy);
        Parts.Status<CapturePart> parts =
                logs().advance(
                                parent,
                                Long.toHexString(copy.getAfter())
                                        + "-"
                                        + Long.toHexString(copy.getTo()),
                                HashRanges.of(copy.getParts()).stream()
                                        .map(range ->
                                                part(target, range)
                                                        .setLog(
                                                                copy.toBuilder()
                                                                        .clearReads()
                                                                        .addReads(
                                                                                RangeCopier.read(
                                                                                        HashRanges
                                                                                                .keys(
                                                                                                        target
                                                                                                                .getKeyspace(),
                                                                                                        range),
                                                                                        copy
                                                                                                .getAfter())))
                                                        .build())
                                        .toList());
        if (!parts.failure().isEmpty()) {
            throw new RequestFailedException(ErrorCode.TRIMMED, parts.failure());
        }
        LogCopy.Builder all = copy.toBuilder();
        if (parts.isComplete()) {
            List<ArchiveFile> files =
                    parts.states().stream()
                            .flatMap(each -> each.getLog().getFilesList().stream())
                            .toList();
            all.clearReads()
                    .setBytes(parts.sum(each -> each.getLog().getBytes()))
                    .addAllFiles(copier(parent, target).writer(copy.getTo(), files).flush());
        }
        return new Step<>(all.build(), parts.isComplete(), parts::again);
    }

    /// The rate of changes in a complete copy.
    static double bytesPerMs(LogCopy copy) {
        return (double) copy.getBytes()
                / Math.max(1000, Versions.millis(copy.getTo() - copy.getAfter()));
    }

    private static CapturePart.Builder part(CaptureTarget target, HashRange range) {
        return CapturePart.newBuilder().setTarget(target).setRange(range);
    }

    private RangeCopier copier(Lease lease, CaptureTarget target) {
        return new RangeCopier(context, target, () -> lease.caller().deadline());
    }

    @Override
    public JobResult run(Lease lease) {
        CapturePart.Builder part = lease.job().state(CapturePart.parser()).toBuilder();
        RangeCopier copier = copier(lease, part.getTarget());
        if (part.hasLog()) {
            Consumer<LogCopy> checkpoint =
                    copy -> lease.checkpoint(part.setLog(copy).build(), copy.getBytes(), 0);
            try {
                checkpoint.accept(copier.copy(part.getLog(), checkpoint));
            } catch (RequestFailedException e) {
                if (e.code() != ErrorCode.TRIMMED) {
                    throw e;
                }
                return JobResult.failed(e.failure().message());
            }
            return JobResult.SUCCEEDED;
        }
        long untilMs = context.nowMs() + SCAN_SLICE.toMillis();
        while (!part.getScan().getComplete()) {
            if (context.nowMs() > untilMs) {
                return JobResult.again(Duration.ZERO);
            }
            part.setScan(copier.scan(part.getRange(), part.getScan()));
            lease.checkpoint(part.build(), part.getScan().getProgress().getBytes(), 0);
        }
        return JobResult.SUCCEEDED;
    }
}
