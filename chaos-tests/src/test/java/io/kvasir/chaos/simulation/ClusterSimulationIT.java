package io.kvasir.chaos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.testkit.Seed;
import io.kvasir.testkit.Seeds;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class ClusterSimulationIT {
    @Test
    void clusterStartsInAnyOrderAndFinishesItsOperations() {
        Seeds.each(4, seed -> assertThat(new ClusterRun(seed).run().failures()).isEmpty());
    }

    @Test
    void replicasAreEqualAfterAMergeRewindsAnIndexFeed() {
        assertThat(new ClusterRun(new Seed(0x8dc3b4b0aa98a646L)).run().failures()).isEmpty();
    }

    @Test
    void coversEarlyTablesAndEveryOperation() {
        Set<String> uncovered =
                new TreeSet<>(
                        List.of(
                                "the table precedes the partitions",
                                "SplitPartition",
                                "MergePartitions",
                                "TransferLeader"));
        for (int seed = 0; seed < 20 && !uncovered.isEmpty(); seed++) {
            ClusterRun run = new ClusterRun(new Seed(seed));
            assertThat(run.run().failures()).as("seed %d", seed).isEmpty();
            uncovered.removeIf(event -> run.simulation().countOf(event) > 0);
        }
        assertThat(uncovered).isEmpty();
    }
}
