package io.kvasir.node.app;

import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/// An executor that measures the share of time in which at least one of its tasks runs, as `iostat`
/// does for a disk.
final class BusyTime implements Executor {
    private final Executor threads;
    private final LongSupplier nanos;
    private int running;
    private long changedNanos;
    private long sampledNanos;
    private long busyNanos;

    BusyTime(Executor threads, LongSupplier nanos) {
        this.threads = threads;
        this.nanos = nanos;
        this.sampledNanos = nanos.getAsLong();
    }

    @Override
    public void execute(Runnable task) {
        threads.execute(() -> {
            change(1);
            try {
                task.run();
            } finally {
                change(-1);
            }
        });
    }

    private synchronized void change(int tasks) {
        long now = nanos.getAsLong();
        busyNanos += running > 0 ? now - changedNanos : 0;
        changedNanos = now;
        running += tasks;
    }

    /// The share since the last call, from 0 to 1.
    synchronized double sample() {
        change(0);
        double share = (double) busyNanos / Math.max(1, changedNanos - sampledNanos);
        sampledNanos = changedNanos;
        busyNanos = 0;
        return share;
    }
}
