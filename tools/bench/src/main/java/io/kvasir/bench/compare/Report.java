package io.kvasir.bench.compare;

import io.kvasir.bench.compare.Result.FirstMinute;
import io.kvasir.bench.load.WarmUp;
import io.kvasir.bench.load.Window;
import io.kvasir.bench.workload.Workload;
import io.kvasir.runtime.json.Json;
import io.kvasir.runtime.json.JsonObject;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// A formatter of results: JSON for programs and text lines for people.
final class Report {
    static final double P50 = 50;
    static final double P99 = 99;
    private static final double P999 = 99.9;
    private static final int WINDOWS_SHOWN_AS_ONE = 10;
    private static final double HUNDRED = 100;
    private static final double MICROS_PER_SECOND = 1e6;
    private static final double NANOS_PER_SECOND = 1e9;

    private Report() {}

    static Json json(ResultTable table) {
        return Json.object()
                .put("results", Json.array(table.results(), result -> json(table, result)));
    }

    private static Json json(ResultTable table, Result result) {
        Optional<Double> baseline = table.baselineRatio(result, result.total());
        return json(result)
                .putIf(result.partitions() > 0, "partitions", result.partitions())
                .putIfPresent("baseline_ratio", baseline.map(Report::rounded))
                .putIfPresent(
                        "uncontended_ratio", table.uncontendedRatio(result).map(Report::rounded))
                .putIfPresent(
                        "first_minute",
                        result.firstMinute().map(first -> json(table, result, first)));
    }

    private static Json json(ResultTable table, Result result, FirstMinute first) {
        Optional<Double> baseline = table.baselineRatio(result, first.window());
        return Json.object()
                .put("cold_start", first.isColdStart())
                .putAll(figures(first.window()))
                .putIfPresent("baseline_ratio", baseline.map(Report::rounded));
    }

    static JsonObject json(Result result) {
        WarmUp.Result warmUp = result.warmUp();
        return Json.object()
                .put("target", result.target())
                .put("workload", result.workload().word())
                .put("concurrency", result.concurrency())
                .putAll(figures(result.total()))
                .putUnlessEmpty("eventual_reads_by_machine", result.eventualReads().countsIfAny())
                .putUnlessEmpty("last_error", result.lastError())
                .put("warm_up_steady", warmUp.isSteady())
                .put("warm_up_ops_per_s", Json.array(warmUp.perSecond(), Report::rounded))
                .put(
                        "warm_up_ops_per_server_cpu_s",
                        Json.array(warmUp.perServerCpuSecond(), Report::rounded))
                .put("rounds", Json.array(result.rounds(), Report::rates));
    }

    private static JsonObject figures(Window total) {
        return rates(total)
                .put("p50_ms", total.percentileMillis(P50))
                .put("p99_ms", total.percentileMillis(P99))
                .put("p999_ms", total.percentileMillis(P999))
                .put("max_ms", total.percentileMillis(HUNDRED))
                .put("errors", total.errors())
                .put("cancelled_percent", rounded(total.cancelledPercent()))
                .put("operations", total.operations())
                .put("measured_s", rounded(total.time().toNanos() / NANOS_PER_SECOND))
                .put("server_cpu_s", rounded(total.serverCpu().toNanos() / NANOS_PER_SECOND))
                .put("server_cpu_us_per_op", rounded(cpuMicros(total)))
                .put("jit_cpu_percent", rounded(total.compilerPercent()));
    }

    private static JsonObject rates(Window window) {
        return Json.object()
                .put("ops_per_s", rounded(window.operationsPerSecond()))
                .put("ops_per_server_cpu_s", rounded(window.operationsPerServerCpuSecond()));
    }

    /// Formats all rounds and the preceding warm-up.
    static String line(Result result) {
        return round(result) + warmUp(result.warmUp());
    }

    static String line(String target, Workload workload, FirstMinute first) {
        return "%-15s %-15s %s %s"
                .formatted(
                        target,
                        workload.word(),
                        first.label(),
                        figures(workload.isTransfer(), first.window()));
    }

    static String warmingUp(String target, int seconds, Window latest) {
        return "%-15s warm-up, second %-12s %s".formatted(target, seconds, figures(false, latest));
    }

    static String round(Result result) {
        String shares = result.eventualReads().shares();
        return String.format(
                Locale.ROOT,
                "%-15s %-15s %4d callers %s%s",
                result.target(),
                result.workload().word(),
                result.concurrency(),
                figures(result.workload().isTransfer(), result.total()),
                shares.isEmpty() ? "" : "  eventual reads by machine " + shares);
    }

    private static String figures(boolean showsCancelled, Window total) {
        return String.format(
                Locale.ROOT,
                "%8.0f op/s %8.0f op/server-CPU-s %7.1f us/op"
                        + "  p50 %7.2f ms  p99 %7.2f ms  errors %d%s%s",
                total.operationsPerSecond(),
                total.operationsPerServerCpuSecond(),
                cpuMicros(total),
                total.percentileMillis(P50),
                total.percentileMillis(P99),
                total.errors(),
                showsCancelled || total.cancelled() > 0
                        ? String.format(Locale.ROOT, "  cancelled %.2f%%", total.cancelledPercent())
                        : "",
                total.serverCpu().isZero()
                        ? ""
                        : "  JIT " + Math.round(total.compilerPercent()) + "%");
    }

    private static String warmUp(WarmUp.Result warmUp) {
        StringBuilder text =
                new StringBuilder(
                        warmUp.isSteady()
                                ? "  warm-up, op/server-CPU-s per 10 s interval:"
                                : "  warm-up (not steady), op/server-CPU-s per 10 s interval:");
        List<Double> windows = warmUp.perServerCpuSecond();
        for (int i = 0; i < windows.size(); i += WINDOWS_SHOWN_AS_ONE) {
            double mean =
                    windows.subList(i, Math.min(i + WINDOWS_SHOWN_AS_ONE, windows.size())).stream()
                            .mapToDouble(each -> each)
                            .average()
                            .orElseThrow();
            text.append(String.format(Locale.ROOT, " %.0f", mean));
        }
        return text.toString();
    }

    static double cpuMicros(Window window) {
        double perSecond = window.operationsPerServerCpuSecond();
        return perSecond == 0 ? 0 : MICROS_PER_SECOND / perSecond;
    }

    private static double rounded(double value) {
        return Math.round(value * HUNDRED) / HUNDRED;
    }
}
