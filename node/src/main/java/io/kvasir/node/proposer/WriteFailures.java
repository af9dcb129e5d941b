package io.kvasir.node.proposer;

import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.FailureCause;
import io.kvasir.model.error.Throttling;
import io.kvasir.node.partition.command.CommandOutcome;
import io.kvasir.node.partition.command.WriteOutcome;
import java.time.Duration;

/// The failure outcomes that a proposer returns.
final class WriteFailures {
    private static final Duration RETRY_AFTER = Duration.ofMillis(50);

    private WriteFailures() {}

    static WriteOutcome notLeader() {
        return WriteOutcome.Failed.of(
                ErrorCode.NOT_LEADER, "this replica does not lead the partition; nothing happened");
    }

    static WriteOutcome queueFull(int keyspace) {
        return WriteOutcome.Failed.throttled(
                Throttling.of(
                        Throttling.Cause.PARTITION_QUEUE,
                        Throttling.Kind.WRITE,
                        ProposalQueue.OPERATIONS_MAX,
                        RETRY_AFTER,
                        keyspace),
                "the partition's write queue is full at "
                        + ProposalQueue.OPERATIONS_MAX
                        + " writes; nothing happened, retry with backoff");
    }

    /// @param bytesMax the entry size limit at the cluster's feature version
    static WriteOutcome tooLargeForAnEntry(int bytesMax) {
        return WriteOutcome.Failed.of(
                        ErrorCode.LIMIT_EXCEEDED,
                        "the write and its index, stream and token records exceed "
                                + bytesMax
                                + " bytes, the limit of one log entry; nothing happened")
                .withCause(FailureCause.ENTRY_TOO_LARGE);
    }

    /// Converts a conflict to a plain failure, and leaves other outcomes unchanged.
    static CommandOutcome ofConflict(CommandOutcome outcome) {
        return outcome instanceof WriteOutcome.Conflicted
                ? WriteOutcome.Failed.of(
                        ErrorCode.TRANSACTION_CONFLICT, "Transaction is ongoing for the item")
                : outcome;
    }

    static WriteOutcome rejected(String reason) {
        return WriteOutcome.Failed.of(
                ErrorCode.REJECTED, "nothing happened, the write may be sent again: " + reason);
    }

    static WriteOutcome unknown(String reason) {
        return WriteOutcome.Failed.of(
                ErrorCode.OUTCOME_UNKNOWN, "the write may or may not take effect: " + reason);
    }
}
