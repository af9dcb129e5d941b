package io.kvasir.streams;

import io.kvasir.routing.request.EncodedItem;
import java.util.Optional;

/// One change of one item.
///
/// @param position the change's position, after which reading resumes
/// @param expired the item was deleted by TTL
/// @param key the key attributes
/// @param oldImage present if the stream's view type includes it and the item existed
/// @param newImage present if the stream's view type includes it and the item exists
public record Change(
        Position position,
        Kind kind,
        boolean expired,
        EncodedItem key,
        Optional<EncodedItem> oldImage,
        Optional<EncodedItem> newImage) {
    public enum Kind {
        INSERT,
        MODIFY,
        REMOVE
    }

    /// The size of the key and images that clients receive.
    public int sizeBytes() {
        return key.bytes().size()
                + oldImage.map(item -> item.bytes().size()).orElse(0)
                + newImage.map(item -> item.bytes().size()).orElse(0);
    }
}
