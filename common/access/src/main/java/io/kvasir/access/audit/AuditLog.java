package io.kvasir.access.audit;

import io.kvasir.access.audit.AuditEvent.Kind;
import io.kvasir.runtime.settings.SettingsException;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// An asynchronous writer of audit events. Each kind has its own share of the queue, so a flood of
/// reads or denials cannot displace administration. Events that do not fit are counted as lost.
public final class AuditLog implements AutoCloseable {
    static final int QUEUED_CHARS_PER_KIND_MAX = 2 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(AuditLog.class);
    private static final int BATCH_LINES_MAX = 1_000;
    private static final int FLUSH_MILLIS = 50;
    private static final int CLOSE_SECONDS_MAX = 30;

    interface Sink {
        void append(String lines) throws IOException;
    }

    private record Share(Semaphore freeChars, Counter lost) {}

    private record Line(Share share, String text) {}

    private volatile AuditLevel level;
    private final Sink sink;
    private final Clock clock;
    private final Map<Kind, Share> shares = new EnumMap<>(Kind.class);
    private final BlockingQueue<Line> queue = new LinkedBlockingQueue<>();
    private final ScheduledExecutorService writer =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofPlatform().name("audit-log").daemon().factory());
    private final AtomicBoolean isFlushDue = new AtomicBoolean();
    private boolean isFailing;

    AuditLog(AuditLevel level, Sink sink, Clock clock, MeterRegistry metrics) {
        this.level = level;
        this.sink = sink;
        this.clock = clock;
        for (Kind kind : Kind.values()) {
            Counter lost =
                    Counter.builder("kvasir.audit.lost")
                            .description("Audit events that could not be written")
                            .tag("kind", kind.label())
                            .register(metrics);
            shares.put(kind, new Share(new Semaphore(QUEUED_CHARS_PER_KIND_MAX), lost));
        }
    }

    /// @param file empty for standard error
    /// @throws SettingsException if the file cannot be written
    public static AuditLog open(
            AuditLevel level, Optional<Path> file, Clock clock, MeterRegistry metrics) {
        Sink sink =
                file.isPresent()
                        ? lines -> append(file.get(), lines)
                        : lines -> System.err.writeBytes(lines.getBytes(StandardCharsets.UTF_8));
        try {
            sink.append("");
        } catch (IOException e) {
            throw new SettingsException(
                    "audit-file "
                            + file.orElseThrow()
                            + " cannot be written: "
                            + e.getClass().getSimpleName());
        }
        return new AuditLog(level, sink, clock, metrics);
    }

    /// Opens the file for each batch, so that renaming it is enough to rotate it.
    private static void append(Path file, String lines) throws IOException {
        var ownerOnly =
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));
        try (FileChannel out =
                FileChannel.open(
                        file,
                        Set.of(StandardOpenOption.CREATE, StandardOpenOption.APPEND),
                        ownerOnly)) {
            ByteBuffer bytes = ByteBuffer.wrap(lines.getBytes(StandardCharsets.UTF_8));
            while (bytes.hasRemaining()) {
                out.write(bytes);
            }
        }
    }

    public void setLevel(AuditLevel level) {
        this.level = level;
    }

    /// Whether events of this kind are written, and therefore worth building.
    public boolean records(Kind kind) {
        return switch (kind) {
            case ADMINISTRATION, DENIAL -> true;
            case WRITE -> level != AuditLevel.OFF;
            case READ -> level == AuditLevel.ALL;
        };
    }

    public void record(AuditEvent event) {
        if (!records(event.kind())) {
            return;
        }
        Share share = Objects.requireNonNull(shares.get(event.kind()));
        String text = event.toLine(clock.instant());
        if (!writer.isShutdown() && share.freeChars().tryAcquire(text.length())) {
            queue.add(new Line(share, text));
            flushSoon();
        } else {
            share.lost().increment();
        }
    }

    /// The delay collects a batch. Without events, the thread sleeps.
    private void flushSoon() {
        try {
            if (isFlushDue.compareAndSet(false, true)) {
                var _ = writer.schedule(this::flush, FLUSH_MILLIS, TimeUnit.MILLISECONDS);
            }
        } catch (RejectedExecutionException closed) {
            // Closing has flushed for the last time.
        }
    }

    private void flush() {
        isFlushDue.set(false);
        List<Line> batch = new ArrayList<>();
        while (queue.drainTo(batch, BATCH_LINES_MAX) > 0) {
            try {
                sink.append(batch.stream().map(Line::text).collect(Collectors.joining()));
                isFailing = false;
            } catch (IOException | RuntimeException e) {
                if (!isFailing) {
                    LOG.error(
                            "audit events are lost until the log can be written: {}", e.toString());
                }
                isFailing = true;
                batch.forEach(line -> line.share().lost().increment());
            }
            batch.forEach(line -> line.share().freeChars().release(line.text().length()));
            batch.clear();
        }
    }

    /// Writes the queued events.
    @Override
    public synchronized void close() {
        if (writer.isShutdown()) {
            return;
        }
        writer.execute(this::flush);
        writer.shutdown();
        try {
            if (!writer.awaitTermination(CLOSE_SECONDS_MAX, TimeUnit.SECONDS)) {
                LOG.warn("closed the audit log with {} events unwritten", queue.size());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
