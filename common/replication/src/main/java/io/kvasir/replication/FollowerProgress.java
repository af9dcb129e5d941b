package io.kvasir.replication;

import io.kvasir.model.cluster.DiskPressure;

/// A follower's replication progress, as seen by the leader.
///
/// @param matchIndex the index up to which its log is known to match
/// @param silentNanos the time since its last response, or since the leader began to send if there
///   was none
/// @param joining the change that adds it is not fully committed. Until then the group may need a
///   majority of its former members, however far this follower has caught up
/// @param disk the pressure that it last reported, if at least `FULL`
public record FollowerProgress(
        long matchIndex, long silentNanos, boolean joining, DiskPressure disk) {
    public FollowerProgress(long matchIndex, long silentNanos, boolean joining) {
        this(matchIndex, silentNanos, joining, DiskPressure.NONE);
    }
}
