package io.kvasir.node.feed;

import io.kvasir.model.Bytes;
import io.kvasir.model.partition.Partition;
import io.kvasir.node.partition.command.FeedStep;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// A client for the partitions that hold global indexes, on any node.
public interface IndexPartitions {
    /// Begins to fetch the partition map, unless that has begun. Does not wait for it.
    default void connect() {}

    /// The partition that holds a key, if known.
    Optional<Partition> at(Bytes key);

    /// Sends a step once. Whatever the result, the step may take effect later, or twice.
    ///
    /// @return the result; never completes exceptionally
    CompletableFuture<StepResult> send(Partition partition, FeedStep step);

    /// The result of a step, in increasing order of precedence.
    enum StepResult {
        ACCEPTED,
        /// Rejected with a hint where to retry.
        REDIRECTED,
        /// Rejected, or the outcome is unknown.
        FAILED,
        /// A later step was already accepted: the session has ended or sent out of order.
        SUPERSEDED;

        StepResult and(StepResult other) {
            return compareTo(other) < 0 ? other : this;
        }
    }
}
