package io.kvasir.replication.ratis;

import io.kvasir.replication.GroupId;
import io.kvasir.replication.ratis.leader.FollowerTaps;
import io.kvasir.replication.ratis.storage.PurgeSteps;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The incremental purge of one group's log. It removes entries that are durable in the local state
/// machine and that no follower is about to need.
final class LogPurge {
    private static final Logger LOG = LoggerFactory.getLogger(LogPurge.class);

    private final GroupId group;
    private final FlushSchedule flush;
    private final FollowerTaps followers;
    private final BooleanSupplier closing;
    private final PurgeSteps steps = new PurgeSteps();

    /// Confined to the timer thread.
    private long trimmed;

    /// @param closing while true, nothing is purged and failures are expected
    LogPurge(GroupId group, FlushSchedule flush, FollowerTaps followers, BooleanSupplier closing) {
        this.group = group;
        this.flush = flush;
        this.followers = followers;
        this.closing = closing;
    }

    /// Call when the durable position may have advanced.
    void allow(RaftServer.Division replica) {
        steps.allow(replica.getRaftLog().getStartIndex(), purgeableIndex());
    }

    private long purgeableIndex() {
        long retained = Math.max(flush.purgeableIndex(), trimmableIndex());
        return Math.min(retained, followers.heldFrom(System.nanoTime()) - 1);
    }

    /// A tight disk retains only the entries that a follower lacks, and the one before them.
    private long trimmableIndex() {
        return flush.isDiskTight() ? Math.min(flush.durableIndex(), followers.replicated()) - 1 : 0;
    }

    /// Called by the timer thread.
    ///
    /// @param threads an executor that may block on the log's lock
    void next(RaftServer.Division replica, Executor threads) {
        boolean trims = trimmableIndex() > trimmed;
        long allowed = trims ? purgeableIndex() : steps.next();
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
            long upTo = Math.min(allowed, purgeableIndex());
            if (upTo > 0) {
                var _ =
                        replica.getRaftLog()
                                .purge(upTo)
                                .whenComplete((_, error) -> {
                                    if (error != null && !closing.getAsBoolean()) {
                                        LOG.warn("{}: purging to {} failed", group, upTo, error);
                                    }
                                });
            }
        } catch (RuntimeException e) {
            LOG.warn("{}: cannot purge its log", group, e);
        }
    }
}
