package io.kvasir.node.proposer;

import io.kvasir.model.Bytes;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.node.partition.PartitionState;
import io.kvasir.node.partition.command.LeaderCommand;
import io.kvasir.node.partition.command.WriteOutcome;
import io.kvasir.node.partition.evaluation.Commands;
import io.kvasir.node.partition.evaluation.EvaluationContext;
import io.kvasir.node.partition.evaluation.WriteAdmission;
import io.kvasir.node.proposer.Submission.Operation;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The evaluator of client operations on a leader. It decides whether to admit an operation,
/// evaluates it, and adds the index, TTL and stream mutations that the table's rules require.
final class OperationEvaluator {
    private final ProposerClock clock;
    private final LeaderClock leaderClock;
    private final ProposerMetrics metrics;
    private final Supplier<Level> level;

    OperationEvaluator(
            ProposerClock clock,
            LeaderClock leaderClock,
            ProposerMetrics metrics,
            Supplier<Level> level) {
        this.level = level;
        this.clock = clock;
        this.leaderClock = leaderClock;
        this.metrics = metrics;
    }

    /// @param version the version for written items
    /// @param mayLock whether in-flight entries may lock items
    /// @param view the store as it will be once all earlier mutations are applied
    Commands.Result evaluate(
            LeaderCommand command,
            long version,
            PartitionState state,
            boolean mayLock,
            Function<Bytes, @Nullable Bytes> view) {
        return Commands.evaluateWithRules(
                command,
                new EvaluationContext(
                        version,
                        leaderClock.nowMs(),
                        view,
                        state.locks() > 0 || mayLock,
                        state.tables(),
                        level.get()),
                state.tables().rules().isEmpty() ? 0 : clock.ttlSeconds().getAsLong());
    }

    /// Returns the failure of an operation that must not be evaluated, or null if it may be.
    @Nullable WriteOutcome rejection(
            Operation operation, PartitionState state, long nowNanos, long wallMs) {
        if (operation.deadlineNanos - nowNanos <= 0) {
            metrics.expired.increment();
            return WriteOutcome.Failed.of(
                    ErrorCode.DEADLINE_EXCEEDED,
                    "the deadline passed while the write was queued; it was not applied");
        }
        if (state.isSealed()) {
            return WriteFailures.rejected("partition " + state.partition() + " is being merged");
        }
        return WriteAdmission.rejection(operation.command, state, wallMs);
    }
}
