package io.kvasir.bench.compare;

import com.fasterxml.jackson.core.JsonGenerator;
import io.kvasir.bench.compare.Result.FirstMinute;
import io.kvasir.bench.load.WarmUp;
import io.kvasir.bench.load.Window;
import io.kvasir.bench.workload.Workload;
import java.io.IOException;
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

    static void write(JsonGenerator json, ResultTable table) throws IOException {
        json.writeStartObject();
        json.writeArrayFieldStart("results");
        for (Result result : table.results()) {
            write(json, table, result);
        }
        json.writeEndArray();
        json.writeEndObject();
    }

    private static void write(JsonGenerator json, ResultTable table, Result result)
            throws IOException {
        json.writeStartObject();
        writeFields(json, result);
        if (result.partitions() > 0) {
            json.writeNumberField("partitions", result.partitions());
        }
        writeRatio(json, "baseline_ratio", table.baselineRatio(result, result.total()));
        writeRatio(json, "uncontended_ratio", table.uncontendedRatio(result));
        if (result.firstMinute().isPresent()) {
            FirstMinute first = result.firstMinute().get();
            json.writeObjectFieldStart("first_minute");
            json.writeBooleanField("cold_start", first.isColdStart());
            writeFigures(json, first.window());
            writeRatio(json, "baseline_ratio", table.baselineRatio(result, first.window()));
            json.writeEndObject();
        }
        json.writeEndObject();
    }

    private static void writeRatio(JsonGenerator json, String name, Optional<Double> ratio)
            throws IOException {
        if (ratio.isPresent()) {
            json.writeNumberField(name, rounded(ratio.get()));
        }
    }

    static void writeFields(JsonGenerator json, Result result) throws IOException {
        json.writeStringField("target", result.target());
        json.writeStringField("workload", result.workload().word());
        json.writeNumberField("concurrency", result.concurrency());
        writeFigures(json, result.total());
        if (!result.lastError().isEmpty()) {
            json.writeStringField("last_error", result.lastError());
        }
        write(json, result.warmUp());
        writeRounds(json, result);
    }

    private static void writeFigures(JsonGenerator json, Window total) throws IOException {
        json.writeNumberField("ops_per_s", rounded(total.operationsPerSecond()));
        json.writeNumberField(
                "ops_per_server_cpu_s", rounded(total.operationsPerServerCpuSecond()));
        json.writeNumberField("p50_ms", total.percentileMillis(P50));
        json.writeNumberField("p99_ms", total.percentileMillis(P99));
        json.writeNumberField("p999_ms", total.percentileMillis(P999));
        json.writeNumberField("max_ms", total.percentileMillis(HUNDRED));
        json.writeNumberField("errors", total.errors());
        json.writeNumberField("cancelled_percent", rounded(total.cancelledPercent()));

        json.writeNumberField("operations", total.operations());
        json.writeNumberField("measured_s", rounded(total.time().toNanos() / NANOS_PER_SECOND));
        json.writeNumberField(
                "server_cpu_s", rounded(total.serverCpu().toNanos() / NANOS_PER_SECOND));
        json.writeNumberField("server_cpu_us_per_op", rounded(cpuMicros(total)));
        json.writeNumberField("jit_cpu_percent", rounded(total.compilerPercent()));
    }

    private static void writeRounds(JsonGenerator json, Result result) throws IOException {
        json.writeArrayFieldStart("rounds");
        for (Window round : result.rounds()) {
            json.writeStartObject();
            json.writeNumberField("ops_per_s", rounded(round.operationsPerSecond()));
            json.writeNumberField(
                    "ops_per_server_cpu_s", rounded(round.operationsPerServerCpuSecond()));
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    private static void write(JsonGenerator json, WarmUp.Result warmUp) throws IOException {
        json.writeBooleanField("warm_up_steady", warmUp.isSteady());
        write(json, "warm_up_ops_per_s", warmUp.perSecond());
        write(json, "warm_up_ops_per_server_cpu_s", warmUp.perServerCpuSecond());
    }

    private static void write(JsonGenerator json, String name, List<Double> values)
            throws IOException {
        json.writeArrayFieldStart(name);
        for (double value : values) {
            json.writeNumber(rounded(value));
        }
        json.writeEndArray();
    }

    /// Formats all rounds and the preceding warm-up.
    static String line(Result result) {
        return round(result) + warmUp(result.warmUp());
    }

    static String line(String target, Workload workload, FirstMinute first) {
        return "%-15s %-15s %s %s"
                .formatted(
                        target, workload.word(), first.label(), figures(workload, first.window()));
    }

    static String round(Result result) {
        return String.format(
                Locale.ROOT,
                "%-15s %-15s %4d callers %s",
                result.target(),
                result.workload().word(),
                result.concurrency(),
                figures(result.workload(), result.total()));
    }

    private static String figures(Workload workload, Window total) {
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
                workload.isTransfer() || total.cancelled() > 0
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
