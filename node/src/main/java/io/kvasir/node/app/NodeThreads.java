package io.kvasir.node.app;

import io.kvasir.replication.log.TurnQueue;
import io.kvasir.runtime.lifecycle.Closing;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// The factory of a node's thread pools and periodic loops. Each stops when the node's closing
/// stack reaches it, so threads outlive everything that was created after them.
final class NodeThreads {
    private static final long CLOSE_SECONDS_MAX = 10;
    private static final long IDLE_SECONDS_MAX = 30;

    private final Closing parts;
    private final Consumer<Throwable> failed;

    /// @param failed receives what a guarded task throws
    NodeThreads(Closing parts, Consumer<Throwable> failed) {
        this.parts = parts;
        this.failed = failed;
    }

    ExecutorService pool(String name, int threads) {
        ExecutorService pool = TurnQueue.threads(name, threads);
        parts.add(() -> stop(pool));
        return pool;
    }

    /// A pool whose threads end when they are idle.
    Executor elastic(String name, int threads) {
        ThreadPoolExecutor pool =
                new ThreadPoolExecutor(
                        threads,
                        threads,
                        IDLE_SECONDS_MAX,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(),
                        Thread.ofPlatform().name(name, 0).factory());
        pool.allowCoreThreadTimeOut(true);
        parts.add(() -> stop(pool));
        return pool;
    }

    /// A single thread whose task is interrupted at shutdown, and not awaited.
    Executor interruptible(String name) {
        ExecutorService thread =
                Executors.newSingleThreadExecutor(Thread.ofPlatform().name(name, 0).factory());
        parts.add(thread::shutdownNow);
        return thread;
    }

    ScheduledExecutorService loop(String name) {
        ScheduledExecutorService loop =
                Executors.newSingleThreadScheduledExecutor(
                        Thread.ofPlatform().name(name, 0).factory());
        parts.add(() -> stop(loop));
        return loop;
    }

    void every(ScheduledExecutorService loop, Duration pause, Runnable work) {
        var _ =
                loop.scheduleWithFixedDelay(
                        guarded(work), 0, pause.toNanos(), TimeUnit.NANOSECONDS);
    }

    /// Wraps a task so that its failure is reported. A scheduled executor would swallow it.
    Runnable guarded(Runnable work) {
        return () -> {
            try {
                work.run();
            } catch (RuntimeException | Error e) {
                failed.accept(e);
            }
        };
    }

    private static void stop(ExecutorService pool) throws InterruptedException {
        pool.shutdown();
        if (!pool.awaitTermination(CLOSE_SECONDS_MAX, TimeUnit.SECONDS)) {
            pool.shutdownNow();
        }
    }
}
