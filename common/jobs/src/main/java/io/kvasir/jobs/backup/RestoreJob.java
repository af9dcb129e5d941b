package io.kvasir.jobs.backup;

import io.kvasir.archive.format.BackupCatalog;
import io.kvasir.jobs.Job;
import io.kvasir.jobs.JobHandler;
import io.kvasir.jobs.JobResult;
import io.kvasir.jobs.Lease;
import io.kvasir.jobs.Parts;
import io.kvasir.model.Versions;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.table.SystemTableNames;
import io.kvasir.model.table.TableName;
import io.kvasir.model.table.managed.ManagedState;
import io.kvasir.model.table.managed.RestoreSummary;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.internal.v1.RestoreJobState;
import io.kvasir.proto.internal.v1.RestorePart;
import io.kvasir.proto.internal.v1.RestorePoint;
import io.kvasir.proto.v1.CopyProgress;
import io.kvasir.proto.v1.Restore;
import io.kvasir.proto.v1.RestoreSource;
import io.kvasir.proto.v1.RestoreTableRequest;
import io.kvasir.proto.v1.Table;
import io.kvasir.routing.Caller;
import io.kvasir.routing.ManagedTables;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.slf4j.LoggerFactory;

/// The job that creates a table, has it filled by [RangeRestore] jobs, and activates it.
record RestoreJob(BackupContext context, ManagedTables managed, RestorePoints points)
        implements JobHandler {
    static final String KIND = "restore";

    private static final Duration POLL = Duration.ofMillis(100);
    private static final Duration CREATION_POLL = Duration.ofSeconds(2);
    private static final Duration CREATION_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration RESULT_LIFETIME = Duration.ofDays(7);

    private static RestoreJobState state(Job job) {
        return job.state(RestoreJobState.parser());
    }

    /// The job is stored before its table is created, so that no crash leaves a table without one.
    Restore start(RestoreTableRequest request, Caller caller) {
        String target = request.getTargetTable();
        if (context.tables()
                .describe(target, caller)
                .filter(table -> !table.isDeleting())
                .isPresent()) {
            throw new RequestFailedException(
                    ErrorCode.TABLE_ALREADY_EXISTS, "Table already exists: " + target);
        }
        if (SystemTableNames.contains(target)) {
            throw new InvalidArgumentException("the table name " + target + " is reserved");
        }
        RestorePoint point = points.resolve(request.getSource(), caller.deadline());
        RestoreSource source =
                request.getSource().toBuilder()
                        .setTable(point.getTable().getName())
                        .setTableId(point.getTable().getId())
                        .setTimeMs(Versions.millis(point.getVersion()))
                        .build();
        Restore.Builder restore =
                Restore.newBuilder().setState(Restore.State.RUNNING).setSource(source);
        String fill = BackupCatalog.newId(context.nowMs(), context.random());
        String id = target + "/" + fill;
        context.jobs()
                .create(
                        KIND,
                        id,
                        RestoreJobState.newBuilder()
                                .setRestore(restore)
                                .setPoint(point)
                                .setStartedAtMs(context.nowMs())
                                .build());

        try {
            restore.setTable(
                    ClusterCodec.toWire(
                            managed.create(
                                    RestoredDefinition.of(point.getTable(), request),
                                    filling(fill, source),
                                    caller)));
        } catch (RequestFailedException e) {
            if (e.code().effect() == ErrorCode.Effect.NONE) {
                context.jobs().delete(KIND, id);
            }
            throw e;
        }
        wake(id, restore.getTable());
        return restore.build();
    }

    private void wake(String id, Table created) {
        try {
            context.jobs()
                    .update(
                            KIND,
                            id,
                            job -> {
                                RestoreJobState.Builder state = state(job).toBuilder();
                                state.getRestoreBuilder().setTable(created);
                                return state.build();
                            });
        } catch (RequestFailedException _) {
            // The job finds the table by itself.
        }
    }

    private static ManagedState filling(String fill, RestoreSource source) {
        return ManagedState.NONE
                .withFill(fill)
                .withRestoreSummary(
                        new RestoreSummary(
                                source.getTable(),
                                source.getTableId(),
                                Optional.of(source.getBackupId()).filter(id -> !id.isEmpty()),
                                Instant.ofEpochMilli(source.getTimeMs())));
    }

    Restore describe(String target) {
        List<Job> jobs = context.jobs().list(KIND, new TableName(target) + "/").reversed();
        // The newest job may belong to a duplicate request, which is about to be rejected.
        Job job =
                jobs.stream()
                        .filter(each -> state(each).getRestore().hasTable())
                        .findFirst()
                        .or(() -> jobs.stream().findFirst())
                        .orElseThrow(() ->
                                new RequestFailedException(
                                        ErrorCode.TABLE_NOT_FOUND,
                                        "no restore into table "
                                                + target
                                                + " has run in the last "
                                                + RESULT_LIFETIME.toDays()
                                                + " days"));
        Restore restore = state(job).getRestore();
        return restore.getState() == Restore.State.RUNNING
                ? restore.toBuilder().setError(job.error()).build()
                : restore;
    }

    boolean isReading(String backupId) {
        return context.jobs().list(KIND, "").stream()
                .map(RestoreJob::state)
                .anyMatch(state ->
                        state.getRestore().getState() == Restore.State.RUNNING
                                && !state.getFilled()
                                && state.getPoint().getBackupId().equals(backupId));
    }

    /// Whether a job of any kind is a restore that has ended, and is only kept for its result.
    static boolean isResult(Job job) {
        return job.kind().equals(KIND)
                && state(job).getRestore().getState() != Restore.State.RUNNING;
    }

    @Override
    public JobResult run(Lease lease) {
        RestoreJobState.Builder state = state(lease.job()).toBuilder();
        Restore.Builder restore = state.getRestoreBuilder();
        if (restore.getState() != Restore.State.RUNNING) {
            long leftMs = state.getEndedAtMs() + RESULT_LIFETIME.toMillis() - context.nowMs();
            return leftMs > 0 ? JobResult.again(Duration.ofMillis(leftMs)) : JobResult.DELETED;
        }
        String[] targetAndFill = lease.job().id().split("/", 2);
        Optional<LiveTable> table =
                context.tables()
                        .describe(targetAndFill[0], lease.caller())
                        .filter(found ->
                                !found.isDeleting()
                                        && (found.fill().equals(targetAndFill[1])
                                                || found.id().equals(restore.getTable().getId())));
        if (!restore.hasTable()) {
            if (table.isEmpty()) {
                return context.nowMs() - state.getStartedAtMs() > CREATION_TIMEOUT.toMillis()
                        ? JobResult.DELETED
                        : JobResult.again(CREATION_POLL);
            }
            restore.setTable(table.get().definition());
        }
        if (!state.getFilled() && restore.getError().isEmpty()) {
            Optional<JobResult> waiting = table.flatMap(found -> fill(found, state, lease));
            if (waiting.isPresent()) {
                return waiting.get();
            }
            if (table.isEmpty()) {
                restore.setError("the table was deleted during the restore");
            }
            lease.checkpoint(state.build());
        }
        new RangeRestore(context).parts().delete(lease);
        if (table.isPresent() && !finish(table.get(), restore.getError(), lease)) {
            return JobResult.again(POLL);
        }
        restore.setState(state.getFilled() ? Restore.State.COMPLETED : Restore.State.FAILED);
        lease.checkpoint(state.setEndedAtMs(context.nowMs()).clearPoint().build());
        return JobResult.again(RESULT_LIFETIME);
    }

    /// Activates the table, or deletes it after an error. Returns whether that is complete.
    private boolean finish(LiveTable table, String error, Lease lease) {
        var target = ClusterCodec.fromWire(table.definition());
        if (error.isEmpty()) {
            return ClusterTables.live(
                            table.fill().isEmpty()
                                    ? target
                                    : managed.finishFill(target, lease.caller()))
                    .isServing();
        }
        LoggerFactory.getLogger(RestoreJob.class)
                .warn("The restore into table {} failed: {}", table.name(), error);
        managed.delete(target, lease.caller());
        return true;
    }

    /// Returns the job's result while the parts are running.
    private Optional<JobResult> fill(LiveTable table, RestoreJobState.Builder state, Lease lease) {
        if (state.getParts() == 0) {
            lease.checkpoint(state.setParts(points.parts(state.getPoint())).build());
        }
        Parts.Status<RestorePart> parts =
                new RangeRestore(context)
                        .advance(
                                lease,
                                state.getPoint(),
                                table.definition().getKeyspace(),
                                state.getParts());
        CopyProgress progress =
                CopyEstimates.sum(
                        parts.states().stream().map(RestorePart::getProgress).toList(),
                        context.nowMs() - state.getStartedAtMs());
        state.setFilled(parts.isComplete())
                .getRestoreBuilder()
                .setProgress(progress)
                .setError(parts.failure());
        if (parts.isComplete() || !parts.failure().isEmpty()) {
            return Optional.empty();
        }
        lease.checkpoint(state.build(), progress.getBytes(), 0);
        return Optional.of(parts.again());
    }
}
