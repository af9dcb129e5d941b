package io.kvasir.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvasir.launcher.LocalCluster;
import io.kvasir.launcher.LocalLayout;
import io.kvasir.launcher.ServerProcess;
import io.kvasir.runtime.port.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LoopDisksIT {
    @TempDir private Path directory;
    private ServerProcess node;

    @BeforeEach
    void makeNode() {
        Optional<String> missing = LoopDisks.missing();
        assumeTrue(missing.isEmpty(), () -> missing.orElse(""));
        node =
                LocalCluster.create(
                                directory,
                                LocalLayout.of(1, 1, 1),
                                new LoopbackPorts(new SecureRandom()))
                        .server("node-1");
    }

    @Test
    void repairsDiskWhileAnotherProcessCopiesHostMounts() throws Exception {
        try (MountNamespace space = MountNamespace.open(directory);
                LoopDisks disks = LoopDisks.mounted(List.of(node), space)) {
            Path file = space.reached(node.data()).resolve("synced");
            Files.writeString(file, "text");
            space.run("sync", "--file-system", node.data().toString());
            Process other = new ProcessBuilder("unshare", "--mount", "sleep", "600").start();
            try {
                disks.cutPower(node);
                assertThatThrownBy(() -> Files.writeString(file, "lost"))
                        .isInstanceOf(IOException.class);
                disks.remount(node);
                assertThat(file).hasContent("text");
            } finally {
                other.destroyForcibly().waitFor();
            }
        }
    }

    /// A killed container keeps its copy of a mount for a moment.
    @Test
    void repairsDiskOnlyAfterEveryCopyOfItsMountIsGone() throws Exception {
        try (MountNamespace space = MountNamespace.open(directory);
                LoopDisks disks = LoopDisks.mounted(List.of(node), space);
                ExecutorService executor = Executors.newSingleThreadExecutor()) {
            List<String> command = new ArrayList<>(space.entering());
            command.addAll(List.of("unshare", "--mount", "sh", "-c", "echo; exec cat"));
            Process container = new ProcessBuilder(command).start();
            Future<?> repair;
            try {
                assertThat(container.getInputStream().read()).isEqualTo('\n');
                disks.cutPower(node);
                repair =
                        executor.submit(() -> {
                            disks.remount(node);
                            return null;
                        });
                await().during(Duration.ofSeconds(2)).until(() -> !repair.isDone());
            } finally {
                container.destroyForcibly().waitFor();
            }
            repair.get();

            assertThat(Files.writeString(space.reached(node.data()).resolve("file"), "text"))
                    .hasContent("text");
        }
    }

    @Test
    void tellsWhetherAFileIsUnreadable() throws Exception {
        try (MountNamespace space = MountNamespace.open(directory);
                LoopDisks disks = LoopDisks.mounted(List.of(node), space)) {
            Files.writeString(space.reached(node.data()).resolve("file"), "text");
            assertThat(disks.hasUnreadableFile(node)).isFalse();

            disks.cutPower(node);

            assertThat(disks.hasUnreadableFile(node)).isTrue();
        }
    }

    /// That its input ends is all that the namespace's keeper learns of a killed run.
    @Test
    void killedRunLeavesNoProcessMountOrImage() throws Exception {
        Path image = node.data().resolveSibling(LoopDisks.IMAGE);
        MountNamespace space = MountNamespace.open(directory);
        LoopDisks disks = LoopDisks.mounted(List.of(node), space);
        List<String> command = new ArrayList<>(space.entering());
        command.addAll(List.of("sh", "-c", "exec sleep 600 >" + node.data().resolve("open")));
        Process server = new ProcessBuilder(command).start();
        await().until(() -> Files.exists(space.reached(node.data()).resolve("open")));
        disks.freeze(node);
        assertThat(Shell.run("losetup", "-j", image.toString())).isNotEmpty();
        space.close();
        assertThat(server.waitFor()).isNotZero();
        assertThat(image).doesNotExist();
        await().untilAsserted(() ->
                assertThat(Shell.run("losetup", "-a"))
                        .doesNotContain(directory.getFileName().toString()));
    }
}
