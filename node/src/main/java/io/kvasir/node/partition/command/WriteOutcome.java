package io.kvasir.node.partition.command;

import io.kvasir.model.Bytes;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.FailureCause;
import io.kvasir.model.error.Throttling;
import io.kvasir.model.table.IndexUnits;
import io.kvasir.node.partition.transaction.TransactionId;
import java.util.List;
import java.util.Optional;

/// The outcome of a `WriteCommand`.
public sealed interface WriteOutcome extends CommandOutcome {
    /// @param version the version of the write
    /// @param oldSizeBytes the size by DynamoDB's rules; 0 if the item did not exist or a blind put
    ///   did not read it
    /// @param newSizeBytes likewise; 0 if the item does not exist now
    /// @param attributes the requested return values, as a serialized `kvasir.v1.Item`
    /// @param indexes the capacity consumed in indexes, if requested
    record Done(
            long version,
            int oldSizeBytes,
            int newSizeBytes,
            Optional<Bytes> attributes,
            List<IndexUnits> indexes)
            implements WriteOutcome {
        public Done {
            indexes = List.copyOf(indexes);
        }

        public Done(long version, int oldSizeBytes, int newSizeBytes, Optional<Bytes> attributes) {
            this(version, oldSizeBytes, newSizeBytes, attributes, List.of());
        }

        public Done costing(List<IndexUnits> inIndexes) {
            return new Done(version, oldSizeBytes, newSizeBytes, attributes, inIndexes);
        }
    }

    /// @param attributes the current item, if the condition failed and the item was requested
    record Failed(
            ErrorCode code,
            String message,
            Optional<Bytes> attributes,
            int oldSizeBytes,
            Optional<Throttling> throttling,
            FailureCause cause)
            implements WriteOutcome {
        public Failed(
                ErrorCode code, String message, Optional<Bytes> attributes, int oldSizeBytes) {
            this(code, message, attributes, oldSizeBytes, Optional.empty(), FailureCause.NONE);
        }

        public static Failed throttled(Throttling throttling, String message) {
            return new Failed(
                    ErrorCode.THROTTLED,
                    message,
                    Optional.empty(),
                    0,
                    Optional.of(throttling),
                    FailureCause.NONE);
        }

        public static Failed of(ErrorCode code, String message) {
            return new Failed(code, message, Optional.empty(), 0);
        }

        public Failed withCause(FailureCause other) {
            return new Failed(code, message, attributes, oldSizeBytes, throttling, other);
        }
    }

    /// The attributes to return exceed the command's limit, and the write was not applied.
    record TooLarge(int returnedBytes) implements WriteOutcome {}

    /// A transaction has locked the item, and the write was not applied.
    record Conflicted(TransactionId holder, long ageMs) implements WriteOutcome {}
}
