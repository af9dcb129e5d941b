package io.kvasir.chaos.simulation.cluster;

import io.kvasir.testkit.checker.Verdict;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;

/// The result of one simulated run.
///
/// @param traceHash a hash of all events in order; equal for identical runs
/// @param verdicts by checker name
public record RunResult(long traceHash, SequencedMap<String, Verdict> verdicts) {
    public RunResult {
        verdicts = Collections.unmodifiableSequencedMap(verdicts);
    }

    /// The result of a run with a single checker.
    public static RunResult of(Verdict verdict, String checker, long traceHash) {
        return new RunResult(traceHash, new LinkedHashMap<>(Map.of(checker, verdict)));
    }

    /// The verdicts that are violations or undecided.
    public List<Verdict> failures() {
        return verdicts.values().stream().filter(verdict -> !verdict.holds()).toList();
    }
}
