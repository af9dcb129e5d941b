package io.kvasir.cli.server;

import org.slf4j.bridge.SLF4JBridgeHandler;

/// A bridge from `java.util.logging` to the main log, so that libraries use the same format and
/// levels.
public final class LibraryLogs {
    private LibraryLogs() {}

    /// Call after setting the system properties that the log configuration reads.
    public static void join() {
        SLF4JBridgeHandler.removeHandlersForRootLogger();
        SLF4JBridgeHandler.install();
        RedactedLog.install();
    }
}
