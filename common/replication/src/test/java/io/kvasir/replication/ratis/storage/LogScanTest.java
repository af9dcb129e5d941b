package io.kvasir.replication.ratis.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.replication.GroupId;
import io.kvasir.replication.LogCorruptedException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.zip.CRC32C;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LogScanTest {
    private static final int ENTRY_BYTES = 5;

    @TempDir Path directory;

    /// Ratis opens no log with a gap, so the node would not start.
    @Test
    void deletesSegmentsBeforeSnapshotGap() throws IOException {
        Path old = segment("log_0-1", 2);
        Path older = segment("log_2-3", 2);
        Path next = segment("log_inprogress_9", 3);

        assertThat(scan().lastIndex(directory, 8, 8)).isEqualTo(11);

        assertThat(old).doesNotExist();
        assertThat(older).doesNotExist();
        assertThat(next).exists();
    }

    @Test
    void reportsGapAboveStateAndDeletesNothing() throws IOException {
        Path old = segment("log_0-1", 2);
        segment("log_inprogress_9", 3);

        assertThatThrownBy(() -> scan().lastIndex(directory, 7, 7))
                .isInstanceOf(LogCorruptedException.class)
                .hasMessageContaining("lacks entries 8 to 8");

        assertThat(old).exists();
    }

    /// The state has lost flushes, as with a truncated manifest, and could never apply the log.
    @Test
    void reportsLogThatStartsAfterTheState() throws IOException {
        segment("log_inprogress_9", 3);

        assertThatThrownBy(() -> scan().lastIndex(directory, 4, 11))
                .isInstanceOf(LogCorruptedException.class)
                .hasMessageContaining("lacks entries 5 to 8");
    }

    /// `ReplicaOnDiskIT` in `chaos-tests` shows on a real disk that a new file is necessary.
    @ParameterizedTest
    @CsvSource({"8, true", "10, true", "11, false", "12, false"})
    void rewritesSegmentWithUnsyncedEntries(long synced, boolean other) throws IOException {
        Path open = segment("log_inprogress_9", 3);
        byte[] bytes = Files.readAllBytes(open);
        Path before = Files.createLink(directory.resolve("before"), open);

        assertThat(scan().lastIndex(directory, 8, synced)).isEqualTo(11);

        assertThat(Files.isSameFile(before, open)).isEqualTo(!other);
        assertThat(open).hasBinaryContent(bytes);
    }

    @ParameterizedTest
    @ValueSource(longs = {8, 11})
    void truncatesTornLastEntry(long synced) throws IOException {
        Path open = segment("log_inprogress_9", 3);
        byte[] whole = Files.readAllBytes(open);
        Files.write(
                open,
                new byte[] {ENTRY_BYTES, 1, 0, 0, 0, 0, 0, 0, 0, 0},
                StandardOpenOption.APPEND);

        LogScan scan = scan();
        assertThat(scan.lastIndex(directory, 8, synced)).isEqualTo(11);
        assertThat(Files.size(open)).as("before the log is accepted").isGreaterThan(whole.length);
        scan.cutTornEnd();

        assertThat(open).hasBinaryContent(whole);
    }

    @Test
    void emptiesSegmentWithTornHeader() throws IOException {
        Path open = Files.write(segment("log_inprogress_9", 0), new byte[] {0, 'a', 'f'});

        LogScan scan = scan();
        assertThat(scan.lastIndex(directory, 8, 8)).isEqualTo(-1);
        scan.cutTornEnd();

        assertThat(open).isEmptyFile();
    }

    private static LogScan scan() {
        return new LogScan(new GroupId(1), 1000, _ -> false);
    }

    private Path segment(String name, int entries) throws IOException {
        ByteBuffer header = SegmentedRaftLogFormat.getHeaderBytebuffer();
        ByteBuffer bytes =
                ByteBuffer.allocate(
                        header.remaining() + entries * (1 + ENTRY_BYTES + Integer.BYTES));
        bytes.put(header);
        for (int i = 0; i < entries; i++) {
            byte[] entry = new byte[1 + ENTRY_BYTES];
            entry[0] = ENTRY_BYTES;
            CRC32C checksum = new CRC32C();
            checksum.update(entry);
            bytes.put(entry).putInt((int) checksum.getValue());
        }
        Path current = Files.createDirectories(directory.resolve("current"));
        return Files.write(current.resolve(name), bytes.array());
    }
}
