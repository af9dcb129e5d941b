package io.kvasir.streams;

import io.kvasir.model.key.KeyRange;
import java.util.Optional;

/// The changes of a key range during a span of versions. Shards split but never merge, so each has
/// at most one parent, whose changes precede its own.
///
/// @param id as in the DynamoDB Streams API
/// @param range global keys
/// @param opened all its changes have later versions
/// @param closed the last version that can belong to it; 0 if it is open
public record Shard(String id, Optional<String> parent, KeyRange range, long opened, long closed) {
    public boolean isOpen() {
        return closed == 0;
    }
}
