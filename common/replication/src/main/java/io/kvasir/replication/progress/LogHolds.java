package io.kvasir.replication.progress;

import java.util.Map;
import java.util.TreeMap;

/// The holds that keep one replica's log from being purged while lagging followers need its
/// entries. A leader derives them from each follower's [Progress]. It also sends the oldest hold
/// with its requests, and the followers apply it to their own logs, so that the next leader still
/// has those entries. Thread-safe.
public final class LogHolds {
    /// The progress of each follower that has a hold. It is kept after the follower's appender has
    /// stopped, because a snapshot transfer continues when the membership change that began it is
    /// aborted. It is kept after the hold has expired too. Otherwise a stalled transfer would look
    /// like a new one, and get a new hold.
    private final Map<String, Progress> followers = new TreeMap<>();

    private Hold inherited = Hold.NONE;
    private volatile boolean empty = true;

    public synchronized Progress resumed(String follower) {
        return followers.getOrDefault(follower, Progress.INITIAL).resumed();
    }

    public synchronized void update(String follower, Progress progress) {
        if (progress.hold().equals(Hold.NONE)) {
            followers.remove(follower);
        } else {
            followers.put(follower, progress);
            empty = false;
        }
    }

    /// Replaces all holds with that of the current leader.
    public void follow(Hold leaders) {
        if (!empty || !leaders.equals(Hold.NONE)) {
            synchronized (this) {
                followers.clear();
                inherited = leaders;
                empty = leaders.equals(Hold.NONE);
            }
        }
    }

    /// The active hold with the lowest index, or `NONE`.
    public Hold oldest(long nowNanos) {
        return oldestFrom(0, nowNanos);
    }

    /// As [#oldest], among the holds that a log with this first index can still serve.
    public Hold oldestFrom(long firstIndex, long nowNanos) {
        if (empty) {
            return Hold.NONE;
        }
        synchronized (this) {
            boolean any = inherited.isActive(nowNanos);
            Hold oldest = any && inherited.index() >= firstIndex - 1 ? inherited : Hold.NONE;
            for (Progress follower : followers.values()) {
                Hold hold = follower.hold();
                if (hold.isActive(nowNanos)) {
                    any = true;
                    if (hold.index() >= firstIndex - 1 && hold.index() <= oldest.index()) {
                        oldest = hold;
                    }
                }
            }
            empty = !any;
            return oldest;
        }
    }

    /// Returns the last index that may be purged. A hold keeps entries beyond the normal retention
    /// only if that is `affordable`, so that a lagging follower cannot fill this server's disk or
    /// heap.
    ///
    /// @param expired the last index that is older than the normal retention
    /// @param trimmable the last index that may be purged even within the retention, because the
    ///   disk is tight; otherwise 0
    public static long purgeable(Hold hold, long expired, long trimmable, boolean affordable) {
        long unheld = Math.min(Math.max(expired, trimmable), hold.index() - 1);
        return affordable ? unheld : Math.max(expired, unheld);
    }
}
