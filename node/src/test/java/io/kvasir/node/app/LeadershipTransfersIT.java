package io.kvasir.node.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.proto.internal.v1.Assignment;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LeadershipTransfersIT {
    private static final List<PartitionId> PARTITIONS =
            LongStream.rangeClosed(1, 4).mapToObj(PartitionId::new).toList();

    @TempDir Path directory;

    @Test
    void aNodeSpreadsItsLeadershipsWhenSlowOrStoppingAndGetsThemBackBetween() {
        try (TestNodes nodes = new TestNodes(directory)) {
            Stream.of("n1", "n2", "n3").forEach(nodes::start);
            assign(nodes, "n1");
            awaitLeaders(nodes, "n1");

            nodes.avoided.add("n1");
            assign(nodes, "");
            awaitLeaders(nodes, "n2", "n3");

            nodes.avoided.clear();
            assign(nodes, "n1");
            awaitLeaders(nodes, "n1");

            assign(nodes, "");
            // A busy machine may not manage every transfer at the first try.
            await().atMost(TestNodes.TIMEOUT)
                    .until(() -> {
                        nodes.node("n1").handOver();
                        return PARTITIONS.stream().map(nodes::leader).noneMatch("n1"::equals);
                    });
            awaitLeaders(nodes, "n2", "n3");
        }
    }

    @Test
    void aStoppingNodeFollowsUntilThereIsAQuorumWithoutIt() {
        PartitionId partition = PARTITIONS.getFirst();
        try (TestNodes nodes = new TestNodes(directory)) {
            Stream.of("n1", "n2", "n3").forEach(nodes::start);
            nodes.stop("n3");
            nodes.bootstrap(partition, "n1", "n2", "n3");
            StorageNode leader = nodes.node(nodes.leader(partition));
            nodes.start("n3");

            var stopping = CompletableFuture.runAsync(leader::handOver);
            await().during(Duration.ofSeconds(2)).until(() -> !stopping.isDone());
            nodes.bootstrap(partition, "n1", "n2", "n3");

            assertThat(stopping).succeedsWithin(TestNodes.TIMEOUT);
            assertThat(nodes.replicaOf("n3", partition).log().lastPosition().term())
                    .isEqualTo(nodes.replicaOf(leader.id().value(), partition).leadership().term());
        }
    }

    private static void assign(TestNodes nodes, String preferred) {
        nodes.report(
                Set.of(),
                PARTITIONS.stream()
                        .map(id ->
                                nodes.assignment(id, KeyRange.ALL, true, "n1", "n2", "n3")
                                        .setPreferredLeader(preferred)
                                        .build())
                        .toArray(Assignment[]::new));
    }

    private static void awaitLeaders(TestNodes nodes, String... names) {
        await().atMost(TestNodes.TIMEOUT)
                .untilAsserted(() ->
                        assertThat(PARTITIONS.stream().map(nodes::leaderNow))
                                .hasSameElementsAs(Stream.of(names).map(Optional::of).toList()));
    }
}
