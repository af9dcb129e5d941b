package io.kvasir.router.limit;

import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.error.Throttling;
import io.kvasir.routing.Caller;
import io.kvasir.routing.limit.Allowance;
import io.kvasir.routing.rpc.Timer;
import io.kvasir.routing.rpc.Trampoline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/// The memory of responses that are still being fetched or encoded. Thread-safe.
///
/// Each API request has one [Reservation]. It is closed once the response is encoded, and
/// [UnsentResponses] then counts the bytes until the client has read them. *Large* reservations
/// share that class's budget, so a router fetches no more than its clients read. *Small* ones have
/// half as much again for themselves, so that they never queue behind large ones. Each kind waits
/// in order of arrival.
///
/// Invariants:
///
/// - A reservation that holds memory never waits, and one that waits holds none. There is no
///   deadlock, because every holder can end without further memory.
/// - A reservation counts as at most three quarters of the budget, so each fits eventually.
/// - Only a holder overtakes waiting requests, when it grows. No new holder does, so the first in
///   the queue cannot starve.
public final class ResponseBudget {
    static final long SMALL_BYTES_MAX = 512 * 1024;

    /// Each waiting request keeps its parsed form. Small ones wait briefly, and are bounded by the
    /// limit on requests in flight.
    static final int LARGE_WAITING_MAX = 1024;

    private static final Duration RETRY_AFTER = Duration.ofMillis(50);

    private final UnsentResponses unsent;
    private final Timer timer;
    private final Pool small = new Pool();
    private final Pool large = new Pool();

    /// Whether a request waits, and no task is scheduled to look at it.
    private volatile boolean needsWakeUp;

    private static final class Pool {
        final SequencedSet<Reservation> waiting = new LinkedHashSet<>();
        long bytes;
    }

    public ResponseBudget(UnsentResponses unsent, Timer timer) {
        this.unsent = unsent;
        this.timer = timer;
        unsent.onRelease(this::wakeUp);
    }

    public Reservation open() {
        return new Reservation();
    }

    public synchronized long bytes() {
        return small.bytes + large.bytes;
    }

    public synchronized int waiting() {
        return small.waiting.size() + large.waiting.size();
    }

    RequestFailure throttled() {
        return RequestFailure.throttled(
                Throttling.of(
                        Throttling.Cause.ROUTER_MEMORY,
                        Throttling.Kind.ANY,
                        unsent.bytesMax(),
                        RETRY_AFTER,
                        0),
                "the router's memory for responses is full; the limit is "
                        + unsent.bytesMax()
                        + " bytes; the request had no effect, retry with backoff");
    }

    private Pool poolFor(long bytes) {
        return bytes <= Math.min(SMALL_BYTES_MAX, unsent.bytesMax() / 2) ? small : large;
    }

    private long counted(long bytes) {
        return Math.min(bytes, unsent.bytesMax() / 4 * 3);
    }

    /// @param isHolder a request that has begun may exceed the limit by a quarter, so that it
    ///   seldom has to start again
    private boolean fits(Pool pool, long more, boolean isHolder) {
        long max = pool == small ? unsent.bytesMax() / 2 : unsent.bytesMax();
        long used = pool == small ? small.bytes : large.bytes + unsent.bytes();
        return used + more - (isHolder ? max / 4 : 0) <= max;
    }

    /// Takes no lock and starts no request, because its callers hold locks.
    private void wakeUp() {
        if (needsWakeUp) {
            needsWakeUp = false;
            try {
                timer.after(0, this::admit);
            } catch (RejectedExecutionException closing) {
                // The router closes the connections of the waiting requests.
            }
        }
    }

    private void admit() {
        List<Waiter> admitted = new ArrayList<>();
        long missing;
        synchronized (this) {
            needsWakeUp = true;
            admit(small, admitted);
            admit(large, admitted);
            needsWakeUp = needsWakeUp && waiting() > 0;
            missing = large.waiting.isEmpty() ? 0 : counted(large.waiting.getFirst().wantedBytes);
        }
        if (missing > 0) {
            unsent.disconnectStalled(missing);
        }
        admitted.forEach(waiter -> Trampoline.run(waiter.start()));
    }

