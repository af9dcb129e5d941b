package io.kvasir.routing.execute.index;

import io.grpc.Deadline;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.routing.execute.Execution;
import io.kvasir.routing.rpc.TimeSource;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// A batcher of the read barriers that precede strong reads of a global secondary index.
///
/// An index receives its table's changes asynchronously. Before a strong read, every partition of
/// the table must confirm that the index has all its earlier writes. One such *round*
/// ([BarrierRun]) costs a call to each partition, which is too much to repeat for every reader.
/// Readers therefore share rounds. A round is in one of two states:
///
/// - *Next*: it has not begun, and arriving readers join it. It begins at once if no round is in
///   flight, and otherwise 50 ms after the latest one began.
/// - *In flight*: it waits for the partitions, until the latest deadline among its readers. They
///   all get its result.
///
/// Invariants:
///
/// - A reader never joins a round that has begun, because that round could miss a write that was
///   acknowledged just before the read.
/// - At most 16 rounds of one barrier are in flight, however many readers there are.
/// - A reader stops waiting when a tenth of its time is left, or 500 ms if that is less, which it
///   would need to read the index.
///
/// Example: the index lags by 200 ms. A reader arrives at 0 ms and begins a round. Two more arrive
/// at 10 and 30 ms, and share a second round, which begins at 50 ms and passes at about 250 ms. If
/// rounds could not overlap, they would wait for the lag twice, until 400 ms.
public final class BarrierRounds {
    static final int ROUNDS_MAX = 16;
    static final long ROUND_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /// A tenth of a reader's time is reserved for reading the index.
    private static final int READING_ONE_IN = 10;

    private static final long READING_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(500);

    private final BiFunction<IndexBarrier, Deadline, CompletableFuture<Void>> runs;
    private final Timer timer;
    private final TimeSource time;
    private final Map<IndexBarrier, RoundQueue> queues = new HashMap<>();

    /// A scheduler of delayed tasks.
    @FunctionalInterface
    interface Timer {
        /// @return false if the task will not run
        boolean after(long pauseNanos, Runnable task);
    }

    /// The rounds of one barrier. Guarded by the enclosing instance.
    private static final class RoundQueue {
        private @Nullable Round next;
        private int inFlight;
        private long begunNanos;
        private boolean timed;
    }

    private static final class Round {
        private final CompletableFuture<Void> passed = new CompletableFuture<>();
        private Deadline deadline;

        Round(Deadline deadline) {
            this.deadline = deadline;
        }
    }

    public BarrierRounds(Execution execution) {
        this(
                (barrier, deadline) -> new BarrierRun(execution, barrier, deadline).run(),
                execution::after,
                execution.network());
    }

    /// @param runs executes one round
    BarrierRounds(
            BiFunction<IndexBarrier, Deadline, CompletableFuture<Void>> runs,
            Timer timer,
            TimeSource time) {
        this.runs = runs;
        this.timer = timer;
        this.time = time;
    }

    /// @return completes once the index reflects all writes made before this call; fails with a
    ///   `RequestFailedException` on timeout
    public CompletableFuture<Void> pass(IndexBarrier barrier, Deadline deadline) {
        long left = deadline.timeRemaining(TimeUnit.NANOSECONDS);
        long timeoutNanos = left - Math.min(left / READING_ONE_IN, READING_NANOS_MAX);
        Round round = join(barrier, deadline);
        begin(barrier);
        if (round.passed.isDone()) {
            return round.passed;
        }
        return time.completeOnTimeout(
                        round.passed.thenApply(done -> true), false, Math.max(0, timeoutNanos))
                .thenAccept(passed -> {
                    if (!passed) {
                        throw new RequestFailedException(barrier.behind());
                    }
                });
    }

    private synchronized Round join(IndexBarrier barrier, Deadline deadline) {
        RoundQueue queue = queues.computeIfAbsent(barrier, absent -> new RoundQueue());
        Round round = queue.next;
        if (round == null) {
            round = new Round(deadline);
            queue.next = round;
        } else if (round.deadline.isBefore(deadline)) {
            round.deadline = deadline;
        }
        return round;
    }

    /// Begins the barrier's next round, if there is one and it is due.
    private void begin(IndexBarrier barrier) {
        Round round = next(barrier);
        if (round != null) {
            CompletableFuture<Void> run = runs.apply(barrier, round.deadline);
            var unused =
                    run.whenComplete((nothing, failure) -> {
                        ended(barrier);
                        if (failure == null) {
                            round.passed.complete(null);
                        } else {
                            round.passed.completeExceptionally(failure);
                        }
                    });
        }
    }

    private synchronized @Nullable Round next(IndexBarrier barrier) {
        RoundQueue queue = queues.get(barrier);
        if (queue == null || queue.next == null) {
            return null;
        }
        long now = time.nanoTime();
        long early = queue.begunNanos + ROUND_INTERVAL_NANOS - now;
        if (queue.inFlight == ROUNDS_MAX || (queue.inFlight > 0 && early > 0)) {
            if (queue.inFlight < ROUNDS_MAX && !queue.timed) {
                queue.timed = timer.after(early, () -> intervalElapsed(barrier));
            }
            return null;
        }
        Round round = queue.next;
        queue.next = null;
        queue.inFlight++;
        queue.begunNanos = now;
        return round;
    }

    private void intervalElapsed(IndexBarrier barrier) {
        synchronized (this) {
            RoundQueue queue = queues.get(barrier);
            if (queue != null) {
                queue.timed = false;
            }
        }
        begin(barrier);
    }

    private void ended(IndexBarrier barrier) {
        synchronized (this) {
            RoundQueue queue = queues.get(barrier);
            if (queue != null && --queue.inFlight == 0 && queue.next == null) {
                queues.remove(barrier);
            }
        }
        begin(barrier);
    }
}
