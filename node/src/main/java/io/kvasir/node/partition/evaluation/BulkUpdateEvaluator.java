package io.kvasir.node.partition.evaluation;

import io.kvasir.model.Bytes;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.table.managed.BulkBatch;
import io.kvasir.node.partition.bulk.UpdateMarks;
import io.kvasir.node.partition.bulk.UpdateMarks.Mark;
import io.kvasir.node.partition.command.WriteCommand;
import io.kvasir.node.partition.command.WriteOutcome;
import io.kvasir.node.partition.evaluation.WriteEvaluator.Evaluation;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The evaluator of a bulk update's writes, which applies at most one of them to each item.
///
/// A job can send an item's update several times: a successor repeats the pending batch, a paused
/// router sends it after it has lost its lease, and an item whose index key has changed is selected
/// again. A client request token covers only the first two cases, and only for ten minutes. So each
/// write leaves a *mark* with its batch and outcome beside the item, in the same log entry.
///
/// For a write whose job the table's rules list, the item's mark of that job is:
///
/// - *absent*: the write is evaluated.
/// - *of the same batch*: the write has the mark's outcome, so every attempt counts it alike.
/// - *a failure in an earlier batch*: the write is evaluated, because the item may match by now.
/// - *anything else*: the write fails its condition.
///
/// Invariants:
///
/// - A mark is deleted only once the rules no longer list its job, and the writes of such a job are
///   rejected. A job is listed only once. None of this depends on a clock.
/// - Marks move with their keys. A split's child inherits the rules, and a merge keeps the newer.
/// - Clients' writes neither read nor change marks, so an item that is deleted and created again is
///   not updated a second time.
///
/// Example: router A sends `ADD n :one` in batch 7, and freezes before the request leaves its
/// machine. Router B takes the job, repeats batch 7, and the item is updated and marked. If A's
/// request arrives now, it finds the mark. If it arrives a day later, when the job has ended and
/// the mark is gone, the rules reject it.
final class BulkUpdateEvaluator {
    private BulkUpdateEvaluator() {}

    static Evaluation evaluate(WriteCommand command, BulkBatch batch, EvaluationContext context) {
        List<String> running = context.tables().bulk(GlobalKey.keyspaceOf(command.key())).updates();
        if (!running.contains(batch.job())) {
            // The router retries, because the rules of a new job may still be on their way.
            return unchanged(
                    WriteOutcome.Failed.of(
                            ErrorCode.REJECTED,
                            "the partition's rules do not list this bulk update"));
        }
        Bytes key = Space.UPDATE_MARK.key(command.key());
        List<Mark> marks = new ArrayList<>();
        for (Mark mark : UpdateMarks.decode(key, context.view().apply(key))) {
            if (!mark.batch().job().equals(batch.job())) {
                if (running.contains(mark.batch().job())) {
                    marks.add(mark);
                }
            } else if (mark.batch().number() == batch.number()) {
                return unchanged(
                        mark.failure().isPresent()
                                ? mark.failure().get()
                                : new WriteOutcome.Done(0, 0, 0, Optional.empty()));
            } else if (mark.failure().isEmpty() || mark.batch().number() > batch.number()) {
                return unchanged(
                        WriteOutcome.Failed.of(
                                ErrorCode.CONDITION_FAILED,
                                "another batch has evaluated the item"));
            }
        }
        Evaluation first = WriteEvaluator.unlessLocked(command, context);
        switch (first.outcome()) {
            case WriteOutcome.Done _ -> marks.add(new Mark(batch, Optional.empty()));
            case WriteOutcome.Failed failed -> marks.add(new Mark(batch, Optional.of(failed)));
            case WriteOutcome.Conflicted _, WriteOutcome.TooLarge _ -> {
                return first;
            }
        }
        List<Mutation> mutations = new ArrayList<>(first.mutations());
        mutations.add(UpdateMarks.put(key, marks));
        return new Evaluation(first.outcome(), mutations);
    }

    private static Evaluation unchanged(WriteOutcome outcome) {
        return new Evaluation(outcome, List.of());
    }
}
