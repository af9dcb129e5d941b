package io.kvasir.bench.load;

import io.kvasir.bench.workload.StoreOperation;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/// A load of independent users for a fixed time: operations arrive at random, whether or not
/// earlier ones have ended. Latency counts from the arrival, so it includes any wait for the limit
/// on operations in flight.
public final class PoissonLoad {
    static final int IN_FLIGHT_MAX = 1024;
    private static final long FULL_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    /// Arrivals that are this late are dropped and count as errors, so that an overload ends.
    private static final Duration LATE_MAX = Duration.ofSeconds(2);

    private final ScheduledExecutorService thread;
    private final Supplier<StoreOperation> operations;
    private final Function<StoreOperation, CompletableFuture<?>> store;
    private final RandomGenerator random;
    private final Recording reads = new Recording();
    private final Recording writes = new Recording();
    private final Semaphore permits = new Semaphore(IN_FLIGHT_MAX);

    /// @param lastError the error of a failed operation; empty if none failed
    public record Result(Window reads, Window writes, String lastError) {}

    /// @param thread starts all operations, and alone uses `operations` and `random`
    /// @param store starts an operation without blocking; its future must complete in bounded time
    public PoissonLoad(
            ScheduledExecutorService thread,
            Supplier<StoreOperation> operations,
            Function<StoreOperation, CompletableFuture<?>> store,
            RandomGenerator random) {
        this.thread = thread;
        this.operations = operations;
        this.store = store;
        this.random = random;
    }

    /// Returns when every operation that arrived within `time` has ended.
    ///
    /// @param rate the mean number of arrivals per second
    public Result run(long rate, Duration time) throws InterruptedException {
        Arrivals arrivals = new Arrivals(1e9 / (double) rate, time);
        thread.execute(arrivals);
        arrivals.ended.join();
        permits.acquire(IN_FLIGHT_MAX);
        permits.release(IN_FLIGHT_MAX);
        String error = writes.lastError().isEmpty() ? reads.lastError() : writes.lastError();
        return new Result(Window.of(reads, time), Window.of(writes, time), error);
    }

    private final class Arrivals implements Runnable {
        final CompletableFuture<Boolean> ended = new CompletableFuture<>();
        private final double gapNanosMean;
        private final long end;
        private long due = System.nanoTime();

        Arrivals(double gapNanosMean, Duration time) {
            this.gapNanosMean = gapNanosMean;
            this.end = due + time.toNanos();
        }

        @Override
        public void run() {
            try {
                long wait = startDue();
                if (due - end >= 0) {
                    ended.complete(true);
                } else {
                    var _ = thread.schedule(this, wait, TimeUnit.NANOSECONDS);
                }
            } catch (RuntimeException e) {
                ended.completeExceptionally(e);
            }
        }

        /// Starts the operations that are due, and returns the time until the next.
        private long startDue() {
            long now = System.nanoTime();
            while (due - now <= 0 && due - end < 0) {
                if (now - due > LATE_MAX.toNanos()) {
                    writes.failed(new IllegalStateException("dropped after a wait of 2 s"));
                } else if (permits.tryAcquire()) {
                    start(operations.get(), due);
                } else {
                    return FULL_POLL_NANOS;
                }
                due += Math.round(random.nextExponential() * gapNanosMean);
            }
            return due - System.nanoTime();
        }
    }

    private void start(StoreOperation operation, long due) {
        Recording recording = operation instanceof StoreOperation.Get ? reads : writes;
        var _ =
                store.apply(operation)
                        .whenComplete((_, failure) -> {
                            if (failure == null) {
                                recording.done(System.nanoTime() - due);
                            } else {
                                recording.failed(
                                        failure instanceof CompletionException
                                                        && failure.getCause() != null
                                                ? failure.getCause()
                                                : failure);
                            }
                            permits.release();
                        });
    }
}
