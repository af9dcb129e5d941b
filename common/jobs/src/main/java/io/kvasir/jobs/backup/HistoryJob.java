package io.kvasir.jobs.backup;

import com.google.common.base.Ascii;
import io.kvasir.archive.format.ArchiveVerifier;
import io.kvasir.archive.format.BackupStore;
import io.kvasir.jobs.Job;
import io.kvasir.jobs.JobHandler;
import io.kvasir.jobs.JobResult;
import io.kvasir.jobs.Jobs;
import io.kvasir.jobs.Lease;
import io.kvasir.jobs.schedule.Retention;
import io.kvasir.jobs.schedule.Schedule;
import io.kvasir.proto.internal.v1.BackupHistory;
import io.kvasir.proto.internal.v1.BackupHistory.Entry;
import io.kvasir.proto.internal.v1.BackupHistory.Entry.State;
import io.kvasir.proto.v1.Backup;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// The job that owns one table's scheduled backups. Its state is their list, and the schedule
/// deletes no backup that is not in such a list.
///
/// [ScheduleJob] wakes it with each new backup. It waits for that backup and reads it back,
/// verifies some older objects, and deletes what [Retention] no longer needs. Then it ends, and its
/// state stays in the job table. A checkpoint marks backups as expired before any is deleted, so a
/// router that has lost the job can only repeat deletions that are already decided.
///
/// @param isBeingRestored tests a backup's id
record HistoryJob(
        BackupContext context,
        Supplier<Optional<Schedule>> schedules,
        Predicate<String> isBeingRestored)
        implements JobHandler {
    static final String KIND = "backup-history";

    /// About a minute of retries. Unreadable objects then count as damaged, so that one of them
    /// cannot hold up the other tables.
    private static final int READ_ATTEMPTS_MAX = 7;

    /// A backup gives up earlier by itself, unless its archive is no longer configured.
    private static final int BACKUP_ATTEMPTS_MAX = 30;

    private static final long RECOVERY_VERIFICATION_MS = Duration.ofDays(7).toMillis();
    private static final long POLL_MS_MIN = 500;
    private static final long POLL_MS_MAX = 30_000;
    private static final int ERROR_CHARS_MAX = 200;

    static BackupHistory state(Job job) {
        return job.state(BackupHistory.parser());
    }

    /// Takes a backup that a user has deleted out of its history, so that it is not missed.
    static void forget(Jobs jobs, Backup backup) {
        var _ =
                jobs.update(
                        KIND,
                        backup.getTable().getId(),
                        job ->
                                without(
                                        state(job),
                                        entry -> entry.getBackupId().equals(backup.getId())));
    }

    static Duration pollPause(long waitedMs) {
        return Duration.ofMillis(Math.clamp(waitedMs / 4, POLL_MS_MIN, POLL_MS_MAX));
    }

    static String shortened(String error) {
        return Ascii.truncate(error, ERROR_CHARS_MAX, "...");
    }

    @Override
    public JobResult run(Lease lease) {
        for (Entry entry : Retention.inState(state(lease.job()), State.PENDING)) {
            Optional<Job> job = context.jobs().get(BackupJob.KIND, entry.getBackupId());
            if (job.filter(HistoryJob::isCreating).isPresent()) {
                context.jobs().resumeIfStranded(job.get());
                return JobResult.again(pollPause(context.nowMs() - entry.getStartedMs()));
            }
            lease.checkpoint(
                    job.isEmpty()
                            ? verified(entry, lease)
                            : failed(state(lease.job()), entry, failure(job.get())));
        }
        for (Optional<Entry> next = nextToVerify(lease);
                next.isPresent();
                next = nextToVerify(lease)) {
            lease.checkpoint(verified(next.get(), lease));
        }
        verifyRecovery(lease);
        deleteExpired(lease);
        return Retention.isFinished(state(lease.job())) ? JobResult.DELETED : JobResult.SUCCEEDED;
    }

    private static boolean isCreating(Job job) {
        return BackupJob.state(job).getBackup().getState() == Backup.State.CREATING
                && job.stored().getFailedAttempts() <= BACKUP_ATTEMPTS_MAX;
    }

    private static String failure(Job job) {
        String error = BackupJob.state(job).getBackup().getError();
        if (!error.isEmpty()) {
            return error;
        }
        return job.error().isEmpty() ? "its backup was cancelled" : job.error();
    }

    private Optional<Entry> nextToVerify(Lease lease) {
        BackupHistory history = state(lease.job());
        return Retention.nextToVerify(history)
                .or(() -> Retention.unconfirmed(history).filter(_ -> !expired(history).isEmpty()));
    }

    /// Nothing expires unless this router has the schedule with which the latest backup started. A
    /// smaller count thus applies from the next backup on, and an outdated router deletes nothing.
    private List<Entry> expired(BackupHistory history) {
        return schedules
                .get()
                .filter(schedule -> schedule.toString().equals(history.getSchedule()))
                .map(schedule -> Retention.expired(schedule, history))
                .orElse(List.of());
    }

    /// Reads a whole backup, and returns the history with the result.
    private BackupHistory verified(Entry entry, Lease lease) {
        BackupHistory history = state(lease.job());
        Entry.Builder next = entry.toBuilder().setVerifiedUptimeMs(history.getUptimeMs());
        List<String> problems;
        try {
            BackupStore store = context.stores().get(entry.getArchive());
            Optional<Backup> found =
                    store == null
                            ? Optional.empty()
                            : new OnDemandBackups(context)
                                    .stored(entry.getArchive(), entry.getBackupId());
            if (store == null || found.isEmpty()) {
                return missing(history, entry);
            }
            next.setTimeMs(found.get().getTimeMs());
            problems =
                    ArchiveVerifier.verify(
                                    store, Optional.of(entry.getBackupId()), _ -> lease.check())
                            .problems();
        } catch (UncheckedIOException e) {
            problems = unreadable(e, lease);
        }
        String error = shortened(problems.stream().findFirst().orElse(""));
        return history.toBuilder()
                .setEntries(
                        history.getEntriesList().indexOf(entry),
                        next.setState(error.isEmpty() ? State.GOOD : State.DAMAGED).setError(error))
                .setError(entry.getState() == State.PENDING ? error : history.getError())
                .build();
    }

    private static List<String> unreadable(UncheckedIOException e, Lease lease) {
        if (lease.job().stored().getFailedAttempts() < READ_ATTEMPTS_MAX) {
            throw e;
        }
        return List.of(String.valueOf(e.getMessage()));
    }

    private static BackupHistory missing(BackupHistory history, Entry entry) {
        if (entry.getState() == State.PENDING) {
            return failed(history, entry, "its backup did not start, or was cancelled");
        }
        BackupHistory.Builder rest = without(history, entry::equals).toBuilder();
        return entry.getState() == State.GOOD
                ? rest.setLostBackupId(entry.getBackupId()).build()
                : rest.build();
    }

    private static BackupHistory failed(BackupHistory history, Entry entry, String error) {
        return expire(history, List.of(entry)).toBuilder().setError(shortened(error)).build();
    }

    private void verifyRecovery(Lease lease) {
        BackupHistory history = state(lease.job());
        long lastMs = history.getRecoveryVerifiedUptimeMs();
        long pauseMs = history.getRecoveryError().isEmpty() ? RECOVERY_VERIFICATION_MS : 1;
        if (lastMs > 0 && history.getUptimeMs() - lastMs < pauseMs) {
            return;
        }
        String tableId = lease.job().id();
        Optional<BackupStore> store =
                context.tables()
                        .cached(history.getTable())
                        .filter(table -> table.id().equals(tableId) && table.hasRecovery())
                        .map(table -> context.stores().get(table.archive()));
        List<String> problems = List.of();
        try {
            if (store.isPresent()) {
                problems =
                        ArchiveVerifier.verifyTable(store.get(), tableId, _ -> lease.check())
                                .problems();
            }
        } catch (UncheckedIOException e) {
            problems = unreadable(e, lease);
        }
        lease.checkpoint(
                history.toBuilder()
                        .setRecoveryVerifiedUptimeMs(history.getUptimeMs())
                        .setRecoveryError(shortened(problems.stream().findFirst().orElse("")))
                        .build());
    }

    private void deleteExpired(Lease lease) {
        BackupHistory before = state(lease.job());
        BackupHistory history =
                expire(
                        before,
                        expired(before).stream()
                                .filter(_ -> Retention.unconfirmed(before).isEmpty())
                                .filter(entry ->
                                        entry.getBackupId().isEmpty()
                                                || !isBeingRestored.test(entry.getBackupId()))
                                .toList());
        List<Entry> expired = Retention.inState(history, State.EXPIRED);
        if (expired.isEmpty()) {
            return;
        }
        lease.checkpoint(history);
        for (Entry entry : expired) {
            if (!entry.getBackupId().isEmpty()
                    && context.stores().containsKey(entry.getArchive())) {
                Backup backup =
                        Backup.newBuilder()
                                .setId(entry.getBackupId())
                                .setArchive(entry.getArchive())
                                .setScheduled(true)
                                .build();
                var _ = new OnDemandBackups(context).delete(backup, lease.caller());
            }
        }
        lease.checkpoint(without(history, expired::contains));
    }

    private static BackupHistory expire(BackupHistory history, List<Entry> entries) {
        BackupHistory.Builder next = history.toBuilder();
        entries.forEach(entry ->
                next.getEntriesBuilder(history.getEntriesList().indexOf(entry))
                        .setState(State.EXPIRED));
        return next.build();
    }

    private static BackupHistory without(BackupHistory history, Predicate<Entry> isRemoved) {
        return history.toBuilder()
                .clearEntries()
                .addAllEntries(
                        history.getEntriesList().stream().filter(isRemoved.negate()).toList())
                .build();
    }
}
