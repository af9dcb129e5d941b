package io.kvasir.jobs.backup;

import io.kvasir.proto.HealthReports;
import io.kvasir.proto.v1.HealthProblem;
import io.kvasir.proto.v1.HealthReport.Verdict;
import io.kvasir.proto.v1.RecoveryStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// The health problems of a cluster that has gone back. It is degraded until the archive has the
/// new history. The event itself cannot be repaired, so it then remains as a warning for a while.
final class Reverts {
    private static final long REPORTED_MS = Duration.ofDays(7).toMillis();

    private Reverts() {}

    static Optional<HealthProblem> ofTables(List<RecoveryStatus> tables, long nowMs) {
        List<RecoveryStatus> reverted =
                tables.stream()
                        .filter(RecoveryStatus::hasHistoryFromMs)
                        .filter(table ->
                                RecoveryJob.awaitsBase(table)
                                        || nowMs - table.getHistoryFromMs() < REPORTED_MS)
                        .toList();
        if (reverted.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                problem(
                        HealthReports.degraded(
                                "table-reverted",
                                "%s went back to an earlier state before %s, and may have lost acknowledged writes"
                                        .formatted(
                                                HealthReports.named(
                                                        "table",
                                                        reverted.stream()
                                                                .map(RecoveryStatus::getTable)
                                                                .sorted()
                                                                .toList()),
                                                Instant.ofEpochMilli(
                                                        reverted.stream()
                                                                .mapToLong(
                                                                        RecoveryStatus
                                                                                ::getHistoryFromMs)
                                                                .max()
                                                                .orElseThrow())),
                                "`kvasir backup list` shows the times before the gap; restore the last of them into a new table to get the lost writes"),
                        reverted.stream().noneMatch(RecoveryJob::awaitsBase)));
    }

    /// @param beganAtMs the start of the control plane's history; 0 if it is the first
    static Optional<HealthProblem> ofControlPlane(long beganAtMs, boolean isArchived, long nowMs) {
        if (beganAtMs == 0 || (isArchived && nowMs - beganAtMs >= REPORTED_MS)) {
            return Optional.empty();
        }
        String step =
                isArchived
                        ? ""
                        : "if `config-pending` names servers whose copy is newer than the control plane's, stop each, delete the file that it names, and start it again; ";
        return Optional.of(
                problem(
                        HealthReports.degraded(
                                "control-plane-reverted",
                                "the control plane went back to an earlier state before %s, so later changes of tables, users and settings are undone"
                                        .formatted(Instant.ofEpochMilli(beganAtMs)),
                                step
                                        + "check the users, because removed keys may be valid again; `kvasir backup list` shows the lost tables as deleted"),
                        isArchived));
    }

    private static HealthProblem problem(HealthProblem degraded, boolean isArchived) {
        return isArchived
                ? degraded.toBuilder()
                        .setVerdict(Verdict.HEALTHY)
                        .setReason("warning: " + degraded.getReason())
                        .build()
                : degraded.toBuilder()
                        .setReason(degraded.getReason() + "; its new state is not archived yet")
                        .build();
    }
}
