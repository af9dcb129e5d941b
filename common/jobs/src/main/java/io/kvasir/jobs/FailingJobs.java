package io.kvasir.jobs;

import com.google.common.base.Ascii;
import io.kvasir.proto.HealthReports;
import io.kvasir.proto.v1.HealthProblem;
import io.kvasir.proto.v1.HealthReport.Verdict;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// The health problem of jobs that keep failing. Many jobs are retried without end, and have no
/// client that waits for them and would see the error.
public final class FailingJobs {
    /// With the backoff of [Lease], so many attempts take at least 15 s, which outlasts an election
    /// or the restart of a server.
    static final int ATTEMPTS_MIN = 6;

    private static final int ERROR_CHARS_MAX = 500;

    private FailingJobs() {}

    /// @param vitalKinds the kinds that make the cluster degraded; the others cause a warning
    public static Optional<HealthProblem> problem(Collection<Job> jobs, Set<String> vitalKinds) {
        List<Job> failing =
                jobs.stream()
                        .filter(job -> job.stored().getFailedAttempts() >= ATTEMPTS_MIN)
                        .sorted(
                                Comparator.comparing((Job job) -> !vitalKinds.contains(job.kind()))
                                        .thenComparing(Job::created)
                                        .thenComparing(Job::id))
                        .toList();
        if (failing.isEmpty()) {
            return Optional.empty();
        }
        Job first = failing.getFirst();
        HealthProblem problem =
                HealthReports.degraded(
                        "job-failing",
                        "job %s%s failing: %s"
                                .formatted(
                                        first,
                                        failing.size() == 1
                                                ? " keeps"
                                                : " and " + (failing.size() - 1) + " more keep",
                                        Ascii.truncate(first.error(), ERROR_CHARS_MAX, "...")),
                        "repair the cause; the routers retry about every 30 s, and log each failure");
        return Optional.of(
                vitalKinds.contains(first.kind())
                        ? problem
                        : problem.toBuilder()
                                .setVerdict(Verdict.HEALTHY)
                                .setReason("warning: " + problem.getReason())
                                .build());
    }
}
