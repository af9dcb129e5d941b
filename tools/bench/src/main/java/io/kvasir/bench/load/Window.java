package io.kvasir.bench.load;

import java.time.Duration;
import java.util.function.Supplier;
import org.HdrHistogram.Histogram;

/// The measurements of one time interval.
///
/// @param latencies the latencies of successful operations, in microseconds
/// @param cancelled the errors that are cancelled transactions
/// @param serverCpu the CPU time consumed by the store's processes
/// @param compilerCpu the part of `serverCpu` that JIT compilers consumed
public record Window(
        Duration time,
        Histogram latencies,
        long errors,
        long cancelled,
        Duration serverCpu,
        Duration compilerCpu) {
    private static final double NANOS_PER_SECOND = 1e9;
    private static final double MICROS_PER_MILLI = 1e3;

    /// Measures a single window, as [Meter#next] does.
    ///
    /// @param cpu the CPU time consumed so far
    public static Window measure(Load load, Duration time, Supplier<Duration> cpu)
            throws InterruptedException {
        return new Meter(load, cpu, () -> Duration.ZERO).next(time);
    }

    /// Collects the calls that have ended since this load's previous window.
    ///
    /// @param time the time elapsed since then
    public static Window sinceLast(Load load, Duration time) {
        return of(load.recording(), time);
    }

    static Window of(Recording recording, Duration time) {
        return new Window(
                time,
                recording.takeLatencies(),
                recording.takeErrors(),
                recording.takeCancelled(),
                Duration.ZERO,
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
                serverCpu.plus(other.serverCpu),
                compilerCpu.plus(other.compilerCpu));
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

    /// The JIT compilers' share of the servers' CPU time; 0 if that is unknown.
    public double compilerPercent() {
        return serverCpu.isZero() ? 0 : 100.0 * compilerCpu.toNanos() / serverCpu.toNanos();
    }

    /// The share of all calls that were cancelled transactions.
    public double cancelledPercent() {
        return cancelled == 0 ? 0 : 100.0 * cancelled / (operations() + errors);
    }

    public double percentileMillis(double percentile) {
        return latencies.getValueAtPercentile(percentile) / MICROS_PER_MILLI;
    }
}
