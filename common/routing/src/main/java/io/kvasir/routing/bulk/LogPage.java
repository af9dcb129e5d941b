package io.kvasir.routing.bulk;

import io.kvasir.model.key.KeyRange;
import io.kvasir.proto.internal.v1.LogRecord;
import java.util.List;

/// A page of a change log. It can be empty although more follows.
///
/// @param range the leading part of the requested range that the page covers; the other keys stay
///   at the requested position
/// @param records in log order
/// @param position the position to resume after
/// @param more whether the page ended before the requested limit and before the log's end
public record LogPage(KeyRange range, List<LogRecord> records, long position, boolean more) {
    public LogPage {
        records = List.copyOf(records);
    }
}
