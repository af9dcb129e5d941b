package io.kvasir.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.kvasir.client.KvasirClient;
import io.kvasir.client.PutItem;
import io.kvasir.client.Scan;
import io.kvasir.launcher.LocalCluster;
import io.kvasir.launcher.LocalLayout;
import io.kvasir.launcher.ServerProcess;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.runtime.port.LoopbackPorts;
import io.kvasir.testkit.ClusterLock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// The recovery of a partition whose replicas are all damaged, on real processes.
class SalvageIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int ITEMS = 40;

    /// Enough for an item to fill a block of an SST file.
    private static final int RANDOM_BYTES = 9000;

    @AutoClose final ClusterLock lock = ClusterLock.acquire();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path dir;

    private final SplittableRandom random = new SplittableRandom(1);
    private final Map<String, Item> expected = new LinkedHashMap<>();
    private LocalCluster cluster;
    private List<ServerProcess> nodes;
    private KvasirClient client;

    @AfterEach
    void stop() {
        cluster.killAll();
        client.close();
    }

    @Test
    void salvagesTheOnlyReplicaFromCorruptStoreAndLog() throws IOException {
        start(1);
        String stored = write("stored");
        nodes.forEach(node -> node.stop(TIMEOUT));
        cluster.startAll();
        String logged = write("logged");
        nodes.forEach(ServerProcess::kill);
        corrupt(stored, "**.sst");
        corrupt(logged, "**/{log_*,journal/*}");
        cluster.startAll();
        recover(" and 1 log entry ");
    }

    @Test
    @Tag("soak")
    void salvagesWhenAllThreeReplicasAreCorrupt() throws IOException {
        start(3);
        String stored = write("stored");
        nodes.forEach(node -> node.stop(TIMEOUT));
        corrupt(stored, "**.sst");
        cluster.startAll();
        try (KvasirClient hasty = connect(Duration.ofSeconds(3))) {
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> {
                        var _ =
                                catchThrowable(() ->
                                        hasty.pages(Scan.of("Orders").strong())
                                                .items()
                                                .forEach(_ -> {}));
                        assertThat(kvasir("partition recover --all")).contains("it is damaged");
                    });
        }
        nodes.forEach(ServerProcess::kill);
        cluster.startAll();
        cluster.awaitReady(TIMEOUT);
        recover("it is damaged");
    }

    private void recover(String... shown) {
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(kvasir("partition recover --all"))
                                .containsPattern("lost or stale: items in .* of Orders")
                                .contains(shown)
                                .doesNotContain("ALL"));
        assertThat(kvasir("cluster health")).contains("unavailable", "damaged", "Orders");
        assertThat(kvasir("partition recover --all --accept-data-loss")).contains("replaced");
        assertThat(client.pages(Scan.of("Orders").strong()).items())
                .containsExactlyInAnyOrderElementsOf(expected.values());
        write("later");
        assertThat(kvasir("cluster health --wait 120")).startsWith("healthy");
    }

    private void start(int replicas) {
        cluster =
                LocalCluster.create(
                        dir,
                        LocalLayout.of(1, replicas, 1),
                        new LoopbackPorts(new SplittableRandom()));
        nodes = cluster.servers(ServerProcess.Role.NODE);
        client = connect(TIMEOUT);
        cluster.startAll();
        cluster.awaitReady(TIMEOUT);
        client.createTable("Orders", KeySchema.of("id", KeyType.S), List.of());
    }

    private KvasirClient connect(Duration timeout) {
        return KvasirClient.builder().endpoints(cluster.endpoints()).timeout(timeout).build();
    }

    /// @return the value of an item in the middle
    private String write(String prefix) {
        for (int i = 0; i < ITEMS; i++) {
            byte[] bytes = new byte[RANDOM_BYTES];
            random.nextBytes(bytes);
            String value = Base64.getEncoder().encodeToString(bytes);
            expected.put(
                    value,
                    Item.of("id", AttributeValue.of(prefix + i))
                            .with("v", AttributeValue.of(value)));
            client.put(PutItem.into("Orders", expected.get(value)));
        }
        return List.copyOf(expected.keySet()).get(expected.size() - ITEMS / 2);
    }

    /// Flips a bit of a value in the matching files of all nodes.
    private void corrupt(String value, String glob) throws IOException {
        expected.remove(value);
        try (Stream<Path> files = nodes.stream().flatMap(node -> filesOf(node.data()))) {
            for (Path file :
                    files.filter(dir.getFileSystem().getPathMatcher("glob:" + glob)::matches)
                            .toList()) {
                byte[] content = Files.readAllBytes(file);
                int at = new String(content, StandardCharsets.ISO_8859_1).indexOf(value);
                if (at >= 0) {
                    content[at] ^= 1;
                    Files.write(file, content);
                }
            }
        }
    }

    private static Stream<Path> filesOf(Path directory) {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.toList().stream();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String kvasir(String words) {
        var ran =
                KvasirProcess.run(
                        (words + " --timeout 60 --endpoint " + cluster.endpoints().getFirst())
                                .split(" "));
        return ran.out() + ran.err();
    }
}
