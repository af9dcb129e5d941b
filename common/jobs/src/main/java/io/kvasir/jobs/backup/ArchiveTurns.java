package io.kvasir.jobs.backup;

import com.google.common.hash.Hashing;
import io.kvasir.archive.format.ArchiveMarks;
import io.kvasir.archive.format.Heartbeats;
import io.kvasir.jobs.Jobs;
import io.kvasir.model.cluster.Level;
import io.kvasir.proto.internal.v1.ArchiveTurn;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One router's part in the turns that routers take to check a bucket. If each checked it every 30
/// seconds, the requests of an idle cluster would grow with its routers. Used by one thread.
///
/// A router that has checked the bucket leaves the result in the job table. Another skips its own
/// check only if all of this holds:
///
/// - The result has the marks that this router listed last. So every router soon sees a new key.
/// - A router with a leader has written a heartbeat so recently that this one, which has a leader
///   too, would write none. The guarantees of the [Heartbeats] are therefore unchanged.
/// - Its own last check is less than five minutes old, or another router has just made up for such
///   a delay. So a router still notices if it alone has lost access.
///
/// The routers together thus check about twice in 20 seconds at most. If the job table does not
/// respond at once, each checks for itself.
final class ArchiveTurns {
    private static final Logger LOG = LoggerFactory.getLogger(ArchiveTurns.class);
    private static final long OVERDUE_AFTER_MS = Duration.ofMinutes(5).toMillis();

    /// It delays a heartbeat, and a rebuild watches only 10 seconds longer than their longest
    /// pause.
    private static final long READ_MS_MAX = 1000;

    private final Jobs jobs;
    private final String note;
    private final Executor threads;
    private ArchiveTurn latest = ArchiveTurn.getDefaultInstance();
    private long ownMarks;
    private long checkedAtMs;

    /// @param threads runs the calls to the job table
    ArchiveTurns(Jobs jobs, String archive, Executor threads) {
        this.jobs = jobs;
        this.note = "archive-turn/" + archive;
        this.threads = threads;
    }

    /// Whether another router's check stands in for that of this one.
    boolean isTaken(BooleanSupplier hasLeader) {
        latest =
                CompletableFuture.supplyAsync(this::read, threads)
                        .orTimeout(READ_MS_MAX, TimeUnit.MILLISECONDS)
                        .exceptionally(_ -> ArchiveTurn.getDefaultInstance())
                        .join();
        return latest.getMarks() == ownMarks
                && isRecent(latest.getCoveredAtMs())
                && (!isOverdue() || isRecent(latest.getOverdueAtMs()))
                && hasLeader.getAsBoolean();
    }

    /// Shares the result of this router's check, without waiting.
    ///
    /// @param coveredAtMs see [ArchiveTurn#getCoveredAtMs]
    void share(ArchiveMarks.Listing listing, long coveredAtMs) {
        long nowMs = jobs.now().toEpochMilli();
        ownMarks =
                Hashing.sha256()
                        .hashString(
                                String.join("\n", Heartbeats.otherMarks(listing)),
                                StandardCharsets.UTF_8)
                        .asLong();
        ArchiveTurn turn =
                ArchiveTurn.newBuilder()
                        .setMarks(ownMarks)
                        .setCoveredAtMs(coveredAtMs)
                        .setOverdueAtMs(isOverdue() ? nowMs : latest.getOverdueAtMs())
                        .build();
        checkedAtMs = nowMs;
        threads.execute(() -> write(turn));
    }

    private boolean isRecent(long timeMs) {
        long ageMs = jobs.now().toEpochMilli() - timeMs;
        return ageMs >= 0 && ageMs < Heartbeats.PAUSE_MIN.toMillis();
    }

    private boolean isOverdue() {
        return Math.abs(jobs.now().toEpochMilli() - checkedAtMs) >= OVERDUE_AFTER_MS;
    }

    private ArchiveTurn read() {
        return jobs.note(note)
                .filter(_ -> jobs.supports(Level.REVERTED_DISKS))
                .map(found -> found.state(ArchiveTurn.parser()))
                .orElse(ArchiveTurn.getDefaultInstance());
    }

    private void write(ArchiveTurn turn) {
        try {
            if (jobs.supports(Level.REVERTED_DISKS)) {
                jobs.writeNote(note, turn);
            }
        } catch (RuntimeException e) {
            LOG.debug("Cannot share the note {}: {}", note, e.getMessage());
        }
    }
}
