package io.kvasir.replication.progress;

import io.kvasir.replication.SnapshotProgress;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// The leader's state machine for one follower (decision 5). It decides what the follower is sent,
/// and whether it has a [Hold] on the log.
///
/// A hold expires unless the follower makes progress: it receives more of its snapshot, or gets
/// closer to the leader's commit index. A transfer may therefore take any time, but one that stalls
/// soon stops keeping entries from being purged.
///
/// @param copied the last snapshot progress that renewed the hold
/// @param round the start of the current round of a catch-up
public record Progress(State state, Hold hold, SnapshotProgress copied, @Nullable Round round) {
    /// One period of a catch-up, with the number of entries that the follower lacked at its start.
    /// If it lacks fewer at the end, it is gaining on the leader, and its hold is renewed.
    public record Round(long lag, long begunNanos) {}

    public enum State {
        /// The follower has not confirmed its position, or does not respond. Only a few entries at
        /// a time are read from disk for it.
        PROBE,
        /// The follower is close to the commit index. Entries are sent as they are appended, and a
        /// new member may become a voter.
        REPLICATE,
        /// The follower is far behind, and is sent old entries. The log keeps those as long as the
        /// follower is gaining on the leader.
        CATCH_UP,
        /// The follower's disk is low on space, and it gets only heartbeats. Either the quorum does
        /// not need it, or the entries that it lacks would not fit.
        PAUSED,
        /// The follower needs a snapshot, and no usable one is arriving.
        AWAIT_SNAPSHOT,
        /// The follower is receiving a snapshot. The log keeps the entries after the snapshot as
        /// long as data keeps arriving.
        SNAPSHOT
    }

    /// The facts that the leader has about its log and the follower.
    ///
    /// @param matchIndex negative until the follower has confirmed an entry
    /// @param logReaches whether the log has the follower's next entry, or will have it
    /// @param needed whether commits need this follower, because too few other replicas have disk
    ///   space and keep up
    /// @param lacksMoreThan whether the unsent committed entries exceed a number of bytes
    public record Observation(
            long firstIndex,
            long commitIndex,
            long matchIndex,
            boolean logReaches,
            boolean responsive,
            boolean needed,
            LongPredicate lacksMoreThan,
            FollowerReport report) {
        long lag() {
            return commitIndex - matchIndex;
        }
    }

    // A follower that lacks fewer entries than this counts as caught up. One that lacks more would
    // delay the commits that need its acknowledgement.
    static final long CLOSE_ENTRIES_MAX = 1000;
    static final long CLOSE_BYTES_MAX = 8 << 20;

    /// Entries of this size fit in the space that a full node releases from its ballast.
    static final long ALWAYS_FITS_BYTES = 1 << 20;

    /// The free space that is set aside for entries that are flushed to the state but not yet
    /// purged from the log. Those are on the disk twice, but only up to this size at a time.
    static final long UNPURGED_BYTES_MAX = 32 << 20;

    private static final int ROUNDS_PER_HOLD = 9;

    public static final Progress INITIAL =
            new Progress(State.PROBE, Hold.NONE, SnapshotProgress.WAITING, null);

    /// @param holdNanos how long a hold lasts without progress
    public Progress next(Observation seen, long nowNanos, long holdNanos) {
        SnapshotProgress snapshot = seen.report().snapshot();
        if (snapshot != null) {
            return installing(snapshot, seen, nowNanos + holdNanos);
        }
        if (!seen.logReaches()) {
            // Keep the hold: the follower may have just finished its snapshot, and then needs the
            // entries after it.
            return to(State.AWAIT_SNAPSHOT, hold);
        }
        if (seen.report().isLowOnSpace() && !(seen.needed() && fits(seen))) {
            // Keep the hold: a disk is fullest just as a snapshot ends, so the follower may soon
            // have space for the entries after it.
            return to(State.PAUSED, hold);
        }
        if (!seen.responsive() || seen.matchIndex() < 0) {
            return new Progress(State.PROBE, hold, copied, round);
        }
        return seen.lag() < CLOSE_ENTRIES_MAX && !seen.lacksMoreThan().test(CLOSE_BYTES_MAX)
                ? to(State.REPLICATE, Hold.NONE)
                : catchingUp(seen, nowNanos, holdNanos);
    }

    private Progress installing(
            SnapshotProgress snapshot, Observation seen, long renewedUntilNanos) {
        if (!snapshot.hasBegun() || snapshot.index() + 1 < seen.firstIndex()) {
            return new Progress(State.AWAIT_SNAPSHOT, Hold.NONE, snapshot, null);
        }
        Hold held = snapshot.equals(copied) ? hold : new Hold(snapshot.index(), renewedUntilNanos);
        return new Progress(State.SNAPSHOT, held, snapshot, null);
    }

    private Progress catchingUp(Observation seen, long nowNanos, long holdNanos) {
        Hold held =
                seen.matchIndex() > hold.index()
                        ? new Hold(seen.matchIndex(), hold.untilNanos())
                        : hold;
        if (round != null && nowNanos - round.begunNanos() < holdNanos / ROUNDS_PER_HOLD) {
            return new Progress(State.CATCH_UP, held, copied, round);
        }
        if (round != null && seen.lag() < round.lag()) {
            held = new Hold(seen.matchIndex(), nowNanos + holdNanos);
        }
        return new Progress(State.CATCH_UP, held, copied, new Round(seen.lag(), nowNanos));
    }

    private Progress to(State next, Hold held) {
        return new Progress(next, held, copied, null);
    }

    private static boolean fits(Observation seen) {
        long free = seen.report().freeBytes();
        long usable = free - Math.min(free / 2, UNPURGED_BYTES_MAX);
        return !seen.lacksMoreThan().test(Math.max(ALWAYS_FITS_BYTES, usable));
    }

    /// The progress with which a new appender continues.
    public Progress resumed() {
        return to(State.PROBE, hold);
    }

    public boolean sendsEntries() {
        return switch (state) {
            case PROBE, REPLICATE, CATCH_UP -> true;
            case PAUSED, AWAIT_SNAPSHOT, SNAPSHOT -> false;
        };
    }

    /// Whether to send a snapshot notification. It starts or ends a transfer, and carries the
    /// group's members. A failed transfer is not repeated if the log suffices.
    public boolean notifies(Observation seen) {
        return state == State.SNAPSHOT || !seen.logReaches();
    }
}
