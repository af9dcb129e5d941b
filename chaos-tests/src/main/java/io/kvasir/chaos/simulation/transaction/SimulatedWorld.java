package io.kvasir.chaos.simulation.transaction;

import io.kvasir.model.cluster.Level;
import io.kvasir.testkit.Seed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.random.RandomGenerator;

/// A single-threaded clock, random generator and event queue. The same seed gives the same run.
final class SimulatedWorld {
    static final long MILLIS = 1_000_000;
    static final long SECONDS = 1_000 * MILLIS;
    private static final int TRACE_LINES_MAX = 400_000;

    private record Event(long atNanos, long number, Runnable what) {}

    private final PriorityQueue<Event> events =
            new PriorityQueue<>(
                    Comparator.comparingLong(Event::atNanos).thenComparingLong(Event::number));
    private final RandomGenerator random;
    private final List<String> trace = new ArrayList<>();
    private final long upgradeNanos;
    private long number;
    private long nowNanos;
    private long wallStartMs = 1_700_000_000_000L;

    SimulatedWorld(Seed seed) {
        this.random = seed.random("world");
        RandomGenerator upgrade = seed.random("upgrade");
        this.upgradeNanos = upgrade.nextInt(4) == 0 ? upgrade.nextLong(10 * SECONDS) : 0;
    }

    /// The cluster feature version. A quarter of the runs start during an upgrade.
    Level level() {
        return nowNanos < upgradeNanos ? Level.TOMBSTONES : Level.OF_BUILD;
    }

    long now() {
        return nowNanos;
    }

    long wallMs() {
        return wallStartMs + nowNanos / MILLIS;
    }

    /// Advances all wall clocks without running the events of that time.
    void skip(Duration idle) {
        wallStartMs += idle.toMillis();
    }

    RandomGenerator random() {
        return random;
    }

    boolean chance(double probability) {
        return random.nextDouble() < probability;
    }

    long between(long minNanos, long maxNanos) {
        return minNanos + random.nextLong(maxNanos - minNanos + 1);
    }

    void after(long nanos, Runnable what) {
        events.add(new Event(nowNanos + nanos, number++, what));
    }

    void note(String line) {
        if (trace.size() < TRACE_LINES_MAX) {
            trace.add(nowNanos + " " + line);
        }
    }

    List<String> trace() {
        return trace;
    }

    /// Runs the scheduled events up to the given time.
    void runTo(long nanos) {
        while (!events.isEmpty() && events.peek().atNanos() <= nanos) {
            Event next = events.poll();
            nowNanos = next.atNanos();
            next.what().run();
        }
        nowNanos = nanos;
    }
}
