package io.kvasir.replication.log;

import io.kvasir.files.DurableFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A journal that makes appends to many logs durable with one sync, by storing a second copy of
/// them in one file. At startup [#replay] writes them back to their logs.
///
/// Two files are written alternately. Before one is reused, every log with data in it is synced.
///
/// A batch header holds the CRC-32C of the rest, the length, and the turn (the file's generation),
/// which distinguishes the batch from the file's earlier content. Each file starts with an empty
/// batch. Each batch is synced before the next is written, so only the last can be torn. An invalid
/// batch followed by a valid one of the same turn means that the file is corrupt.
public final class SyncJournal implements Closeable {
    static final int HEADER_BYTES = Integer.BYTES + Integer.BYTES + Long.BYTES;

    private static final Logger LOG = LoggerFactory.getLogger(SyncJournal.class);
    private static final List<String> NAMES = List.of("0", "1");

    private final List<Volume> volumes = new ArrayList<>();
    private final int volumeBytesMax;
    private final Executor settling;
    private final Consumer<IOException> failed;
    private int current;

    /// Creates an empty journal, discarding the previous content. Call [#replay] first.
    ///
    /// @param directory an existing directory for the journal's exclusive use
    /// @param settling the executor that syncs the logs of a full file and then empties it
    /// @param failed called if that fails
    SyncJournal(Path directory, int volumeBytesMax, Executor settling, Consumer<IOException> failed)
            throws IOException {
        this.volumeBytesMax = volumeBytesMax;
        this.settling = settling;
        this.failed = failed;
        // Random, so that user data in a log cannot pass for a batch.
        long turn = new SecureRandom().nextLong(1, Long.MAX_VALUE / 2);
        for (String name : NAMES) {
            volumes.add(new Volume(directory.resolve(name), turn + volumes.size()));
        }
        DurableFiles.syncDirectory(directory);
    }

    /// @return false, with no effect, if the journal has no space until logs are synced
    boolean append(LogBatch batch) throws IOException {
        Volume volume = volumes.get(current);
        if (volume.length() + batch.length() > volumeBytesMax) {
            if (HEADER_BYTES + batch.length() > volumeBytesMax || !switchVolume()) {
                return false;
            }
            volume = volumes.get(current);
        }
        volume.append(batch);
        return true;
    }

    /// @return false if the other file is not empty yet
    private boolean switchVolume() {
        int next = (current + 1) % volumes.size();
        if (!volumes.get(next).isEmpty()) {
            return false;
        }
        Volume full = volumes.get(current);
        settling.execute(() -> settle(full));
        current = next;
        return true;
    }

    /// Removes the earlier appends from the files, in the background. Emptying a file only
    /// invalidates its bytes, which may be items that have since been deleted. If the other file is
    /// still being emptied, the current one's appends stay until the next call.
    void erase() {
        if (!volumes.get(current).isEmpty()) {
            var _ = switchVolume();
        }
        settling.execute(() -> volumes.forEach(Volume::cutStaleEnd));
    }

    private void settle(Volume volume) {
        try {
            volume.settle();
        } catch (IOException e) {
            failed.accept(e);
        }
    }

    /// Whether a replay now would write to the file with this name.
    boolean holds(String name) {
        return volumes.stream().anyMatch(volume -> volume.holds(name));
    }

    /// Syncs all logs that have data in the journal, and empties it.
    void settle() throws IOException {
        for (Volume volume : volumes) {
            volume.settle();
        }
    }

    @Override
    public void close() throws IOException {
        try {
            settle();
        } finally {
            for (Volume volume : volumes) {
                volume.close();
            }
        }
    }

    /// One of the journal's two files.
    private static final class Volume implements Closeable {
        private final Path path;
        private final FileChannel channel;

        /// The logs that have data in this file.
        private final Set<LogFile> logs = ConcurrentHashMap.newKeySet();

        private long turn;

        /// The first sync failure. Data rewritten at the same offset may not be durable either.
        private @Nullable IOException failure;

