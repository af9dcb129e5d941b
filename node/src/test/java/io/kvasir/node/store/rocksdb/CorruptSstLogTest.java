package io.kvasir.node.store.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

class CorruptSstLogTest {
    private static final int OTHERS = 10;

    @TempDir Path directory;

    /// A file deleted after the directory was listed looks like a dangling link.
    @Test
    void recordsAllLinksToCorruptFileDespiteConcurrentDeletions() throws Exception {
        Path database = Files.createDirectory(directory.resolve("rocksdb"));
        Path corrupt = Files.writeString(database.resolve("000100.sst"), "damaged");
        Files.writeString(database.resolve("000101.sst"), "sound");
        Set<String> names = new HashSet<>(Set.of("000100.sst"));
        for (int i = 0; i < OTHERS; i++) {
            String name = "00020%d.sst".formatted(i);
            Files.createLink(database.resolve(name), corrupt);
            names.add(name);
            Files.createSymbolicLink(
                    database.resolve("00030%d.sst".formatted(i)), database.resolve("gone"));
        }
        Path file = directory.resolve("damaged-tables");
        new CorruptSstLog(file, database)
                .note(new RocksDBException("block checksum mismatch in " + corrupt));
        assertThat(new CorruptSstLog(file, database).tables()).isEqualTo(names);
    }
}
