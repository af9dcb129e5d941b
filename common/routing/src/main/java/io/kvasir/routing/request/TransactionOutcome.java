package io.kvasir.routing.request;

import io.kvasir.model.capacity.CapacityUnits;
import io.kvasir.model.error.CancellationReason;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.table.IndexUnits;
import io.kvasir.model.table.TableUnits;
import java.util.List;
import java.util.OptionalLong;

/// The outcome of a transaction.
public sealed interface TransactionOutcome {
    /// @param actions sizes for capacity accounting; empty if an earlier attempt with the same
    ///   token committed
    record Committed(List<ActionSizes> actions) implements TransactionOutcome {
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

    /// Item sizes by DynamoDB's rules; 0 for an absent item.
    ///
    /// @param indexes the capacity consumed in indexes
    /// @param collectionBytes as in `WriteReply`
    record ActionSizes(
            int oldSizeBytes,
            int newSizeBytes,
            List<IndexUnits> indexes,
            OptionalLong collectionBytes) {
        /// The sizes of an action that changed nothing.
        public static final ActionSizes NONE =
                new ActionSizes(0, 0, List.of(), OptionalLong.empty());

        public ActionSizes {
            indexes = List.copyOf(indexes);
        }

        /// The table's item counts twice, for prepare and commit. Index updates count once.
        public TableUnits units() {
            return new TableUnits(CapacityUnits.ofWrite(oldSizeBytes, newSizeBytes, true), indexes);
        }
    }
}
