package io.kvasir.jobs.schedule;

import io.kvasir.proto.internal.v1.BackupHistory;
import io.kvasir.proto.internal.v1.BackupHistory.Entry;
import io.kvasir.proto.internal.v1.ScheduleRun;
import io.kvasir.proto.internal.v1.ScheduleRun.Phase;
import io.kvasir.proto.internal.v1.ScheduleState;
import java.time.Duration;
import java.util.Optional;

/// The rules for when scheduled backups start.
///
/// The cluster time says which day it is, but it can jump. So the schedule has a second clock, its
/// *uptime*. The schedule's job runs every few minutes, and adds the time since its last run to the
/// uptime, unless that step is negative or too long. Neither a jump nor an outage therefore counts.
///
/// A run is due when a new slot has begun since the last run started. Slots that were missed are
/// not made up for, so an outage or a jump forward causes one run. After a jump back, no new slot
/// may begin for years. A run is therefore also due after a little more than one period of uptime.
///
/// Example, with `daily=7`: the clocks jump from 3 March, 15:00 to the next year, and a run starts.
/// An hour later they are corrected. The next run starts 26 hours after that one, at 17:24 on 4
/// March, and the one after it at midnight as usual.
public final class Timetable {
    private static final long TICK_MS_MIN = 1000;
    private static final long TICK_MS_MAX = Duration.ofMinutes(10).toMillis();

    /// Covers a slow start of a batch, or the takeover of the job by another router.
    private static final long TICK_DELAY_MS_MAX = Duration.ofSeconds(90).toMillis();

    private static final long RETRY_MS_MIN = Duration.ofSeconds(10).toMillis();
    private static final long RETRY_MS_MAX = Duration.ofHours(1).toMillis();
    private static final int RETRY_DOUBLINGS_MAX = 10;

    /// If so many backups of one run are unreadable, another would probably be too.
    private static final int DAMAGED_PER_RUN_MAX = 2;

    private Timetable() {}

    /// Advances the uptime, which always grows, and notes a changed schedule.
    ///
    /// @param schedule empty if it is off
    public static ScheduleState tick(ScheduleState state, Optional<Schedule> schedule, long nowMs) {
        long stepMs = nowMs - state.getTickMs();
        long stepMsMax = 2 * schedule.map(Timetable::tickMs).orElse(0L) + TICK_DELAY_MS_MAX;
        ScheduleState.Builder next =
                state.toBuilder()
                        .setTickMs(nowMs)
                        .setUptimeMs(
                                state.getUptimeMs()
                                        + (stepMs > 0 && stepMs <= stepMsMax ? stepMs : 1))
                        .setSinceMs(Math.min(state.getSinceMs(), nowMs));
        String text = schedule.map(Schedule::toString).orElse("");
        return text.equals(state.getSchedule())
                ? next.build()
                : next.setSchedule(text).setSinceMs(nowMs).clearRun().build();
    }

    private static long tickMs(Schedule schedule) {
        return Math.clamp(schedule.periodMs() / 24, TICK_MS_MIN, TICK_MS_MAX);
    }

    /// Returns the run with the pass that should continue or begin now, if any.
    public static Optional<ScheduleRun> activeRun(Schedule schedule, ScheduleState state) {
        ScheduleRun run = state.getRun();
        if (state.hasRun() && run.getPhase() != Phase.WAITING) {
            return Optional.of(run);
        }
        if (untilRunMs(schedule, state) <= 0) {
            return Optional.of(
                    ScheduleRun.newBuilder()
                            .setStartedMs(state.getTickMs())
                            .setStartedUptimeMs(state.getUptimeMs())
                            .build());
        }
        return untilRetryMs(state) > 0
                ? Optional.empty()
                : Optional.of(
                        run.toBuilder()
                                .setRetries(run.getRetries() + 1)
                                .setPhase(Phase.LIVE_TABLES)
                                .clearAfter()
                                .clearFailed()
                                .build());
    }

    /// The time until the next tick, if no run is active.
    public static Duration pause(Schedule schedule, ScheduleState state) {
        return Duration.ofMillis(
                Math.clamp(
                        Math.min(untilRunMs(schedule, state), untilRetryMs(state)),
                        0,
                        tickMs(schedule)));
    }

    /// The time from the last tick until a new run is due.
    static long untilRunMs(Schedule schedule, ScheduleState state) {
        ScheduleRun run = state.getRun();
        return !state.hasRun()
                ? 0
                : Math.min(
                        schedule.nextMs(run.getStartedMs()) - state.getTickMs(),
                        run.getStartedUptimeMs() + intervalMsMax(schedule) - state.getUptimeMs());
    }

    /// The uptime after which a run is due, whatever the cluster time is. It exceeds a long month.
    static long intervalMsMax(Schedule schedule) {
        return schedule.periodMs() * 11 / 10;
    }

    private static long untilRetryMs(ScheduleState state) {
        ScheduleRun run = state.getRun();
        long pauseMs =
                Math.min(
                        RETRY_MS_MAX,
                        RETRY_MS_MIN << Math.min(run.getRetries(), RETRY_DOUBLINGS_MAX));
        return run.getFailed()
                ? run.getEndedUptimeMs() + pauseMs - state.getUptimeMs()
                : Long.MAX_VALUE;
    }

    /// Whether the state's run should still back this table up. It need not if an earlier run did
    /// so in the present slot, because that run was late or the schedule has changed.
    public static boolean needsBackup(
            Schedule schedule, ScheduleState state, BackupHistory history) {
        int damaged = 0;
        for (Entry entry : history.getEntriesList().reversed()) {
            boolean isOfRun = entry.getStartedUptimeMs() >= state.getRun().getStartedUptimeMs();
            if (Retention.counts(entry)) {
                return !isOfRun
                        && (schedule.nextMs(entry.getStartedMs())
                                        != schedule.nextMs(state.getTickMs())
                                || state.getUptimeMs() - entry.getStartedUptimeMs()
                                        >= schedule.periodMs());
            }
            if (isOfRun
                    && entry.getState() == Entry.State.DAMAGED
                    && ++damaged == DAMAGED_PER_RUN_MAX) {
                return false;
            }
        }
        return true;
    }
}
