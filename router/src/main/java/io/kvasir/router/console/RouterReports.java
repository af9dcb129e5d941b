package io.kvasir.router.console;

import io.kvasir.jobs.Job;
import io.kvasir.jobs.bulk.BulkJobs;
import io.kvasir.jobs.transfer.TransferRecords;
import io.kvasir.jobs.transfer.Transfers;
import io.kvasir.model.cluster.Level;
import io.kvasir.proto.internal.v1.JobReport;
import io.kvasir.proto.internal.v1.RouterReport;
import io.kvasir.proto.internal.v1.Traffic;
import io.kvasir.proto.v1.HealthProblem;
import io.kvasir.router.metrics.RouterMetrics;
import io.kvasir.runtime.diagnostics.InspectionService;
import io.kvasir.runtime.diagnostics.SlowRequests;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.distribution.CountAtBucket;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/// A source of reports with the growth of the router's metrics since the previous report. It adds
/// no work to requests. Not thread-safe.
public final class RouterReports implements Supplier<RouterReport> {
    /// Excludes administration, and stream reads that wait on purpose.
    private static final Pattern ITEM_OPERATION =
            Pattern.compile(".*Item|Query|Scan|SearchVectors|Transact.*|.*Execute.*");

    private static final int JOBS_MAX = 50;

    private final MeterRegistry registry;
    private final RouterReport identity;
    private final InspectionService own;
    private final Supplier<List<Job>> jobs;
    private final Supplier<List<HealthProblem>> problems;
    private final SlowRequests slow;
    private IdentityHashMap<Meter, Reading> previous = new IdentityHashMap<>();
    private long previousNanos = System.nanoTime();

    /// @param buckets not cumulative, by upper bound in microseconds
    private record Reading(long count, Map<Long, Long> buckets) {
        static final Reading NONE = new Reading(0, Map.of());
    }

    public RouterReports(
            MeterRegistry registry,
            InspectionService own,
            Supplier<List<Job>> jobs,
            Supplier<List<HealthProblem>> problems,
            SlowRequests slow) {
        this.slow = slow;
        this.own = own;
        this.problems = problems;
        this.registry = registry;
        this.identity =
                RouterReport.newBuilder()
                        .setServer(own.server())
                        .setBuildLevel(Level.OF_BUILD.value())
                        .build();
        this.jobs = jobs;
    }

    @Override
    public RouterReport get() {
        Map<String, Traffic.Builder> traffic = new HashMap<>();
        IdentityHashMap<Meter, Reading> current = new IdentityHashMap<>();
        registry.forEachMeter(meter -> {
            List<String> series = series(meter.getId());
            if (!series.isEmpty()) {
                Reading before = previous.getOrDefault(meter, Reading.NONE);
                Reading now = read(meter, before);
                current.put(meter, now);
                if (now.count > before.count) {
                    for (String subject : subjects(meter.getId())) {
                        add(
                                traffic.computeIfAbsent(subject, _ -> Traffic.newBuilder()),
                                series,
                                before,
                                now);
                    }
                }
            }
        });
        long nowNanos = System.nanoTime();
        RouterReport.Builder report =
                identity.toBuilder()
                        .setSelfCheck(own.selfCheck())
                        .addAllProblems(problems.get())
                        .addAllSlowRequests(slow.recent())
                        .setPeriodMs(TimeUnit.NANOSECONDS.toMillis(nowNanos - previousNanos));
        previous = current;
        previousNanos = nowNanos;
        traffic.forEach((table, counts) -> report.putTraffic(table, counts.build()));
        jobs.get().stream()
                .flatMap(job -> report(job).stream())
                .limit(JOBS_MAX)
                .forEach(report::addJobs);
        return report.build();
    }

    /// Empty unless the job is a bulk operation, an export or an import.
    private static Optional<JobReport> report(Job job) {
        return BulkJobs.tableOf(job)
                .or(() -> Transfers.tableOf(job))
                .map(table -> {
                    JobReport.Builder shown =
                            JobReport.newBuilder()
                                    .setKind(job.kind())
                                    .setId(TransferRecords.publicId(job))
                                    .setTable(table)
                                    .setFraction(
                                            job.total() == 0
                                                    ? 0
                                                    : (double) job.done() / job.total());
                    job.timeLeft().ifPresent(left -> shown.setEtaMs(left.toMillis()));
                    return shown.build();
                });
    }

    /// Returns what a meter is reported under: its table if it has one, and otherwise both the
    /// whole router (the empty string) and its operation (`:` and the name).
    private static List<String> subjects(Meter.Id id) {
        String table = tag(id, "table");
        return table.isEmpty() ? List.of("", ":" + tag(id, "operation")) : List.of(table);
    }

    private static List<String> series(Meter.Id id) {
        return switch (id.getName()) {
            case "kvasir.table.requests" -> List.of(tag(id, "kind") + "s");
            case "kvasir.table.requests.throttled" -> List.of("throttled");
            case "kvasir.table.requests.cached" -> List.of("cached");
            case "kvasir.requests" ->
                    ITEM_OPERATION.matcher(tag(id, "operation")).matches()
                            ? ofOutcome(tag(id, "outcome"))
                            : List.of();
            default -> List.of();
        };
    }

    private static List<String> ofOutcome(String outcome) {
        return switch (outcome) {
            case RouterMetrics.DONE -> List.of("requests");
            case "THROTTLED",
                    "ThrottlingException",
                    "ProvisionedThroughputExceededException",
                    "RequestLimitExceeded" ->
                    List.of("requests", "throttled");
            case "INTERNAL",
                    "UNAVAILABLE",
                    "OUTCOME_UNKNOWN",
                    "DEADLINE_EXCEEDED",
                    "REJECTED",
                    "NOT_LEADER",
                    "NOT_CAUGHT_UP",
                    "WRONG_PARTITION",
                    "InternalServerError",
                    "ServiceUnavailable" ->
                    List.of("requests", "failed");
            default -> List.of("requests", "rejected");
        };
    }

    private static void add(Traffic.Builder sum, List<String> series, Reading before, Reading now) {
        series.forEach(name ->
                sum.putCounts(name, sum.getCountsOrDefault(name, 0) + now.count - before.count));
        // Throttles are fast, and would make the latency under overload look better.
        if (!series.contains("throttled")) {
            now.buckets.forEach((bound, count) ->
                    sum.putLatency(
                            bound,
                            sum.getLatencyOrDefault(bound, 0)
                                    + Math.max(0, count - before.buckets.getOrDefault(bound, 0L))));
        }
    }

    private static Reading read(Meter meter, Reading before) {
        if (!(meter instanceof Timer timer)) {
            return new Reading((long) ((Counter) meter).count(), Map.of());
        }
        if (timer.count() == before.count) {
            return before;
        }
        // Read the count before the buckets. Otherwise a request that ends in between would be in
        // no bucket, and would count as slower than the last bound.
        long count = timer.count();
        Map<Long, Long> buckets = new HashMap<>();
        long below = 0;
        long bound = 0;
        for (CountAtBucket bucket : timer.takeSnapshot().histogramCounts()) {
            if (Double.isFinite(bucket.bucket())) {
                bound = (long) bucket.bucket(TimeUnit.MICROSECONDS);
                buckets.merge(bound, (long) bucket.count() - below, Long::sum);
                below = (long) bucket.count();
            }
        }
        buckets.put(bound + 1, Math.max(0, count - below));
        return new Reading(count, buckets);
    }

    private static String tag(Meter.Id id, String name) {
        return Objects.requireNonNullElse(id.getTag(name), "");
    }
}
