package io.kvasir.node.partition.evaluation;

import io.kvasir.model.Bytes;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.node.partition.command.TransactionResult;
import io.kvasir.node.partition.command.TransactionResult.ActionResult;
import io.kvasir.node.partition.command.TransactionStep;
import io.kvasir.node.partition.command.TransactionStep.Action;
import io.kvasir.node.partition.command.WriteCommand;
import io.kvasir.node.partition.command.WriteOutcome;
import io.kvasir.node.partition.evaluation.WriteEvaluator.Evaluation;
import io.kvasir.node.partition.format.StoredItem;
import io.kvasir.node.partition.transaction.LockRecord;
import io.kvasir.node.partition.transaction.LockRecord.Prepared;
import io.kvasir.node.partition.transaction.LockedKey;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The evaluator of transaction steps on a partition's leader, which turns each step into mutations
/// (decision 10). [RecordEvaluator] handles the transaction record; this class handles the items
/// and their locks.
///
/// Between checking an item's condition and learning the transaction's outcome, a partition must
/// keep the item unchanged, and must stay able to apply the change even after a crash or a new
/// election. So a lock is a replicated [LockRecord], which holds the item's new value. An item is
/// in one of two states:
///
/// - *Unlocked*: a prepare step whose conditions hold locks it. An execute or commit step writes it
///   directly, in the same entry as the record's decision.
/// - *Locked*: it keeps its old value, and other transactions get a conflict. A resolve step of the
///   same attempt removes the lock, and stores the new value if the attempt has committed.
///
/// Invariants:
///
/// - A step locks or writes all its items, or none.
/// - Any step may arrive twice, late, or after another party has recovered the transaction. A
///   repeated prepare finds its own lock and returns that lock's version, and a repeated resolve
///   finds no lock.
/// - A locked value is applied only if the lock's version is the one in the committed record.
///
/// Example: a prepare locks item Z at version 50. The transaction commits with that version in its
/// record, Z is resolved, and a client then overwrites Z. Now a delayed duplicate of the prepare
/// arrives, and locks Z again, at version 90. Recovery finds the record committed, but with version
/// 50 for Z. It removes the lock without applying it, so the client's write survives.
public final class TransactionEvaluator {
    private TransactionEvaluator() {}

    /// A step's outcome and the mutations that it produces.
    public record StepEvaluation(TransactionResult result, List<Mutation> mutations) {
        public StepEvaluation {
            mutations = List.copyOf(mutations);
        }

        static StepEvaluation unchanged(TransactionResult result) {
            return new StepEvaluation(result, List.of());
        }

        StepEvaluation and(List<Mutation> more) {
            List<Mutation> all = new ArrayList<>(mutations);
            all.addAll(more);
            return new StepEvaluation(result, all);
        }
    }

    public static StepEvaluation evaluate(TransactionStep step, EvaluationContext context) {
        long nowMs = context.nowMs();
        var view = context.view();
        return switch (step) {
            case TransactionStep.Execute execute -> execute(execute, context);
            case TransactionStep.Begin begin -> RecordEvaluator.begin(begin, nowMs, view);
            case TransactionStep.Prepare prepare -> prepare(prepare, context);
            case TransactionStep.Commit commit -> commit(commit, context);
            case TransactionStep.Decide decide -> decide(decide, context);
            case TransactionStep.Resolve resolve -> resolve(resolve, context.version(), view);
            case TransactionStep.Finish finish -> RecordEvaluator.finish(finish, nowMs, view);
            case TransactionStep.Inspect inspect -> RecordEvaluator.inspect(inspect, nowMs, view);
        };
    }

    /// Returns the lock on an item, or null. Looks nothing up in a partition without locks.
    static @Nullable LockRecord lock(Bytes globalKey, EvaluationContext context) {
        return context.locks() ? lock(globalKey, context.view()) : null;
    }

    private static @Nullable LockRecord lock(
            Bytes globalKey, Function<Bytes, @Nullable Bytes> view) {
        Bytes key = LockRecord.key(globalKey);
        Bytes stored = view.apply(key);
        return stored == null ? null : LockRecord.decode(key, stored);
    }

