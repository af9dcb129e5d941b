package io.kvasir.router.limit;

import io.grpc.Deadline;
import io.kvasir.routing.Caller;
import io.kvasir.routing.rpc.Timer;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;

/// A simulated clock and timer.
final class VirtualTime extends Deadline.Ticker implements Timer {
    private record Event(long atNanos, long order, Runnable task) {}

    private final PriorityQueue<Event> events =
            new PriorityQueue<>(
                    Comparator.comparingLong(Event::atNanos).thenComparingLong(Event::order));
    private long nowNanos;
    private long order;

    static long nanos(double millis) {
        return (long) (millis * 1e6);
    }

    @Override
    public long nanoTime() {
        return nowNanos;
    }

    @Override
    public void after(long nanos, Runnable task) {
        events.add(new Event(nowNanos + nanos, order++, task));
    }

    void run(double seconds) {
        long end = nowNanos + nanos(1000 * seconds);
        while (!events.isEmpty() && events.peek().atNanos <= end) {
            Event next = events.remove();
            nowNanos = next.atNanos;
            next.task.run();
        }
        nowNanos = end;
    }

    Caller caller(long timeoutMs) {
        return Caller.anonymous("test", Deadline.after(timeoutMs, TimeUnit.MILLISECONDS, this));
    }
}
