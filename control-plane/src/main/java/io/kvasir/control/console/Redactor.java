package io.kvasir.control.console;

import com.google.protobuf.Message;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.internal.v1.JobReport;
import io.kvasir.proto.internal.v1.RouterReport;
import io.kvasir.proto.v1.HealthProblem;
import io.kvasir.proto.v1.HealthReport;
import io.kvasir.proto.v1.ListBackupsResponse;
import io.kvasir.proto.v1.ListBulkOperationsResponse;
import io.kvasir.proto.v1.ListRecoverableTablesResponse;
import io.kvasir.proto.v1.LoadReport;
import io.kvasir.proto.v1.ScheduleStatus;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/// A remover of hidden tables from the messages that the console passes on.
record Redactor(TableFilter filter) {
    static final String NEEDS_ALL_TABLES = "this needs kvasir:ViewConsole on all tables";

    /// The health codes whose texts describe only servers. Any other text may name a table, also a
    /// deleted one or in the error of an archive, so it is replaced as a whole.
    private static final Set<String> OF_SERVERS =
            Set.of(
                    "machine-down",
                    "too-few-control-planes",
                    "one-copy",
                    "disk-reverted",
                    "under-replicated",
                    "leader-unreported",
                    "node-down",
                    "node-unreachable",
                    "node-slow",
                    "node-maintenance",
                    "disk-full",
                    "starting",
                    "control-plane-unavailable",
                    "control-plane-down",
                    "no-partitions",
                    "not-a-voter",
                    "peers-differ",
                    "router-down",
                    "level-held",
                    "certificate-expired",
                    "certificate-expiring",
                    "region-down",
                    "outside-regions",
                    "shared-region");

    /// Keeps the verdict, so that the console agrees with `kvasir cluster health`.
    HealthReport health(HealthReport report) {
        if (!filter.isRestricted()) {
            return report;
        }
        List<HealthProblem> all = report.getProblemsList();
        HealthReport.Builder shown =
                report.toBuilder().clearProblems().addAllProblems(problems(all));
        if (report.hasSummary()) {
            shown.getSummaryBuilder()
                    .clearProblems()
                    .addAllProblems(
                            problems(report.getSummary().getProblemsList()).stream()
                                    .map(each -> withoutQuotes(each, all))
                                    .toList());
        }
        return shown.build();
    }

    /// The summary of a machine quotes the problems that it causes.
    private HealthProblem withoutQuotes(HealthProblem summary, List<HealthProblem> problems) {
        String reason = summary.getReason();
        for (HealthProblem each : problems) {
            if (!OF_SERVERS.contains(each.getCode())) {
                reason = reason.replace(each.getReason(), reason(each));
            }
        }
        return summary.toBuilder().setReason(reason).build();
    }

    private List<HealthProblem> problems(List<HealthProblem> problems) {
        return problems.stream().flatMap(each -> problem(each).stream()).toList();
    }

    /// A notice whose text is hidden is left out.
    private Optional<HealthProblem> problem(HealthProblem problem) {
        if (!filter.isRestricted() || OF_SERVERS.contains(problem.getCode())) {
            return Optional.of(problem);
        }
        if (problem.getVerdict() == HealthReport.Verdict.HEALTHY) {
            return Optional.empty();
        }
        return Optional.of(
                problem.toBuilder()
                        .setReason(reason(problem))
                        .setNextStep(
                                "have an administrator run `kvasir cluster health`; the details can name tables that you may not view")
                        .build());
    }

    private static String reason(HealthProblem problem) {
        return "the cluster reports `" + problem.getCode() + "`";
    }

    /// @param isListed a further condition for jobs
    RouterReport router(RouterReport report, Predicate<JobReport> isListed) {
        return report.toBuilder()
                .clearProblems()
                .addAllProblems(problems(report.getProblemsList()))
                .clearSlowRequests()
                .addAllSlowRequests(shown(report.getSlowRequestsList(), each -> each.getTable()))
                .clearJobs()
                .addAllJobs(
                        shown(report.getJobsList(), JobReport::getTable).stream()
                                .filter(isListed)
                                .toList())
                .build();
    }

    /// Filters a listing. Its own permission, such as `ListBackups`, covers all tables.
    ///
    /// @throws RequestFailedException if the response sums up all tables
    Message response(Message response) {
        if (!filter.isRestricted()) {
            return response;
        }
        return switch (response) {
            case ListBackupsResponse list ->
                    list.toBuilder()
                            .clearBackups()
                            .addAllBackups(
                                    shown(list.getBackupsList(), each -> each.getTable().getName()))
                            .build();
            case ListRecoverableTablesResponse list ->
                    ListRecoverableTablesResponse.newBuilder()
                            .addAllTables(shown(list.getTablesList(), each -> each.getTable()))
                            .addAllTablesWithoutRecovery(
                                    shown(list.getTablesWithoutRecoveryList(), name -> name))
                            .build();
            case ListBulkOperationsResponse list ->
                    list.toBuilder()
                            .clearOperations()
                            .addAllOperations(
                                    shown(list.getOperationsList(), each -> each.getTable()))
                            .build();
            case LoadReport load when load.getTable().isEmpty() || !filter.shows(load.getTable()) ->
                    throw new RequestFailedException(ErrorCode.PERMISSION_DENIED, NEEDS_ALL_TABLES);
            case ScheduleStatus _ ->
                    throw new RequestFailedException(ErrorCode.PERMISSION_DENIED, NEEDS_ALL_TABLES);
            default -> response;
        };
    }

    <T> List<T> shown(List<T> all, Function<T, String> table) {
        return all.stream().filter(each -> filter.shows(table.apply(each))).toList();
    }
}
