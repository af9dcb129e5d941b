package io.kvasir.archive.text;

import io.kvasir.model.item.Item;

/// One record of a file: an item, or the reason why it is invalid.
///
/// @see #line the line on which it starts, from 1; several records can start on one line
public sealed interface SourceRecord {
    long line();

    public record Good(long line, Item item) implements SourceRecord {}

    /// @param text the record's source text, as far as it was readable
    public record Bad(long line, String reason, String text) implements SourceRecord {}
}
