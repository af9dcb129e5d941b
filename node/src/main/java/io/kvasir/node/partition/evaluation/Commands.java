package io.kvasir.node.partition.evaluation;

import io.kvasir.model.key.GlobalKey;
import io.kvasir.node.partition.KnownTables;
import io.kvasir.node.partition.command.CommandOutcome;
import io.kvasir.node.partition.command.FeedStep;
import io.kvasir.node.partition.command.LeaderCommand;
import io.kvasir.node.partition.command.LoadCommand;
import io.kvasir.node.partition.command.TransactionStep;
import io.kvasir.node.partition.command.WriteCommand;
import io.kvasir.node.partition.evaluation.TransactionEvaluator.StepEvaluation;
import io.kvasir.node.partition.index.LocalIndexPointers;
import io.kvasir.node.partition.ttl.TtlEntries;
import io.kvasir.node.store.Mutation;
import java.util.List;

/// The entry point of evaluation, which dispatches each command to its evaluator.
public final class Commands {
    private Commands() {}

    /// A command's outcome and the mutations that it produces.
    public record Result(CommandOutcome outcome, List<Mutation> mutations) {
        public Result {
            mutations = List.copyOf(mutations);
        }
    }

    public static Result evaluate(LeaderCommand command, EvaluationContext context) {
        return switch (command) {
            case WriteCommand write -> {
                WriteEvaluator.Evaluation evaluation = WriteEvaluator.evaluate(write, context);
                yield new Result(evaluation.outcome(), evaluation.mutations());
            }
            case TransactionStep step -> {
                StepEvaluation evaluation = TransactionEvaluator.evaluate(step, context);
                yield new Result(evaluation.result(), evaluation.mutations());
            }
            case FeedStep step -> FeedEvaluator.evaluate(step, context.version(), context.view());
            case LoadCommand load -> LoadEvaluator.evaluate(load, context);
        };
    }

    /// Evaluates an admitted command, and adds the index entries, change records and tombstones
    /// that its tables' rules require.
    ///
    /// @param ttlSeconds the time for TTL, since 1970; 0 if unknown
    public static Result evaluateWithRules(
            LeaderCommand command, EvaluationContext context, long ttlSeconds) {
        KnownTables tables = context.tables();
        if (tables.rules().isEmpty()
                || (command instanceof WriteCommand write
                        && tables.isPlain(GlobalKey.keyspaceOf(write.key())))) {
            return evaluate(command, context);
        }
        var view = context.view();
        var seen =
                command.withExpired() ? view : TtlEntries.hidingExpired(tables, ttlSeconds, view);
        long version = context.version();
        Result written =
                evaluate(
                        command,
                        new EvaluationContext(
                                version,
                                context.nowMs(),
                                seen,
                                context.locks(),
                                tables,
                                context.level()));
        List<Mutation> mutations =
                LocalIndexPointers.withPointers(tables, written.mutations(), view);
        mutations = TtlEntries.withIndexEntries(tables, ttlSeconds, mutations);
        return new Result(
                written.outcome(),
                command instanceof LoadCommand load
                        ? ItemChanges.withLoadRecords(tables, version, load, mutations, view)
                        : ItemChanges.withChangeRecords(tables, version, false, mutations, view));
    }
}
