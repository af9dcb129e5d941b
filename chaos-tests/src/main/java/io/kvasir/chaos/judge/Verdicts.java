package io.kvasir.chaos.judge;

import io.kvasir.testkit.checker.Verdict;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SequencedMap;
import java.util.TreeMap;

/// The verdicts of a run, by checker name.
///
/// @param latency the figures behind the checker `latency`
public record Verdicts(SequencedMap<String, Verdict> verdicts, List<Latency.Measurement> latency) {
    private static final int PARTS_SHOWN_MAX = 10;
    private static final int PART_CHARS_MAX = 400;

    public Verdicts {
        verdicts = Collections.unmodifiableSequencedMap(new TreeMap<>(verdicts));
        latency = List.copyOf(latency);
    }

    public Verdicts(SequencedMap<String, Verdict> verdicts) {
        this(verdicts, List.of());
    }

    /// Whether the run had faults that bound latency, and judged the times of all.
    public boolean isLatencyJudged() {
        return !latency.isEmpty() && latency.stream().allMatch(Latency.Measurement::isJudged);
    }

    /// A statement of the faults whose times were judged.
    public String latencyScope() {
        if (latency.isEmpty()) {
            return "times not judged: no fault that bounds latency was measured";
        }
        long unjudged = latency.stream().filter(each -> !each.isJudged()).count();
        return unjudged == 0
                ? "times judged for every fault that bounds latency"
                : "times NOT JUDGED for %d of %d faults that bound latency, only errors: no CPU to spare"
                        .formatted(unjudged, latency.size());
    }

    /// The report for a terminal.
    public List<String> lines() {
        List<String> lines = new ArrayList<>();
        verdicts.forEach((name, verdict) -> {
            lines.add(line(name, verdict));
            parts(verdict).forEach(part -> lines.add("  " + part));
            if (name.equals("latency")) {
                latency.forEach(each -> each.lines().forEach(line -> lines.add("  " + line)));
            }
        });
        if (!latency.isEmpty()) {
            lines.add(latencyScope());
        }
        lines.add(passes() ? "passed" : "NOT PASSED");
        return lines;
    }

    /// Whether every checker confirmed its property. An undecided checker does not pass.
    public boolean passes() {
        return verdicts.values().stream().allMatch(Verdict::holds);
    }

    public static String word(Verdict verdict) {
        return switch (verdict) {
            case Verdict.Holds _ -> "holds";
            case Verdict.Violated _ -> "violated";
            case Verdict.Undecided _ -> "unknown";
        };
    }

    /// A one-line, human-readable summary.
    public static String line(String name, Verdict verdict) {
        return switch (verdict) {
            case Verdict.Holds(long checked) -> "%s holds (%d checked)".formatted(name, checked);
            case Verdict.Violated(String reason, var _) -> name + " VIOLATED: " + reason;
            case Verdict.Undecided(String reason) -> name + " unknown: " + reason;
        };
    }

    /// The evidence for a violation, shortened for a terminal. The report has all of it.
    public static List<String> parts(Verdict verdict) {
        return verdict instanceof Verdict.Violated(var _, List<String> part)
                ? part.stream()
                        .limit(PARTS_SHOWN_MAX)
                        .map(each -> each.lines().findFirst().orElse(""))
                        .map(line -> line.substring(0, Math.min(PART_CHARS_MAX, line.length())))
                        .toList()
                : List.of();
    }
}
