package io.kvasir.streams.group;

import com.google.protobuf.ByteString;
import io.kvasir.streams.Change;
import java.util.List;

/// A leased batch of changes from one shard.
///
/// @param stream the stream number; 0 if there are no changes
/// @param shard the shard id; empty if there are no changes
/// @param receipt acknowledges the batch later; empty if there are no changes
/// @param isGap earlier changes may have been trimmed unread, after the retention or to free disk
///   space
public record TakenChanges(
        int stream, String shard, List<Change> changes, ByteString receipt, boolean isGap) {
    static final TakenChanges NONE = new TakenChanges(0, "", List.of(), ByteString.EMPTY, false);

    public TakenChanges {
        changes = List.copyOf(changes);
    }
}
