package io.kvasir.replication.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LogWriterTest {
    private static final byte[] HEADER = bytes("header");

    @TempDir Path directory;

    private final AtomicInteger logsSharedMost = new AtomicInteger();
    private final AtomicInteger doubted = new AtomicInteger();
    private final List<TextLog> logs = new ArrayList<>();
    private LogWriter writer;

    @BeforeEach
    void start() throws IOException {
        writer = writer(directory);
    }

    private LogWriter writer(Path of) throws IOException {
        Files.createDirectories(of.resolve("logs"));
        Files.createDirectories(of.resolve("journal"));
        return new LogWriter(
                of.resolve("logs"),
                of.resolve("journal"),
                1 << 20,
                new LogWriter.Listener() {
                    @Override
                    public void synced(int shared, long nanos) {
                        logsSharedMost.accumulateAndGet(shared, Math::max);
                    }

                    @Override
                    public void failed(IOException cause) {
                        throw new UncheckedIOException(cause);
                    }

                    @Override
                    public void doubted() {
                        doubted.incrementAndGet();
                    }
                });
    }

    @AfterEach
    void close() throws IOException {
        writer.close();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private class TextLog implements LogWriter.Log {
        final String name;
        final LogWriter.Turn turns = writer.turns(this);
        final Queue<byte[]> waiting = new ConcurrentLinkedQueue<>();
        final ByteArrayOutputStream all = new ByteArrayOutputStream();
        volatile LogFile file;
        volatile int synced = HEADER.length;
        volatile boolean failed;
        private int written = HEADER.length;

        TextLog(String name) throws IOException {
            this.name = name;
            create();
            logs.add(this);
        }

        void create() throws IOException {
            all.reset();
            all.writeBytes(HEADER);
            file = writer.create(directory.resolve("logs", name), ByteBuffer.wrap(HEADER));
        }

        void add(byte[] text) {
            all.writeBytes(text);
            waiting.add(text);
            turns.request();
        }

        void awaitSynced() {
            await().pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> synced == all.size());
        }

        @Override
        public boolean write(LogBatch batch) throws IOException {
            for (byte[] next = waiting.peek(); next != null; next = waiting.peek()) {
                ByteBuffer capacity = batch.append(file, next.length);
                if (capacity == null) {
                    return true;
                }
                capacity.put(next);
                written += next.length;
                waiting.remove();
            }
            return false;
        }

        @Override
        public void synced() {
            synced = written;
        }

        @Override
        public void failed(Throwable cause) {
            failed = true;
        }
    }

    /// Writes everything that `adds` appends to several logs in one batch.
    private void together(Runnable adds) throws IOException {
        CountDownLatch inside = new CountDownLatch(1);
        CountDownLatch go = new CountDownLatch(1);
        TextLog held =
                new TextLog("held" + logs.size()) {
                    @Override
                    public boolean write(LogBatch batch) throws IOException {
                        inside.countDown();
                        try {
                            go.await();
                        } catch (InterruptedException e) {
                            throw new IllegalStateException(e);
                        }
                        return super.write(batch);
                    }
                };
        held.add(bytes("first"));
        await().until(() -> inside.getCount() == 0);
        adds.run();
        go.countDown();
        logs.forEach(TextLog::awaitSynced);
    }

    /// The disk's content after a power failure now: logs keep only their synced bytes.
    private Path afterPowerCut() throws IOException {
        Path disk = Files.createTempDirectory(directory, "disk");
        Files.createDirectories(disk.resolve("logs"));
        Files.createDirectories(disk.resolve("journal"));
        for (String name : List.of("0", "1")) {
            Path volume = directory.resolve("journal", name);
            if (Files.exists(volume)) {
                Files.copy(volume, disk.resolve("journal", name));
            }
        }
        for (TextLog log : logs) {
            long forced = log.file.forced();
            Path copy = disk.resolve("logs", log.name);
            Files.copy(directory.resolve("logs", log.name), copy);
            try (FileChannel channel = FileChannel.open(copy, StandardOpenOption.WRITE)) {
                channel.truncate(forced);
            }
        }
        return disk;
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void keepsSyncedDataAcrossPowerFailure(long seed) throws IOException {
        SplittableRandom random = new SplittableRandom(seed);
        for (int i = 0; i < 12; i++) {
            new TextLog("log" + i);
        }
        // More than the journal holds, so that both of its files are reused.
        for (int i = 0; i < 30_000; i++) {
            byte[] text = new byte[random.nextInt(1, 4000)];
            random.nextBytes(text);
            logs.get(random.nextInt(logs.size())).add(text);
            if (random.nextInt(40) == 0) {
                logs.get(random.nextInt(logs.size())).awaitSynced();
            }
            if (random.nextInt(10_000) == 0) {
                assertKept();
            }
        }
        assertKept();
        assertThat(logsSharedMost).hasValueGreaterThan(1);
    }

    private void assertKept() throws IOException {
        logs.forEach(TextLog::awaitSynced);
        Path disk = afterPowerCut();
        writer(disk).close();
        for (TextLog log : logs) {
            assertThat(Files.readAllBytes(disk.resolve("logs", log.name)))
                    .as(log.name)
                    .isEqualTo(log.all.toByteArray());
        }
    }

    @Test
    void erasesTheJournalsCopiesAndLosesNothing() throws IOException {
        TextLog log = new TextLog("one");
        for (String secret : List.of("first secret", "second secret", "third secret")) {
            log.add(bytes(secret));
            assertKept();
            assertThat(journal()).contains(secret);

            writer.eraseJournal();

            await().until(() -> journal().length() == 2 * SyncJournal.HEADER_BYTES);
            assertKept();
        }
        assertThat(doubted).hasValue(0);
    }

    private String journal() throws IOException {
        return Files.readString(directory.resolve("journal", "0"), StandardCharsets.ISO_8859_1)
                + Files.readString(directory.resolve("journal", "1"), StandardCharsets.ISO_8859_1);
    }

    @Test
    void skipsTornBatch() throws IOException {
        TextLog one = new TextLog("one");
        TextLog other = new TextLog("other");
        together(() -> {
            one.add(bytes("kept"));
            other.add(bytes("kept"));
        });
        byte[] before = one.all.toByteArray();
        together(() -> {
            one.add(bytes("torn"));
            other.add(bytes("torn"));
        });
        Path disk = afterPowerCut();
        try (FileChannel channel =
                FileChannel.open(disk.resolve("journal", "0"), StandardOpenOption.WRITE)) {
            channel.truncate(channel.size() - 2);
        }
        writer(disk).close();
        assertThat(disk.resolve("logs", "one")).hasBinaryContent(before);
        assertThat(disk.resolve("logs", "other")).hasBinaryContent(before);
        assertThat(doubted).hasValue(0);
    }

    /// Corruption of the last batch cannot be distinguished from a torn write.
    @Test
    void reportsBitFlipBeforeLastBatch() throws IOException {
        TextLog one = new TextLog("one");
        TextLog other = new TextLog("other");
        int beforeLast = 0;
        for (int i = 0; i < 4; i++) {
            beforeLast = Math.toIntExact(Files.size(directory.resolve("journal", "0")));
            byte[] text = bytes("text " + i);
            together(() -> {
                one.add(text);
                other.add(text);
            });
        }
        Path disk = afterPowerCut();
        Path volume = disk.resolve("journal", "0");
        byte[] whole = Files.readAllBytes(volume);
        assertThat(beforeLast).isBetween(100, whole.length - 1);
        for (int bit = 0; bit < beforeLast * Byte.SIZE; bit++) {
            byte[] corrupt = whole.clone();
            corrupt[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
            Files.write(volume, corrupt);
            assertThat(SyncJournal.replay(disk.resolve("journal"), disk.resolve("logs")))
                    .as("bit %d", bit)
                    .isEmpty();
        }
        writer(disk).close();
        assertThat(doubted).hasValue(1);
        assertThat(disk.resolve("logs", "one")).hasBinaryContent(HEADER);
        writer(disk).close();
        assertThat(doubted).as("the journal was reset").hasValue(1);
    }

    @Test
    void replaysNoOldDataIntoRecreatedFile() throws IOException {
        TextLog one = new TextLog("one");
        TextLog other = new TextLog("other");
        together(() -> {
            one.add(bytes("what one held before"));
            other.add(bytes("what other holds"));
        });
        one.file.close();
        Files.delete(directory.resolve("logs", "one"));
        one.create();
        Path disk = afterPowerCut();
        writer(disk).close();
        assertThat(disk.resolve("logs", "one")).hasBinaryContent(HEADER);
        assertThat(disk.resolve("logs", "other")).hasBinaryContent(other.all.toByteArray());
    }

    @Test
    void keepsWritingOtherLogsWhenOneFails() throws IOException {
        TextLog broken = new TextLog("broken");
        TextLog whole = new TextLog("whole");
        broken.file.close();
        broken.add(bytes("lost"));
        await().until(() -> broken.failed);
        whole.add(bytes("kept"));
        whole.awaitSynced();
        assertThat(whole.failed).isFalse();
    }
}
