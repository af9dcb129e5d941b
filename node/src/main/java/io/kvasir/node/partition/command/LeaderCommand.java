package io.kvasir.node.partition.command;

import io.kvasir.model.Bytes;
import java.util.List;

/// A unit of evaluation on a leader: a write, a load, a transaction step or a global index feed
/// step.
public sealed interface LeaderCommand permits WriteCommand, TransactionStep, FeedStep, LoadCommand {
    /// The global keys that the partition must own, starting with those of its actions, in order.
    List<Bytes> keys();

    /// Whether the command sees expired items that are not yet deleted.
    boolean withExpired();

    /// The highest version that the command carries from other partitions, or 0 if none. The
    /// command's own version is ordered after it.
    default long observedVersion() {
        return 0;
    }

    /// Whether the command starts new work, which a deleted table rejects. Commands that complete
    /// earlier work must always be accepted.
    default boolean startsWork() {
        return true;
    }
}
