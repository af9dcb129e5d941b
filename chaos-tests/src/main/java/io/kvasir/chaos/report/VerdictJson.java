package io.kvasir.chaos.report;

import io.kvasir.chaos.cluster.CpuUse;
import io.kvasir.chaos.judge.Availability;
import io.kvasir.chaos.judge.Latency;
import io.kvasir.chaos.judge.Verdicts;
import io.kvasir.chaos.workload.Recorder.Ending;
import io.kvasir.runtime.json.Json;
import io.kvasir.runtime.json.JsonObject;
import io.kvasir.testkit.checker.Verdict;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// The outcome of a run in machine-readable form.
final class VerdictJson {
    private static final long NANOS_PER_MS = 1_000_000;

    private VerdictJson() {}

    static String of(RunSummary run) {
        return Json.object()
                .put("passed", run.judgement().passes())
                .put("version", run.version())
                .put("seed", run.seed().toString())
                .put("replay", run.replay())
                .put("backend", run.backend())
                .put("features", run.features())
                .put("startedAt", run.startedAt().toString())
                .put("workloadMs", (run.endNanos() - run.startNanos()) / NANOS_PER_MS)
                .put("mapLooks", run.mapLooks())
                .put("checkers", checkers(run.judgement()))
                .putAll(counts(OperationCounts.of(run.events())))
                .putAll(faults(run))
                .put("latencyJudged", run.judgement().isLatencyJudged())
                .put(
                        "latency",
                        run.judgement().latency().stream().map(VerdictJson::latency).toList())
                .indentedText();
    }

    private static Json checkers(Verdicts judgement) {
        JsonObject checkers = Json.object();
        judgement.verdicts().forEach((checker, verdict) -> checkers.put(checker, json(verdict)));
        return checkers;
    }

    private static Json json(Verdict verdict) {
        JsonObject json = Json.object().put("verdict", Verdicts.word(verdict));
        return switch (verdict) {
            case Verdict.Holds(long checked) -> json.put("checked", checked);
            case Verdict.Undecided(String reason) -> json.put("reason", reason);
            case Verdict.Violated(String reason, List<String> part) ->
                    json.put("reason", reason).put("part", part);
        };
    }

    private static Json latency(Latency.Measurement measurement) {
        JsonObject tables = Json.object();
        for (Latency.Sample sample : measurement.samples()) {
            tables.put(
                    sample.table(),
                    Json.object()
                            .put("medianBeforeMs", sample.medianBeforeMs())
                            .put("medianLateMs", sample.medianLateMs())
                            .put("longestMs", sample.longestMs())
                            .put("failed", sample.failures())
                            .putIfPresent("missed", measurement.missedBound(sample)));
        }
        Optional<CpuUse> cpu = measurement.fault().cpuBefore();
        return Json.object()
                .put("fault", measurement.fault().kind().word())
                .put("judged", measurement.isJudged())
                .putIfPresent("cpuIdlePercent", cpu.map(CpuUse::idlePercent))
                .putIfPresent("cpuServersPercent", cpu.map(CpuUse::serversPercent))
                .put("tables", tables);
    }

    private static JsonObject counts(OperationCounts counts) {
        JsonObject byKind = Json.object();
        for (var kind : counts.byKind().entrySet()) {
            JsonObject byEnding = Json.object();
            for (Ending ending : Ending.values()) {
                byEnding.put(
                        ending.name().toLowerCase(Locale.ROOT),
                        kind.getValue().getOrDefault(ending, 0L));
            }
            byKind.put(kind.getKey(), byEnding);
        }
        return Json.object().put("operations", counts.total()).put("operationsByKind", byKind);
    }

    private static JsonObject faults(RunSummary run) {
        JsonObject injected = Json.object();
        for (var kind : new Availability(run.events(), run.faults()).byKind().entrySet()) {
            injected.put(
                    kind.getKey().word(),
                    Json.object()
                            .put("times", kind.getValue().times())
                            .put("longestGapMs", kind.getValue().longestGapMs()));
        }
        JsonObject notRun = Json.object();
        run.notRun().forEach((kind, reason) -> notRun.put(kind.word(), reason));
        return Json.object().put("faults", injected).put("faultsNotRun", notRun);
    }
}
