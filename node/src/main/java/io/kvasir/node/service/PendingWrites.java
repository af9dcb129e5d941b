package io.kvasir.node.service;

import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.node.partition.transaction.LockRecord;
import io.kvasir.node.replica.Replica;
import io.kvasir.node.store.Space;
import io.kvasir.node.store.StoreReader.Direction;
import io.kvasir.node.store.StoreReader.Lookup;
import io.kvasir.node.store.StoreReader.Tier;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/// The short wait of an eventual read for writes to its items that may have been acknowledged
/// already (decision 46).
///
/// A client's next request often reaches a replica before its write has taken effect there:
///
/// - A follower has the write's entry, but has not yet learned of the commit, or not applied it.
/// - A transaction of several partitions is acknowledged while its items are still locked.
///
/// The replica cannot tell these from writes that are still in flight, so the read waits for both.
/// It ignores entries and locks that come later, so that a busy item cannot starve it. It then
/// reads the store like any other read, and so sees only committed data.
///
/// This is no guarantee. After [#WAIT_NANOS_MAX], for example without a quorum, the read proceeds
/// with what has been applied.
final class PendingWrites {
    static final long WAIT_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(50);

    /// An older lock has probably lost its coordinator, and stays for seconds.
    private static final long LOCK_AGE_MS_MAX = 1000;

    private static final CompletableFuture<Boolean> DONE = CompletableFuture.completedFuture(true);

    private final Replica replica;
    private final List<KeyRange> ranges;
    private final IncomingCall caller;
    private final long untilNanos;

    private PendingWrites(Replica replica, List<KeyRange> ranges, IncomingCall caller) {
        this.replica = replica;
        this.ranges = ranges;
        this.caller = caller;
        this.untilNanos = caller.now() + Math.min(WAIT_NANOS_MAX, caller.timeLeftNanos() / 4);
    }

    /// @return completes when the read may proceed; with false if the wait timed out
    static CompletableFuture<Boolean> await(
            Replica replica, List<KeyRange> ranges, IncomingCall caller) {
        long index = replica.lastUnappliedWithin(ranges);
        if (index == 0 && replica.state().locks() == 0) {
            return DONE;
        }
        PendingWrites pending = new PendingWrites(replica, ranges, caller);
        return pending.applies(index)
                .thenCompose(applied ->
                        applied
                                ? pending.unlocks(replica.state().hybridTime())
                                : CompletableFuture.completedFuture(false));
    }

    private CompletableFuture<Boolean> applies(long index) {
        return replica.applies(index, untilNanos - caller.now());
    }

    /// Waits until the locks that were taken up to a version are released.
    private CompletableFuture<Boolean> unlocks(long version) {
        // Read before the locks, so that no release goes unnoticed.
        long next = replica.state().applied().index() + 1;
        if (replica.state().locks() == 0 || !isAnyLocked(version)) {
            return DONE;
        }
        return applies(next)
                .thenCompose(applied ->
                        applied && untilNanos - caller.now() > 0
                                ? unlocks(version)
                                : CompletableFuture.completedFuture(false));
    }

    /// Looks only in memory, where recent locks are.
    private boolean isAnyLocked(long version) {
        return DiskReads.of(
                replica, () -> ranges.stream().anyMatch(range -> isLocked(range, version)));
    }

    private boolean isLocked(KeyRange range, long version) {
        if (range.start().successor().equals(range.end())) {
            Bytes key = LockRecord.key(range.start());
            return replica.store().get(key, Tier.CACHE) instanceof Lookup.Found(Bytes lock)
                    && isAwaited(key, lock, version);
        }
        AtomicBoolean found = new AtomicBoolean();
        var _ =
                replica.store()
                        .scan(
                                Space.TXN.range(range),
                                Direction.FORWARD,
                                Tier.CACHE,
                                (key, lock) -> {
                                    found.set(isAwaited(key, lock, version));
                                    return !found.get();
                                });
        return found.get();
    }

    private boolean isAwaited(Bytes key, Bytes value, long version) {
        LockRecord lock = LockRecord.decode(key, value);
        return lock.version() <= version
                && lock.ageMs(replica.proposer().clock().nowMs()) <= LOCK_AGE_MS_MAX;
    }
}
