package io.kvasir.replication;

import java.util.List;

/// The host of all Raft replicas of one process.
public interface ReplicationServer extends AutoCloseable {
    /// The number of additional groups that this process has memory for, excluding a reserve for
    /// groups that must be created.
    int replicaCapacity();

    /// Starts a replica that has no local log yet.
    ///
    /// @param initialMembers all members, for a new group; EMPTY if the replica joins an existing
    ///   group, in which case it waits to be added and never starts an election
    /// @throws IllegalStateException if there is no memory for its log; nothing is created then
    ReplicatedLog create(GroupId group, List<Member> initialMembers, StateMachine stateMachine);

    /// Starts an empty replica of a group that [#wasRemoved] here. Unlike [#create], this is also
    /// safe where the removed replica left no complete tombstone: because an older build removed
    /// it, or because its log could not be opened.
    ///
    /// @param committed the term and the result of a ReadIndex that the group's leader served after
    ///   the removal
    ReplicatedLog rejoin(GroupId group, LogPosition committed, StateMachine stateMachine);

    /// Starts a replica from its stored log.
    ///
    /// @throws LogCorruptedException if the log lacks entries that the state has applied or that it
    ///   once had
    /// @throws IllegalStateException if there is no memory for it
    ReplicatedLog open(GroupId group, StateMachine stateMachine);

    /// Stops the replica and removes its log. Its term and last log position stay as a tombstone,
    /// which every later replica of the group on this disk must respect when it votes.
    void remove(GroupId group);

    /// The groups with a local log, running or not. This includes groups whose log is missing
    /// although it was never removed; they cannot be opened.
    List<GroupId> stored();

    /// Whether the group is in [#stored].
    boolean isStored(GroupId group);

    /// Whether a replica of the group was removed from this disk. It may have voted, so it must not
    /// return as an initial member.
    boolean wasRemoved(GroupId group);

    /// Whether the replica has stopped because its leader continues another history. May block.
    default Fork fork(GroupId group) {
        return Fork.NONE;
    }

    /// Whether the replica may be removed. One that may have forked, and that no leader has
    /// compared its log with, is stopped as [Fork#UNSAVED] instead.
    default boolean releases(GroupId group) {
        return true;
    }

    /// Records that the owner has a copy of a forked replica's data, so that it may be removed.
    default void forkSaved(GroupId group) {}

    @Override
    void close();
}
