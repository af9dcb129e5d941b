package io.kvasir.chaos.cluster;

import java.time.Duration;
import java.util.function.Consumer;

/// A periodic progress message for a step that can take minutes. A short step prints nothing.
public final class WaitNotice implements AutoCloseable {
    private static final Duration INTERVAL = Duration.ofSeconds(20);

    private final Thread thread;

    /// @param what completes "waiting for"
    public WaitNotice(Consumer<String> log, String what) {
        this(log, what, INTERVAL);
    }

    WaitNotice(Consumer<String> log, String what, Duration interval) {
        thread = Thread.ofVirtual().name("wait-notice").start(() -> repeat(log, what, interval));
    }

    private static void repeat(Consumer<String> log, String what, Duration interval) {
        try {
            for (Duration waited = interval; ; waited = waited.plus(interval)) {
                Thread.sleep(interval);
                log.accept("  waiting for " + what + " (" + waited.toSeconds() + " s)");
            }
        } catch (InterruptedException e) {
            // It was closed.
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
