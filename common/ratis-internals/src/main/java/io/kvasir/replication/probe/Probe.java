package io.kvasir.replication.probe;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A rare or delicate state of the replication code, like a code probe of FoundationDB.
///
/// A randomized test proves nothing about code that it never reaches. It therefore counts the
/// probes, and a long run fails if it has missed one. It also pauses some of the threads that reach
/// a probe, which widens a race of microseconds until other faults can fall into it.
public enum Probe {
    /// A follower has checked its leader's term, and is about to append the entries.
    APPEND_ADMITTED,
    /// A follower received only entries that it already had.
    APPEND_REPEATED,
    /// A follower is about to check a commit notice against its term and its log.
    COMMIT_NOTICE_ARRIVED,
    /// A follower deletes entries that conflict with its leader's.
    LOG_TRUNCATED,
    /// A log ended in an incomplete entry when it was opened.
    LOG_TORN,
    /// A leader has appended a configuration.
    CONFIGURATION_APPENDED,
    /// A replica is elected while its configuration is joint.
    ELECTED_DURING_CHANGE,
    /// A leader gives up a membership change whose new member has not caught up.
    CHANGE_ABORTED,
    /// A leader steps down because a follower is in a later term.
    FOLLOWER_IN_LATER_TERM,
    /// A replica votes for a candidate that is missing from its configuration.
    VOTE_FOR_UNKNOWN_CANDIDATE,
    /// A candidate has learned that it was removed, and is about to stop.
    CANDIDATE_DISMISSED,
    /// A replica that was removed before starts in the term of its tombstone.
    TERM_FROM_TOMBSTONE,
    /// A replica rejects a candidate because of its tombstone.
    VOTE_DENIED_BY_TOMBSTONE,
    /// A replica is marked as removed, and its log is about to be deleted.
    REMOVAL_RECORDED,
    /// A server completes a removal that a crash interrupted.
    REMOVAL_INTERRUPTED,
    /// A log is opened after a crash during the installation of a snapshot.
    INSTALLATION_INTERRUPTED,
    /// A snapshot has another entry at its index than the log of the replica that installs it.
    SNAPSHOT_CONTRADICTS_LOG,
    /// A leader with a longer log takes over an installation that another leader began.
    INSTALLATION_TAKEN_OVER,
    /// A replica resumes from a snapshot although its leader no longer sends notifications.
    RESUMED_WITHOUT_NOTIFICATION;

    private static volatile @Nullable Consumer<Probe> listener;

    /// For tests only. The listener runs on the thread that reaches a probe; null removes it.
    public static void listen(@Nullable Consumer<Probe> next) {
        listener = next;
    }

    public void reached() {
        Consumer<Probe> present = listener;
        if (present != null) {
            present.accept(this);
        }
    }
}
