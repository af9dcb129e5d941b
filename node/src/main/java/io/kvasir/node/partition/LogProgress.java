package io.kvasir.node.partition;

import io.kvasir.node.partition.log.Entry;
import io.kvasir.replication.LogPosition;

/// A replica's position in its partition's log.
///
/// @param applied the last position processed
/// @param term the term of the last entry that took effect
/// @param number that entry's number within its term; 0 if none has taken effect in the term
/// @param hybridTime an upper bound on all versions assigned so far
public record LogProgress(LogPosition applied, long term, long number, long hybridTime) {
    static final LogProgress NONE = new LogProgress(LogPosition.NONE, 0, 0, 0);

    /// Advances past a position that changed nothing.
    LogProgress at(LogPosition position) {
        return new LogProgress(position, term, number, hybridTime);
    }

    /// Advances past an entry that took effect.
    LogProgress at(LogPosition position, Entry entry) {
        return new LogProgress(
                position, entry.term(), entry.number(), Math.max(hybridTime, entry.hybridTime()));
    }
}
