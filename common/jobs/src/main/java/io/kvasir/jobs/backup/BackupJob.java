package io.kvasir.jobs.backup;

import com.google.protobuf.ByteString;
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
import io.kvasir.proto.internal.v1.LogRecord;
import io.kvasir.proto.v1.Backup;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;

/// The job that writes or deletes one on-demand backup. The scan runs while clients write; the old
/// images of their changes take it back to the backup's version.
public final class BackupJob implements JobHandler {
    public static final String KIND = "backup";

    /// At least ten minutes of retries without progress. Failing then frees the table.
    private static final int ATTEMPTS_MAX = 25;

    private final BackupContext context;

    public BackupJob(BackupContext context) {
        this.context = context;
    }

    @Override
    public JobResult run(Lease lease) {
        Backup backup = state(lease.job()).getBackup();
        BackupCatalog catalog = context.catalog(backup.getArchive());
        if (backup.getState() == Backup.State.CREATING) {
            try {
                if (catalog.find(backup.getId()).isEmpty()) {
                    write(lease, catalog);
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
        if (backup.getState() != Backup.State.CREATING) {
            catalog.delete(backup.getId(), context.nowMs());
        }
        return backup.getState() == Backup.State.FAILED
                ? JobResult.failed(backup.getError())
                : JobResult.DELETED;
    }

    static BackupJobState state(Job job) {
        return job.state(BackupJobState.parser());
    }

    private void write(Lease lease, BackupCatalog catalog) {
        BackupJobState.Builder state = state(lease.job()).toBuilder();
        String id = state.getBackup().getId();
        // The cut that fixed the backup's version has already awaited the rules.
        TableCapture capture =
                new TableCapture(
                        context,
                        new LiveTable(state.getBackup().getTable(), 0, 0, "", List.of(id), ""),
                        lease);
        while (!state.getScan().getComplete()) {
            if (context.nowMs() - Versions.millis(state.getUndoTo())
                    > context.interval().toMillis()) {
                copyOldImages(capture, catalog, state);
            }
            state.setScan(
                    capture.scan(
                            state.getScan(),
                            catalog.writer(id, state.getScan().getFilesList(), context.random())));
            state.getBackupBuilder().setProgress(state.getScan().getProgress());
            lease.checkpoint(state.build(), state.getScan().getProgress().getBytes(), 0);
        }
        copyOldImages(capture, catalog, state);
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
                        .setVersion(state.getScan().getFrom())
                        .addAllBase(base)
                        .addAllUndo(state.getUndoList())
                        .build());
    }

    private void copyOldImages(
            TableCapture capture, BackupCatalog catalog, BackupJobState.Builder state) {
        TableCapture.Moment moment = capture.closePresent(state.getUndoTo());
        DataWriter writer =
                catalog.writer(state.getBackup().getId(), state.getUndoList(), context.random());
        List<ArchiveFile> files =
                capture.copyLog(state.getUndoTo(), moment, BackupJob::oldImage, writer);
        state.clearUndo().addAllUndo(files).setUndoTo(moment.version());
    }

    private static Optional<ByteString> oldImage(LogRecord change) {
        if (!change.getOldImageRecorded()) {
            throw new RequestFailedException(
                    ErrorCode.TRIMMED,
                    "the change log stopped recording old images during the backup");
        }
        return change.hasOldImage() ? Optional.of(change.getOldImage()) : Optional.empty();
    }
}