    private static StepEvaluation execute(
            TransactionStep.Execute execute, EvaluationContext context) {
        long nowMs = context.nowMs();
        StepEvaluation earlier = RecordEvaluator.earlier(execute, nowMs, context.view());
        if (earlier != null) {
            return earlier;
        }
        StepEvaluation actions = allOrNone(execute.actions(), context);
        return actions.and(
                actions.result() instanceof TransactionResult.Accepted
                        ? RecordEvaluator.executed(execute, nowMs)
                        : RecordEvaluator.rejected(execute, nowMs));
    }

    /// A rejection aborts the attempt, so that a late duplicate cannot commit it.
    private static StepEvaluation commit(TransactionStep.Commit commit, EvaluationContext context) {
        if (!RecordEvaluator.isPending(commit.transaction(), context.view())) {
            return decide(commit.decision(false), context);
        }
        StepEvaluation actions = allOrNone(commit.actions(), context);
        if (!(actions.result() instanceof TransactionResult.Accepted(List<ActionResult> results))) {
            return actions.and(decide(commit.decision(false), context).mutations());
        }
        StepEvaluation decided = decide(commit.decision(true), context);
        var record = ((TransactionResult.Recorded) decided.result()).record();
        return new StepEvaluation(
                        new TransactionResult.Committed(results, record), actions.mutations())
                .and(decided.mutations());
    }

    private static StepEvaluation decide(TransactionStep.Decide decide, EvaluationContext context) {
        return RecordEvaluator.decide(decide, context.version(), context.nowMs(), context.view());
    }

    private static StepEvaluation allOrNone(List<Action> actions, EvaluationContext context) {
        List<ActionResult> results = new ArrayList<>();
        List<Mutation> mutations = new ArrayList<>();
        boolean accepted = true;
        for (Action action : actions) {
            ActionEvaluation each =
                    evaluate(action, lock(action.command().key(), context), context);
            accepted &= each.result() instanceof ActionResult.Succeeded;
            results.add(each.result());
            mutations.addAll(each.mutations());
        }
        return accepted
                ? new StepEvaluation(new TransactionResult.Accepted(results), mutations)
                : StepEvaluation.unchanged(new TransactionResult.Rejected(results));
    }

    private static StepEvaluation prepare(
            TransactionStep.Prepare prepare, EvaluationContext context) {
        long version = context.version();
        List<ActionResult> results = new ArrayList<>();
        List<Mutation> locks = new ArrayList<>();
        boolean accepted = true;
        for (Action action : prepare.actions()) {
            LockRecord existing = lock(action.command().key(), context);
            if (existing != null && existing.transaction().equals(prepare.transaction())) {
                results.add(
                        new ActionResult.Succeeded(
                                0,
                                size(existing.prepared()),
                                existing.version(),
                                List.of(),
                                Optional.empty()));
                continue;
            }
            ActionEvaluation each = evaluate(action, existing, context);
            accepted &= each.result() instanceof ActionResult.Succeeded;
            if (each.result() instanceof ActionResult.Succeeded fine) {
                results.add(
                        new ActionResult.Succeeded(
                                fine.oldSizeBytes(),
                                fine.newSizeBytes(),
                                version,
                                fine.indexes(),
                                fine.returned()));
                Bytes key = LockRecord.key(action.command().key());
                LockRecord lock =
                        new LockRecord(
                                prepare.transaction(),
                                version,
                                context.nowMs(),
                                prepared(action, each));
                locks.add(new Mutation.Put(key, lock.encode(key)));
            } else {
                results.add(each.result());
            }
        }
        return accepted
                ? new StepEvaluation(new TransactionResult.Accepted(results), locks)
                : StepEvaluation.unchanged(new TransactionResult.Rejected(results));
    }

    private static int size(Prepared prepared) {
        return prepared instanceof Prepared.Put put ? put.sizeBytes() : 0;
    }

