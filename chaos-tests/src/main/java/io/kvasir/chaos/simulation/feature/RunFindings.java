package io.kvasir.chaos.simulation.feature;

import io.kvasir.testkit.checker.Verdict;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.Supplier;

/// The verdicts of a run's checkers, added up over its tables and rounds.
final class RunFindings {
    private final SequencedMap<String, Verdict> verdicts = new LinkedHashMap<>();

    /// Keeps a checker's first verdict that does not hold.
    void add(String checker, Verdict verdict) {
        verdicts.merge(checker, verdict, RunFindings::sum);
    }

    /// Records one check.
    ///
    /// @param differences empty if it passed
    void add(String checker, String violation, List<String> differences) {
        add(
                checker,
                differences.isEmpty()
                        ? new Verdict.Holds(1)
                        : new Verdict.Violated(violation, differences));
    }

    /// Records one check, whose evidence is needed only if it fails.
    void require(String checker, boolean holds, String violation, Supplier<List<?>> evidence) {
        add(
                checker,
                holds
                        ? new Verdict.Holds(1)
                        : new Verdict.Violated(
                                violation, evidence.get().stream().map(String::valueOf).toList()));
    }

    private static Verdict sum(Verdict first, Verdict next) {
        if (first instanceof Verdict.Holds(long before)) {
            return next instanceof Verdict.Holds(long more)
                    ? new Verdict.Holds(before + more)
                    : next;
        }
        return first;
    }

    SequencedMap<String, Verdict> verdicts() {
        return verdicts;
    }
}
