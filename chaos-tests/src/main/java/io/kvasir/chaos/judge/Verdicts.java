package io.kvasir.chaos.judge;

import io.kvasir.testkit.checker.Verdict;
import java.util.Collections;
import java.util.List;
import java.util.SequencedMap;
import java.util.TreeMap;

/// The verdicts of a run, by checker name.
public record Verdicts(SequencedMap<String, Verdict> verdicts) {
    private static final int PARTS_SHOWN_MAX = 10;
    private static final int PART_CHARS_MAX = 400;

    public Verdicts {
        verdicts = Collections.unmodifiableSequencedMap(new TreeMap<>(verdicts));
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
