package io.kvasir.chaos.cluster;

import io.kvasir.launcher.ServerProcess;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;

/// A monitor that tails the servers' logs and keeps every record that reports a server error, and
/// their [ReplicaEvents]. Records are timestamped with this process's clock, because faults skew
/// the servers' clocks.
public final class LogWatch implements AutoCloseable {
    private static final long POLL_MILLIS = 250;
    private static final int READ_BYTES_MAX = 16 << 20;
    private static final int COMPLAINT_CHARS_MAX = 4_000;

    /// The start of a log record. Other lines continue the previous record.
    private static final Pattern RECORD = Pattern.compile("time=|\\{\"");

    /// An ERROR record in either log format, or the crash output of a thread or the JVM.
    private static final Pattern COMPLAINT =
            Pattern.compile(
                    "time=\\S+ level=ERROR |\\{\".*\"level\":\"ERROR\"|Exception in thread "
                            + "|Terminating due to |# A fatal error has been detected");

    private final List<ServerProcess> servers;
    private final List<Log> logs;
    private final Thread loop;
    private volatile boolean closed;

    /// @param seenNanos when it was read, shortly after it was logged
    /// @param text the message and its exception
    public record LoggedError(String server, long seenNanos, String text) {
        private LoggedError with(String line) {
            return text.length() + line.length() < COMPLAINT_CHARS_MAX
                    ? new LoggedError(server, seenNanos, text + "\n" + line)
                    : this;
        }
    }

    public LogWatch(List<ServerProcess> servers) {
        this.servers = servers;
        this.logs = servers.stream().map(server -> new Log(server.name(), server.log())).toList();
        this.loop = Thread.ofVirtual().name("log-watch").start(this::run);
    }

    private void run() {
        try {
            while (!closed) {
                var _ = complaints();
                Thread.sleep(POLL_MILLIS);
            }
        } catch (InterruptedException e) {
            // It was closed.
        }
    }

    /// All errors logged so far.
    public synchronized List<LoggedError> complaints() {
        return logs.stream().flatMap(log -> log.read().stream()).toList();
    }

    /// All snapshot pulls so far, in order for each receiver.
    public synchronized List<SnapshotPull> pulls() {
        logs.forEach(Log::read);
        return logs.stream().flatMap(log -> log.events.pulls().stream()).map(this::named).toList();
    }

    /// Logs name the source by its id, and faults by the name of its process.
    private SnapshotPull named(SnapshotPull pull) {
        return servers.stream()
                .filter(server -> server.isKnownAs(pull.source()))
                .findFirst()
                .map(server -> pull.withSource(server.name()))
                .orElse(pull);
    }

    public long snapshotsInstalled() {
        return pulls().stream()
                .filter(pull -> pull.state() == SnapshotPull.State.INSTALLED)
                .count();
    }

    /// The number of a partition's leadership transfers so far.
    public synchronized long transfers(long partition) {
        logs.forEach(Log::read);
        return logs.stream()
                .mapToLong(log -> Collections.frequency(log.events.transfers(), partition))
                .sum();
    }

    @Override
    public void close() {
        closed = true;
        loop.interrupt();
    }

    /// The log of one server.
    static final class Log {
        private final String server;
        private final Path file;
        private final List<LoggedError> complaints = new ArrayList<>();
        private final ReplicaEvents events;
        private long readBytes;

        /// Whether the last record was an error.
        private boolean complaining;

        Log(String server, Path file) {
            this.server = server;
            this.file = file;
            this.events = new ReplicaEvents(server);
        }

        /// Consumes complete lines only, because the last one may be partly written.
        ///
        /// @return all errors so far
        List<LoggedError> read() {
            if (!Files.exists(file)) {
                return List.of();
            }
            try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "r")) {
                int end;
                do {
                    byte[] more =
                            new byte[(int) Math.min(READ_BYTES_MAX, open.length() - readBytes)];
                    open.seek(readBytes);
                    open.readFully(more);
                    end = more.length;
                    while (end > 0 && more[end - 1] != '\n') {
                        end--;
                    }
                    readBytes += end;
                    new String(more, 0, end, StandardCharsets.UTF_8).lines().forEach(this::take);
                } while (end > 0);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return complaints;
        }

        private void take(String line) {
            if (COMPLAINT.matcher(line).lookingAt()) {
                complaints.add(new LoggedError(server, System.nanoTime(), line));
                complaining = true;
            } else if (RECORD.matcher(line).lookingAt()) {
                complaining = false;
                events.take(line, System.nanoTime());
            } else if (complaining) {
                complaints.add(complaints.removeLast().with(line));
            }
        }
    }
}
