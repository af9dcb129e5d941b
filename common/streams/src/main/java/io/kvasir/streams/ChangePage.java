package io.kvasir.streams;

import java.util.List;
import java.util.Optional;

/// A page of a shard's changes.
///
/// @param next where to resume; empty if this is the end of a closed shard
public record ChangePage(List<Change> changes, Optional<Position> next) {
    public ChangePage {
        changes = List.copyOf(changes);
    }
}
