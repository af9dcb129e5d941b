package io.kvasir.machine.takeover;

import java.time.Instant;
import java.util.List;

/// The cluster's default archive, as a survivor has read it. It is the only witness of what
/// happened while that survivor was off or cut off.
public sealed interface ArchiveState {
    /// The survivor knows of no archive.
    record None() implements ArchiveState {}

    record Unreadable(String reason) implements ArchiveState {}

    /// @param users the newest copy, which only an encrypted archive has
    /// @param abandonedUsers the last copy of each earlier history
    /// @param successors the ids of the clusters that were rebuilt from this one
    /// @param hasAllWriters whether all routers write heartbeats, which those of 0.6.0 do not
    record Read(
            List<Heartbeat> heartbeats,
            UsersCopy users,
            List<UsersCopy> abandonedUsers,
            List<String> successors,
            boolean hasAllWriters)
            implements ArchiveState {}

    /// A sign that the router of a machine ran.
    record Heartbeat(String writer, Instant at) {}

    default List<Heartbeat> heartbeats() {
        return List.of();
    }

    default UsersCopy users() {
        return UsersCopy.NONE;
    }

    default List<UsersCopy> abandonedUsers() {
        return List.of();
    }

    default List<String> successors() {
        return List.of();
    }
}