    private record ActionEvaluation(ActionResult result, List<Mutation> mutations) {
        static ActionEvaluation rejected(ActionResult result) {
            return new ActionEvaluation(result, List.of());
        }
    }

    private static ActionEvaluation evaluate(
            Action action, @Nullable LockRecord lock, EvaluationContext context) {
        WriteCommand command = action.command();
        if (lock != null) {
            return ActionEvaluation.rejected(
                    new ActionResult.Conflict(lock.transaction(), lock.ageMs(context.nowMs())));
        }
        Evaluation evaluation =
                action.checkOnly()
                        ? WriteEvaluator.check(command, context)
                        : WriteEvaluator.change(command, context);
        return switch (evaluation.outcome()) {
            case WriteOutcome.Done done ->
                    new ActionEvaluation(
                            new ActionResult.Succeeded(
                                    done.oldSizeBytes(),
                                    done.newSizeBytes(),
                                    0,
                                    done.indexes(),
                                    returned(command, done)),
                            evaluation.mutations());
            case WriteOutcome.Failed failed ->
                    ActionEvaluation.rejected(
                            failed.code() == ErrorCode.CONDITION_FAILED
                                    ? new ActionResult.ConditionFailed(failed.attributes())
                                    : new ActionResult.Invalid(failed.message()));
            case WriteOutcome.TooLarge(int bytes) ->
                    ActionEvaluation.rejected(new ActionResult.TooLarge(bytes));
            case WriteOutcome.Conflicted conflicted ->
                    ActionEvaluation.rejected(
                            new ActionResult.Conflict(conflicted.holder(), conflicted.ageMs()));
        };
    }

    private static Optional<Bytes> returned(WriteCommand command, WriteOutcome.Done done) {
        return command.returned() == WriteCommand.ReturnedAttributes.NONE
                ? Optional.empty()
                : Optional.of(done.attributes().orElse(Bytes.EMPTY));
    }

    private static Prepared prepared(Action action, ActionEvaluation evaluation) {
        if (action.checkOnly() || evaluation.mutations().isEmpty()) {
            return new Prepared.Keep();
        }
        return switch (evaluation.mutations().getFirst()) {
            case Mutation.Put(Bytes key, Bytes value) -> {
                StoredItem item = StoredItem.decode(key, value);
                yield new Prepared.Put(item.sizeBytes(), item.attributes());
            }
            case Mutation.Delete _, Mutation.DeleteRange _ -> new Prepared.Delete();
        };
    }

    private static StepEvaluation resolve(
            TransactionStep.Resolve resolve, long version, Function<Bytes, @Nullable Bytes> view) {
        // The items get the transaction's commit version, if this partition's own version has
        // passed it. If it has not, the commit version was too far ahead to adopt, and the items
        // get this partition's version instead.
        boolean isPassed = resolve.version() != 0 && resolve.version() < version;
        long given = isPassed ? resolve.version() : version;
        List<Mutation> mutations = new ArrayList<>();
        for (LockedKey each : resolve.locks()) {
            Bytes globalKey = each.key();
            LockRecord lock = lock(globalKey, view);
            if (lock == null || !lock.transaction().equals(resolve.transaction())) {
                continue;
            }
            if (resolve.commit() && lock.version() == each.version()) {
                mutations.addAll(inPlace(globalKey, lock.prepared(), given));
            }
            mutations.add(new Mutation.Delete(LockRecord.key(globalKey)));
        }
        return new StepEvaluation(new TransactionResult.Done(), mutations);
    }

    private static List<Mutation> inPlace(Bytes globalKey, Prepared prepared, long version) {
        Bytes key = Space.ITEM.key(globalKey);
        return switch (prepared) {
            case Prepared.Put(int sizeBytes, Bytes attributes) ->
                    List.of(
                            new Mutation.Put(
                                    key,
                                    new StoredItem(version, sizeBytes, attributes).encode(key)));
            case Prepared.Delete _ -> List.of(new Mutation.Delete(key, version));
            case Prepared.Keep _ -> List.of();
        };
    }
}
