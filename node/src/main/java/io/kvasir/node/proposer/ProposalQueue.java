package io.kvasir.node.proposer;

import io.kvasir.model.Bytes;
import io.kvasir.node.partition.evaluation.Commands;
import io.kvasir.node.partition.evaluation.LockQueue;
import io.kvasir.node.proposer.Submission.Operation;
import io.kvasir.node.queue.FairQueue;
import io.kvasir.node.store.Mutation;
import io.kvasir.runtime.time.Timers;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/// The work that waits for a proposer. Operations wait in a [FairQueue], so tables take turns and
/// each keeps its order. Those that must be evaluated again go before them. System commands
/// alternate with entries of operations, so neither starves. An operation on a locked item is
/// parked until the lock is released or its wait ends, and one whose records are not cached waits
/// in a [PrefetchQueue].
///
/// Any thread may call `addAll`, `add`, `size` and `hasArrivals`. The rest belongs to the
/// proposer's loop.
final class ProposalQueue {
    static final int OPERATIONS_MAX = 8192;

    private static final Duration LOCK_TIMER = Duration.ofMillis(50);

    private final FairQueue<Operation> arrivals =
            new FairQueue<>(OPERATIONS_MAX, operation -> operation.keyspace);
    private final Queue<SystemCommand.Pending> systemArrivals = new ConcurrentLinkedQueue<>();

    /// Operations that have left `arrivals`: those to evaluate again, and the one that is next.
    private final Deque<Operation> first = new ArrayDeque<>();

    private final LockQueue<Operation> parked = new LockQueue<>();
    private final PrefetchQueue prefetches;
    private final Timers timers;
    private final Runnable lockTimerFired;
    private boolean lockTimerRuns;
    private boolean systemWasLast;

    /// @param lockTimerFired runs on a timer thread, and must make the loop call `onLockTimer`
    ProposalQueue(PrefetchQueue prefetches, Timers timers, Runnable lockTimerFired) {
        this.prefetches = prefetches;
        this.timers = timers;
        this.lockTimerFired = lockTimerFired;
    }

    /// @return the operations, new or already queued, that did not fit; the caller must reject them
    List<Operation> addAll(List<Operation> operations) {
        return arrivals.addAll(operations);
    }

    void add(SystemCommand.Pending command) {
        systemArrivals.add(command);
    }

    /// The number of operations that count against `OPERATIONS_MAX`.
    int size() {
        return arrivals.size();
    }

    boolean hasArrivals() {
        return !arrivals.isEmpty() || !systemArrivals.isEmpty();
    }

    /// Whether anything is ready for evaluation. Parked operations are not.
    boolean hasWork() {
        return !first.isEmpty() || hasArrivals();
    }

    boolean isExclusiveNext() {
        SystemCommand.Pending next = nextSystem();
        return next != null && next.command().isExclusive();
    }

    /// @param isIdle whether no entry is in flight. An exclusive command may have arrived since the
    ///   caller asked `isExclusiveNext`.
    SystemCommand.@Nullable Pending pollSystem(boolean isIdle) {
        SystemCommand.Pending next = nextSystem();
        systemWasLast = next != null && (isIdle || !next.command().isExclusive());
        return systemWasLast ? systemArrivals.poll() : null;
    }

    private SystemCommand.@Nullable Pending nextSystem() {
        boolean hasOperations = !first.isEmpty() || !arrivals.isEmpty();
        return systemWasLast && hasOperations ? null : systemArrivals.peek();
    }

    @Nullable Operation poll() {
        return first.isEmpty() ? arrivals.poll() : first.poll();
    }

    /// Returns the next operation and leaves it at the front. It is moved from `arrivals` to
    /// `first`, because in `arrivals` another thread could displace it before the following `poll`.
    @Nullable Operation peek() {
        Operation next = poll();
        if (next != null) {
            first.addFirst(next);
        }
        return next;
    }

    /// Puts operations at the front, in their order.
    void addFirst(List<Operation> operations) {
        for (int i = operations.size() - 1; i >= 0; i--) {
            first.addFirst(operations.get(i));
        }
    }

    /// Charges the operation's table for the bytes that it added to an entry.
    void charge(Operation operation, int bytes) {
        arrivals.charge(operation, bytes);
    }

    /// Begins an operation's turn.
    ///
    /// @return whether this is its first, in which `parkIfUncached` must be called
    boolean beginTurn(Operation operation) {
        prefetches.release(operation);
        boolean isFirst = !operation.hasHadTurn;
        operation.hasHadTurn = true;
        return isFirst;
    }

    /// @param misses the store keys that its evaluation did not find in the cache
    /// @return whether the operation now waits for the disk or was rejected, so that its evaluation
    ///   is void
    boolean parkIfUncached(Operation operation, Collection<Bytes> misses) {
        if (misses.isEmpty() && !prefetches.isBehindAnother(operation)) {
            return false;
        }
        if (prefetches.size() < OPERATIONS_MAX || operation.keyspace == FairQueue.PROTECTED) {
            prefetches.add(operation, misses);
        } else {
            operation.respond(WriteFailures.queueFull(operation.keyspace));
        }
        return true;
    }

    /// Unparks the operations whose records are cached now.
    void onPrefetched() {
        first.addAll(prefetches.takeLoaded());
    }

    /// @return whether the operation now waits for a lock, so that its evaluation is void
    boolean parkIfLocked(Operation operation, Commands.Result evaluation, long nowNanos) {
        boolean waits = operation.waitsIn(parked, evaluation, nowNanos);
        if (waits) {
            startLockTimer();
        }
        return waits;
    }

    /// Removes and returns the parked operations whose locks these mutations release.
    List<Operation> releasedBy(List<Mutation> mutations) {
        return parked.releasedBy(mutations);
    }

    void unparkAll() {
        addFirst(parked.drain());
    }

    /// Unparks the operations whose wait has ended.
    void onLockTimer(long nowNanos) {
        lockTimerRuns = false;
        addFirst(parked.expiredAt(nowNanos));
        startLockTimer();
    }

    private void startLockTimer() {
        if (!lockTimerRuns && !parked.isEmpty()) {
            lockTimerRuns = true;
            timers.schedule(LOCK_TIMER, lockTimerFired);
        }
    }

    /// Rejects everything, because the replica does not lead.
    void rejectAll() {
        unparkAll();
        first.addAll(prefetches.drain());
        for (Operation next = poll(); next != null; next = poll()) {
            next.respond(WriteFailures.notLeader());
        }
        for (var next = systemArrivals.poll(); next != null; next = systemArrivals.poll()) {
            next.done().complete(false);
        }
    }
}
