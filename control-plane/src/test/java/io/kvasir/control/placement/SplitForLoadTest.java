package io.kvasir.control.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.control.observed.NodeCapacity;
import io.kvasir.control.placement.plan.ElasticLimits;
import io.kvasir.control.placement.plan.MergeLimits;
import io.kvasir.control.placement.plan.Overview;
import io.kvasir.control.placement.plan.PlacementLimits;
import io.kvasir.control.placement.plan.Plan;
import io.kvasir.control.placement.plan.PlannedCommand;
import io.kvasir.control.placement.plan.Rejection;
import io.kvasir.control.placement.plan.Saturation;
import java.time.Duration;
import java.util.OptionalDouble;
import java.util.OptionalInt;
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
                                8,
                                MergeLimits.DEFAULT));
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
    void splitsBelowTheThresholdsOnlyWhileANodeIsSaturatedAndAnotherIsNot() {
        setCpuLoads(1, 1);
        assertThat(plan(NEVER, 1e5).actions()).as("beside a node of unknown load").isEmpty();

        setCpuLoads(0.8, 0.8, 0.2);
        assertThat(plan(NEVER, 1e5).actions()).isEmpty();

        setCpuLoads(1, 0.8, 0.2);
        assertThat(plan(NEVER, 1e5).actions())
                .extracting(PlannedCommand::reason)
                .hasSize(2)
                .allMatch(reason -> reason.startsWith("a node is saturated"));

        setCpuLoads(1, 0.8, 0.8);
        assertThat(plan(NEVER, 1e5).actions()).isEmpty();
    }

    @Test
    void splitsForASaturatedDiskWhateverTheCpuLoad() {
        setCpuLoads(1, 1, 1);
        cluster.set(0, new NodeCapacity(0, 0, OptionalInt.empty(), OptionalDouble.of(1), 1));
        assertThat(plan(NEVER, 1e5).actions()).hasSize(1);
    }

    @Test
    void doesNotSplitOnANodeThatIsBusyWithOtherWork() {
        setCpuLoads(1, 0.5, 0.5);
        assertThat(plan(NEVER, 1e8).actions()).isEmpty();
    }

    @Test
    void mergesAimBelowWhatABusyNodeServes() {
        setCpuLoads(0.4, 0.4, 0.4);
        ElasticLimits configured = ElasticLimits.DEFAULT;
        assertThat(Saturation.mergeLimits(Overview.of(cluster.snapshot()), configured))
                .isEqualTo(configured);

        setCpuLoads(0.8, 0.8, 0.8);
        assertThat(
                        Saturation.mergeLimits(Overview.of(cluster.snapshot()), configured)
                                .mergedWriteUnitsMax())
                .isLessThan(LargeCluster.HOTTEST_WRITE_UNITS / 8);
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
