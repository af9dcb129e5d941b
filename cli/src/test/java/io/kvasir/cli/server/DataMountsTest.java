package io.kvasir.cli.server;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// A link to another file system stands in for a mounted disk, whose data directory is empty.
class DataMountsTest {
    @TempDir Path root;

    @Test
    @EnabledOnOs(OS.LINUX)
    void rejectsAnEmptyDirectoryOnlyWhileItsDiskIsMissing() throws IOException {
        Path mountPoint = root.resolve("disk");
        DataMounts mounts = new DataMounts(root.resolve("state"), mountPoint.resolve("node"));
        mounts.check();
        Files.createSymbolicLink(mountPoint, Path.of("/proc"));
        mounts.check();
        mounts.check();

        Files.delete(mountPoint);
        Files.createDirectory(mountPoint);
        assertThatThrownBy(mounts::check)
                .isInstanceOf(IOException.class)
                .hasMessageContaining("not mounted at " + mountPoint);

        // The operator has copied the data there.
        Files.createDirectories(mounts.data().resolve("store"));
        mounts.check();
    }
}