        /// Written last, so a thread that sees an empty file also sees its current turn.
        private volatile long length;

        Volume(Path path, long turn) throws IOException {
            this.path = path;
            channel =
                    FileChannel.open(
                            path,
                            StandardOpenOption.CREATE,
                            StandardOpenOption.TRUNCATE_EXISTING,
                            StandardOpenOption.WRITE);
            begin(turn);
        }

        private void begin(long newTurn) throws IOException {
            ByteBuffer empty = sealed(ByteBuffer.allocate(HEADER_BYTES), newTurn);
            LogFile.write(path, channel, empty, 0);
            LogFile.sync(path, channel);
            logs.clear();
            turn = newTurn;
            length = HEADER_BYTES;
        }

        long length() {
            return length;
        }

        boolean isEmpty() {
            return length == HEADER_BYTES;
        }

        boolean holds(String name) {
            return logs.stream().anyMatch(log -> log.name().equals(name));
        }

        synchronized void append(LogBatch batch) throws IOException {
            if (failure != null) {
                throw new IOException("an earlier sync of the journal failed", failure);
            }
            logs.addAll(batch.logs());
            long end = LogFile.write(path, channel, sealed(batch.bytes(), turn), length);
            try {
                LogFile.sync(path, channel);
            } catch (IOException e) {
                failure = e;
                throw e;
            }
            length = end;
        }

        synchronized void settle() throws IOException {
            if (!isEmpty()) {
                for (LogFile log : logs) {
                    log.force();
                }
                begin(turn + NAMES.size());
            }
        }

        /// Needs no sync: a replay ignores these bytes either way.
        synchronized void cutStaleEnd() {
            try {
                channel.truncate(length);
            } catch (IOException e) {
                LOG.warn("cannot truncate {}", path, e);
            }
        }

        @Override
        public synchronized void close() throws IOException {
            channel.close();
        }
    }

    /// @param batch a buffer with space for the header
    /// @return the same buffer, with the header filled in
    private static ByteBuffer sealed(ByteBuffer batch, long turn) {
        return batch.putInt(Integer.BYTES, batch.remaining() - HEADER_BYTES)
                .putLong(2 * Integer.BYTES, turn)
                .putInt(0, checksum(batch));
    }

    private static int checksum(ByteBuffer batch) {
        CRC32C checksum = new CRC32C();
        checksum.update(batch.duplicate().position(batch.position() + Integer.BYTES));
        return (int) checksum.getValue();
    }

    private static long turn(ByteBuffer batch) {
        return batch.getLong(2 * Integer.BYTES);
    }

    /// Writes the journal's content back to the logs. Missing logs were closed earlier and are
    /// skipped. Every other log is rewritten as a new file: after a failed write to the old file or
    /// to the journal, data may exist only in the page cache, and no sync of the same file would
    /// persist it (decision 31).
    ///
    /// @param root the directory that log names are relative to
    /// @return the names of the rewritten logs; empty, with nothing written, if the journal is
    ///   corrupt, in which case any log may lack synced data
    static Optional<Set<String>> replay(Path directory, Path root) throws IOException {
        Optional<SequencedMap<String, List<Part>>> found = appends(directory);
        if (found.isEmpty()) {
            return Optional.empty();
        }
        SequencedMap<String, List<Part>> logs = found.get();
        logs.keySet().removeIf(name -> !Files.exists(root.resolve(name)));
        for (Map.Entry<String, List<Part>> log : logs.entrySet()) {
            Path file = root.resolve(log.getKey());
            DurableFiles.replace(file, patched(file, log.getValue()));
        }
        if (!logs.isEmpty()) {
            LOG.info("replayed the journal into {} logs", logs.size());
        }
        return Optional.of(logs.keySet());
    }

    /// Reads a log file as [#replay] would leave it, and writes nothing.
    public static byte[] read(Path directory, Path root, Path log) throws IOException {
        String name = root.relativize(log).toString();
        return patched(log, appends(directory).map(logs -> logs.get(name)).orElse(List.of()))
                .array();
    }

