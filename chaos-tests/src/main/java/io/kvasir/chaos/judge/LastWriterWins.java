package io.kvasir.chaos.judge;

import io.kvasir.testkit.checker.Verdict;
import io.kvasir.testkit.history.Action;
import io.kvasir.testkit.history.History;
import io.kvasir.testkit.history.Operation;
import io.kvasir.testkit.history.Result;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// A checker of a multi-active table. It orders writes only by what clients observed, and trusts no
/// version that a server reports.
///
/// A write *supersedes* another if it began after that one was visible in its own region, or more
/// than the regions' clock difference after it was visible anywhere. Other writes are concurrent,
/// and either may win. Every put has a unique value, reads are strong, and an operation's `client`
/// is the number of its region.
public final class LastWriterWins {
    static final String CONVERGENCE = "region-convergence";
    static final String WRITES = "region-writes";
    static final String DELETES = "region-deletes";

    /// Each region's versions are within a second of the true time: see [VersionTimes].
    private static final long CLOCK_DIFFERENCE_NANOS_MAX = 2_000_000_000L;

    private static final long NEVER = Long.MAX_VALUE;

    private final String key;
    private final List<Operation> operations;
    private final Map<String, Verdict> violations;

    private LastWriterWins(
            String key, List<Operation> operations, Map<String, Verdict> violations) {
        this.key = key;
        this.operations = operations;
        this.violations = violations;
    }

    /// @param atRest each region's values by key, after all faults were healed
    public static SequencedMap<String, Verdict> check(
            History history, List<Map<String, String>> atRest) {
        SequencedMap<String, List<Operation>> byKey = history.byKey(_ -> true);
        atRest.forEach(region -> region.keySet().forEach(key -> byKey.putIfAbsent(key, List.of())));
        SequencedMap<String, Verdict> verdicts = new TreeMap<>();
        byKey.forEach((key, operations) ->
                new LastWriterWins(key, operations, verdicts).checkKey(atRest));
        List<Operation> acknowledged =
                history.operations().stream().filter(Operation::isAcknowledgedWrite).toList();
        long deletes = acknowledged.stream().filter(write -> value(write).isEmpty()).count();
        Map.of(
                        CONVERGENCE,
                        (long) byKey.size(),
                        WRITES,
                        acknowledged.size() - deletes,
                        DELETES,
                        deletes)
                .forEach((checker, count) ->
                        verdicts.putIfAbsent(
                                checker,
                                atRest.isEmpty()
                                        ? new Verdict.Undecided(
                                                "not all regions could be read at the end")
                                        : Checkers.nothingChecked(new Verdict.Holds(count))));
        return verdicts;
    }

    private void checkKey(List<Map<String, String>> atRest) {
        for (Operation read : operations) {
            if (read.result() instanceof Result.Seen) {
                checkValue(
                        "read " + read.id(),
                        value(read),
                        read.completedNanos(),
                        each -> each.client() == read.client() && each.precedes(read));
            }
        }
        List<Optional<String>> values =
                atRest.stream().map(region -> Optional.ofNullable(region.get(key))).toList();
        if (Set.copyOf(values).size() > 1) {
            violated(
                    CONVERGENCE,
                    "the regions end with "
                            + values.stream().map(value -> value.orElse("no item")).toList());
        }
        values.forEach(value -> checkValue("the final scan", value, NEVER, _ -> true));
    }

    /// @param isKnown selects the operations whose effects the reader must see
    private void checkValue(
            String reader,
            Optional<String> value,
            long completedNanos,
            Predicate<Operation> isKnown) {
        String found = reader + " found " + value.orElse("no item");
        List<Operation> sources =
                operations.stream()
                        .filter(write ->
                                write.mayHaveWritten()
                                        && write.invokedNanos() < completedNanos
                                        && value(write).equals(value))
                        .toList();
        if (sources.isEmpty() && value.isPresent()) {
            violated(WRITES, found + ", which no write can have stored");
            return;
        }
        List<Operation> others =
                operations.stream()
                        .filter(each ->
                                succeeded(each) && isKnown.test(each) && !value(each).equals(value))
                        .toList();
        if (!others.isEmpty()
                && sources.stream()
                        .allMatch(source ->
                                others.stream().anyMatch(other -> replaces(other, source)))) {
            boolean deleted =
                    others.stream()
                            .anyMatch(other ->
                                    value(other).isEmpty() && replaces(other, sources.getFirst()));
            violated(
                    deleted ? DELETES : WRITES,
                    found + (deleted ? ", which had been deleted" : ", so a later write is lost"));
        }
    }

    /// Whether a successful operation with another value proves that a write has lost for good.
    private boolean replaces(Operation other, Operation write) {
        if (!other.action().isRead()) {
            return supersedes(other, write);
        }
        return sightings(write)
                        .anyMatch(seen -> seen.client() == other.client() && seen.precedes(other))
                || (value(other).isPresent()
                        && operations.stream()
                                .anyMatch(put ->
                                        put.mayHaveWritten()
                                                && value(put).equals(value(other))
                                                && supersedes(put, write)));
    }

    private boolean supersedes(Operation later, Operation write) {
        return sightings(write)
                .anyMatch(seen ->
                        later.invokedNanos() - seen.completedNanos()
                                > (seen.client() == later.client()
                                        ? 0
                                        : CLOCK_DIFFERENCE_NANOS_MAX));
    }

    /// The responses that show a write: its acknowledgement, and the reads of a put's value.
    private Stream<Operation> sightings(Operation write) {
        return operations.stream()
                .filter(LastWriterWins::succeeded)
                .filter(each ->
                        each.id() == write.id()
                                || (value(write).isPresent() && value(each).equals(value(write))));
    }

    private static boolean succeeded(Operation operation) {
        return operation.isAcknowledgedWrite() || operation.result() instanceof Result.Seen;
    }

    /// The value written or read; empty for a delete or an absent item.
    private static Optional<String> value(Operation operation) {
        if (operation.action() instanceof Action.Put(String value)) {
            return Optional.of(value);
        }
        return operation.result() instanceof Result.Seen seen
                ? Optional.ofNullable(seen.value())
                : Optional.empty();
    }

    private void violated(String checker, String reason) {
        violations.computeIfAbsent(
                checker,
                _ ->
                        new Verdict.Violated(
                                key + ": " + reason,
                                operations.stream().map(Operation::toString).toList()));
    }
}
