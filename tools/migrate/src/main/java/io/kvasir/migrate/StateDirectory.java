package io.kvasir.migrate;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.kvasir.files.DurableFiles;
import io.kvasir.files.OwnerOnly;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The durable state of one table's migration. Only the holder of the lock changes its properties;
/// other processes read them, add to the journal and clear gaps.
final class StateDirectory implements AutoCloseable {
    private static final Duration LOCK_POLL = Duration.ofMillis(50);

    private final Path directory;
    private final Path file;
    private final Path stop;
    private final Properties properties = new Properties();
    private @Nullable FileChannel lock;
    private @Nullable ByteBuffer pace;

    /// An operation on files.
    interface Io<T> {
        T run() throws IOException;
    }

    StateDirectory(Path directory) {
        this.directory = directory;
        this.file = directory.resolve("state.properties");
        this.stop = directory.resolve("stop");
        reload();
    }

    Journal journal() {
        return new Journal(directory.resolve("journal"));
    }

    /// The state of the [Pace] that all commands share.
    synchronized ByteBuffer pace() {
        if (pace == null) {
            pace =
                    io(() -> {
                        try (var channel =
                                FileChannel.open(directory.resolve("pace"), CREATE, READ, WRITE)) {
                            return channel.map(FileChannel.MapMode.READ_WRITE, 0, Long.BYTES);
                        }
                    });
        }
        return pace;
    }

    synchronized void reload() {
        if (Files.exists(file)) {
            properties.clear();
            io(() -> {
                properties.load(new StringReader(Files.readString(file)));
                return file;
            });
        }
    }

    /// Returns the empty string for a missing property.
    synchronized String get(String name) {
        return properties.getProperty(name, "");
    }

    /// Returns the properties with a prefix, by the rest of their names.
    synchronized Map<String, String> section(String prefix) {
        return properties.stringPropertyNames().stream()
                .filter(name -> name.startsWith(prefix))
                .collect(Collectors.toMap(name -> name.substring(prefix.length()), this::get));
    }

    /// Replaces a section and sets other properties, atomically.
    synchronized void save(String prefix, Map<String, String> section, Map<String, ?> others) {
        properties.keySet().removeIf(name -> name.toString().startsWith(prefix));
        section.forEach((name, value) -> properties.setProperty(prefix + name, value));
        save(others);
    }

    synchronized void save(Map<String, ?> changes) {
        changes.forEach((name, value) -> properties.setProperty(name, String.valueOf(value)));
        StringWriter text = new StringWriter();
        write(
                file,
                io(() -> {
                    properties.store(text, null);
                    return text.toString();
                }));
    }

    /// Each gap has its own file, so that a repair clears only those that preceded it.
    void recordGap(String reason) {
        write(directory.resolve("gap-" + UUID.randomUUID()), reason);
    }

    List<Path> gaps() {
        return io(() -> {
            try (var files = Files.list(directory)) {
                return files.filter(each -> String.valueOf(each.getFileName()).startsWith("gap-"))
                        .toList();
            }
        });
    }

    /// Takes the lock until [#close] or the end of the process.
    ///
    /// @param takeOver whether to request that its holder stops
    void lock(Duration timeout, boolean takeOver) {
        io(() -> OwnerOnly.directory(journal().directory()));
        Instant deadline = Instant.now().plus(timeout);
        while ((lock = tryLock()) == null) {
            if (Instant.now().isAfter(deadline)) {
                throw new MigrationException("another migrate command is using " + directory);
            }
            if (takeOver) {
                io(() -> Files.writeString(stop, ""));
            }
            Tasks.sleep(LOCK_POLL);
        }
        io(() -> Files.deleteIfExists(stop));
        reload();
    }

    boolean isStopRequested() {
        return Files.exists(stop);
    }

    synchronized boolean isLockedByAnotherProcess() {
        if (lock != null && lock.isOpen()) {
            return false;
        }
        return io(() -> {
            try (FileChannel probe = tryLock()) {
                return probe == null;
            }
        });
    }

    private @Nullable FileChannel tryLock() {
        FileChannel channel = io(() -> FileChannel.open(directory.resolve("lock"), CREATE, WRITE));
        if (io(() -> channel.tryLock() != null)) {
            return channel;
        }
        close(channel);
        return null;
    }

    @Override
    public void close() {
        Optional.ofNullable(lock).ifPresent(StateDirectory::close);
    }

    private static void close(FileChannel channel) {
        io(() -> {
            channel.close();
            return channel;
        });
    }

    static void write(Path file, String text) {
        io(() -> {
            DurableFiles.replace(file, StandardCharsets.UTF_8.encode(text));
            return file;
        });
    }

    static <T> T io(Io<T> operation) {
        try {
            return operation.run();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
