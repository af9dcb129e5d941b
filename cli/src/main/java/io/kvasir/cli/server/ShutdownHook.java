package io.kvasir.cli.server;

import java.util.concurrent.CountDownLatch;

/// A handler of Ctrl-C and SIGTERM that stops a command, and delays the process's exit until the
/// command has closed it.
public final class ShutdownHook implements AutoCloseable {
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Thread thread;

    /// @param stop asks the command to end; runs on another thread
    public ShutdownHook(Runnable stop) {
        thread = Thread.ofPlatform().name("shutdown").unstarted(() -> run(stop));
        Runtime.getRuntime().addShutdownHook(thread);
    }

    private void run(Runnable stop) {
        stop.run();
        UntilStopped.awaitQuietly(closed);
    }

    @Override
    public void close() {
        closed.countDown();
        try {
            Runtime.getRuntime().removeShutdownHook(thread);
        } catch (IllegalStateException exiting) {
            // The hook is already running.
        }
    }
}
