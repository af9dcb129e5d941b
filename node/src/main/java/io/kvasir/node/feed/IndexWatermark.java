package io.kvasir.node.feed;

import io.kvasir.model.partition.Epoch;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The version up to which an index reflects one partition's changes, and the readers waiting for
/// it to advance. Uses no threads or timers: a reader times out by completing its future.
///
/// A feed sends the current state of an item, which can be later than the change that it has read.
/// Suppose that version 10 changes an entry in place, and 11 moves it to another key. A batch that
/// ends at 10 puts the entry under the new key, and leaves the one from before 10 under the old.
/// Only the record of 11 deletes that. So a batch counts once the feed has also passed every
/// version that it may have seen.
final class IndexWatermark {
    private final Set<Waiter> waiters = new LinkedHashSet<>();
    private final Deque<Batch> pending = new ArrayDeque<>();
    private @Nullable Epoch epoch;
    private long version;

    private record Batch(long covered, long seen) {}

    private record Waiter(Epoch epoch, long version, CompletableFuture<Boolean> future) {}

    /// Records that the index reflects all of the partition's changes in this epoch up to a
    /// version. Progress from other epochs is discarded, because a merge may have added changes.
    void advance(Epoch now, long reached) {
        advance(now, reached, reached);
    }

    /// Like [#advance(Epoch, long)], for a batch that may have sent the states of later versions.
    ///
    /// @param seen the partition's version after the batch was read
    void advance(Epoch now, long reached, long seen) {
        completeWaiters(
                () -> {
                    if (!now.equals(epoch)) {
                        epoch = now;
                        version = 0;
                        pending.clear();
                    }
                    pending.add(new Batch(reached, seen));
                    while (!pending.isEmpty() && pending.getFirst().seen <= reached) {
                        version = Math.max(version, pending.removeFirst().covered);
                    }
                },
                waiter -> !waiter.epoch.equals(now) || hasReached(waiter.epoch, waiter.version));
    }

    /// Completes all waiters, because this replica no longer feeds the index.
    void end() {
        completeWaiters(() -> {}, _ -> true);
    }

    private void completeWaiters(Runnable change, Predicate<Waiter> isDone) {
        List<Waiter> done = new ArrayList<>(0);
        List<Boolean> reached = new ArrayList<>(0);
        synchronized (this) {
            change.run();
            for (Iterator<Waiter> each = waiters.iterator(); each.hasNext(); ) {
                Waiter waiter = each.next();
                if (isDone.test(waiter)) {
                    each.remove();
                    done.add(waiter);
                    reached.add(hasReached(waiter.epoch, waiter.version));
                }
            }
        }
        for (int i = 0; i < done.size(); i++) {
            done.get(i).future.complete(reached.get(i));
        }
    }

    private boolean hasReached(Epoch requested, long versionMin) {
        return requested.equals(epoch) && version >= versionMin;
    }

    /// @return whether the index reflects the changes; completes on a feed thread, so dependent
    ///   work must run elsewhere
    synchronized CompletableFuture<Boolean> reaches(Epoch requested, long versionMin) {
        if (hasReached(requested, versionMin)) {
            return CompletableFuture.completedFuture(true);
        }
        Waiter waiter = new Waiter(requested, versionMin, new CompletableFuture<>());
        waiters.add(waiter);
        var _ = waiter.future.thenRun(() -> remove(waiter));
        return waiter.future;
    }

    private synchronized void remove(Waiter waiter) {
        waiters.remove(waiter);
    }
}
