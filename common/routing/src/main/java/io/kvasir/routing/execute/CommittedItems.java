package io.kvasir.routing.execute;

import com.google.protobuf.ByteString;
import io.grpc.Deadline;
import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.TransactRecord;
import io.kvasir.routing.execute.call.RecentWrites;
import io.kvasir.routing.rpc.TimeSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/// A registry of items that committed transactions have changed, but whose locks may not be
/// resolved yet. A multi-partition transaction is acknowledged before its partitions apply it. A
/// node delays an eventual read only briefly for a lock, so this process's reads wait here until
/// the new values are in place.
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

    private static final CompletableFuture<Void> NOTHING = CompletableFuture.completedFuture(null);

    private final ConcurrentNavigableMap<Change, CompletableFuture<Void>> unresolved =
            new ConcurrentSkipListMap<>();
    private final ScheduledExecutorService timer;
    private final TimeSource time;

    CommittedItems(ScheduledExecutorService timer, TimeSource time) {
        this.time = time;
        this.timer = timer;
    }

    /// Registers the items of a committed, unfinished record. The caller that fetched the record
    /// resolves them. If a partition does not respond, its entries expire after
    /// `RecentWrites.RECENT_NANOS`.
    public void learn(TransactRecord record) {
        if (record.getState() != TransactRecord.State.COMMITTED || record.getFinished()) {
            return;
        }
        Map<Change, CompletableFuture<Void>> learned = new HashMap<>();
        record.getLocksList()
                .forEach(lock ->
                        learned.put(
                                new Change(ItemCodec.fromWire(lock.getKey()), record.getAttempt()),
                                new CompletableFuture<>()));
        try {
            var unused =
                    timer.schedule(
                            () -> learned.keySet().forEach(this::end),
                            RecentWrites.RECENT_NANOS,
                            TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException closing) {
            return;
        }
        learned.forEach(unresolved::putIfAbsent);
    }

    /// Records that the partition has applied the item's new value.
    public void resolved(Bytes key, ByteString attempt) {
        end(new Change(key, attempt));
    }

    private void end(Change change) {
        CompletableFuture<Void> waiting = unresolved.remove(change);
        if (waiting != null) {
            waiting.complete(null);
        }
    }

    /// Completes when all changes committed so far in these ranges are applied. Waits for at most
    /// half of the remaining time, which leaves the rest for the read.
    public CompletableFuture<Void> inPlace(List<KeyRange> ranges, Deadline deadline) {
        List<CompletableFuture<Void>> waiting = new ArrayList<>(0);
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
        var all = CompletableFuture.allOf(waiting.toArray(CompletableFuture[]::new));
        return time.completeOnTimeout(all.thenApply(applied -> true), false, most)
                .thenRun(() -> {});
    }

    public boolean isEmpty() {
        return unresolved.isEmpty();
    }
}
