package io.kvasir.replication.ratis;

import io.kvasir.replication.GroupId;
import io.kvasir.replication.ratis.storage.LogScan;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.LeaderLog;

/// The limit on the age of one log's entries, which hold the items that clients have since deleted.
/// Confined to one thread, which may block on the disk.
///
/// The retention keeps a log's newest entries however old they are, and Ratis purges only closed
/// segments. So an idle log would keep its last writes forever. Two rules prevent that, both timed
/// by a *step* of a quarter of the limit:
///
/// - Once per step, if the log has grown, the leader appends a *boundary*: an empty entry that
///   begins a new segment on every replica, as a new term does.
/// - Each replica purges the segments before one that has not been written for a step. A follower
///   that still needs them has been away for that long, and gets a snapshot.
///
/// An entry's segment is closed within one step, the next one within two, and it is purged within
/// three. The fourth covers the flush and the pauses between checks. The ages are those of the
/// files, so they survive restarts. A log never becomes empty: an idle one ends up as a single
/// boundary, and then nothing more is written.
final class LogExpiry {
    private static final int STEPS = 4;
    private static final int CHECKS_PER_STEP = 8;
    private static final Duration CHECK_PAUSE_MAX = Duration.ofHours(1);

    private final Duration step;
    private final Path directory;
    private final LogPurge purge;
    private long boundary = -1;
    private long boundaryNanos = System.nanoTime();

    private LogExpiry(Duration ageMax, Path directory, LogPurge purge) {
        this.step = step(ageMax);
        this.directory = directory;
        this.purge = purge;
    }

    static Optional<LogExpiry> of(GroupId group, ServerContext context, LogPurge purge) {
        return context.config()
                .entryAgeMax()
                .map(age -> new LogExpiry(age, context.files().log(group), purge));
    }

    static Duration step(Duration ageMax) {
        return ageMax.dividedBy(STEPS);
    }

    static Duration checkPause(Duration ageMax) {
        return shorter(step(ageMax).dividedBy(CHECKS_PER_STEP), CHECK_PAUSE_MAX);
    }

    /// Only flushed entries can be purged.
    static RatisConfig.Flush flushLimits(RatisConfig config) {
        RatisConfig.Flush limits = config.flush();
        return config.entryAgeMax()
                .map(age ->
                        new RatisConfig.Flush(
                                limits.entries(),
                                limits.logBytes(),
                                shorter(limits.interval(), step(age).dividedBy(2))))
                .orElse(limits);
    }

    private static Duration shorter(Duration one, Duration other) {
        return one.compareTo(other) <= 0 ? one : other;
    }

    void check(RaftServer.Division replica) {
        long nowNanos = System.nanoTime();
        if (nowNanos - boundaryNanos >= step.toNanos()
                && replica.getRaftLog().getNextIndex() - 1 != boundary) {
            LeaderLog.appendBoundary(replica)
                    .ifPresent(index -> {
                        boundary = index;
                        boundaryNanos = nowNanos;
                    });
        }
        purge.expire(replica, LogScan.supersededBefore(directory, Instant.now().minus(step)));
    }
}
