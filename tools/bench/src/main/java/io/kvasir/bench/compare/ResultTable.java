package io.kvasir.bench.compare;

import io.kvasir.bench.load.Window;
import io.kvasir.bench.workload.Workload;
import io.kvasir.model.Plural;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// The results of one run and the ratios between them.
///
/// @param baseline the name of the target that the others are compared with, if it was measured
record ResultTable(List<Result> results, String baseline) {
    static final String DEFAULT_BASELINE = "etcd";
    private static final String ROW =
            "| %-20s | %-28s | %10s | %7s | %7s | %8s | %7s | %7s | %7s | %4s | %6s |";

    /// Returns a window's operations per server CPU-second as a multiple of the warm baseline's.
    Optional<Double> baselineRatio(Result result, Window window) {
        return counterpart(result, baseline, result.workload())
                .map(Window::operationsPerServerCpuSecond)
                .filter(rate -> rate > 0)
                .map(rate -> window.operationsPerServerCpuSecond() / rate);
    }

    /// Returns the throughput of contended transfers as a fraction of that of uncontended ones.
    Optional<Double> uncontendedRatio(Result result) {
        return counterpart(result, result.target(), Workload.TRANSFER_UNCONTENDED)
                .map(Window::operationsPerSecond)
                .filter(rate -> rate > 0 && result.workload() == Workload.TRANSFER)
                .map(rate -> result.total().operationsPerSecond() / rate);
    }

    private Optional<Window> counterpart(Result result, String target, Workload workload) {
        return results.stream()
                .filter(each -> each.target().equals(target) && each.workload() == workload)
                .filter(each -> each.concurrency() == result.concurrency())
                .filter(each ->
                        each.partitions() == result.partitions()
                                || each.partitions() == 0
                                || result.partitions() == 0)
                .findFirst()
                .map(Result::total);
    }

    /// Formats a Markdown table, grouped by workload.
    List<String> lines() {
        List<String> targets = results.stream().map(Result::target).toList();
        Comparator<Result> order =
                Comparator.comparing(Result::workload)
                        .thenComparingInt(Result::concurrency)
                        .thenComparingInt(each -> targets.indexOf(each.target()));
        String header =
                ROW.formatted(
                        "workload",
                        "target",
                        "partitions",
                        "callers",
                        "op/s",
                        "op/CPU-s",
                        "x " + baseline,
                        "p50 ms",
                        "p99 ms",
                        "JIT",
                        "errors");
        List<String> lines = new ArrayList<>(List.of(header, header.replaceAll("[^|]", "-")));
        for (Result result : results.stream().sorted(order).toList()) {
            result.firstMinute()
                    .ifPresent(
                            first -> lines.add(row(result, ", " + first.label(), first.window())));
            lines.add(
                    row(result, result.warmUp().isSteady() ? "" : ", not steady", result.total()));
        }
        for (Result result : results) {
            uncontendedRatio(result).ifPresent(ratio -> lines.add(contention(result, ratio)));
        }
        return lines;
    }

    private String row(Result result, String state, Window window) {
        return ROW.formatted(
                result.workload().word(),
                result.target() + state,
                result.partitions() == 0 ? "" : result.partitions(),
                result.concurrency(),
                Math.round(window.operationsPerSecond()),
                Math.round(window.operationsPerServerCpuSecond()),
                baselineRatio(result, window).map(ResultTable::decimal).orElse(""),
                decimal(window.percentileMillis(Report.P50)),
                decimal(window.percentileMillis(Report.P99)),
                Math.round(window.compilerPercent()) + "%",
                window.errors());
    }

    private static String contention(Result result, double ratio) {
        return String.format(
                Locale.ROOT,
                "%n%s, %s: transfer reaches %.0f%% of the uncontended rate, %.2f%% cancelled",
                result.series(),
                Plural.of(result.concurrency(), "caller"),
                100 * ratio,
                result.total().cancelledPercent());
    }

    private static String decimal(double value) {
        return String.format(Locale.ROOT, "%.2f", value);
    }
}
