package io.kvasir.routing.bulk;

import io.kvasir.model.key.KeyRange;
import java.time.Duration;

/// A request for a page of a change log. A position is a version, and stays valid for its keys
/// through splits and merges.
///
/// @param after the position to read from, exclusive
/// @param until the last position to read; `Long.MAX_VALUE` for no limit
/// @param localOnly whether to skip replicated writes, except TTL deletions
/// @param waitMax how long to wait if there is no record yet
public record LogRead(KeyRange range, long after, long until, boolean localOnly, Duration waitMax) {
    /// Creates a request for all records between two positions, without waiting.
    public LogRead(KeyRange range, long after, long until) {
        this(range, after, until, false, Duration.ZERO);
    }
}
