package io.kvasir.jobs.schedule;

import io.kvasir.proto.HealthReports;
import io.kvasir.proto.v1.HealthProblem;
import io.kvasir.proto.v1.HealthReport.Verdict;
import io.kvasir.proto.v1.ScheduleStatus;
import java.util.ArrayList;
import java.util.List;

/// The lines that a backup schedule adds to the cluster's health.
public final class ScheduleHealth {
    /// A backup has three names in the archive's listing, which fails above 500,000. The rest is
    /// left for tombstones and on-demand backups.
    static final long BACKUPS_MAX = 120_000;

    private static final int NAMED_MAX = 3;

    private ScheduleHealth() {}

    /// @param isStrict whether missed and damaged backups make the cluster degraded
    public static List<HealthProblem> of(ScheduleStatus status, boolean isStrict) {
        List<HealthProblem> found = new ArrayList<>();
        if (status.getMissed().getCount() > 0 || status.getBlocked()) {
            found.add(
                    warningUnless(
                            isStrict,
                            HealthReports.degraded(
                                    "backup-missed",
                                    (status.getBlocked()
                                                    ? "the backup schedule cannot start"
                                                    : "a scheduled backup is overdue for "
                                                            + named(status.getMissed()))
                                            + (status.getError().isEmpty()
                                                    ? ""
                                                    : ": " + status.getError()),
                                    "see `kvasir backup schedule` and repair the cause; the cluster keeps retrying")));
        }
        if (status.getDamaged().getCount() > 0) {
            found.add(
                    warningUnless(
                            isStrict,
                            HealthReports.degraded(
                                    "backup-damaged",
                                    "the archive failed verification for "
                                            + named(status.getDamaged())
                                            + ": "
                                            + status.getFindings(0),
                                    "see `kvasir backup schedule`, check the archive's storage, and remove damaged backups with `kvasir backup delete`")));
        }
        if (status.getKeptMax() > BACKUPS_MAX) {
            found.add(
                    warningUnless(
                            false,
                            HealthReports.degraded(
                                    "backups-too-many",
                                    "the schedule keeps up to %d backups, but an archive can list only about %d"
                                            .formatted(status.getKeptMax(), BACKUPS_MAX),
                                    "keep fewer with `kvasir backup schedule`")));
        }
        if (status.getTables() > 0) {
            found.add(
                    notice(
                            HealthReports.degraded(
                                    "backup-age",
                                    age(status),
                                    "`kvasir backup schedule` shows details")));
        }
        return found;
    }

    private static String age(ScheduleStatus status) {
        List<String> parts = new ArrayList<>();
        if (status.hasRestorableMs()) {
            parts.add(
                    "the newest restorable state is at most %s old (table %s)"
                            .formatted(
                                    span(status.getTimeMs() - status.getRestorableMs()),
                                    status.getOldestTable()));
        }
        if (status.getUnprotected().getCount() > 0) {
            parts.add("there is no scheduled backup yet of " + named(status.getUnprotected()));
        }
        return "backups: " + String.join("; ", parts);
    }

    /// Such as `25 s`, `3 min`, `14 h` or `2 days`, rounded up.
    private static String span(long ms) {
        long seconds = Math.ceilDiv(Math.max(0, ms), 1000);
        if (seconds < 120) {
            return seconds + " s";
        }
        if (seconds < 2 * 3600) {
            return Math.ceilDiv(seconds, 60) + " min";
        }
        return seconds < 2 * 86_400
                ? Math.ceilDiv(seconds, 3600) + " h"
                : Math.ceilDiv(seconds, 86_400) + " days";
    }

    private static String named(ScheduleStatus.Tables tables) {
        List<String> first = tables.getNamesList().stream().limit(NAMED_MAX).toList();
        int more = tables.getCount() - first.size();
        return HealthReports.named("table", first) + (more > 0 ? " and " + more + " more" : "");
    }

    private static HealthProblem warningUnless(boolean isStrict, HealthProblem problem) {
        return isStrict
                ? problem
                : notice(problem.toBuilder().setReason("warning: " + problem.getReason()).build());
    }

    private static HealthProblem notice(HealthProblem problem) {
        return problem.toBuilder().setVerdict(Verdict.HEALTHY).build();
    }
}
