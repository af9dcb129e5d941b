package io.kvasir.routing.request;

import io.kvasir.model.capacity.CapacityUnits;
import io.kvasir.model.error.CancellationReason;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.table.IndexUnits;
import io.kvasir.model.table.TableUnits;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/// The outcome of a transaction.
public sealed interface TransactionOutcome {
    /// @param actions one for each action; empty if an earlier attempt with the same token
    ///   committed
    record Committed(List<ActionResult> actions) implements TransactionOutcome {
        public Committed {
            actions = List.copyOf(actions);
        }
    }

    /// A transaction that had no effect.
    ///
    /// @param reasons one for each action, in order
    record Canceled(List<CancellationReason> reasons) implements TransactionOutcome {
        public Canceled {
            reasons = List.copyOf(reasons);
        }
    }

    /// A failure, whose code says whether it may have had an effect.
    record Failed(RequestFailure failure) implements TransactionOutcome {}

    /// The result of an action. Item sizes follow DynamoDB's rules, and are 0 for an absent item.
    ///
    /// @param indexes the capacity consumed in indexes
    /// @param collectionBytes as in `WriteReply`
    /// @param returned the return values, which may have no attributes; empty if they were not
    ///   requested, or the response with them was lost
    record ActionResult(
            int oldSizeBytes,
            int newSizeBytes,
            List<IndexUnits> indexes,
            OptionalLong collectionBytes,
            Optional<EncodedItem> returned) {
        /// The sizes of an action that changed nothing.
        public static final ActionResult NONE =
                new ActionResult(0, 0, List.of(), OptionalLong.empty(), Optional.empty());

        public ActionResult {
            indexes = List.copyOf(indexes);
        }

        /// The table's item counts twice, for prepare and commit. Index updates count once.
        public TableUnits units() {
            return new TableUnits(CapacityUnits.ofWrite(oldSizeBytes, newSizeBytes, true), indexes);
        }
    }
}
