package io.kvasir.routing.execute.call;

import io.kvasir.model.partition.PartitionId;
import io.kvasir.proto.internal.v1.TransactRequest;
import io.kvasir.proto.internal.v1.TransactResponse;
import io.kvasir.proto.internal.v1.WriteRequest;
import io.kvasir.proto.internal.v1.WriteResponse;
import java.time.Duration;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// The partitions whose latest write was slow. Attempts get longer timeouts there. With the usual
/// one, every write would time out while it commits, and its retry would need a second commit.
final class SlowCommits {
    /// Faster writes are not recorded, so a healthy cluster has no entries.
    private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /// The longest that a leader lets a request wait for a lock.
    private static final long LOCK_WAIT_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(500);

    private static final long KEPT_NANOS = TimeUnit.SECONDS.toNanos(10);

    /// Above this number all entries are discarded, so that those of merged partitions go too.
    private static final int PARTITIONS_MAX = 16_384;

    /// A write that just misses a sync takes twice as long as one that does not.
    private static final int MARGIN = 3;

    private record Write(long tookNanos, long endedNanos) {}

    private final ConcurrentHashMap<PartitionId, Write> latest = new ConcurrentHashMap<>();
    private final LongSupplier nanoTime;

    SlowCommits(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /// Ignores all but writes and transaction steps that were in an applied entry.
    void observe(PartitionId partition, Object request, Object response, long tookNanos) {
        if (request instanceof WriteRequest write
                && response instanceof WriteResponse written
                && written.getAppliedIndex() > 0) {
            committed(partition, tookNanos, write.getWaits());
        } else if (request instanceof TransactRequest step
                && response instanceof TransactResponse done
                && done.getAppliedIndex() > 0) {
            committed(partition, tookNanos, step.getWaits());
        }
    }

    private void committed(PartitionId partition, long tookNanos, boolean mayHaveWaited) {
        long commitNanos = tookNanos - (mayHaveWaited ? LOCK_WAIT_NANOS_MAX : 0);
        if (commitNanos >= SLOW_NANOS) {
            if (latest.size() >= PARTITIONS_MAX) {
                latest.clear();
            }
            latest.put(partition, new Write(commitNanos, nanoTime.getAsLong()));
        } else if (tookNanos < SLOW_NANOS && latest.containsKey(partition)) {
            latest.remove(partition);
        }
    }

    /// How often the timeout must double to outlast the partition's commits.
    int doublings(PartitionId partition, Duration timeout) {
        Write write = latest.get(partition);
        if (write == null || nanoTime.getAsLong() - write.endedNanos() > KEPT_NANOS) {
            return 0;
        }
        return Long.SIZE
                - Long.numberOfLeadingZeros(MARGIN * write.tookNanos() / timeout.toNanos());
    }
}
