package io.kvasir.control.reconcile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.control.observed.ControlPlanePoll;
import io.kvasir.control.observed.NodeCapacity;
import io.kvasir.control.observed.NodeReport;
import io.kvasir.control.observed.Observed;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.state.ClusterState;
import io.kvasir.control.state.Command;
import io.kvasir.control.state.Evaluator;
import io.kvasir.model.cluster.ClusterId;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.cluster.Node;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.cluster.StorageId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class FinalizationTest {
    private static final Level OLD = Level.MINIMUM;
    private static final Level NEW = Level.OF_BUILD;
    private static final ClusterId ID = new ClusterId(7);
    private static final Node NODE =
            new Node(new NodeId("n1"), new StorageId("s"), "h:1", "h:2", "");
    private static final long BEFORE = 1;
    private static final long REQUESTED = 2;
    private static final long AFTER = 3;

    @Test
    void namesEveryOlderServer() {
        assertThatThrownBy(() ->
                        LevelUpgrade.finalization(
                                cluster(OLD, AFTER, AFTER), List.of("r1"), REQUESTED))
                .hasMessageContainingAll("control plane c1", "node n1", "router r1");
    }

    @Test
    void anOlderRouterAloneBlocksIt() {
        assertThatThrownBy(() ->
                        LevelUpgrade.finalization(
                                cluster(NEW, AFTER, AFTER), List.of("r1"), REQUESTED))
                .hasMessageEndingWith(": router r1 runs an older build");
    }

    /// Another operator may have just stopped a server to roll it back.
    @Test
    void countsOnlyReportsAfterTheRequest() {
        assertThat(LevelUpgrade.finalization(cluster(NEW, BEFORE, AFTER), List.of(), REQUESTED))
                .isEmpty();
        assertThat(LevelUpgrade.finalization(cluster(NEW, AFTER, BEFORE), List.of(), REQUESTED))
                .isEmpty();
        assertThat(LevelUpgrade.finalization(cluster(NEW, AFTER, AFTER), List.of(), REQUESTED))
                .contains(new Command.RaiseLevel(NEW, ID));
    }

    private static ClusterSnapshot cluster(Level build, long polledNanos, long heartbeatNanos) {
        ClusterState state = ClusterState.EMPTY;
        for (Command each :
                List.of(new Command.RaiseLevel(OLD, ID), new Command.RegisterNode(NODE))) {
            state = Evaluator.evaluate(state, each).after(state);
        }
        Observed observed =
                Observed.since(0)
                        .with(
                                NodeReport.of(
                                        NODE,
                                        heartbeatNanos,
                                        List.of(),
                                        NodeCapacity.UNKNOWN,
                                        build))
                        .withControlPlanes(
                                new ControlPlanePoll(
                                        new TreeMap<>(Map.of("c1", Optional.of(build))),
                                        List.of("c1"),
                                        polledNanos));
        return new ClusterSnapshot(state, observed, AFTER, Duration.ofSeconds(1), Instant.EPOCH);
    }
}
