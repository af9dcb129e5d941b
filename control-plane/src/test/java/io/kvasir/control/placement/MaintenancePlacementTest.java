package io.kvasir.control.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.control.placement.plan.PlacementLimits;
import io.kvasir.control.placement.plan.Plan;
import io.kvasir.control.state.ClusterState;
import io.kvasir.control.state.Command;
import io.kvasir.control.state.StateCodec;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Plans for nodes in maintenance, and for a raised replication factor.
class MaintenancePlacementTest {
    private final SmallCluster cluster = new SmallCluster();

    @Test
    void postponesRepairUntilTheMaintenanceEndsOrExpires() {
        cluster.addNodes(4, "");
        cluster.place(List.of(List.of(1, 0, 2)));
        cluster.silence(0);
        Instant now = cluster.snapshot().now();

        cluster.submit(
                new Command.SetMaintenance(cluster.node(0), now.plus(Duration.ofMinutes(1))));
        assertThat(cluster.plan(64).actions()).isEmpty();
        assertThat(StateCodec.snapshot(StateCodec.snapshot(cluster.state())))
                .isEqualTo(cluster.state());

        for (Instant end : List.of(now, Instant.EPOCH)) {
            cluster.submit(new Command.SetMaintenance(cluster.node(0), end));
            assertThat(cluster.plan(64).actions()).hasSize(1);
        }
    }

    @Test
    void growsAFewPartitionsAtATimeAndNeverLowersTheFactor() {
        cluster.addNodes(3, "");
        cluster.place(Collections.nCopies(20, List.of(0)));
        cluster.submit(new Command.RaiseReplicationFactor(3));
        cluster.submit(new Command.RaiseReplicationFactor(2));

        Plan plan = cluster.plan(64);

        assertThat(plan.actions())
                .as("moves-max")
                .hasSize(8)
                .allMatch(action -> action.reason().startsWith("1 replica of 3"));
        assertThat(plan.underReplicated()).isEqualTo(20);
        assertThat(StateCodec.snapshot(StateCodec.snapshot(cluster.state())).replicationFactor())
                .isEqualTo(3);
    }

    @Test
    void keepsTheFactorThatPartitionsHadUnderALowerSetting() {
        cluster.addNodes(3, "");
        cluster.place(List.of(List.of(0, 1, 2)));
        cluster.wipe(2);

        cluster.submit(cluster.plan(64));
        ClusterState restarted = StateCodec.snapshot(StateCodec.snapshot(cluster.state()));

        assertThat(cluster.first().replicas()).hasSize(2);
        assertThat(new PlacementLimits(1, 1, 0, 64).replicationFactor(restarted)).isEqualTo(3);
        cluster.submit(cluster.plan(64));
        assertThat(cluster.first().replicas()).isEqualTo(cluster.replicas(0, 1, 2));
    }
}
