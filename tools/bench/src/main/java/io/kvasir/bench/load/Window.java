package io.kvasir.bench.load;

import java.time.Duration;
import java.util.function.Supplier;
import org.HdrHistogram.Histogram;

/// The measurements of one time interval.
///
/// @param latencies the latencies of successful operations, in microseconds
/// @param cancelled the errors that are cancelled transactions
/// @param serverCpu the CPU time consumed by the store's processes
public record Window(
        Duration time, Histogram latencies, long errors, long cancelled, Duration serverCpu) {
    private static final double NANOS_PER_SECOND = 1e9;
    private static final double MICROS_PER_MILLI = 1e3;
    private static final Duration STALL_MAX = Duration.ofSeconds(30);
    private static final Duration STALL_POLL = Duration.ofMillis(10);

    /// Measures for the given time, then waits at most as long again for the calls due by then. If
    /// no call has ended, continues for up to 30 s until one does, so that a stall does not appear
    /// as zero latency and zero errors.
    ///
    /// @param cpu the CPU time consumed so far
    public static Window measure(Load load, Duration time, Supplier<Duration> cpu)
            throws InterruptedException {
        Recording recording = load.recording();
        Duration cpuBefore = cpu.get();
        recording.takeErrors();
        recording.takeCancelled();
        recording.takeLatencies();
        long start = System.nanoTime();
        Thread.sleep(time);
        load.awaitDue(time);
        long due = System.nanoTime();
        Window ended = sinceLast(load, time);
        while (ended.operations() + ended.errors == 0
                && System.nanoTime() - due < STALL_MAX.toNanos()) {
            Thread.sleep(STALL_POLL);
            ended = sinceLast(load, time);
        }
        Duration measured = Duration.ofNanos(System.nanoTime() - start);
        return new Window(
                measured,
                ended.latencies,
                ended.errors,
                ended.cancelled,
                cpu.get().minus(cpuBefore));
    }

    /// Collects the calls that have ended since this load's previous window.
    ///
    /// @param time the time elapsed since then
    public static Window sinceLast(Load load, Duration time) {
        Recording recording = load.recording();
        return new Window(
                time,
                recording.takeLatencies(),
                recording.takeErrors(),
                recording.takeCancelled(),
                Duration.ZERO);
    }

    /// Combines two windows.
    public Window plus(Window other) {
        Histogram sum = latencies.copy();
        sum.add(other.latencies);
        return new Window(
                time.plus(other.time),
                sum,
                errors + other.errors,
                cancelled + other.cancelled,
                serverCpu.plus(other.serverCpu));
    }

    public long operations() {
        return latencies.getTotalCount();
    }

    public double operationsPerSecond() {
        return operations() * NANOS_PER_SECOND / time.toNanos();
    }

    /// Returns 0 if the servers' CPU time was too small to measure.
    public double operationsPerServerCpuSecond() {
        return serverCpu.isZero() ? 0 : operations() * NANOS_PER_SECOND / serverCpu.toNanos();
    }

    /// The share of all calls that were cancelled transactions.
    public double cancelledPercent() {
        return cancelled == 0 ? 0 : 100.0 * cancelled / (operations() + errors);
    }

    public double percentileMillis(double percentile) {
        return latencies.getValueAtPercentile(percentile) / MICROS_PER_MILLI;
    }
}
