package io.kvasir.routing.request;

import io.kvasir.model.vector.Nearest;
import java.util.List;

/// The result of a vector search.
///
/// @param matches best first
/// @param scannedCount the number of index entries evaluated
/// @param scannedBytes their total size
public record SearchReply(
        List<Nearest.Match<EncodedItem>> matches,
        long scannedCount,
        long scannedBytes,
        ReplyInfo info) {}
