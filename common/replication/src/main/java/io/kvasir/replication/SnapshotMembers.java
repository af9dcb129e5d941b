package io.kvasir.replication;

import io.kvasir.model.Bytes;
import java.io.IOException;

/// The receiver of the membership that comes with a snapshot. A snapshot skips the log entries that
/// changed the group's members, so it must bring their result.
@FunctionalInterface
public interface SnapshotMembers {
    /// Makes the membership durable. Call it once the snapshot has arrived, and before it replaces
    /// the state, so that no crash leaves a state without its members.
    ///
    /// @param position the position of the snapshot
    /// @param membership the sender's [ReplicatedLog#membershipAt] that position
    /// @throws IOException if the membership is corrupt or empty; the snapshot must then be
    ///   discarded
    void save(LogPosition position, Bytes membership) throws IOException;
}
