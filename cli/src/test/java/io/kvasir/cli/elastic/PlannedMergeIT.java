package io.kvasir.cli.elastic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.kvasir.client.ClusterAdmin;
import io.kvasir.client.InvalidRequestException;
import io.kvasir.control.placement.plan.MergeLimits;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.Partition;
import io.kvasir.proto.v1.Operation;
import io.kvasir.proto.v1.PartitionStatus;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests of the planner's choice of neighbours to merge, on real servers.
class PlannedMergeIT {
    private static final Duration AGE = Duration.ofSeconds(2);

    /// There are never fewer partitions than nodes.
    private static final int PARTITIONS = ElasticCluster.NODES.size();

    @TempDir Path directory;

    @Test
    void mergesSmallColdNeighboursOnceOldEnough() throws Exception {
        MergeLimits soon = new MergeLimits(true, 64 << 20, AGE);
        try (ElasticCluster world =
                        new ElasticCluster(
                                directory, PARTITIONS, ElasticCluster.byOrderOnly(soon));
                SteadyCounters counters = new SteadyCounters(world.client())) {
            counters.create();
            world.awaitRest(PARTITIONS);
            counters.start();
            assertThat(world.map()).hasSize(PARTITIONS);

            Partition parent = world.holding(counters.keyspace());
            world.client().admin().split(parent.id().value(), Optional.empty());
            await().atMost(Duration.ofSeconds(60))
                    .pollInterval(Duration.ofMillis(50))
                    .until(() -> ended(world, Operation.Kind.SPLIT));
            await().atMost(Duration.ofSeconds(60))
                    .pollInterval(Duration.ofMillis(50))
                    .until(() -> ended(world, Operation.Kind.MERGE));

            counters.stop();
            world.awaitRest(PARTITIONS);
            counters.requireExact();
            world.requireAlike();
        }
    }

    @Test
    void mergesSmallIntoLargePartitionButNotTheReverse() throws Exception {
        MergeLimits tiny = new MergeLimits(false, 1024, AGE);
        try (ElasticCluster world =
                        new ElasticCluster(directory, 1, ElasticCluster.byOrderOnly(tiny));
                SteadyCounters counters = new SteadyCounters(world.client())) {
            counters.create();
            ClusterAdmin admin = world.client().admin();
            KeyRange table = GlobalKey.keyspaceRange(counters.keyspace());
            long empty = world.map().getFirst().id().value();
            admin.split(empty, Optional.of(table.start()));
            world.awaitRest(2);
            long large = world.map().getLast().id().value();
            admin.split(large, Optional.of(table.end()));
            world.awaitRest(3);
            await().atMost(Duration.ofSeconds(60))
                    .until(() -> storedBytes(world, large) > tiny.bytesMax());

            assertThatThrownBy(() -> admin.merge(empty))
                    .isInstanceOf(InvalidRequestException.class)
                    .hasMessageMatching(".* holds \\d+ bytes; the limit, by merge-size .* is 1024");
            admin.merge(large);
            world.awaitRest(2);
            counters.requireExact();
            world.requireAlike();
        }
    }

    private static long storedBytes(ElasticCluster world, long partition) {
        return world.client().describeCluster().getPartitionsList().stream()
                .filter(each -> each.getPartition().getId() == partition)
                .mapToLong(PartitionStatus::getStoredBytes)
                .sum();
    }

    private static boolean ended(ElasticCluster world, Operation.Kind kind) {
        return world.client().admin().operations().stream()
                .anyMatch(each -> each.getKind() == kind && each.getEnded());
    }
}
