package io.kvasir.cli.server;

import java.util.concurrent.CountDownLatch;

/// A shutdown handler that blocks until Ctrl-C or SIGTERM, then closes the server.
public final class UntilStopped {
    private UntilStopped() {}

    /// Returns when the server is closed.
    public static void run(AutoCloseable server, Runnable closed) throws InterruptedException {
        CountDownLatch requested = new CountDownLatch(1);
        CountDownLatch done = new CountDownLatch(1);
        try {
            Runtime.getRuntime()
                    .addShutdownHook(
                            Thread.ofPlatform()
                                    .name("shutdown")
                                    .unstarted(() -> {
                                        requested.countDown();
                                        awaitQuietly(done);
                                    }));
        } catch (IllegalStateException shuttingDown) {
            // The signal arrived while the server was starting.
            requested.countDown();
        }
        requested.await();
        try {
            server.close();
            closed.run();
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception e) {
            throw new IllegalStateException("the server did not shut down cleanly", e);
        } finally {
            done.countDown();
        }
    }

    /// Blocks the hook, because the JVM exits as soon as its hooks return.
    static void awaitQuietly(CountDownLatch done) {
        try {
            done.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
