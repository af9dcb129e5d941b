package io.kvasir.jobs.schedule;

import io.kvasir.proto.internal.v1.BackupHistory;
import io.kvasir.proto.internal.v1.BackupHistory.Entry;
import io.kvasir.proto.internal.v1.ScheduleRun;
import io.kvasir.proto.internal.v1.ScheduleState;
import io.kvasir.proto.v1.ScheduleStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// The status of a schedule at one time, as derived from its jobs' states.
///
/// @param histories by table id, in a stable order
public record ScheduleReport(
        Schedule schedule, ScheduleState state, Map<String, BackupHistory> histories, long nowMs) {
    private static final int NAMES_MAX = 20;
    private static final long GRACE_MS_MIN = Duration.ofMinutes(2).toMillis();
    private static final long GRACE_MS_MAX = Duration.ofHours(6).toMillis();

    /// A table that has failed so many retries is reported without waiting for the grace period.
    private static final int QUIET_RETRIES_MAX = 3;

    /// A table that serves requests.
    ///
    /// @param recoveryMs the latest time of its point-in-time recovery; 0 if it has none
    public record Subject(String id, String name, long createdMs, long recoveryMs) {}

    public ScheduleStatus.Builder status(List<Subject> tables) {
        ScheduleRun run = state.getRun();
        ScheduleStatus.Builder status =
                ScheduleStatus.newBuilder()
                        .setSchedule(schedule.toString())
                        .setTimeMs(nowMs)
                        .setLastRunMs(run.getStartedMs())
                        .setRunning(!state.hasRun() || run.getPhase() != ScheduleRun.Phase.WAITING)
                        .setError(run.getError())
                        .setTables(tables.size())
                        .setKeptMax((long) tables.size() * schedule.kept());
        if (!status.getRunning()) {
            status.setNextRunMs(state.getTickMs() + Timetable.untilRunMs(schedule, state));
        }
        tables.forEach(table -> addLive(status, table));
        histories.values().forEach(history -> addHistory(status, history));
        return status;
    }

    private void addLive(ScheduleStatus.Builder status, Subject table) {
        BackupHistory history =
                histories.getOrDefault(table.id(), BackupHistory.getDefaultInstance());
        Optional<Entry> newest = Retention.newestGood(history);
        long restorableMs = Math.max(table.recoveryMs(), newest.map(Entry::getTimeMs).orElse(0L));
        if (restorableMs == 0) {
            add(status.getUnprotectedBuilder(), table.name());
        } else if (!status.hasRestorableMs() || restorableMs < status.getRestorableMs()) {
            status.setRestorableMs(restorableMs).setOldestTable(table.name());
        }
        status.setAtRiskMs(
                Math.max(
                        status.getAtRiskMs(),
                        nowMs - (restorableMs == 0 ? table.createdMs() : restorableMs)));
        if (isMissed(table, history, newest)) {
            add(status.getMissedBuilder(), table.name());
        }
    }

    private boolean isMissed(Subject table, BackupHistory history, Optional<Entry> newest) {
        if (!state.getSchedule().equals(schedule.toString())) {
            return false;
        }
        ScheduleRun run = state.getRun();
        if (!run.getError().isEmpty()
                && run.getRetries() >= QUIET_RETRIES_MAX
                && table.createdMs() <= run.getStartedMs()
                && Timetable.needsBackup(schedule, state, history)) {
            return true;
        }
        long graceMs = Math.clamp(schedule.periodMs() / 2, GRACE_MS_MIN, GRACE_MS_MAX);
        if (nowMs - state.getSinceMs() <= graceMs) {
            return false;
        }
        if (newest.isEmpty()) {
            return table.createdMs() <= state.getSinceMs()
                    || nowMs > schedule.nextMs(table.createdMs()) + graceMs;
        }
        return nowMs > schedule.nextMs(newest.get().getStartedMs()) + graceMs
                || state.getUptimeMs() - newest.get().getStartedUptimeMs()
                        > Timetable.intervalMsMax(schedule) + graceMs;
    }

    private static void addHistory(ScheduleStatus.Builder status, BackupHistory history) {
        status.setBackups(
                status.getBackups() + Retention.inState(history, Entry.State.GOOD).size());
        Stream.of(
                        Retention.inState(history, Entry.State.DAMAGED).reversed().stream()
                                .map(each ->
                                        "backup " + each.getBackupId() + ": " + each.getError()),
                        Stream.of(history.getLostBackupId())
                                .filter(id -> !id.isEmpty())
                                .map(id -> "backup " + id + " is no longer in the archive"),
                        Stream.of(history.getRecoveryError())
                                .filter(error -> !error.isEmpty())
                                .map(error -> "point-in-time recovery: " + error))
                .flatMap(findings -> findings)
                .findFirst()
                .ifPresent(finding -> {
                    add(status.getDamagedBuilder(), history.getTable());
                    if (status.getFindingsCount() < NAMES_MAX) {
                        status.addFindings(finding);
                    }
                });
    }

    private static void add(ScheduleStatus.Tables.Builder tables, String name) {
        tables.setCount(tables.getCount() + 1);
        if (tables.getNamesCount() < NAMES_MAX) {
            tables.addNames(name);
        }
    }
}
