package io.kvasir.replication;

/// Callbacks for replication metrics; the hosting server registers the meters. They run on hot
/// paths, so an implementation must neither block nor throw. Durations are in nanoseconds.
public interface ReplicationMetrics {
    ReplicationMetrics NONE = new ReplicationMetrics() {};

    /// An append completed. For a rejected one, the duration is the time until the rejection.
    default void appendEnded(GroupId group, AppendResult result, long nanos) {}

    /// A read barrier completed. Called once per call.
    default void barrierEnded(GroupId group, ReadIndexResult result, long nanos) {}

    /// A confirmation round started for this many calls.
    default void barrierRound(GroupId group, int calls) {}

    /// A [ReadVote] has confirmed the leader for one call, without a round.
    default void barrierVoted(GroupId group) {}

    /// One message carried the heartbeats of this many groups.
    default void heartbeatsSent(int groups) {}

    /// One message carried this many append requests, of any groups.
    default void appendsSent(int requests) {}

    /// The state machine applied one entry.
    default void entryApplied(GroupId group, int bytes, long nanos) {}

    /// One sync made the appends of this many logs durable.
    default void logsSynced(int logs, long nanos) {}

    /// A flush of the state machine became durable.
    default void flushed(GroupId group, long nanos) {}

    /// A snapshot was pulled from another replica, or the attempt failed.
    default void installed(GroupId group, boolean done, long nanos) {}

    /// The leader stepped down because no majority responded for this long.
    default void steppedDown(GroupId group, long silentNanos) {}
}
