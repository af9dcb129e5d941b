package io.kvasir.control.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.control.health.ClusterHealth;
import io.kvasir.control.placement.plan.PlacementLimits;
import io.kvasir.control.placement.plan.Plan;
import io.kvasir.control.placement.plan.ZonePolicy;
import io.kvasir.control.state.Command;
import io.kvasir.proto.v1.HealthProblem;
import io.kvasir.testkit.Seed;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class StretchedClusterTest {
    private static final List<String> REGIONS = List.of("a", "b", "c");
    private static final PlacementLimits LIMITS = new PlacementLimits(3, 3, 0, 64);

    private final SmallCluster cluster = new SmallCluster();

    @BeforeEach
    void addTwoNodesPerRegionAndOneOutside() {
        REGIONS.forEach(region -> cluster.addNodes(2, region));
        cluster.addNodes(1, "elsewhere");
        cluster.zones(new ZonePolicy(REGIONS, "b"));
    }

    @Test
    void placesTheFirstPartitionsOnlyInAllThreeRegions() {
        Plan complete = Planner.plan(cluster.snapshot(), LIMITS, new Seed(0).random("any"));
        cluster.silence(4);
        cluster.silence(5);
        assertThat(Planner.plan(cluster.snapshot(), LIMITS, new Seed(0).random("any")).actions())
                .isEmpty();
        cluster.submit(complete);
        requireOneReplicaPerRegion();
    }

    @Test
    void repairsWithinARegionAndNeverAcrossRegions() {
        place();
        cluster.silence(4);
        settle();
        assertThat(cluster.state().replicasOn(cluster.node(5))).isEqualTo(4);
        cluster.silence(5);
        settle();
        requireOneReplicaPerRegion();
        assertThat(ClusterHealth.of(cluster.snapshot(), LIMITS, List.of()).getProblemsList())
                .extracting(HealthProblem::getCode)
                .containsExactly("node-down", "under-replicated", "region-down", "outside-regions");
    }

    @Test
    void movesLeadersToTheZoneThatAnOperatorChooses() {
        place();
        assertThat(cluster.leaders()).containsExactly(0, 0, 2, 2, 0, 0, 0);
        cluster.submit(new Command.SetLeaderZone("c"));
        settle();
        assertThat(cluster.leaders()).containsExactly(0, 0, 0, 0, 2, 2, 0);
        cluster.submit(new Command.SetLeaderZone(""));
        settle();
        assertThat(cluster.leaders()).containsOnly(0, 1);
    }

    @Test
    void rejectsInvalidSettings() {
        assertThatThrownBy(() -> new ZonePolicy(List.of("a", "b", "b"), ""))
                .hasMessageContaining("3 different zones");
        assertThatThrownBy(() -> new ZonePolicy(REGIONS, "d"))
                .hasMessageContaining("leader-zone is 'd'");
    }

    private void place() {
        cluster.place(
                List.of(List.of(0, 2, 4), List.of(1, 3, 5), List.of(4, 0, 3), List.of(5, 1, 2)));
        settle();
    }

    private void settle() {
        for (int round = 0; round < 10; round++) {
            cluster.submit(cluster.plan(64));
        }
        assertThat(cluster.plan(64).actions()).isEmpty();
    }

    private void requireOneReplicaPerRegion() {
        assertThat(cluster.state().partitions().values())
                .isNotEmpty()
                .allSatisfy(entry ->
                        assertThat(entry.replicas())
                                .map(each -> cluster.state().nodes().get(each.node()).zone())
                                .containsExactlyInAnyOrderElementsOf(REGIONS));
    }
}
