package io.kvasir.archive.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.archive.store.MemoryObjectStore;
import io.kvasir.proto.internal.v1.ClusterConfig;
import io.kvasir.proto.internal.v1.ConfigDocument;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfigCopiesTest {
    @TempDir Path directory;
    private final MemoryObjectStore objects = new MemoryObjectStore();
    private final BackupStore plain = new BackupStore(objects, ArchiveKeys.NONE);

    private static ClusterConfig config(long version) {
        return ClusterConfig.newBuilder()
                .setCluster(5)
                .setUsers(ConfigDocument.newBuilder().setVersion(version))
                .build();
    }

    @Test
    void anUnencryptedArchiveGetsNothing() throws IOException {
        ConfigCopies.write(plain, 0, config(1));
        assertThat(objects.list("")).isEmpty();
    }

    @Test
    void keepsTheNewestCopiesAndRejectsAnUnencryptedOne() throws IOException {
        BackupStore encrypted =
                new BackupStore(
                        objects,
                        ArchiveKeys.read(
                                Files.writeString(directory.resolve("key"), "ab".repeat(32))));
        LongStream.of(2, 3, 17, 4, 1)
                .forEach(version -> ConfigCopies.write(encrypted, 0, config(version)));

        assertThat(objects.list("")).hasSize(3);
        assertThat(ConfigCopies.clusters(encrypted)).containsExactly(5L);
        assertThat(ConfigCopies.newest(encrypted, 5)).contains(config(17));
        assertThat(MapCopies.clusters(encrypted)).isEmpty();

        plain.put(objects.list("").getLast().key(), config(17));
        assertThatThrownBy(() -> ConfigCopies.newest(encrypted, 5))
                .hasMessageContaining("not encrypted");
    }
}
