package io.kvasir.replication.search;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.FileAppender;
import com.google.errorprone.annotations.FormatMethod;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.LoggerFactory;

/// The record of one trial: a file with its events and the servers' logs, and its first violation.
final class Journal implements AutoCloseable {
    /// The events of all trials, by kind.
    static final Map<String, LongAdder> COUNTS = new ConcurrentHashMap<>();

    private static final org.slf4j.Logger LOG = LoggerFactory.getLogger("search");

    /// Ratis explains every decision at INFO, which slows a trial by about a third.
    private static final Level RATIS_LEVEL =
            Level.toLevel(System.getProperty("ratis.log"), Level.INFO);

    /// gRPC warns of every connection that a fault breaks. The reference keeps the setting alive.
    private static final java.util.logging.Logger GRPC =
            java.util.logging.Logger.getLogger("org.apache.ratis.thirdparty");

    private final LoggerContext logging = (LoggerContext) LoggerFactory.getILoggerFactory();
    private final Logger root = logging.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
    private final FileAppender<ILoggingEvent> file = new FileAppender<>();
    private final List<Appender<ILoggingEvent>> console = new ArrayList<>();
    private final AtomicReference<String> violation = new AtomicReference<>();

    Journal(Path path) {
        GRPC.setLevel(java.util.logging.Level.OFF);
        var encoder = new PatternLayoutEncoder();
        encoder.setContext(logging);
        encoder.setPattern("%d{mm:ss.SSS} %.-1level %logger{0} %msg%n%ex{12}");
        encoder.start();
        file.setContext(logging);
        file.setFile(path.toString());
        file.setImmediateFlush(false);
        file.setEncoder(encoder);
        file.start();
        root.iteratorForAppenders().forEachRemaining(console::add);
        console.forEach(root::detachAppender);
        root.addAppender(file);
        logging.getLogger("org.apache.ratis.server.RaftServer$Division").setLevel(RATIS_LEVEL);
        logging.getLogger("org.apache.ratis.server.impl").setLevel(RATIS_LEVEL);
    }

    static void count(String kind) {
        COUNTS.computeIfAbsent(kind, _ -> new LongAdder()).increment();
    }

    void event(String kind, Object details) {
        count(kind);
        LOG.info("{}: {}", kind, details);
    }

    /// Records that a property does not hold. The trial ends soon after the first violation.
    @FormatMethod
    void require(boolean holds, String format, Object... arguments) {
        if (!holds) {
            violated(format.formatted(arguments));
        }
    }

    void violated(String what) {
        LOG.error("VIOLATION: {}", what);
        violation.compareAndSet(null, what);
    }

    void violated(String what, Throwable cause) {
        LOG.error("the cause of the next violation", cause);
        violated(what + ": " + cause);
    }

    /// Null while all properties hold.
    String violation() {
        return violation.get();
    }

    @Override
    public void close() {
        root.detachAppender(file);
        file.stop();
        console.forEach(root::addAppender);
        logging.getLogger("org.apache.ratis.server.RaftServer$Division").setLevel(Level.OFF);
        logging.getLogger("org.apache.ratis.server.impl").setLevel(null);
    }
}
