package io.kvasir.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvasir.client.Backups;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.PutItem;
import io.kvasir.client.Scan;
import io.kvasir.launcher.LocalCluster;
import io.kvasir.launcher.LocalLayout;
import io.kvasir.launcher.ServerProcess;
import io.kvasir.launcher.TcpProxy;
import io.kvasir.model.Bytes;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.runtime.port.LoopbackPorts;
import io.kvasir.testkit.ClusterLock;
import io.kvasir.testkit.S3Server;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// One backup and one restore that three routers share, with SeaweedFS as the archive.
class SharedRestoreIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int ITEMS = 150;
    private static final int ITEM_BYTES = 300_000;
    private static final int PARTS_PER_ROUTER = 2;

    @AutoClose final ClusterLock lock = ClusterLock.acquire();
    @TempDir Path directory;

    @Test
    void threeRoutersShareARestoreAndOneDies() throws IOException {
        assumeTrue(S3Server.program().isPresent(), "SeaweedFS is not installed");
        LoopbackPorts ports = new LoopbackPorts(new SecureRandom());
        LocalCluster cluster =
                LocalCluster.create(directory.resolve("cluster"), LocalLayout.of(1, 1, 3), ports);
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (S3Server s3 =
                        S3Server.start(
                                Files.createDirectory(directory.resolve("s3")), ports::next);
                TcpProxy network =
                        TcpProxy.open(
                                new InetSocketAddress(loopback, 0),
                                new InetSocketAddress(loopback, s3.port()));
                KvasirClient client =
                        KvasirClient.builder()
                                .endpoints(cluster.endpoints().subList(0, 1))
                                .timeout(TIMEOUT)
                                .build()) {
            Path keys =
                    Files.writeString(
                            directory.resolve("credentials"),
                            "[default]\naws_access_key_id = test\naws_secret_access_key = test-secret\n");
            cluster.useArchive(
                    "s3://bucket?endpoint=http://127.0.0.1:"
                            + network.port()
                            + "&credentials="
                            + keys);
            cluster.startAll();
            cluster.awaitReady(TIMEOUT);
            createPhotos(client);
            Backups backups = client.backups();
            String id = backups.await(backups.create("Photos").getFirst().getId()).getId();

            // No part can end before the other routers have polled for jobs.
            network.delay(Duration.ofMillis(600));
            backups.restore(id, "Album");
            List<ServerProcess> routers = cluster.servers(ServerProcess.Role.ROUTER);
            await().atMost(TIMEOUT)
                    .until(() ->
                            routers.stream()
                                    .allMatch(router ->
                                            router.metric("kvasir_jobs_running")
                                                    >= PARTS_PER_ROUTER));
            routers.getLast().kill();
            network.delay(Duration.ZERO);

            assertThat(backups.awaitRestore("Album").getProgress().getItems()).isEqualTo(ITEMS);
            Set<Item> expected =
                    IntStream.range(0, ITEMS)
                            .mapToObj(SharedRestoreIT::photo)
                            .collect(Collectors.toSet());
            assertThat(client.pages(Scan.of("Album").strong()).items().map(expected::remove))
                    .hasSize(ITEMS)
                    .containsOnly(true);
        } finally {
            cluster.killAll();
        }
    }

    private static void createPhotos(KvasirClient client) {
        client.createTable("Photos", KeySchema.of("id", KeyType.N));
        IntStream.range(0, ITEMS).forEach(i -> client.put(PutItem.into("Photos", photo(i))));
    }

    /// Incompressible, so that the stored size calls for six parts.
    private static Item photo(int number) {
        byte[] data = new byte[ITEM_BYTES];
        new Random(number).nextBytes(data);
        return Item.of("id", AttributeValue.of(number))
                .with("data", AttributeValue.of(Bytes.ofOwned(data)));
    }
}
