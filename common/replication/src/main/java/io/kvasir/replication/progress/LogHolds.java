package io.kvasir.replication.progress;

import java.util.Map;
import java.util.TreeMap;

/// The holds on one replica's log. A leader has them from its followers' progress, and passes the
/// oldest on with its requests, so that its successor still has the entries. Thread-safe.
public final class LogHolds {
    /// Entries outlive their appenders, because a transfer continues when the membership change
    /// that began it is aborted. Expired ones stay, or a stalled transfer would count as new.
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

    /// The last index that may be purged. A hold goes beyond the normal retention only while this
    /// server can afford it, so that no follower costs it its disk or its heap.
    ///
    /// @param expired the last index beyond the normal retention
    /// @param trimmable the last index that a tight disk gives up within the retention, or 0
    public static long purgeable(Hold hold, long expired, long trimmable, boolean affordable) {
        long unheld = Math.min(Math.max(expired, trimmable), hold.index() - 1);
        return affordable ? unheld : Math.max(expired, unheld);
    }
}
