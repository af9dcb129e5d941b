package io.kvasir.chaos.demo;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;

/// An open-loop writer. Each write's latency counts from when it was due, so a stall shows in every
/// write that it delays. The client's timeout bounds the writes in flight.
final class SteadyWrites implements AutoCloseable {
    private static final int FAILURES_MAX = 10;

    private final IntConsumer write;
    private final ExecutorService writers = Executors.newVirtualThreadPerTaskExecutor();
    private final List<Long> latenciesNanos = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();
    private final Thread schedule;
    private volatile boolean stopping;

    /// The writes that ended in a period.
    record Latencies(int writes, long p99Millis, long slowestMillis) {}

    /// @param write writes the item with this number, or throws
    SteadyWrites(int perSecond, IntConsumer write) {
        this.write = write;
        this.schedule =
                Thread.ofPlatform().daemon().name("steady-writes").start(() -> run(perSecond));
    }

    private void run(int perSecond) {
        long start = System.nanoTime();
        for (int next = 0; !stopping; next++) {
            int number = next;
            long dueNanos = start + TimeUnit.SECONDS.toNanos(number) / perSecond;
            LockSupport.parkNanos(dueNanos - System.nanoTime());
            writers.execute(() -> write(number, dueNanos));
        }
    }

    private void write(int number, long dueNanos) {
        try {
            write.accept(number);
        } catch (RuntimeException e) {
            failed("write " + number + ": " + e);
        }
        ended(System.nanoTime() - dueNanos);
    }

    private synchronized void ended(long nanos) {
        latenciesNanos.add(nanos);
    }

    private synchronized void failed(String failure) {
        if (failures.size() < FAILURES_MAX) {
            failures.add(failure);
        }
    }

    /// The latencies since the last call.
    Latencies take() {
        long[] millis;
        synchronized (this) {
            millis = latenciesNanos.stream().mapToLong(TimeUnit.NANOSECONDS::toMillis).toArray();
            latenciesNanos.clear();
        }
        Arrays.sort(millis);
        return millis.length == 0
                ? new Latencies(0, 0, 0)
                : new Latencies(
                        millis.length,
                        millis[(int) (millis.length * 0.99)],
                        millis[millis.length - 1]);
    }

    synchronized List<String> failures() {
        return List.copyOf(failures);
    }

    /// Waits for the writes in flight.
    @Override
    public void close() {
        stopping = true;
        try {
            schedule.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        writers.close();
    }
}
