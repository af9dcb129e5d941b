package io.kvasir.client;

import io.kvasir.model.item.Item;
import java.util.List;

/// The result of a vector search.
///
/// @param matches best first
/// @param scannedCount the number of index entries evaluated, before the condition
public record SearchResult(List<Match> matches, long scannedCount, ReplyInfo info) {
    /// @param score by the index's distance function
    public record Match(Item item, double score) {}

    public SearchResult {
        matches = List.copyOf(matches);
    }
}
