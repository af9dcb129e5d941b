package io.kvasir.node.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.model.cluster.Deployment;
import io.kvasir.model.cluster.NodeId;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DataDirectoryTest {
    @ParameterizedTest
    @CsvSource({"755, .", "1777, store", "1777, raft"})
    void keepsOtherAccountsFromTheItems(String mode, String closed, @TempDir Path root)
            throws Exception {
        Files.setAttribute(root, "unix:mode", Integer.parseInt(mode, 8));

        DataDirectory.open(root, new NodeId("a"), Deployment.SEPARATE_SERVERS, new Random(1))
                .close();

        assertThat(Files.getPosixFilePermissions(root.resolve(closed)))
                .isEqualTo(PosixFilePermissions.fromString("rwx------"));
    }

    @Test
    void rejectsAStoreThatStaysOpen(@TempDir Path root) throws Exception {
        Files.setAttribute(root, "unix:mode", 01777);
        Files.setAttribute(Files.createDirectory(root.resolve("store")), "unix:mode", 01777);

        assertThatThrownBy(() ->
                        DataDirectory.open(
                                root, new NodeId("a"), Deployment.SEPARATE_SERVERS, new Random(1)))
                .hasMessageContaining("every account can read");
    }
}
