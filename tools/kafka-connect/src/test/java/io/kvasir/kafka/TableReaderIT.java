package io.kvasir.kafka;

import static io.kvasir.kafka.TestTable.item;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvasir.client.Changes;
import io.kvasir.client.KvasirClient;
import io.kvasir.client.Watch;
import io.kvasir.launcher.LocalCluster;
import io.kvasir.launcher.LocalLayout;
import io.kvasir.launcher.ServerProcess;
import io.kvasir.launcher.ServerProcess.Role;
import io.kvasir.model.table.StreamView;
import io.kvasir.runtime.port.LoopbackPorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests of gaps and outages, with a real cluster and without Kafka.
@Tag("soak")
class TableReaderIT {
    private static final InstantSource NOW = InstantSource.system();

    private LocalCluster cluster;
    private KvasirClient client;

    @BeforeEach
    void start(@TempDir Path directory) {
        var ports = new LoopbackPorts(new SecureRandom());
        cluster = LocalCluster.create(directory, LocalLayout.of(1, 1, 1), ports);
        client =
                KvasirClient.builder()
                        .endpoints(cluster.endpoints())
                        .timeout(Worker.TIMEOUT)
                        .build();
        cluster.startAll();
        cluster.awaitReady(Worker.TIMEOUT);
    }

    @AfterEach
    void stop() {
        client.close();
        cluster.killAll();
    }

    @Test
    void trimmedChangesAreAGap() throws Exception {
        TestTable plain = TestTable.create(client, "Plain", StreamView.NEW_IMAGE);
        TestTable split = TestTable.create(client, "Split", StreamView.NEW_IMAGE);
        Optional<Offset> ofPlain = afterSnapshot(plain);
        Optional<Offset> ofSplit = afterSnapshot(split);
        for (TestTable table : List.of(plain, split)) {
            table.put(item(1, "trimmed"));
            table.put(item(2, "the last change, which stays"));
        }
        split.splitAt(1);

        restartHoursLater(3);
        await().atMost(Worker.TIMEOUT).until(() -> isTrimmed(plain) && isTrimmed(split));

        assertGap(reader(plain, ofPlain, NOW), "TRIMMED");
        assertGap(reader(split, ofSplit, NOW), "TRIMMED");
    }

    private void restartHoursLater(int hours) {
        Optional<String> library =
                Stream.of("x86_64", "aarch64")
                        .map("/usr/lib/%s-linux-gnu/faketime/libfaketimeMT.so.1"::formatted)
                        .filter(file -> Files.exists(Path.of(file)))
                        .findFirst();
        assumeTrue(library.isPresent(), "SKIPPED: libfaketime is not installed");
        var environment = new LinkedHashMap<String, String>();
        environment.put("LD_PRELOAD", library.orElseThrow());
        environment.put("FAKETIME", "+" + hours + "h");
        environment.put("DONT_FAKE_MONOTONIC", "1");
        environment.put("FAKETIME_FORCE_MONOTONIC_FIX", "0");
        cluster.stopAll();
        cluster.servers()
                .forEach(each -> each.launchWith(each.launch().withEnvironment(environment)));
        cluster.startAll();
        cluster.awaitReady(Worker.TIMEOUT);
    }

    private boolean isTrimmed(TestTable table) {
        try (Changes all = client.changes(Watch.of(table.name()).fromBeginning())) {
            return all.next(Duration.ofSeconds(5)).stream()
                    .noneMatch(change -> change.key().equals(TestTable.key(1)));
        }
    }

    @Test
    void deletedOrRecreatedTableIsAGap() throws Exception {
        TestTable table = TestTable.create(client, "Orders", StreamView.NEW_IMAGE);
        Optional<Offset> offset = afterSnapshot(table);
        client.deleteTable("Orders");
        await().atMost(Worker.TIMEOUT).until(() -> client.listTables().isEmpty());
        assertGap(reader(table, offset, NOW), "TABLE_NOT_FOUND");

        TestTable.create(client, "Orders", StreamView.NEW_IMAGE);
        assertGap(reader(table, offset, NOW), "deleted and created again");
    }

    @Test
    void outageIsRetriedUntilTheTimeout() throws Exception {
        TestTable.create(client, "Orders", StreamView.NEW_IMAGE).put(item(1, "a"));
        ServerProcess router = cluster.servers(Role.ROUTER).getFirst();
        router.kill();
        Map<String, String> config = Guide.config(cluster.endpoints(), "Orders");
        var builder = KvasirClient.builder().endpoints(cluster.endpoints());
        AtomicInteger clockReads = new AtomicInteger();
        InstantSource clock = () -> NOW.instant().plusSeconds(clockReads.incrementAndGet());
        try (KvasirClient hasty = builder.timeout(Duration.ofSeconds(1)).build()) {
            var patient = new ConnectorSettings(config);
            config.put(ConnectorSettings.RETRY_TIMEOUT, "2000");
            var impatient = new ConnectorSettings(config);
            assertThatThrownBy(
                            new TableReader(hasty, impatient, "Orders", Optional.empty(), NOW)
                                    ::nextPage)
                    .hasMessageContaining("kvasir.retry.timeout.ms (2000)");

            var page =
                    new FutureTask<>(
                            new TableReader(hasty, patient, "Orders", Optional.empty(), clock)
                                    ::nextPage);
            Thread.startVirtualThread(page);
            await("two failed attempts").atMost(Worker.TIMEOUT).until(() -> clockReads.get() > 2);
            router.start();
            assertThat(page.get()).map(SourceRecord::key).containsExactly("{\"id\":1}", "Orders");
        }
    }

    private TableReader reader(TestTable table, Optional<Offset> offset, InstantSource clock) {
        var settings = new ConnectorSettings(Guide.config(cluster.endpoints(), table.name()));
        return new TableReader(client, settings, table.name(), offset, clock);
    }

    private Optional<Offset> afterSnapshot(TestTable table) throws InterruptedException {
        try (TableReader reader = reader(table, Optional.empty(), NOW)) {
            return Optional.of(Offset.parse(reader.nextPage().getLast().sourceOffset()));
        }
    }

    private static void assertGap(TableReader reader, String reason) {
        try (reader) {
            assertThatThrownBy(reader::nextPage)
                    .isInstanceOf(ConnectException.class)
                    .hasMessageContainingAll(reason, "To rebuild");
        }
    }
}
