package io.kvasir.chaos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.chaos.simulation.cluster.RunResult;
import io.kvasir.chaos.simulation.cluster.SimulatedNodes;
import io.kvasir.testkit.Seed;
import io.kvasir.testkit.Seeds;
import io.kvasir.testkit.checker.Verdict;
import io.kvasir.testkit.simulation.ClusterOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Simulation tests of one partition. Clients write and read while replicas crash, are cut off from
/// each other and lose their disks; the checkers then verify the clients' history.
@Tag("long")
class PartitionSimulationIT {
    private static final ClusterOptions ROUGH = SimulatedNodes.ROUGH;

    @Test
    void historyIsLinearizableAndLosesNoAcknowledgedWrite() {
        Seeds.each(
                8,
                seed -> {
                    PartitionRun run = new PartitionRun(seed, ROUGH);
                    assertThat(run.run().failures()).isEmpty();
                    assertThat(run.history().operations()).hasSizeGreaterThan(100);
                });
    }

    @Test
    void sameSeedGivesSameRun() {
        Seeds.each(
                3,
                seed -> {
                    PartitionRun first = new PartitionRun(seed, ROUGH);
                    PartitionRun second = new PartitionRun(seed, ROUGH);
                    assertThat(second.run()).isEqualTo(first.run());
                    assertThat(second.history().operations())
                            .isEqualTo(first.history().operations());
                });
    }

    @Test
    void someRunRebuildsReplicaFromSnapshot() {
        int copies = 0;
        for (int i = 0; i < 20 && copies == 0; i++) {
            PartitionRun run = new PartitionRun(new Seed(i), ROUGH);
            run.run();
            copies += run.copies();
        }
        assertThat(copies).isPositive();
    }

    @Test
    void detectsReadBarrierThatConfirmsNothing() {
        int caught = 0;
        for (int i = 0; i < 40 && caught == 0; i++) {
            RunResult result =
                    new PartitionRun(new Seed(i), ROUGH.withReadIndexConfirmed(false)).run();
            caught +=
                    result.failures().stream().anyMatch(Verdict.Violated.class::isInstance) ? 1 : 0;
        }
        assertThat(caught).as("runs in which a stale read was found").isPositive();
    }
}
