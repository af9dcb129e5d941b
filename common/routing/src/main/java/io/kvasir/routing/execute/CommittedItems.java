package io.kvasir.routing.execute;

import com.google.protobuf.ByteString;
import io.grpc.Deadline;
import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.routing.execute.call.RecentWrites;
import io.kvasir.routing.rpc.TimeSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/// A registry of items that committed transactions have changed, but whose locks may not be
/// resolved yet. A multi-partition transaction is acknowledged before its partitions apply it.
/// Eventual reads ignore locks, so they wait here until the new values are in place.
public final class CommittedItems {
    /// @param attempt the id of the transaction attempt
    private record Change(Bytes key, ByteString attempt) implements Comparable<Change> {
        private static final Comparator<Change> ORDER =
                Comparator.comparing(Change::key)
                        .thenComparing(
                                Change::attempt, ByteString.unsignedLexicographicalComparator());

        /// The lower bound of all changes of the key.
        static Change first(Bytes key) {
            return new Change(key, ByteString.EMPTY);
        }

        @Override
        public int compareTo(Change other) {
            return ORDER.compare(this, other);
        }
    }

    private record Wait(CompletableFuture<Void> over, long untilNanos) {}

    private static final long EXPIRY_PAUSE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(10);
    private static final CompletableFuture<Void> NOTHING = CompletableFuture.completedFuture(null);

    private final ConcurrentNavigableMap<Change, Wait> unresolved = new ConcurrentSkipListMap<>();
    private final ScheduledExecutorService timer;
    private final TimeSource time;
    private final AtomicBoolean timerRuns = new AtomicBoolean();

    CommittedItems(ScheduledExecutorService timer, TimeSource time) {
        this.time = time;
        this.timer = timer;
    }

    /// Registers an item that the caller is about to resolve. If its partition does not respond,
    /// the entry expires after `RecentWrites.RECENT_NANOS`.
    public void resolving(Bytes key, ByteString attempt) {
        unresolved.putIfAbsent(
                new Change(key, attempt),
                new Wait(new CompletableFuture<>(), time.nanoTime() + RecentWrites.RECENT_NANOS));
        expireAfter(RecentWrites.RECENT_NANOS);
    }

    /// One timer serves all entries, because nearly all are resolved long before they expire.
    private void expireAfter(long nanos) {
        if (timerRuns.compareAndSet(false, true)) {
            schedule(nanos);
        }
    }

    private void schedule(long nanos) {
        try {
            var unused = timer.schedule(this::expire, nanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException closing) {
            timerRuns.set(false);
            unresolved.keySet().forEach(this::end);
        }
    }

    private void expire() {
        long now = time.nanoTime();
        long nextNanos = Long.MAX_VALUE;
        for (var each : unresolved.entrySet()) {
            long leftNanos = each.getValue().untilNanos() - now;
            if (leftNanos <= 0) {
                end(each.getKey());
            } else {
                nextNanos = Math.min(nextNanos, leftNanos);
            }
        }
        if (nextNanos != Long.MAX_VALUE) {
            schedule(Math.max(nextNanos, EXPIRY_PAUSE_NANOS_MIN));
            return;
        }
        timerRuns.set(false);
        // An entry that the loop missed has found the timer running.
        if (!unresolved.isEmpty()) {
            expireAfter(EXPIRY_PAUSE_NANOS_MIN);
        }
    }

    /// Records that the partition has applied the item's new value.
    public void resolved(Bytes key, ByteString attempt) {
        end(new Change(key, attempt));
    }

    private void end(Change change) {
        Wait waiting = unresolved.remove(change);
        if (waiting != null) {
            waiting.over().complete(null);
        }
    }

    /// Completes when all changes committed so far in these ranges are applied. Waits for at most
    /// half of the remaining time, which leaves the rest for the read.
    public CompletableFuture<Void> inPlace(List<KeyRange> ranges, Deadline deadline) {
        List<Wait> waiting = new ArrayList<>(0);
        for (KeyRange range : ranges) {
            Change first = Change.first(range.start());
            waiting.addAll(
                    (range.end() == null
                                    ? unresolved.tailMap(first)
                                    : unresolved.subMap(first, Change.first(range.end())))
                            .values());
        }
        if (waiting.isEmpty()) {
            return NOTHING;
        }
        long most = Math.max(0, deadline.timeRemaining(TimeUnit.NANOSECONDS) / 2);
        var all =
                CompletableFuture.allOf(
                        waiting.stream().map(Wait::over).toArray(CompletableFuture[]::new));
        return time.completeOnTimeout(all.thenApply(applied -> true), false, most)
                .thenRun(() -> {});
    }

    public boolean isEmpty() {
        return unresolved.isEmpty();
    }
}
