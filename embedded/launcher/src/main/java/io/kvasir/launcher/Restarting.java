package io.kvasir.launcher;

import io.kvasir.runtime.lifecycle.ProcessEnd;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/// A server that is closed and started again when it asks for that, which it does to continue under
/// a new storage id. The process keeps running, so this needs no service manager.
@SuppressWarnings("try") // Closing is as interruptible as that of the server.
final class Restarting implements AutoCloseable {
    /// One run of the server.
    ///
    /// @param restartDue completes when it must start again
    record Run(AutoCloseable server, CompletableFuture<?> restartDue) {}

    interface Start {
        Run start() throws IOException;
    }

    private final Start start;
    private Run run;
    private boolean isClosed;

    private Restarting(Start start) throws IOException {
        this.start = start;
        run = start.start();
    }

    static Restarting start(Start start) throws IOException {
        Restarting server = new Restarting(start);
        server.watch();
        return server;
    }

    private synchronized void watch() {
        var _ =
                run.restartDue()
                        .thenRun(() ->
                                Thread.ofPlatform()
                                        .name("restart")
                                        .daemon(false)
                                        .start(this::restart));
    }

    private synchronized void restart() {
        if (isClosed) {
            return;
        }
        try {
            run.server().close();
            run = start.start();
            watch();
        } catch (Exception e) {
            ProcessEnd.inDoubt("the server cannot start again under a new storage id", e);
        }
    }

    @Override
    public synchronized void close() throws Exception {
        isClosed = true;
        run.server().close();
    }
}
