package io.kvasir.archive.text;

import io.kvasir.model.item.Item;
import java.util.Optional;

/// One record of a file: an item, or the reason why it is invalid.
///
/// @see #line the line on which it starts, from 1; several records can start on one line
public sealed interface SourceRecord {
    long line();

    /// @param condition the condition that the existing item must meet
    public record Good(long line, Item item, Optional<RecordCondition> condition)
            implements SourceRecord {
        public Good(long line, Item item) {
            this(line, item, Optional.empty());
        }
    }

    /// @param text the record's source text, as far as it was readable
    public record Bad(long line, String reason, String text) implements SourceRecord {}
}
