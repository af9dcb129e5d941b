package io.kvasir.control.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.control.placement.plan.PlannedCommand;
import io.kvasir.control.state.Command;
import io.kvasir.model.cluster.Level;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests that a node whose build keeps no tombstones receives no partition that it may have held
/// before.
class MixedVersionPlacementTest {
    private final SmallCluster cluster = new SmallCluster();

    @BeforeEach
    void loseANode() {
        cluster.addNodes(4, "");
        cluster.place(List.of(List.of(0, 1, 2)));
        cluster.level(3, Level.INDEXES);
        cluster.silence(2);
    }

    @Test
    void oldNodeReceivesAPartitionThatStillHasItsInitialMembers() {
        assertThat(moves()).hasSize(1);
    }

    @Test
    void oldNodeReceivesOtherPartitionsOnlyAfterItsUpgrade() {
        cluster.submit(cluster.plan(64));
        cluster.addNodes(1, "");
        cluster.level(4, Level.INDEXES);
        cluster.silence(1);
        assertThat(moves()).isEmpty();

        cluster.level(4, Level.TOMBSTONES);
        assertThat(moves()).hasSize(1);
    }

    private List<Command> moves() {
        return cluster.plan(64).actions().stream()
                .map(PlannedCommand::command)
                .filter(Command.ChangeReplicas.class::isInstance)
                .toList();
    }
}