    /// The appends by the name of their log; empty if the journal is corrupt.
    private static Optional<SequencedMap<String, List<Part>>> appends(Path directory)
            throws IOException {
        List<ByteBuffer> batches = new ArrayList<>();
        for (String name : NAMES) {
            Path file = directory.resolve(name);
            if (Files.exists(file)) {
                ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
                List<ByteBuffer> whole = batches(bytes);
                int end = whole.stream().mapToInt(ByteBuffer::capacity).sum();
                if (isCorrupt(bytes, end)) {
                    LOG.error("{} is damaged after byte {} of {}", file, end, bytes.capacity());
                    return Optional.empty();
                }
                batches.addAll(whole);
            }
        }
        batches.removeIf(batch -> batch.capacity() == HEADER_BYTES);
        batches.sort(Comparator.comparingLong(SyncJournal::turn));
        return Optional.of(byLog(batches));
    }

    /// The batches of the file's current turn, up to the first invalid one.
    private static List<ByteBuffer> batches(ByteBuffer file) {
        List<ByteBuffer> batches = new ArrayList<>();
        ByteBuffer next = file.capacity() < HEADER_BYTES ? null : batch(file, 0, turn(file));
        for (int end = 0; next != null; next = batch(file, end, turn(file))) {
            batches.add(next);
            end += next.capacity();
        }
        return batches;
    }

    /// @return null if there is no valid batch of that turn at that offset
    private static @Nullable ByteBuffer batch(ByteBuffer file, int at, long turn) {
        int left = file.capacity() - at - HEADER_BYTES;
        if (left < 0 || file.getLong(at + 2 * Integer.BYTES) != turn) {
            return null;
        }
        int length = file.getInt(at + Integer.BYTES);
        if (length < 0 || length > left) {
            return null;
        }
        ByteBuffer batch = file.slice(at, HEADER_BYTES + length);
        return batch.getInt(0) == checksum(batch) ? batch : null;
    }

    /// @param end the offset after the last valid batch
    private static boolean isCorrupt(ByteBuffer file, int end) {
        if (end == 0) {
            // The first header is synced before anything else is written. A header of zeros means
            // that the file was being created, or that an earlier version emptied it.
            return file.capacity() > HEADER_BYTES && turn(file) != 0;
        }
        for (int at = end + 1; at <= file.capacity() - HEADER_BYTES; at++) {
            if (batch(file, at, turn(file)) != null) {
                return true;
            }
        }
        return false;
    }

    /// One append to a log.
    private record Part(long position, ByteBuffer bytes) {
        long end() {
            return position + bytes.remaining();
        }
    }

    private static SequencedMap<String, List<Part>> byLog(List<ByteBuffer> batches) {
        SequencedMap<String, List<Part>> logs = new LinkedHashMap<>();
        for (ByteBuffer batch : batches) {
            batch.position(HEADER_BYTES);
            while (batch.hasRemaining()) {
                byte[] name = new byte[batch.getShort()];
                batch.get(name);
                long position = batch.getLong();
                int length = batch.getInt();
                logs.computeIfAbsent(
                                new String(name, StandardCharsets.UTF_8), _ -> new ArrayList<>())
                        .add(new Part(position, batch.slice(batch.position(), length)));
                batch.position(batch.position() + length);
            }
        }
        return logs;
    }

    private static ByteBuffer patched(Path log, List<Part> parts) throws IOException {
        byte[] before = Files.readAllBytes(log);
        long end = parts.stream().mapToLong(Part::end).max().orElse(0);
        ByteBuffer all =
                ByteBuffer.wrap(
                        Arrays.copyOf(before, Math.toIntExact(Math.max(before.length, end))));
        for (Part part : parts) {
            all.put(Math.toIntExact(part.position()), part.bytes(), 0, part.bytes().remaining());
        }
        return all;
    }
}
