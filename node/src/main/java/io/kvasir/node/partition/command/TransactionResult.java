package io.kvasir.node.partition.command;

import io.kvasir.model.Bytes;
import io.kvasir.model.table.IndexUnits;
import io.kvasir.node.partition.transaction.TransactionId;
import io.kvasir.node.partition.transaction.TransactionRecord;
import java.util.List;
import java.util.Optional;

/// The outcome of a `TransactionStep`.
public sealed interface TransactionResult extends CommandOutcome {
    /// The actions were executed or prepared; there is one result for each.
    record Accepted(List<ActionResult> actions) implements TransactionResult {
        public Accepted {
            actions = List.copyOf(actions);
        }
    }

    /// The actions were executed, which committed the transaction.
    record Committed(List<ActionResult> actions, TransactionRecord record)
            implements TransactionResult {
        public Committed {
            actions = List.copyOf(actions);
        }
    }

    /// At least one action was rejected, so none was executed or prepared.
    record Rejected(List<ActionResult> actions) implements TransactionResult {
        public Rejected {
            actions = List.copyOf(actions);
        }
    }

    /// The current transaction record. It is another attempt's if an earlier one used the same
    /// token.
    ///
    /// @param ageMs the time since the record last changed
    record Recorded(TransactionRecord record, long ageMs) implements TransactionResult {}

    /// No transaction record exists.
    record Unrecorded() implements TransactionResult {}

    /// The step was applied, now or earlier.
    record Done() implements TransactionResult {}

    /// The result of one action.
    sealed interface ActionResult {
        /// A successful action. Sizes follow DynamoDB's rules and are 0 for an absent item.
        ///
        /// @param lockVersion the version of the lock, if one was requested
        /// @param indexes as in `WriteOutcome.Done`
        /// @param returned the return values as a serialized `kvasir.v1.Item`, which may have no
        ///   attributes; empty if they were not requested, or the step is a duplicate
        record Succeeded(
                int oldSizeBytes,
                int newSizeBytes,
                long lockVersion,
                List<IndexUnits> indexes,
                Optional<Bytes> returned)
                implements ActionResult {
            public Succeeded {
                indexes = List.copyOf(indexes);
            }
        }

        /// @param attributes the current item, if requested, as a serialized `kvasir.v1.Item`
        record ConditionFailed(Optional<Bytes> attributes) implements ActionResult {}

        /// Another transaction has locked the item.
        record Conflict(TransactionId holder, long ageMs) implements ActionResult {}

        /// As `WriteOutcome.TooLarge`.
        record TooLarge(int returnedBytes) implements ActionResult {}

        record Invalid(String message) implements ActionResult {}
    }
}
