package io.kvasir.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvasir.client.KvasirClient;
import io.kvasir.embedded.EphemeralCluster;
import io.kvasir.model.Bytes;
import io.kvasir.model.table.ItemKeys;
import io.kvasir.proto.ClusterCodec;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A whole move and its way back, with writers, a faulty network and SIGKILL in every phase.
@Tag("soak")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class MigrationUnderFaultsIT {
    private static final int ITEMS = 500;
    private static final int KEYS = 2 * ITEMS;

    @TempDir Path directory;

    @Test
    void movesFromAClusterWhosePartitionsSplit() throws Exception {
        try (var source = EphemeralCluster.builder().start();
                var client = KvasirClient.connect(source.grpcEndpoint());
                var kvasir = EphemeralCluster.builder().start();
                var fixture =
                        new MigrationFixture(
                                "Orders",
                                new FaultyProxy(source.dynamoDbEndpoint(), 64),
                                kvasir,
                                directory)) {
            AtomicInteger splits = new AtomicInteger();
            move(
                    fixture,
                    kvasir,
                    true,
                    () -> split(client, fixture.table, 3 * splits.incrementAndGet()));
        }
    }

    @Test
    void movesFromMoto() throws Exception {
        int port;
        try (var free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        var builder =
                new ProcessBuilder("moto_server", "-H", "127.0.0.1", "-p", String.valueOf(port));
        builder.environment().put("AWS_EC2_METADATA_DISABLED", "true");
        Path log = directory.resolve("moto.log");
        assumeTrue(
                Stream.of(System.getenv("PATH").split(":"))
                        .anyMatch(bin -> Files.isExecutable(Path.of(bin, "moto_server"))),
                "SKIPPED: there is no moto_server");
        Process moto = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
        // Moto is not thread-safe, and discards the records of a stream that is disabled.
        try (var kvasir = EphemeralCluster.builder().start();
                var fixture =
                        new MigrationFixture(
                                "Orders",
                                new FaultyProxy(URI.create("http://127.0.0.1:" + port), 1),
                                kvasir,
                                directory)) {
            new MigrationFixture.Running(moto, log).awaitOutput("Running on");
            move(fixture, kvasir, false, () -> {});
        } finally {
            moto.destroyForcibly().waitFor();
        }
    }

    private static void move(
            MigrationFixture fixture, EphemeralCluster kvasir, boolean canClose, Runnable split)
            throws IOException {
        fixture.create(ITEMS);
        fixture.proxy.rate = 0.05;
        assertThat(fixture.migrate(0, "plan")).contains("global by-group", "TTL: expires");
        forward(fixture, canClose, split);
        fixture.assertEqual();
        assertThat(fixture.migrate(0, "verify")).contains(" 0 differ");
        try (var client = KvasirClient.connect(kvasir.grpcEndpoint())) {
            back(fixture, () -> split(client, fixture.table, 3));
        }
        fixture.assertEqual();
        assertThat(fixture.migrate(0, "verify")).contains(" 0 differ");
        assertThat(fixture.proxy.counts)
                .containsKeys(
                        "throttled",
                        "lost response",
                        "expired iterator",
                        "empty page",
                        "unprocessed",
                        "late write");
    }

    private static void forward(MigrationFixture fixture, boolean canClose, Runnable split)
            throws IOException {
        String finish = canClose ? "finish --close-stream" : "finish";
        try (var writers = new Writers(fixture, fixture.source, KEYS)) {
            fixture.killAt("UpdateTable", fixture.start("run --enable-stream"));
            var copying = fixture.start("run --enable-stream --read-units=4");
            fixture.killAt("Scan", 5, copying);
            split.run();
            var following = fixture.start("run --read-units=400").awaitOutput("copied");
            split.run();
            fixture.killAt("BatchGetItem", following);
            // The restart meets a closed shard, a closed child and open grandchildren.
            for (int i = 0; i < 2; i++) {
                split.run();
                writers.awaitMore(20);
            }
            following = fixture.start("run");
            fixture.killAt("Scan", fixture.start("verify"));
            following.awaitOutput("following");
            assertThat(fixture.migrate(0, "verify")).contains(" 0 differ");
            findsPlantedDifferences(fixture);
            split.run();
            fixture.killAt("GetRecords", following);
            writers.awaitMore(40);
        }
        fixture.killAt("BatchGetItem", fixture.start(finish));
        rejectsFinishUnderWrites(fixture, finish);
        if (canClose) {
            fixture.killAt("UpdateTable", fixture.start(finish));
            // The stream is closed, so the command first compares all items, and reads TTL for
            // that.
            fixture.killAfter("Scan", "DescribeTimeToLive", fixture.start(finish));
        } else {
            fixture.killAt("DescribeTimeToLive", fixture.start(finish));
        }
        assertThat(fixture.migrate(1, "back")).contains("interrupted in `migrate finish`");
        fixture.migrate(0, finish);
    }

    /// One write for each poll, so that the stream is never quiet, however slow the machine is.
    private static void rejectsFinishUnderWrites(MigrationFixture fixture, String finish) {
        AtomicLong version = new AtomicLong();
        fixture.proxy.beforePoll =
                () ->
                        fixture.put(
                                fixture.source,
                                MigrationFixture.item(0, version.incrementAndGet()));
        assertThat(fixture.migrate(1, finish)).contains("still takes writes");
        fixture.proxy.beforePoll = () -> {};
    }

    /// Uses keys that the writers do not touch.
    private static void findsPlantedDifferences(MigrationFixture fixture) {
        fixture.put(fixture.source, MigrationFixture.item(KEYS, 1));
        fixture.put(fixture.source, MigrationFixture.item(KEYS + 1, 1));
        await().atMost(MigrationFixture.TIMEOUT)
                .until(() ->
                        Stream.of(KEYS, KEYS + 1)
                                .allMatch(id ->
                                        fixture.destination
                                                .getItem(get ->
                                                        get.tableName(fixture.table)
                                                                .key(MigrationFixture.key(id)))
                                                .hasItem()));
        fixture.delete(fixture.destination, KEYS);
        fixture.put(fixture.destination, MigrationFixture.item(KEYS + 1, 2));
        fixture.put(fixture.destination, MigrationFixture.item(KEYS + 2, 2));
        assertThat(fixture.migrate(1, "verify --repair"))
                .contains(" 3 differ")
                .containsPattern("missing .*\"1000\"")
                .containsPattern("altered .*\"1001\"")
                .containsPattern("extra .*\"1002\"");
    }

    private static void back(MigrationFixture fixture, Runnable split) throws IOException {
        try (var writers = new Writers(fixture, fixture.destination, KEYS)) {
            writers.awaitMore(40);

            var back = fixture.start("back").awaitOutput("applying");
            split.run();
            back.awaitWhileAlive(() -> fixture.proxy.count("late write") > 0);
            assertThat(fixture.migrate(0, "verify")).contains(" 0 differ");
            fixture.killAt("BatchWriteItem", back);
            writers.awaitMore(40);
        }
        fixture.killAt("BatchWriteItem", fixture.start("back --finish"));
        fixture.migrate(0, "back --finish");
    }

    private static void split(KvasirClient client, String name, int id) {
        var cluster = client.admin().describe();
        var table =
                cluster.getTablesList().stream()
                        .filter(each -> each.getName().equals(name))
                        .findAny()
                        .orElseThrow();
        Bytes at =
                ItemKeys.ofKey(
                        ClusterCodec.fromWire(table), SdkItems.fromSdk(MigrationFixture.key(id)));
        var whole =
                cluster.getPartitionsList().stream()
                        .map(status -> status.getPartition())
                        .filter(partition ->
                                ClusterCodec.fromWire(partition.getRange()).contains(at))
                        .findAny()
                        .orElseThrow();
        var _ = client.admin().split(whole.getId(), Optional.of(at));
        await().atMost(MigrationFixture.TIMEOUT)
                .until(() ->
                        client.admin().describe().getPartitionsCount()
                                > cluster.getPartitionsCount());
    }
}
