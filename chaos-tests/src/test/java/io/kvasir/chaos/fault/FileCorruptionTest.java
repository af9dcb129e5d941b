package io.kvasir.chaos.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.testkit.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileCorruptionTest {
    private static final int WRITTEN = 1000;

    @TempDir private Path directory;

    @Test
    void tornLogLosesWrittenBytes() {
        Seeds.each(
                20,
                seed -> {
                    Path log = log();
                    new FileCorruption(seed.random("damage"))
                            .inflict(FileCorruption.Kind.TORN_LOG, directory);
                    assertThat(Files.size(log)).isLessThan(WRITTEN);
                });
    }

    @Test
    void flipsExactlyOneWrittenBit() {
        Seeds.each(
                20,
                seed -> {
                    Path log = log();
                    byte[] before = Files.readAllBytes(log);
                    new FileCorruption(seed.random("damage"))
                            .inflict(FileCorruption.Kind.FLIPPED_LOG, directory);
                    byte[] after = Files.readAllBytes(log);
                    int at = Arrays.mismatch(before, after);
                    assertThat(at).isBetween(0, WRITTEN - 1);
                    assertThat(Integer.bitCount((before[at] ^ after[at]) & 0xFF)).isEqualTo(1);
                    after[at] = before[at];
                    assertThat(after).isEqualTo(before);
                });
    }

    @Test
    void lostLogDeletesOnlyOneGroupDirectory() throws IOException {
        for (String group : List.of("a", "b")) {
            Path current =
                    Files.createDirectories(directory.resolve("raft/log/" + group + "/current"));
            Files.write(current.resolve("log_inprogress_7"), new byte[] {1});
        }
        String said =
                new FileCorruption(new java.util.Random(1))
                        .inflict(FileCorruption.Kind.LOST_LOG, directory);
        assertThat(said).matches("raft/log/[ab] deleted");
        try (Stream<Path> left = Files.list(directory.resolve("raft/log"))) {
            assertThat(left.toList()).hasSize(1).allMatch(Files::exists);
        }
    }

    @Test
    void corruptsTheFullerJournalFile() throws IOException {
        Path journal = Files.createDirectories(directory.resolve("raft/journal"));
        Path empty = Files.write(journal.resolve("0"), new byte[] {1, 2, 3});
        Files.write(journal.resolve("1"), new byte[] {1, 2, 3, 4});
        String said =
                new FileCorruption(new java.util.Random(1))
                        .inflict(FileCorruption.Kind.FLIPPED_JOURNAL, directory);
        assertThat(said).startsWith("raft/journal/1: a bit flipped");
        assertThat(empty).hasBinaryContent(new byte[] {1, 2, 3});
    }

    @Test
    void reportsWhenThereIsNothingToCorrupt() throws IOException {
        assertThat(
                        new FileCorruption(new java.util.Random(1))
                                .inflict(FileCorruption.Kind.FLIPPED_TABLE, directory))
                .isEqualTo("there was no file to damage");
    }

    @Test
    void repairsTableOnlyIfUnchanged() throws IOException {
        Path table = directory.resolve("000007.sst");
        byte[] whole = new byte[WRITTEN];
        new java.util.Random(1).nextBytes(whole);
        FileCorruption corruption = new FileCorruption(new java.util.Random(1));
        Files.write(table, whole);
        corruption.inflict(FileCorruption.Kind.FLIPPED_TABLE, directory);
        assertThat(Files.readAllBytes(table)).isNotEqualTo(whole);
        corruption.mendTables();
        assertThat(table).hasBinaryContent(whole);

        corruption.inflict(FileCorruption.Kind.FLIPPED_TABLE, directory);
        byte[] other = new byte[WRITTEN / 2];
        Files.write(table, other);
        corruption.mendTables();
        assertThat(table).hasBinaryContent(other);
        Files.delete(table);
        corruption.mendTables();
        assertThat(table).doesNotExist();
    }

    /// Longer than what was written to it, as a preallocated one is.
    private Path log() throws IOException {
        byte[] bytes = new byte[4 * WRITTEN];
        Arrays.fill(bytes, 0, WRITTEN, (byte) 0x5A);
        return Files.write(directory.resolve("log_inprogress_7"), bytes);
    }
}
