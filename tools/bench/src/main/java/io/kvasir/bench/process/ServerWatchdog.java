package io.kvasir.bench.process;

import io.kvasir.launcher.ServerProcess;
import java.util.Collection;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// A guard that ends a benchmark when one of its servers dies. Its clients would otherwise retry
/// for minutes, or measure a cluster that is not the one described.
public final class ServerWatchdog {
    private static final long POLL_MILLIS = 500;

    private ServerWatchdog() {}

    /// Runs `work` on another thread, which is interrupted and abandoned if a server dies.
    ///
    /// @param checkRunning throws an `IllegalStateException` if a server has exited by itself
    public static <T> T run(Runnable checkRunning, Callable<T> work) throws Exception {
        FutureTask<T> task = new FutureTask<>(work);
        Thread.ofPlatform().name("bench").daemon().start(task);
        try {
            // A server that is being stopped looks dead for a moment, so one failure is no proof.
            for (boolean suspected = false; ; ) {
                try {
                    return task.get(POLL_MILLIS, TimeUnit.MILLISECONDS);
                } catch (TimeoutException running) {
                    suspected = fails(checkRunning, suspected);
                }
            }
        } catch (ExecutionException e) {
            throw e.getCause() instanceof Exception cause ? cause : e;
        } finally {
            task.cancel(true);
        }
    }

    private static boolean fails(Runnable check, boolean failedBefore) {
        try {
            check.run();
            return false;
        } catch (IllegalStateException died) {
            if (failedBefore) {
                throw died;
            }
            return true;
        }
    }

    /// @throws IllegalStateException if one of them has exited by itself, with the end of its log
    public static void checkRunning(Collection<ServerProcess> servers) {
        for (ServerProcess server : servers) {
            if (server.hasEndedByItself()) {
                throw new IllegalStateException(
                        server.name() + " has exited:\n" + server.logTail());
            }
        }
    }
}
