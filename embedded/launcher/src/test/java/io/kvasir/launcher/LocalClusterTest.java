package io.kvasir.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.launcher.ServerProcess.Role;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.runtime.port.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalClusterTest {
    @TempDir Path directory;

    @Test
    void reopensAClusterFromItsDirectory() {
        LocalCluster made =
                LocalCluster.create(
                        directory, LocalLayout.of(3, 4, 2), new LoopbackPorts(new Random(1)));

        LocalCluster found = LocalCluster.open(directory);

        assertThat(found.servers())
                .extracting(ServerProcess::name)
                .containsExactly(
                        "control-plane-1",
                        "control-plane-2",
                        "control-plane-3",
                        "node-1",
                        "node-2",
                        "node-3",
                        "node-4",
                        "router-1",
                        "router-2");
        assertThat(found.endpoints()).hasSize(2).isEqualTo(made.endpoints());
        assertThat(found.servers()).noneMatch(ServerProcess::isRunning);
    }

    @Test
    void assignsDistinctPorts() {
        LocalCluster cluster =
                LocalCluster.create(
                        directory, LocalLayout.of(3, 3, 1), new LoopbackPorts(new Random(1)));

        assertThat(cluster.servers())
                .extracting(server -> server.setting("http-port"))
                .doesNotHaveDuplicates();
    }

    /// Guards against assigning the router's port to a server created before it.
    @Test
    void reservesRequestedPorts() {
        int first = new LoopbackPorts(new Random(1)).next();
        LocalLayout layout = new LocalLayout(1, 1, 1, 1, first, 0, 0);

        assertThat(layout.settings(new LoopbackPorts(new Random(1))).get("control-plane-1"))
                .doesNotContainValue(Integer.toString(first));
    }

    /// Unrelated files in the directory must survive.
    @Test
    void deletesOnlyServerDirectories() throws IOException {
        LocalLayout layout = LocalLayout.of(1, 1, 1);
        Path own = directory.resolve("own");
        LocalCluster.create(own, layout, new LoopbackPorts(new Random(1))).delete();
        assertThat(own).doesNotExist();

        Path notes = Files.writeString(directory.resolve("notes"), "mine");
        LocalCluster.create(directory, layout, new LoopbackPorts(new Random(1))).delete();
        assertThat(directory)
                .isDirectoryContaining(notes::equals)
                .isDirectoryNotContaining("glob:**-1");
    }

    @Test
    void changesASettingForTheNextStart() {
        LocalCluster cluster =
                LocalCluster.create(
                        directory, LocalLayout.of(1, 1, 1), new LoopbackPorts(new Random(1)));
        ServerProcess router = cluster.servers(Role.ROUTER).getFirst();

        router.change("grpc-port", "7400");

        assertThat(LocalCluster.open(directory).endpoints()).containsExactly("127.0.0.1:7400");
    }

    @Test
    void readsAndReplacesSettingsInAnyYamlStyle() throws IOException {
        ServerProcess router =
                LocalCluster.create(
                                directory,
                                LocalLayout.of(1, 1, 1),
                                new LoopbackPorts(new Random(1)))
                        .server("router-1");
        Files.writeString(
                router.settings(),
                """
                # Edited by hand.
                dynamodb-port:   "8001"  # for the SDK
                archives:
                  - a=file:one
                  - b=file:two
                client-tls: 'require'
                client-tls-key: key.pem\
                """);

        assertThat(router.dynamoDb()).hasToString("https://127.0.0.1:8001");

        router.change("archives", "c=file:three");
        router.change("client-tls", Optional.empty());

        assertThat(router.settings())
                .hasContent(
                        """
                        # Edited by hand.
                        dynamodb-port:   "8001"  # for the SDK
                        client-tls-key: key.pem
                        archives: c=file:three
                        """);
    }

    @Test
    void rejectsASecondClusterInADirectory() {
        LocalCluster.create(directory, LocalLayout.of(1, 1, 1), new LoopbackPorts(new Random(1)));

        assertThatThrownBy(() ->
                        LocalCluster.create(
                                directory,
                                LocalLayout.of(1, 1, 1),
                                new LoopbackPorts(new Random(1))))
                .isInstanceOf(InvalidArgumentException.class);
    }

    @Test
    void rejectsMoreReplicasThanNodes() {
        assertThatThrownBy(() -> new LocalLayout(1, 2, 1, 3, 0, 0, 0))
                .isInstanceOf(InvalidArgumentException.class)
                .hasMessageContaining("replication factor is 3");
    }
}
