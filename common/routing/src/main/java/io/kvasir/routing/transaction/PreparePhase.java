package io.kvasir.routing.transaction;

import io.kvasir.model.Bytes;
import io.kvasir.proto.internal.v1.TransactionId;
import io.kvasir.routing.execute.step.Step;
import io.kvasir.routing.execute.step.StepOutcome;
import io.kvasir.routing.execute.step.StepPart;
import io.kvasir.routing.transaction.Protocol.Done;
import io.kvasir.routing.transaction.Protocol.Within;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/// The prepare phase of one attempt, which locks the items in rounds, from the highest key down.
/// All transactions wait for locks in that order, so they cannot deadlock. The items in the
/// record's partition have the lowest keys and come last. They usually need no locks, because the
/// commit step evaluates and writes them itself.
final class PreparePhase {
    private final TransactionId id;
    private final Predicate<List<Bytes>> areTogether;
    private final boolean serial;

    /// The parts in descending key order, and their indexes in the transaction.
    private final List<StepPart> parts;

    private final List<Integer> indexes;
    private final StepOutcome[] outcomes;

    /// The number of parts, from the start of the list, that must be locked; at least 1. The commit
    /// step writes the others.
    private final int toLock;

    private int responded;

    /// A first attempt prepares its partitions in parallel. Later ones prepare one at a time, so
    /// that each may wait for locks.
    PreparePhase(TransactionId id, CoordinatorState state, Predicate<List<Bytes>> areTogether) {
        List<StepPart> given = state.transaction().parts();
        this.id = id;
        this.areTogether = areTogether;
        this.serial = state.made() > 0;
        this.indexes =
                IntStream.range(0, given.size())
                        .boxed()
                        .sorted(
                                Comparator.comparing(
                                        i -> given.get(i).key(), Comparator.reverseOrder()))
                        .toList();
        this.parts = indexes.stream().map(given::get).toList();
        this.outcomes = new StepOutcome[parts.size()];
        Arrays.fill(outcomes, ActionResponses.NOT_REQUESTED);
        int home = parts.size() - 1;
        while (home > 0 && areTogether(home - 1, home)) {
            home--;
        }
        long bytes = parts.stream().skip(home).mapToLong(StepPart::bytes).sum();
        this.toLock =
                home == 0 || state.apart() || bytes > TransactionCoordinator.SINGLE_ENTRY_BYTES_MAX
                        ? parts.size()
                        : home;
    }

    private boolean areTogether(int one, int other) {
        return areTogether.test(List.of(parts.get(one).key(), parts.get(other).key()));
    }

    Step nextRound() {
        int limit = responded < toLock ? toLock : parts.size();
        int end = responded + 1;
        while (end < limit && (!serial || areTogether(responded, end))) {
            end++;
        }
        return new Step.Prepare(id, parts.subList(responded, end), true);
    }

    /// The parts without a response.
    List<StepPart> rest() {
        return parts.subList(responded, parts.size());
    }

    /// Adds the responses for the next parts, and returns all responses so far.
    ActionResponses add(List<StepOutcome> responses) {
        responses.forEach(response -> outcomes[indexes.get(responded++)] = response);
        return new ActionResponses(Arrays.asList(outcomes));
    }

    /// Continues after a round, until one is rejected or the attempt can commit.
    Protocol<ActionResponses> after(List<StepOutcome> replies) {
        ActionResponses responses = add(replies);
        if (responses.areAccepted() && responded < toLock) {
            return Protocol.send(nextRound(), Within.DEADLINE).then(this::after);
        }
        if (responses.areConflictsOnly() || responses.failure().isPresent() || rest().isEmpty()) {
            return new Done<>(responses);
        }
        // A cancellation reports every failed condition.
        return Protocol.send(new Step.Prepare(id, rest(), false), Within.DEADLINE)
                .then(more -> new Done<>(add(more)));
    }
}
