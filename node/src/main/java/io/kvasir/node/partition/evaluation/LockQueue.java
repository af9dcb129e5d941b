package io.kvasir.node.partition.evaluation;

import io.kvasir.model.Bytes;
import io.kvasir.node.partition.command.LeaderCommand;
import io.kvasir.node.partition.command.TransactionResult;
import io.kvasir.node.partition.command.TransactionResult.ActionResult;
import io.kvasir.node.partition.command.TransactionStep;
import io.kvasir.node.partition.command.WriteOutcome;
import io.kvasir.node.partition.transaction.LockRecord;
import io.kvasir.node.store.Mutation;
import io.kvasir.node.store.Space;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/// A leader's queue of operations that wait for items which transactions have locked (decision 45).
///
/// An operation that meets a lock could be rejected, and retry after a pause. Under contention most
/// log entries would then belong to failed attempts, and items would sit idle while their
/// contenders pause. Here the operation waits at the leader, and is evaluated again right after the
/// step that releases the lock. A waiter has had no effect, so to the transaction protocol it is
/// just a delayed message, and the queue need not be stored.
///
/// An operation waits for the highest of its keys that is unavailable. It *reserves* its keys above
/// that one, so that other prepares that can wait do not lock them meanwhile. Otherwise an
/// operation with several busy keys might never find them all free at once. It leaves the queue, to
/// be evaluated again, when:
///
/// - the lock or reservation that it waits for is released ([#releasedBy]);
/// - its wait of at most 500 ms is over ([#expiredAt]), and it then gets a conflict if the lock is
///   still there;
/// - the leader changes, starts again after a failed entry, or proposes an exclusive entry such as
///   a split ([#drain]).
///
/// Invariants:
///
/// - Every wait is for a key below all that the waiter has reserved. Coordinators let a step wait
///   only if its transaction locks no lower key elsewhere. Waits therefore cannot form a cycle.
/// - At most 256 operations wait. None waits for a lock that is 500 ms old, or if one of its
///   conditions has failed.
///
/// Example: transaction 1 has locked item B. Transaction 2 prepares B and D, so it waits for B and
/// reserves D. Transaction 3 prepares D, which is not locked, but waits for that reservation. When
/// transaction 1 releases B, both leave the queue. Transaction 2 has waited longer, so it goes
/// first and locks B and D. Transaction 3 then waits for the lock on D.
///
/// @param <T> an operation
public final class LockQueue<T> {
    /// The longest wait, and the age from which a lock is not worth waiting for. It is well below
    /// the routers' timeout for one attempt.
    public static final Duration WAIT_MAX = Duration.ofMillis(500);

    static final int WAITERS_MAX = 256;

    /// @param locks whether the operation will lock its items
    private record Waiter<T>(
            T operation, Bytes awaited, List<Bytes> reserved, boolean locks, long untilNanos) {}

    private final List<Waiter<T>> waiters = new ArrayList<>();
    private final Map<Bytes, Integer> reservations = new HashMap<>();

    /// Queues an operation if only recent locks or reservations are in its way, and there is space.
    ///
    /// @return whether it waits; the caller must then discard the evaluation
    public boolean offer(
            T operation, LeaderCommand command, Commands.Result evaluation, long untilNanos) {
        List<ActionResult> results =
                switch (evaluation.outcome()) {
                    case WriteOutcome.Conflicted lock ->
                            List.of(new ActionResult.Conflict(lock.holder(), lock.ageMs()));
                    case TransactionResult.Rejected rejected -> rejected.actions();
                    case TransactionResult.Accepted accepted
                            when !reservations.isEmpty() && !evaluation.mutations().isEmpty() ->
                            accepted.actions();
                    default -> List.of();
                };
        if (results.isEmpty()
                || waiters.size() >= WAITERS_MAX
                || !results.stream().allMatch(LockQueue::isWorthWaiting)) {
            return false;
        }
        boolean locks = command instanceof TransactionStep.Prepare;
        List<Bytes> keys = command.keys();
        List<Bytes> unavailable = new ArrayList<>();
        for (int i = 0; i < results.size(); i++) {
            if (results.get(i) instanceof ActionResult.Conflict
                    || (locks && reservations.containsKey(keys.get(i)))) {
                unavailable.add(keys.get(i));
            }
        }
        if (unavailable.isEmpty()) {
            return false;
        }
        Bytes awaited = Collections.max(unavailable);
        List<Bytes> reserved = keys.stream().filter(key -> key.compareTo(awaited) > 0).toList();
        reserved.forEach(key -> reservations.merge(key, 1, Integer::sum));
        waiters.add(new Waiter<>(operation, awaited, reserved, locks, untilNanos));
        return true;
    }

    private static boolean isWorthWaiting(ActionResult result) {
        return result instanceof ActionResult.Conflict lock
                ? lock.ageMs() < WAIT_MAX.toMillis()
                : result instanceof ActionResult.Succeeded;
    }

    /// Removes the waiters for the locks that these mutations release.
    public List<T> releasedBy(List<Mutation> mutations) {
        if (waiters.isEmpty()) {
            return List.of();
        }
        Set<Bytes> released = new HashSet<>();
        for (Mutation mutation : mutations) {
            if (mutation instanceof Mutation.Delete(Bytes key, _) && LockRecord.isLockKey(key)) {
                released.add(Space.inner(key));
            }
        }
        return released.isEmpty()
                ? List.of()
                : remove(waiter -> released.contains(waiter.awaited()));
    }

    /// Removes the waiters whose time is over.
    public List<T> expiredAt(long nowNanos) {
        return remove(waiter -> waiter.untilNanos() - nowNanos <= 0);
    }

    /// Removes all waiters.
    public List<T> drain() {
        return remove(_ -> true);
    }

    public boolean isEmpty() {
        return waiters.isEmpty();
    }

    /// Also removes the operations that wait for the reservations of removed ones.
    ///
    /// @return the order of evaluation: first those that take no lock, since all of them can pass,
    ///   and otherwise the oldest first
    private List<T> remove(Predicate<Waiter<T>> due) {
        List<Waiter<T>> removed = new ArrayList<>();
        waiters.removeIf(waiter -> due.test(waiter) && removed.add(waiter));
        for (int i = 0; i < removed.size(); i++) {
            for (Bytes key : removed.get(i).reserved()) {
                if (reservations.computeIfPresent(key, (_, count) -> count == 1 ? null : count - 1)
                        == null) {
                    waiters.removeIf(waiter -> waiter.awaited().equals(key) && removed.add(waiter));
                }
            }
        }
        removed.sort(
                Comparator.<Waiter<T>, Boolean>comparing(Waiter::locks)
                        .thenComparingLong(Waiter::untilNanos));
        return removed.stream().map(Waiter::operation).toList();
    }
}
