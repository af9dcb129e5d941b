package io.kvasir.chaos.judge;

import io.kvasir.testkit.checker.Verdict;
import io.kvasir.testkit.history.History;
import io.kvasir.testkit.history.Operation;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeMap;

/// A runner of the checkers between the faults of a run, so that violations show early. Only the
/// final judgement counts.
public final class InterimCheckers {
    /// Longer than any operation with its retries. Operations are recorded when they end, so a key
    /// that is still in use may show the effect of a write that its history lacks.
    private static final Duration QUIET = Duration.ofMinutes(1);

    private final SequencedMap<String, Verdict> violations = new TreeMap<>();
    private List<Latency.Measurement> latency = List.of();
    private long checkedUntilNanos = Long.MIN_VALUE;

    /// Returns the operations of the keys that have fallen out of use since the last call.
    public History settled(List<Operation> operations, long nowNanos) {
        long from = checkedUntilNanos;
        long until = nowNanos - QUIET.toNanos();
        checkedUntilNanos = until;
        Map<String, Long> lastUse = new HashMap<>();
        operations.forEach(each -> lastUse.merge(each.key(), each.invokedNanos(), Math::max));
        lastUse.values().removeIf(nanos -> nanos <= from || nanos > until);
        return History.of(
                operations.stream().filter(each -> lastUse.containsKey(each.key())).toList());
    }

    /// @return the violations of checkers that had found none before
    public Verdicts judge(Checkers.Evidence evidence) {
        Verdicts all = Checkers.judge(evidence);
        latency = all.latency();
        SequencedMap<String, Verdict> found = new TreeMap<>(all.verdicts());
        found.values().removeIf(verdict -> !(verdict instanceof Verdict.Violated));
        found.keySet().removeAll(violations.keySet());
        violations.putAll(found);
        return new Verdicts(found);
    }

    /// The violations so far, in a judgement that does not pass.
    public Verdicts unfinished(String reason) {
        SequencedMap<String, Verdict> verdicts = new TreeMap<>(violations);
        verdicts.put("run", new Verdict.Undecided(reason));
        return new Verdicts(verdicts, latency);
    }
}
