package io.kvasir.control.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.control.health.ClusterHealth;
import io.kvasir.control.operation.ClusterOperations;
import io.kvasir.control.placement.plan.Overview;
import io.kvasir.control.placement.plan.PlacementLimits;
import io.kvasir.control.state.PartitionEntry;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class SlowNodePlacementTest {
    private final SmallCluster cluster = new SmallCluster();

    private PartitionEntry first() {
        return cluster.state().partitions().values().iterator().next();
    }

    @Test
    void aSlowNodeGetsNoLeadersButKeepsItsPreferences() {
        cluster.addNodes(3, "");
        cluster.place(Collections.nCopies(6, List.of(0, 1, 2)));
        cluster.slow(2);
        cluster.submit(cluster.plan(64));
        assertThat(cluster.leaders()).containsExactly(3, 3, 0);
        cluster.slow(0);
        assertThat(
                        cluster.snapshot()
                                .wantedLeader(cluster.state().partitions().lastEntry().getValue()))
                .isEmpty();
        assertThat(ClusterOperations.of(cluster.snapshot(), Instant.EPOCH)).isEmpty();
        cluster.submit(cluster.plan(64));
        assertThat(cluster.leaders().getFirst()).isEqualTo(3);
    }

    @Test
    void aRepairUsesASlowNodeOnlyIfThereIsNoOther() {
        cluster.addNodes(5, "");
        cluster.place(List.of(List.of(0, 1, 2)));
        cluster.slow(3);
        cluster.silence(2);
        cluster.submit(cluster.plan(64));
        assertThat(first().isOn(cluster.node(4))).isTrue();
        cluster.silence(1);
        cluster.submit(cluster.plan(64));
        assertThat(first().isOn(cluster.node(3))).isTrue();
    }

    @Test
    void aSlowNodeGetsNoReplicaToSpreadZones() {
        cluster.addNodes(3, "a");
        cluster.addNodes(1, "b");
        cluster.place(List.of(List.of(0, 1, 2)));
        assertThat(cluster.plan(64).actions()).isNotEmpty();
        assertThat(Overview.of(cluster.snapshot()).mayBalanceTo(cluster.node(3), first())).isTrue();
        cluster.slow(3);
        assertThat(cluster.plan(64).actions()).isEmpty();
        assertThat(Overview.of(cluster.snapshot()).mayBalanceTo(cluster.node(3), first()))
                .isFalse();
    }

    @Test
    void healthNamesTheNodeAndTheCause() {
        cluster.addNodes(3, "");
        cluster.place(List.of(List.of(0, 1, 2)));
        cluster.slow(1);
        var health =
                ClusterHealth.of(cluster.snapshot(), new PlacementLimits(3, 3, 0, 64), List.of());
        assertThat(health.getProblemsList())
                .singleElement()
                .satisfies(problem -> {
                    assertThat(problem.getCode()).isEqualTo("node-slow");
                    assertThat(problem.getReason()).contains("n1", "syncs take 100 ms");
                });
    }
}
