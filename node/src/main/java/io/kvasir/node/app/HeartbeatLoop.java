package io.kvasir.node.app;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The schedule of a node's heartbeats: periodic ones, and immediate ones on request. It exists
/// before the components that request heartbeats, and ignores their requests until it is started.
final class HeartbeatLoop {
    private static final Logger LOG = LoggerFactory.getLogger(HeartbeatLoop.class);
    private static final Duration FIRST_REPORT_TIMEOUT = Duration.ofSeconds(10);

    private final NodeThreads threads;

    /// Released when a control plane has responded or has proved unreachable.
    private final CountDownLatch reported = new CountDownLatch(1);

    /// One extra heartbeat reports all partitions that change at about the same time.
    private final AtomicBoolean reportQueued = new AtomicBoolean();

    private volatile @Nullable Started started;

    private record Started(Executor thread, Runnable heartbeat) {}

    HeartbeatLoop(NodeThreads threads) {
        this.threads = threads;
    }

    /// @param report exchanges a heartbeat with the control plane
    /// @param reconcile runs after each report, on the same thread
    void start(Duration pause, Runnable report, Runnable reconcile) {
        Runnable heartbeat =
                () -> {
                    if (!hasReported()) {
                        // Report twice at the start. A process's first RPC takes seconds or times
                        // out, so its response cannot set the cluster time accurately.
                        report.run();
                    }
                    report.run();
                    reported.countDown();
                    reconcile.run();
                };
        ScheduledExecutorService thread = threads.loop("heartbeat-");
        started = new Started(thread, threads.guarded(heartbeat));
        threads.every(thread, pause, heartbeat);
    }

    /// Schedules an immediate heartbeat to report a change that others are waiting for.
    void reportSoon() {
        Started loop = started;
        try {
            if (loop != null && reportQueued.compareAndSet(false, true)) {
                loop.thread()
                        .execute(() -> {
                            reportQueued.set(false);
                            loop.heartbeat().run();
                        });
            }
        } catch (RejectedExecutionException e) {
            LOG.debug("the node is stopping");
        }
    }

    boolean hasReported() {
        return reported.getCount() == 0;
    }

    /// Waits for the cluster time in the first heartbeat responses. If no control plane responds,
    /// the node serves anyway, with the time of its peers.
    void awaitFirstReport() {
        try {
            if (!reported.await(FIRST_REPORT_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)) {
                reported.countDown();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
