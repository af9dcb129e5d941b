package io.kvasir.control.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.control.placement.plan.ElasticLimits;
import io.kvasir.control.placement.plan.PlacementLimits;
import io.kvasir.control.placement.plan.Plan;
import io.kvasir.control.placement.plan.Rejection;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// Tests of splits for load, on three nodes that each lead one busy partition.
class SplitForLoadTest {
    private static final int NODES = 3;
    private static final long NEVER = 1L << 40;

    private final LargeCluster cluster = new LargeCluster(NODES, NODES, NODES, "");

    private void setCpuLoads(double... loads) {
        for (int i = 0; i < loads.length; i++) {
            cluster.setCpuLoad(i, loads[i]);
        }
    }

    private Plan plan(long splitBytes, double splitWriteUnits) {
        PlacementLimits limits =
                new PlacementLimits(
                        NODES,
                        NODES,
                        0,
                        64,
                        new ElasticLimits(
                                true,
                                false,
                                splitBytes,
                                1e9,
                                splitWriteUnits,
                                Duration.ofSeconds(20),
                                Duration.ofMinutes(5),
                                8));
        return Planner.plan(cluster.snapshot(), limits, new Random(7));
    }

    @Test
    void splitsBusyPartitionsIfSomeMachineHasSpareCpu() {
        setCpuLoads(1, 1, 0.5);
        assertThat(plan(NEVER, 1_000).actions()).hasSize(NODES);
    }

    @Test
    void doesNotSplitForLoadIfAllMachinesAreBusy() {
        setCpuLoads(1, 0.9, 1);
        Plan plan = plan(NEVER, 1_000);
        assertThat(plan.actions()).isEmpty();
        assertThat(plan.rejections())
                .hasSize(NODES)
                .extracting(Rejection::reason)
                .containsOnly("no node has spare CPU: the idlest machine is 90% busy");
    }

    @Test
    void assumesSpareCpuIfNodeDoesNotReportIt() {
        setCpuLoads(1, 1);
        assertThat(plan(NEVER, 1_000).actions()).hasSize(NODES);
    }

    @Test
    void splitsForSizeRegardlessOfCpuLoad() {
        setCpuLoads(1, 1, 1);
        assertThat(plan(1L << 30, 1e9).actions()).hasSize(NODES);
    }

    /// Each split adds a replica to every node.
    @Test
    void limitsSplitsByFollowerMemory() {
        // It has reported the replica that it leads, and has yet to create the others.
        cluster.setCapacity(1, NODES - 1 + 2);
        Plan plan = plan(1L << 30, 1e9);
        assertThat(plan.actions()).hasSize(2);
        assertThat(plan.rejections())
                .extracting(Rejection::reason)
                .singleElement()
                .asString()
                .contains("has no memory for one more replica");
    }
}
