package io.kvasir.chaos.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvasir.client.KvasirClient;
import io.kvasir.client.KvasirException;
import io.kvasir.launcher.RunningCluster;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.partition.PartitionMap;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.v1.DescribeClusterResponse;
import io.kvasir.proto.v1.PartitionStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests of operator-requested splits and merges under a self-checking workload, on an in-process
/// cluster.
class SplitUnderLoadIT {
    private static final String TABLE = "Counters";
    private static final int SPLITS = 3;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir Path directory;
    private RunningCluster cluster;

    @BeforeEach
    void start() throws IOException {
        cluster = RunningCluster.startNew(directory);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void clientsSeeNoErrorOrWrongResultDuringSplitsAndMerges() {
        try (KvasirClient client =
                KvasirClient.builder()
                        .endpoints(List.of(cluster.endpoint()))
                        .timeout(Duration.ofSeconds(20))
                        .build()) {
            client.createTable(TABLE, KeySchema.of("id", KeyType.S));
            CheckedCounters counters = CheckedCounters.start(client, TABLE, 4, 16);
            try (counters) {
                await().atMost(TIMEOUT).until(() -> counters.operations() > 200);
                for (int i = 0; i < SPLITS; i++) {
                    long begun = counters.operations();
                    counters.takeSlowestMillis();
                    split(client);
                    await().atMost(TIMEOUT).until(() -> counters.operations() > begun + 100);
                    System.out.println(
                            "split "
                                    + i
                                    + ": slowest operation "
                                    + counters.takeSlowestMillis()
                                    + " ms");
                }
                for (int i = 0; i < SPLITS; i++) {
                    long begun = counters.operations();
                    counters.takeSlowestMillis();
                    merge(client);
                    await().atMost(TIMEOUT).until(() -> counters.operations() > begun + 100);
                    System.out.println(
                            "merge "
                                    + i
                                    + ": slowest operation "
                                    + counters.takeSlowestMillis()
                                    + " ms");
                }
            }
            assertThat(counters.errors()).isEmpty();
            assertThat(counters.violations()).isEmpty();
            assertThat(client.admin().operations())
                    .filteredOn(each -> each.getKind().name().equals("SPLIT"))
                    .hasSize(SPLITS);
            assertThat(client.admin().operations())
                    .filteredOn(each -> each.getKind().name().equals("MERGE"))
                    .hasSize(SPLITS)
                    .allMatch(each -> each.getEnded());
        }
    }

    /// Merges the table's first two partitions.
    private static void merge(KvasirClient client) {
        DescribeClusterResponse before = client.describeCluster();
        PartitionStatus left =
                holding(before).stream()
                        .min(
                                Comparator.comparing(each ->
                                        ClusterCodec.fromWire(each.getPartition()).range().start()))
                        .orElseThrow();
        client.admin().merge(left.getPartition().getId());
        await().atMost(TIMEOUT)
                .until(
                        () -> client.describeCluster(),
                        now ->
                                now.getPartitionsCount() == before.getPartitionsCount() - 1
                                        && client.admin().operations().stream()
                                                .allMatch(each -> each.getEnded()));
        PartitionMap.of(
                client.describeCluster().getPartitionsList().stream()
                        .map(each -> ClusterCodec.fromWire(each.getPartition()))
                        .toList());
    }

    /// Splits the table's largest partition.
    private static void split(KvasirClient client) {
        DescribeClusterResponse before = client.describeCluster();
        PartitionStatus largest = largest(before);
        await("partition that has formed")
                .atMost(TIMEOUT)
                .until(() -> isTaken(client, largest.getPartition().getId()));
        await().atMost(TIMEOUT)
                .until(
                        () -> client.describeCluster(),
                        now ->
                                now.getPartitionsCount() == before.getPartitionsCount() + 1
                                        && client.admin().operations().stream()
                                                .allMatch(each -> each.getEnded()));
        PartitionMap.of(
                client.describeCluster().getPartitionsList().stream()
                        .map(each -> ClusterCodec.fromWire(each.getPartition()))
                        .toList());
    }

    /// A newly started cluster rejects splits at first.
    private static boolean isTaken(KvasirClient client, long partition) {
        try {
            client.admin().split(partition, Optional.empty());
            return true;
        } catch (KvasirException e) {
            assertThat(e.code()).isEqualTo(ErrorCode.REJECTED);
            return false;
        }
    }

    private static PartitionStatus largest(DescribeClusterResponse cluster) {
        return holding(cluster).stream()
                .max((a, b) -> Long.compare(a.getStoredBytes(), b.getStoredBytes()))
                .orElseThrow();
    }

    /// The partitions that overlap the table.
    private static List<PartitionStatus> holding(DescribeClusterResponse cluster) {
        return ClusterView.partitionsOf(cluster, TABLE).toList();
    }
}
