package io.kvasir.replication;

import io.kvasir.model.cluster.DiskPressure;
import io.kvasir.model.partition.ReplicaId;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;

/// The current status of one replica.
///
/// @param members the group's configuration as this replica knows it; empty until a leader has
///   reached it
/// @param followers on the leader, each follower's progress; otherwise empty
/// @param leaderContactAgeNanos the time since the last message from the leader or, on the leader,
///   since a majority responded. Without a known leader, the time since one was last known or since
///   the replica was opened
public record ReplicaStatus(
        Leadership leadership,
        Role role,
        long commitIndex,
        long appliedIndex,
        List<Member> members,
        SequencedMap<ReplicaId, FollowerProgress> followers,
        long leaderContactAgeNanos) {
    public enum Role {
        LEADER,
        FOLLOWER,
        CANDIDATE,
        /// Not in any known configuration yet: it is receiving its first snapshot.
        LEARNER,
        /// Not running.
        STOPPED
    }

    public ReplicaStatus {
        members = List.copyOf(members);
        followers =
                Collections.unmodifiableSequencedMap(
                        new LinkedHashMap<>((Map<ReplicaId, FollowerProgress>) followers));
    }

    /// On the leader: a follower's disk pressure, if at least `FULL`.
    public DiskPressure disk(ReplicaId follower) {
        FollowerProgress progress = followers.get(follower);
        return progress == null ? DiskPressure.NONE : progress.disk();
    }
}
