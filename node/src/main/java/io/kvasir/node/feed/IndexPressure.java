package io.kvasir.node.feed;

import io.kvasir.model.key.KeyspaceId;
import io.kvasir.node.proposer.IndexBacklogs;
import io.kvasir.node.proposer.IndexBacklogs.Backlog;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/// Backpressure on a table's writes when one of its indexes lags too far. An index with
/// unresponsive partitions throttles nothing until the change log reaches its disk quota.
final class IndexPressure {
    static final long LAG_MS_MAX = 10_000;

    /// A shorter lag is no reason to measure the change log, which can visit every table.
    private static final long UNRESPONSIVE_MS_MIN = 1_000;

    /// The maximum write credit: the changes that one turn can deliver.
    private static final long HEADROOM_MAX = 4_000;

    private final KeyspaceId table;
    private final KeyspaceId index;
    private final IndexBacklogs backlogs;
    private final AtomicLong headroom = new AtomicLong();
    private volatile long slowestMs;
    private volatile long lagMs;

    IndexPressure(KeyspaceId table, KeyspaceId index, IndexBacklogs backlogs) {
        this.table = table;
        this.index = index;
        this.backlogs = backlogs;
    }

    /// The time of the oldest change missing from a part of the index, in milliseconds; 0 if there
    /// is none.
    ///
    /// @param responsive for parts with responsive partitions
    /// @param unresponsive for the other parts
    record Lag(long responsive, long unresponsive) {}

    /// @param nowMs the time on the clock that timestamps changes
    /// @param logIsFull whether the change log has reached its disk quota
    void update(String name, Lag lag, long nowMs, BooleanSupplier logIsFull) {
        boolean isSlow = lag.responsive > 0 && nowMs - lag.responsive > LAG_MS_MAX;
        boolean isUnresponsive =
                lag.unresponsive > 0 && nowMs - lag.unresponsive > UNRESPONSIVE_MS_MIN;
        long since =
                isSlow
                        ? lag.responsive
                        : isUnresponsive && logIsFull.getAsBoolean() ? lag.unresponsive : 0;
        if (since == 0) {
            backlogs.clear(index);
            slowestMs = 0;
            headroom.set(0);
        } else {
            slowestMs = since;
            lagMs = nowMs - since;
            backlogs.set(index, new Backlog(table, name, lagMs, headroom));
        }
    }

    /// Admits about as many writes as the slowest part has accepted, and fewer as its lag grows, so
    /// that it catches up.
    ///
    /// @param sinceMs the time of the part's oldest pending change
    void onDelivered(long sinceMs, int changes) {
        if (sinceMs > 0 && sinceMs <= slowestMs) {
            long more = Math.max(1, changes * LAG_MS_MAX / Math.max(LAG_MS_MAX, lagMs));
            headroom.updateAndGet(left -> Math.min(HEADROOM_MAX, left + more));
        }
    }

    void end() {
        backlogs.clear(index);
    }
}
