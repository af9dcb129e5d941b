package io.kvasir.runtime.lifecycle;

import java.lang.management.ManagementFactory;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import jdk.management.VirtualThreadSchedulerMXBean;

/// A watchdog that adds carrier threads while no virtual thread gets to run.
///
/// In JDK 25 a virtual thread that blocks while it loads a class is pinned to its carrier. If all
/// carriers are pinned on a lock that an unmounted virtual thread is to take next, the process
/// deadlocks (JDK-8369019). With two processors that takes only two threads, typically at startup.
///
/// Class loading is blocked during that deadlock, so the loop uses only classes that [#start] has
/// loaded, and does not log.
public final class CarrierWatchdog {
    private static final long PROBE_MILLIS = 500;

    /// The JDK's default limit for the scheduler's pool.
    private static final int CARRIERS_MAX = 256;

    private static boolean started;

    private final VirtualThreadSchedulerMXBean scheduler =
            ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
    private final int normal = scheduler.getParallelism();

    private CarrierWatchdog() {}

    /// Starts the process's watchdog, unless it is running.
    public static synchronized void start() {
        if (started) {
            return;
        }
        started = true;
        CarrierWatchdog watchdog = new CarrierWatchdog();
        try {
            watchdog.check();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        Thread.ofPlatform().daemon().name("carrier-watchdog").start(watchdog::run);
    }

    private void run() {
        try {
            while (true) {
                Thread.sleep(PROBE_MILLIS);
                check();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// An added carrier starts with the next probe.
    private void check() throws InterruptedException {
        CountDownLatch probe = new CountDownLatch(1);
        Thread.startVirtualThread(probe::countDown);
        boolean ran = probe.await(PROBE_MILLIS, TimeUnit.MILLISECONDS);
        int doubled = Math.min(2 * scheduler.getParallelism(), CARRIERS_MAX);
        scheduler.setParallelism(ran ? normal : Math.max(normal, doubled));
    }
}