    private void admit(Pool pool, List<Waiter> admitted) {
        while (!pool.waiting.isEmpty()
                && fits(pool, counted(pool.waiting.getFirst().wantedBytes), false)) {
            Reservation first = pool.waiting.getFirst();
            first.resize(first.wantedBytes);
            admitted.addAll(first.stopWaiting());
        }
    }

    /// The memory of one API request, which the data requests of a PartiQL batch share. As a
    /// caller's allowance it limits nothing by itself: [ReservedRequests] derives the allowance of
    /// each data request from it.
    public final class Reservation implements Allowance {
        private @Nullable Pool pool;
        private long bytes;
        private long wantedBytes;
        private List<Waiter> waiters = List.of();

        /// Lets the many requests that never reserve anything close without the lock.
        private volatile boolean isUsed;

        private volatile boolean isClosed;

        private Reservation() {}

        boolean isClosed() {
            return isClosed;
        }

        /// @return whether the bytes are reserved
        boolean tryGrow(long more) {
            isUsed = true;
            synchronized (ResponseBudget.this) {
                Pool next = pool == large ? large : poolFor(bytes + more);
                long added = counted(bytes + more) - (next == pool ? counted(bytes) : 0);
                boolean mayGrow =
                        !isClosed
                                && waiters.isEmpty()
                                && (pool == next || next.waiting.isEmpty())
                                && (added == 0 || fits(next, added, pool == next));
                if (mayGrow) {
                    resize(bytes + more);
                }
                return mayGrow;
            }
        }

        /// Completes with whether the bytes are reserved. Waits only if nothing is held.
        CompletableFuture<Boolean> grow(long more, Caller caller, long waitNanos) {
            Waiter waiter = Waiter.of(caller);
            synchronized (ResponseBudget.this) {
                if (tryGrow(more)) {
                    return Waiter.ADMITTED;
                }
                Pool next = poolFor(wantedBytes + more);
                boolean isFull =
                        next == large
                                && waiters.isEmpty()
                                && large.waiting.size() >= LARGE_WAITING_MAX;
                if (isClosed || bytes > 0 || waitNanos <= 0 || isFull) {
                    return CompletableFuture.completedFuture(false);
                }
                if (waiters.isEmpty()) {
                    waiters = new ArrayList<>(1);
                    timer.after(waitNanos, timeout(waiters));
                } else if (next == large) {
                    small.waiting.remove(this);
                }
                waiters.add(waiter);
                wantedBytes += more;
                next.waiting.add(this);
                needsWakeUp = true;
            }
            wakeUp();
            return waiter.admitted();
        }

        private Runnable timeout(List<Waiter> round) {
            return () -> {
                List<Waiter> late;
                synchronized (ResponseBudget.this) {
                    late = round.isEmpty() ? List.of() : stopWaiting();
                }
                if (!late.isEmpty()) {
                    late.forEach(waiter -> waiter.admitted().complete(false));
                    admit();
                }
            };
        }

        /// Empties the list that the timeout keeps, so that it retains no request.
        private List<Waiter> stopWaiting() {
            poolFor(wantedBytes).waiting.remove(this);
            List<Waiter> ended = List.copyOf(waiters);
            waiters.clear();
            wantedBytes = 0;
            return ended;
        }

        /// Adds memory that is in use already, whether or not it fits, or releases some.
        void change(long difference) {
            isUsed = true;
            synchronized (ResponseBudget.this) {
                // An older node's response can arrive while other parts wait.
                if (!isClosed && waiters.isEmpty()) {
                    resize(Math.max(0, bytes + difference));
                }
            }
            wakeUp();
        }

        private void resize(long next) {
            if (pool != null) {
                pool.bytes -= counted(bytes);
            }
            pool = next == 0 ? null : pool == large ? large : poolFor(next);
            bytes = next;
            if (pool != null) {
                pool.bytes += counted(bytes);
            }
        }

        /// Releases everything. Call it when the response is encoded, or the request has failed.
        public void close() {
            isClosed = true;
            if (!isUsed) {
                return;
            }
            List<Waiter> left;
            synchronized (ResponseBudget.this) {
                resize(0);
                left = waiters.isEmpty() ? List.of() : stopWaiting();
            }
            left.forEach(waiter -> waiter.admitted().complete(false));
            wakeUp();
        }
    }
}
