package io.kvasir.bench.load;

import java.time.Duration;
import java.util.function.Supplier;

/// A source of consecutive windows of one load, without gaps between them.
public final class Meter {
    private static final Duration STALL_MAX = Duration.ofSeconds(30);
    private static final Duration STALL_POLL = Duration.ofMillis(10);

    private final Load load;
    private final Supplier<Duration> cpu;
    private final Supplier<Duration> compilers;
    private Duration cpuBefore;
    private Duration compilersBefore;
    private long start;

    /// Starts the first window.
    ///
    /// @param cpu the CPU time that the servers have consumed so far
    /// @param compilers the part of it that their JIT compilers have consumed
    public Meter(Load load, Supplier<Duration> cpu, Supplier<Duration> compilers) {
        this.load = load;
        this.cpu = cpu;
        this.compilers = compilers;
        this.compilersBefore = compilers.get();
        this.cpuBefore = cpu.get();
        Window.sinceLast(load, Duration.ZERO);
        this.start = System.nanoTime();
    }

    /// Measures for the given time, then waits at most as long again for the calls due by then. If
    /// no call has ended, continues for up to 30 s until one does, so that a stall does not appear
    /// as zero latency and zero errors.
    public Window next(Duration time) throws InterruptedException {
        Thread.sleep(time.minusNanos(System.nanoTime() - start));
        load.awaitDue(time);
        long due = System.nanoTime();
        Window ended = Window.sinceLast(load, time);
        while (ended.operations() + ended.errors() == 0
                && System.nanoTime() - due < STALL_MAX.toNanos()) {
            Thread.sleep(STALL_POLL);
            ended = Window.sinceLast(load, time);
        }
        long end = System.nanoTime();
        Duration cpuNow = cpu.get();
        Duration compilersNow = compilers.get();
        // Negative if a compiler thread has ended.
        Duration compiled = compilersNow.minus(compilersBefore);
        Window window =
                new Window(
                        Duration.ofNanos(end - start),
                        ended.latencies(),
                        ended.errors(),
                        ended.cancelled(),
                        cpuNow.minus(cpuBefore),
                        compiled.isNegative() ? Duration.ZERO : compiled);
        start = end;
        cpuBefore = cpuNow;
        compilersBefore = compilersNow;
        return window;
    }
}
