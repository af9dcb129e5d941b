package io.kvasir.cli.server;

import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.slf4j.bridge.SLF4JBridgeHandler;

/// A bridge from `java.util.logging` to the main log, so that libraries use the same format and
/// levels.
public final class LibraryLogs {
    private LibraryLogs() {}

    /// Call after setting the system properties that the log configuration reads.
    public static void join() {
        SLF4JBridgeHandler.removeHandlersForRootLogger();
        Logger.getLogger("").addHandler(new Bridge());
        RedactedLog.install();
    }

    /// Logs failed exports of spans as warnings: an unreachable collector is no error of a server.
    private static final class Bridge extends SLF4JBridgeHandler {
        @Override
        public void publish(LogRecord record) {
            if (record.getLevel().equals(Level.SEVERE)
                    && String.valueOf(record.getLoggerName())
                            .startsWith("io.opentelemetry.exporter.")) {
                record.setLevel(Level.WARNING);
            }
            super.publish(record);
        }
    }
}
