package io.kvasir.replication;

import io.kvasir.model.Bytes;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/// The state machine of one replica. `apply` and `skip` are called one at a time, in log order,
/// without gaps after `durablePosition`, on threads shared by all groups. An exception from any
/// method except `install` means a bug or failed storage, and ends the process.
public interface StateMachine {
    /// The position up to which all effects survive a crash. Replay starts there when the log
    /// opens.
    LogPosition durablePosition();

    /// Applies one committed entry, deterministically and synchronously. Must not block, because
    /// that would delay other groups.
    Outcome apply(LogPosition position, Bytes entry);

    /// Advances past a committed Raft-internal entry: a configuration, or a leader's first entry.
    void skip(LogPosition position);

    /// Makes everything applied so far durable, and completes with a position no higher than what
    /// became durable. The log before that position may be purged. Called between entries; must not
    /// block.
    CompletableFuture<LogPosition> flush();

    /// The approximate size of the state. A larger state retains more log, so that a returning
    /// follower needs no snapshot. Must not block.
    default long stateBytes() {
        return 0;
    }

    /// Replaces the whole state with a snapshot from `source` that includes `atLeast`. That is
    /// never below the applied position. Called when the leader's log no longer has the entries
    /// that this replica needs. It blocks on a dedicated thread, and nothing is applied meanwhile.
    /// The snapshot is durable on return.
    ///
    /// @param members must receive the snapshot's membership before the state is replaced
    /// @return the position of the installed snapshot
    /// @throws IOException if the transfer failed and the state is unchanged; it is retried after a
    ///   delay
    LogPosition install(Member source, LogPosition atLeast, SnapshotMembers members)
            throws IOException;

    /// The progress of a running `install`, without which no log is held for it. Must not block.
    default SnapshotProgress installProgress() {
        return SnapshotProgress.WAITING;
    }

    /// Makes a running `install` fail soon if its snapshot is older than this index. Must not
    /// block.
    default void cancelInstallBefore(long index) {}

    /// Reports a change of the group's leadership, on any replica. Called in order; must not block.
    void onLeadership(Leadership leadership);
}
