package io.kvasir.replication.ratis;

import io.kvasir.replication.GroupId;
import io.kvasir.replication.LocalDisk;
import io.kvasir.replication.progress.Hold;
import io.kvasir.replication.progress.LogHolds;
import io.kvasir.replication.ratis.leader.FollowerTaps;
import io.kvasir.replication.ratis.storage.EntryMemory;
import io.kvasir.replication.ratis.storage.PurgeSteps;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.CachedEntries;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The incremental purge of one group's log. It removes entries that are durable in the local state
/// machine and that no follower is about to need.
final class LogPurge {
    private static final Logger LOG = LoggerFactory.getLogger(LogPurge.class);

    /// The entries that all logs of this process hold beyond their retention.
    private static final AtomicLong HELD_ENTRIES = new AtomicLong();

    private final GroupId group;
    private final FlushSchedule flush;
    private final FollowerTaps followers;
    private final EntryMemory memory;
    private final LocalDisk disk;
    private final BooleanSupplier closing;
    private final PurgeSteps steps = new PurgeSteps();

    /// The last index beyond the retention, as of the last flush.
    private volatile long expired;

    /// The last index that is too old to retain.
    private volatile long aged;

    /// The log's first index, as of the last flush or purge.
    private volatile long first;

    /// This log's part of `HELD_ENTRIES`.
    private long held;

    /// Confined to the timer thread.
    private long trimmed;

    /// @param closing while true, nothing is purged and failures are expected
    LogPurge(
            GroupId group,
            FlushSchedule flush,
            FollowerTaps followers,
            ServerContext context,
            BooleanSupplier closing) {
        this.group = group;
        this.flush = flush;
        this.followers = followers;
        this.memory = context.entries();
        this.disk = context.config().disk();
        this.closing = closing;
    }

    /// Call when the durable position may have advanced.
    void allow(RaftServer.Division replica) {
        first = replica.getRaftLog().getStartIndex();
        // A later entry must be durable too, so that the log keeps a committed one.
        expired =
                Math.max(
                        flush.purgeableIndex(memory.retainedEntriesMax()),
                        Math.min(aged, flush.durableIndex() - 1));
    }

    /// Ends the retention of the entries up to an index.
    void expire(RaftServer.Division replica, long index) {
        if (index > aged) {
            aged = index;
            allow(replica);
        }
    }

    private synchronized long purgeableIndex(RaftLog log) {
        Hold hold = followers.holds().oldestFrom(first, System.nanoTime());
        long wanted = closing.getAsBoolean() ? 0 : Math.max(0, expired - hold.index());
        boolean fitsHeap = HELD_ENTRIES.get() - held + wanted <= EntryMemory.heldEntriesMax();
        boolean affordable = fitsHeap && (wanted == 0 || fitsDisk(log, hold));
        if (held > 0 && wanted > 0 && !affordable) {
            LOG.warn(
                    "{}: the {} is too small to hold {} more log entries; a lagging replica may need another snapshot",
                    group,
                    fitsHeap ? "disk" : "heap",
                    wanted);
        }
        setHeld(affordable ? wanted : 0);
        return LogHolds.purgeable(hold, expired, trimmableIndex(), affordable);
    }

    /// Whether the disk has space for the entries that a hold keeps beyond the retention. On a
    /// tight disk they may not be larger than the space that remains for writes.
    private boolean fitsDisk(RaftLog log, Hold hold) {
        return !flush.isDiskTight()
                || !CachedEntries.exceed(log, hold.index() + 1, expired, disk.spareBytes());
    }

    private synchronized void setHeld(long entries) {
        HELD_ENTRIES.addAndGet(entries - held);
        held = entries;
    }

    void closed() {
        setHeld(0);
    }

    /// Returns the last index that may be purged in spite of the retention, or 0 unless the disk is
    /// tight. The log then keeps only the entries that are not flushed or that a follower lacks,
    /// and the one before them.
    private long trimmableIndex() {
        return flush.isDiskTight() ? Math.min(flush.durableIndex(), followers.replicated()) - 1 : 0;
    }

    /// Called by the timer thread.
    ///
    /// @param threads an executor that may block on the log's lock
    void next(RaftServer.Division replica, Executor threads) {
        long purgeable = purgeableIndex(replica.getRaftLog());
        steps.allow(first, purgeable);
        long allowed = flush.isDiskTight() && purgeable > trimmed ? purgeable : steps.next();
        trimmed = Math.max(trimmed, allowed);
        if (allowed > 0) {
            threads.execute(() -> purge(replica, allowed));
        }
    }

    private void purge(RaftServer.Division replica, long allowed) {
        if (closing.getAsBoolean()) {
            return;
        }
        try {
            // An installing follower may have placed a hold on the log since.
            long upTo = Math.min(allowed, purgeableIndex(replica.getRaftLog()));
            if (upTo > 0) {
                var _ =
                        replica.getRaftLog()
                                .purge(upTo)
                                .whenComplete((_, error) -> {
                                    if (error != null && !closing.getAsBoolean()) {
                                        LOG.warn("{}: purging to {} failed", group, upTo, error);
                                    }
                                });
                first = replica.getRaftLog().getStartIndex();
            }
        } catch (RuntimeException e) {
            LOG.warn("{}: cannot purge its log", group, e);
        }
    }
}
