package io.kvasir.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;

/// The tests have loggers of their own, because commands in other tests change the shared levels.
class LibraryLogsTest {
    private final ListAppender<ILoggingEvent> written = new ListAppender<>();

    @BeforeEach
    void install() {
        written.start();
        LibraryLogs.join();
    }

    @AfterEach
    void uninstall() {
        written.stop();
        SLF4JBridgeHandler.uninstall();
    }

    @Test
    void failedSpanExportIsAWarning() {
        library("io.opentelemetry.exporter.Example").severe("failed");
        library("org.example.Exporter").severe("failed");
        assertThat(written.list)
                .extracting(ILoggingEvent::getLevel)
                .containsExactly(Level.WARN, Level.ERROR);
    }

    @Test
    void bridgesLibraryLogsAtTheSameLevel() {
        var library = library("org.example.Server");
        library.info("started all channels");
        library.warning("a connection broke");
        assertThat(written.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .containsExactly("a connection broke");
    }

    /// Returns a library's logger, for which the main log records warnings and errors.
    private java.util.logging.Logger library(String name) {
        Logger main = (Logger) LoggerFactory.getLogger(name);
        main.setLevel(Level.WARN);
        main.addAppender(written);
        var library = java.util.logging.Logger.getLogger(name);
        library.setLevel(java.util.logging.Level.ALL);
        return library;
    }
}
