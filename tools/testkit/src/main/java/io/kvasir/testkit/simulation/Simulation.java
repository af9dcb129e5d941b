package io.kvasir.testkit.simulation;

import io.kvasir.testkit.Seed;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A deterministic discrete-event simulator. Events run one at a time, ordered by time and then by
/// scheduling order. The same seed produces the same run, which `traceHash` can verify.
public final class Simulation {
    /// The number of events beyond which a run is considered livelocked.
    private static final long EVENTS_MAX = 50_000_000;

    private static final int TRACE_LINES_KEPT = 2_000;

    private final Seed seed;
    private final VirtualClock clock = new VirtualClock();
    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private final ArrayDeque<String> trace = new ArrayDeque<>();
    private final Map<String, Integer> counts = new HashMap<>();
    private final SequencedSet<SimulatedThread> threads = new LinkedHashSet<>();
    private @Nullable SimulatedThread current;
    private boolean stopping;
    private long scheduled;
    private long ran;
    private long traceHash;

    public Simulation(Seed seed) {
        this.seed = seed;
    }

    /// A scheduled action that can be cancelled.
    public static final class Event implements Comparable<Event> {
        private final long atNanos;
        private final long number;
        private final Runnable action;
        private boolean cancelled;

        private Event(long atNanos, long number, Runnable action) {
            this.atNanos = atNanos;
            this.number = number;
            this.action = action;
        }

        public void cancel() {
            cancelled = true;
        }

        @Override
        public int compareTo(Event other) {
            int byTime = Long.compare(atNanos, other.atNanos);
            return byTime != 0 ? byTime : Long.compare(number, other.number);
        }
    }

    public VirtualClock clock() {
        return clock;
    }

    public long nanoTime() {
        return clock.nanoTime();
    }

    /// Returns the random generator for one part of the simulation.
    public RandomGenerator random(String part) {
        return seed.random(part);
    }

    public Seed seed() {
        return seed;
    }

    public Event schedule(Duration delay, Runnable action) {
        return scheduleNanos(delay.toNanos(), action);
    }

    public Event scheduleNanos(long delayNanos, Runnable action) {
        Event event = new Event(clock.nanoTime() + Math.max(0, delayNanos), scheduled++, action);
        events.add(event);
        return event;
    }

    /// Returns an executor that runs each task as an event after a random delay of at most
    /// `delayMax`. Tasks can be reordered, as in a thread pool.
    public Executor executor(String name, Duration delayMax) {
        RandomGenerator random = random("executor " + name);
        long bound = delayMax.toNanos() + 1;
        return task -> scheduleNanos(random.nextLong(bound), task);
    }

    /// Runs `then` as an event once the future completes. The run fails if the future fails or
    /// `then` throws.
    public <T> void when(CompletableFuture<T> future, Consumer<? super T> then) {
        var _ =
                future.whenComplete((value, failure) ->
                        scheduleNanos(
                                0,
                                () -> {
                                    if (failure != null) {
                                        throw new IllegalStateException("a future failed", failure);
                                    }
                                    then.accept(value);
                                }));
    }

    /// Runs blocking code on a thread of its own, starting with the next event. It must block only
    /// in [#block], during which other events run. The run fails if it throws.
    public void startThread(Runnable work) {
        scheduleNanos(
                0,
                () -> {
                    SimulatedThread thread = new SimulatedThread(work);
                    threads.add(thread);
                    resume(thread);
                });
    }

    private void resume(SimulatedThread thread) {
        current = thread;
        try {
            thread.resume();
        } finally {
            current = null;
            if (thread.isDone()) {
                threads.remove(thread);
            }
        }
    }

    /// Whether the caller is a thread of [#startThread].
    public boolean isInThread() {
        return current != null;
    }

    /// Suspends a thread of [#startThread] until the future completes or the timeout passes.
    ///
    /// @return whether the future is complete
    /// @throws InterruptedException after [#stopThreads]
    public boolean block(CompletableFuture<?> future, Duration timeout)
            throws InterruptedException {
        SimulatedThread thread = current;
        if (thread == null) {
            throw new IllegalStateException("only a simulated thread may block");
        }
        if (!stopping) {
            CompletableFuture<Boolean> over = new CompletableFuture<>();
            schedule(timeout, () -> over.complete(false));
            var _ = future.whenComplete((_, _) -> over.complete(true));
            when(
                    over,
                    _ -> {
                        if (!thread.isDone()) {
                            resume(thread);
                        }
                    });
            thread.suspend();
        }
        if (stopping) {
            throw new InterruptedException("the simulation has ended");
        }
        return future.isDone();
    }

    /// Interrupts the blocked threads, which would otherwise keep the simulation in memory.
    public void stopThreads() {
        stopping = true;
        List.copyOf(threads).forEach(this::resume);
    }

    /// Runs the next event. Returns false if there is none.
    public boolean step() {
        Event next = events.poll();
        if (next == null) {
            return false;
        }
        clock.advanceTo(next.atNanos);
        if (next.cancelled) {
            return true;
        }
        if (++ran > EVENTS_MAX) {
            throw new IllegalStateException("more than " + EVENTS_MAX + " events: a livelock");
        }
        next.action.run();
        return true;
    }

    public void runFor(Duration time) {
        long end = clock.nanoTime() + time.toNanos();
        while (!events.isEmpty() && events.peek().atNanos <= end) {
            step();
        }
        clock.advanceTo(end);
    }

    /// Runs until the condition holds or `atMost` of virtual time has passed.
    ///
    /// @return whether the condition holds
    public boolean runUntil(BooleanSupplier condition, Duration atMost) {
        long end = clock.nanoTime() + atMost.toNanos();
        while (!condition.getAsBoolean()) {
            if (events.isEmpty() || events.peek().atNanos > end) {
                clock.advanceTo(end);
                return false;
            }
            step();
        }
        return true;
    }

    /// Runs until the future completes and returns its value.
    ///
    /// @throws AssertionError if it is not complete after `atMost` of virtual time
    public <T> T await(CompletableFuture<T> future, Duration atMost) {
        if (!runUntil(future::isDone, atMost)) {
            throw new AssertionError("not complete after " + atMost + " of virtual time");
        }
        return future.join();
    }

    /// Adds a line to the trace hash and to the trace tail that is shown on failure.
    public void trace(String line) {
        String stamped = clock.nanoTime() + " " + line;
        traceHash = traceHash * 31 + stamped.hashCode();
        if (trace.size() == TRACE_LINES_KEPT) {
            trace.removeFirst();
        }
        trace.addLast(stamped);
    }

    /// Traces an event and counts it, so that a test can check that a run covers it.
    public void count(String event) {
        trace(event);
        counts.merge(event, 1, Integer::sum);
    }

    public int countOf(String event) {
        return counts.getOrDefault(event, 0);
    }

    /// Returns a hash that is equal for runs with identical traces.
    public long traceHash() {
        return traceHash;
    }

    /// Returns the most recent trace lines.
    public List<String> traceTail() {
        return List.copyOf(trace);
    }
}
