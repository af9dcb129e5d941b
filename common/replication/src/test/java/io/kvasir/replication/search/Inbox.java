package io.kvasir.replication.search;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.thirdparty.io.netty.util.concurrent.EventExecutor;
import org.apache.ratis.thirdparty.io.netty.util.internal.ThreadExecutorMap;

/// A queue that delays the incoming events of one call. It keeps gRPC's guarantees: the events stay
/// in order, and on their thread, and no network thread blocks.
final class Inbox {
    private record Held(int millis, Runnable event) {}

    /// The first is scheduled or running.
    private final Queue<Held> held = new ArrayDeque<>();

    void deliver(int delayMillis, Runnable event) {
        EventExecutor network = ThreadExecutorMap.currentExecutor();
        if (delayMillis > 0) {
            Journal.count("messages delayed");
        }
        synchronized (this) {
            if (!held.isEmpty() || (delayMillis > 0 && network != null)) {
                held.add(new Held(delayMillis, event));
                if (held.size() == 1) {
                    schedule(network);
                }
                return;
            }
        }
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(delayMillis));
        event.run();
    }

    private synchronized void schedule(EventExecutor network) {
        Held first = held.peek();
        try {
            if (first != null) {
                var _ =
                        network.schedule(
                                () -> run(first, network), first.millis(), TimeUnit.MILLISECONDS);
            }
        } catch (RejectedExecutionException crashed) {
            held.clear();
        }
    }

    private void run(Held first, EventExecutor network) {
        try {
            first.event().run();
        } finally {
            synchronized (this) {
                held.remove();
                schedule(network);
            }
        }
    }
}
