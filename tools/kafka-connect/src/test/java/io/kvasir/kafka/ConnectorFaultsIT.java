package io.kvasir.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvasir.client.KvasirClient;
import io.kvasir.launcher.LocalCluster;
import io.kvasir.launcher.LocalLayout;
import io.kvasir.launcher.ServerProcess;
import io.kvasir.launcher.ServerProcess.Role;
import io.kvasir.model.table.StreamView;
import io.kvasir.runtime.port.LoopbackPorts;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A test of exactly-once delivery with every kind of fault, both during the snapshot and after it.
@Tag("soak")
class ConnectorFaultsIT {
    private static final int ITEMS = 100_000;

    /// A task reads ten pages ahead at most.
    private static final int READ_AHEAD_ITEMS = 10_000;

    /// A quota that makes the snapshot outlast the faults, and keeps a transaction open for most of
    /// the time.
    private static final double SLOW_BYTES_PER_SECOND = 50_000;

    @TempDir Path directory;
    private LocalCluster cluster;
    private KafkaCluster kafka;
    private Worker worker;

    @AfterEach
    void stop() throws Exception {
        try (var _ = kafka) {
            cluster.killAll();
        }
    }

    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void deliversEachChangeOnceThroughFaultsInBothPhases() throws Exception {
        var ports = new LoopbackPorts(new SecureRandom());
        cluster = LocalCluster.create(directory.resolve("data"), LocalLayout.of(1, 3, 2), ports);
        cluster.startAll();
        cluster.awaitReady(Worker.TIMEOUT);
        kafka = new KafkaCluster(directory.resolve("kafka"), KafkaCluster.FAST_START);
        worker = kafka.startWorker();
        var builder = KvasirClient.builder().endpoints(cluster.endpoints()).timeout(Worker.TIMEOUT);
        try (KvasirClient client = builder.build()) {
            run(TestTable.create(client, "Orders", StreamView.NEW_AND_OLD_IMAGES));
        }
    }

    private void run(TestTable table) throws Exception {
        try (Workload workload = new Workload(table, ITEMS);
                Topic topic = kafka.topic(table.topic())) {
            worker.awaitReady();
            limitProducer(SLOW_BYTES_PER_SECOND);
            worker.configure("shop", Guide.config(cluster.endpoints(), table.name()));
            workload.awaitSnapshotBegin(topic);

            injectFaults(table, topic, 1);
            assertThat(topic.events().size())
                    .as("the records after the faults, which must all hit the scan")
                    .isLessThan(ITEMS - 2 * READ_AHEAD_ITEMS);

            limitProducer(null);
            await().atMost(Worker.TIMEOUT).until(() -> !topic.events().getLast().op().equals("r"));
            injectFaults(table, topic, 2);

            workload.verify(topic);
        }
    }

    private void injectFaults(TestTable table, Topic topic, int splitKey) throws Exception {
        long left = table.splitAt(splitKey);
        awaitProgress(topic, "a split");

        worker.kill();
        worker = kafka.startWorker();
        worker.awaitReady();
        awaitProgress(topic, "a killed worker");

        List<ServerProcess> routers = cluster.servers(Role.ROUTER);
        routers.forEach(ServerProcess::kill);
        routers.forEach(ServerProcess::start);
        cluster.awaitReady(Worker.TIMEOUT);
        awaitProgress(topic, "killed routers");

        table.merge(left);
        awaitProgress(topic, "a merge");

        ServerProcess leader =
                cluster.server(
                        table.client()
                                .admin()
                                .explain(left)
                                .orElseThrow()
                                .getPartition()
                                .getLeader());
        leader.kill();
        leader.start();
        leader.awaitReplicas(Worker.TIMEOUT);
        awaitProgress(topic, "a killed leader");

        // The frozen worker's task wakes up with buffered pages, after another has replaced it.
        Worker frozen = worker;
        frozen.signal("STOP");
        worker = kafka.startWorker();
        worker.awaitReady();
        awaitProgress(topic, "a frozen worker");
        frozen.signal("CONT");
        frozen.awaitReady();
        awaitProgress(topic, "its return");
        frozen.kill();
        awaitProgress(topic, "its end");
    }

    private static void awaitProgress(Topic topic, String fault) {
        topic.awaitProgress();
        System.out.println(topic.events().size() + " records after " + fault);
    }

    /// @param bytesPerSecond null for no limit
    private void limitProducer(Double bytesPerSecond) throws Exception {
        var task =
                new ClientQuotaEntity(
                        Map.of(ClientQuotaEntity.CLIENT_ID, "connector-producer-shop-0"));
        var rate = new ClientQuotaAlteration.Op("producer_byte_rate", bytesPerSecond);
        kafka.admin()
                .alterClientQuotas(List.of(new ClientQuotaAlteration(task, List.of(rate))))
                .all()
                .get();
    }
}
