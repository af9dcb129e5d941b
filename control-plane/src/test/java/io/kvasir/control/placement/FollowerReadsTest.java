package io.kvasir.control.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.control.observed.ReplicaLoad;
import io.kvasir.control.placement.plan.ElasticLimits;
import io.kvasir.control.placement.plan.PlacementLimits;
import io.kvasir.control.placement.plan.Plan;
import io.kvasir.control.placement.plan.PlannedCommand;
import io.kvasir.control.placement.plan.Rejection;
import io.kvasir.control.state.Command;
import io.kvasir.model.partition.PartitionId;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Tests of plans for eventual reads, on three nodes that each lead two partitions.
class FollowerReadsTest {
    private final LargeCluster cluster = new LargeCluster(3, 6, 3, "");

    @Test
    void splitsForTheReadsOfAllReplicas() {
        read(Set.of(1L), "", 11_000, 11_000, 11_000);
        assertThat(plan().actions())
                .map(PlannedCommand::reason)
                .containsExactly("it uses 33000 read units a second; the split threshold is 30000");
    }

    @Test
    void doesNotSplitForReadsThatOnlyAFollowerSees() {
        read(Set.of(1L), "", 0, 40_000, 0);
        assertThat(plan().actions()).isEmpty();
        assertThat(plan().rejections())
                .map(Rejection::reason)
                .contains("its leader serves too few of the reads to choose a split key");
    }

    @Test
    void movesLeadersOnlyForReadsThatFollowThem() {
        read(Set.of(1L, 4L), "one item", 25_000, 0, 0);
        assertThat(plan().actions())
                .anyMatch(each -> each.command() instanceof Command.PreferLeader);
        read(Set.of(1L, 4L), "one item", 25_000, 25_000, 25_000);
        assertThat(plan().actions()).isEmpty();
    }

    @Test
    void countsEachReplicaOnce() {
        read(Set.of(1L), "", 1, 20, 300);
        var entry = cluster.state().partitions().get(new PartitionId(1));
        assertThat(cluster.snapshot().load(entry).readUnits()).isEqualTo(321);
    }

    /// @param units by replica, leader first
    private void read(Set<Long> partitions, String reason, double... units) {
        List<ReplicaLoad> loads =
                Arrays.stream(units)
                        .mapToObj(each ->
                                new ReplicaLoad(each, 0, each > 0 ? reason : "", 0, 0, true))
                        .toList();
        cluster.setLoads(entry ->
                partitions.contains(entry.id().value()) ? loads : List.of(ReplicaLoad.NONE));
    }

    private Plan plan() {
        return Planner.plan(
                cluster.snapshot(),
                new PlacementLimits(3, 3, 0, 64, ElasticLimits.DEFAULT),
                new Random(7));
    }
}
