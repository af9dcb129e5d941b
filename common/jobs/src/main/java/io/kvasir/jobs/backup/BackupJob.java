package io.kvasir.jobs.backup;

import io.kvasir.archive.format.BackupCatalog;
import io.kvasir.archive.format.CorruptArchiveException;
import io.kvasir.archive.format.DataWriter;
import io.kvasir.jobs.Job;
import io.kvasir.jobs.JobHandler;
import io.kvasir.jobs.JobResult;
import io.kvasir.jobs.Lease;
import io.kvasir.model.Versions;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.internal.v1.ArchiveFile;
import io.kvasir.proto.internal.v1.BackupJobState;
import io.kvasir.proto.internal.v1.BackupManifest;
import io.kvasir.proto.internal.v1.CaptureTarget;
import io.kvasir.proto.internal.v1.LogCopy;
import io.kvasir.proto.internal.v1.ScanState;
import io.kvasir.proto.v1.Backup;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// The job that writes or deletes one on-demand backup. The scan runs while clients write; the old
/// images of their changes take it back to the backup's version.
public final class BackupJob implements JobHandler {
    public static final String KIND = "backup";

    /// At least ten minutes of retries without progress. Failing then frees the table.
    private static final int ATTEMPTS_MAX = 25;

    private final BackupContext context;
    private final CaptureJobs captures;

    public BackupJob(BackupContext context) {
        this.context = context;
        this.captures = new CaptureJobs(context);
    }

    @Override
    public JobResult run(Lease lease) {
        Backup backup = state(lease.job()).getBackup();
        BackupCatalog catalog = context.catalog(backup.getArchive());
        if (backup.getState() == Backup.State.CREATING) {
            try {
                Optional<JobResult> waiting = write(lease, catalog);
                if (waiting.isPresent()) {
                    return waiting.get();
                }
            } catch (RequestFailedException | UncheckedIOException | CorruptArchiveException e) {
                boolean isTrimmed =
                        e instanceof RequestFailedException failed
                                && failed.code() == ErrorCode.TRIMMED;
                if (!isTrimmed && lease.job().stored().getFailedAttempts() < ATTEMPTS_MAX) {
                    throw e;
                }
                backup =
                        backup.toBuilder()
                                .setState(Backup.State.FAILED)
                                .setError(String.valueOf(e.getMessage()))
                                .build();
                lease.checkpoint(BackupJobState.newBuilder().setBackup(backup).build());
            }
        }
        context.tables().releaseHold(backup.getTable(), backup.getId(), lease.caller());
        boolean wasScanning = captures.scans().delete(lease);
        boolean wasCopying = captures.logs().delete(lease);
        if (backup.getState() != Backup.State.CREATING) {
            catalog.deleteAlone(backup.getId(), context.nowMs());
            // This lists the whole archive. A schedule deletes many backups, so 1 in 256 does it.
            if (!backup.getScheduled() || backup.getId().endsWith("00")) {
                catalog.deleteExpiredTombstones(context.nowMs());
            }
            if (wasScanning || wasCopying) {
                // A part may still store an object.
                return JobResult.again(Lease.DURATION);
            }
        }
        BackupAges.announceChange(context.jobs());
        return backup.getState() == Backup.State.FAILED
                ? JobResult.failed(backup.getError())
                : JobResult.DELETED;
    }

    static BackupJobState state(Job job) {
        return job.state(BackupJobState.parser());
    }

    /// Continues the backup. Returns the job's result unless the backup is complete.
    private Optional<JobResult> write(Lease lease, BackupCatalog catalog) {
        BackupJobState.Builder state = state(lease.job()).toBuilder();
        String id = state.getBackup().getId();
        // The cut that fixed the backup's version has already awaited the rules.
        TableCapture capture =
                new TableCapture(
                        context,
                        new LiveTable(state.getBackup().getTable(), 0, 0, "", List.of(id), "", 0),
                        lease);
        CaptureTarget target = capture.target(state.getBackup().getArchive(), id);
        // A copy that began before the scan ended must be followed by another, so it ends first.
        if (!state.getScan().getComplete() && !state.hasUndoCopy()) {
            CaptureJobs.Step<ScanState> scan = captures.scan(lease, target, state.getScan());
            state.setScan(scan.state()).getBackupBuilder().setProgress(scan.state().getProgress());
            lease.checkpoint(state.build(), scan.state().getProgress().getBytes(), 0);
            if (!scan.isComplete()
                    && context.nowMs() - Versions.millis(state.getUndoTo())
                            <= context.interval().toMillis()) {
                return Optional.of(scan.waiting().get());
            }
        }
        if (state.getScan().getComplete() && catalog.find(id).isPresent()) {
            return Optional.empty();
        }
        CaptureJobs.Step<LogCopy> undo = copyOldImages(capture, target, state, lease);
        if (!undo.isComplete()) {
            return Optional.of(undo.waiting().get());
        }
        if (!state.getScan().getComplete()) {
            lease.checkpoint(state.build());
            return Optional.of(JobResult.again(Duration.ZERO));
        }
        commit(state, lease, catalog);
        return Optional.empty();
    }

    private void commit(BackupJobState.Builder state, Lease lease, BackupCatalog catalog) {
        List<ArchiveFile> base = state.getScan().getFilesList();
        lease.check();
        catalog.commit(
                BackupManifest.newBuilder()
                        .setBackup(
                                state.getBackupBuilder()
                                        .setState(Backup.State.AVAILABLE)
                                        .setStoredBytes(
                                                DataWriter.storedBytes(base)
                                                        + DataWriter.storedBytes(
                                                                state.getUndoList())))
                        .setCluster(context.tables().cluster())
                        .setVersion(state.getScan().getFrom())
                        .addAllBase(base)
                        .addAllUndo(state.getUndoList())
                        .build());
    }

    private CaptureJobs.Step<LogCopy> copyOldImages(
            TableCapture capture, CaptureTarget target, BackupJobState.Builder state, Lease lease) {
        if (!state.hasUndoCopy() || state.getUndoCopy().getAfter() != state.getUndoTo()) {
            state.setUndoCopy(
                    capture.plan(
                            state.getUndoTo(),
                            capture.closePresent(state.getUndoTo()),
                            state.getLogBytesPerMs()));
        }
        CaptureJobs.Step<LogCopy> step =
                captures.copy(
                        lease,
                        target,
                        state.getUndoCopy(),
                        copy -> lease.checkpoint(state.setUndoCopy(copy).build()));
        if (step.isComplete()) {
            LogCopy copy = step.state();
            List<ArchiveFile> files =
                    context.catalog(target.getArchive())
                            .writer(
                                    target.getBackupId(),
                                    state.addAllUndo(copy.getFilesList()).getUndoList(),
                                    context.random())
                            .flush();
            state.clearUndo()
                    .addAllUndo(files)
                    .setUndoTo(copy.getTo())
                    .clearUndoCopy()
                    .setLogBytesPerMs(CaptureJobs.bytesPerMs(copy));
        }
        return step;
    }
}
