package io.kvasir.control.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.control.observed.ControlPlanePoll;
import io.kvasir.control.observed.NodeCapacity;
import io.kvasir.control.observed.NodeReport;
import io.kvasir.control.observed.Observed;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.state.ClusterMark;
import io.kvasir.control.state.ClusterState;
import io.kvasir.control.state.Command;
import io.kvasir.control.state.EntryStamp;
import io.kvasir.control.state.Evaluator;
import io.kvasir.control.state.Registry;
import io.kvasir.control.state.StateRecord;
import io.kvasir.model.cluster.ClusterId;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.cluster.Node;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.cluster.StorageId;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.proto.internal.v1.StoredRegistry;
import io.kvasir.proto.v1.MachineStatus.State;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class LevelUpgradeTest {
    private static final Duration SILENCE = Duration.ofSeconds(1);
    private static final Optional<Level> NEW = Optional.of(Level.OF_BUILD);
    private static final Optional<Level> OLD = Optional.of(Level.FIRST);

    private static final long LATER = Duration.ofMinutes(1).toNanos();

    private Observed observed = Observed.since(0);
    private ClusterState state = ClusterState.EMPTY;

    @Test
    void levelRisesOnceEveryServerSupportsIt() {
        controlPlanes(NEW, NEW);
        node("n1", Level.OF_BUILD);
        node("n2", Level.OF_BUILD);

        assertThat(rise(0)).isEqualTo(new LevelUpgrade(Level.OF_BUILD, List.of()));
    }

    @Test
    void olderServerBlocksUpgradeAndIsNamed() {
        controlPlanes(NEW, OLD);
        node("n1", Level.OF_BUILD);
        node("n2", Level.FIRST);

        assertThat(rise(0).to()).isEqualTo(Level.FIRST);
        assertThat(rise(0).waitsFor())
                .containsExactly(
                        "control plane c2 runs a build of level 1",
                        "node n2 runs a build of level 1");
    }

    /// It may come back as the older build that it was.
    @Test
    void silentServerBlocksUpgrade() {
        controlPlanes(NEW, Optional.empty());
        node("n1", Level.OF_BUILD);

        LevelUpgrade rise = rise(SILENCE.toNanos() + 1);

        assertThat(rise.to()).isEqualTo(Level.FIRST);
        assertThat(rise.waitsFor())
                .containsExactly("control plane c2 is silent", "node n1 is silent");
    }

    @Test
    void newLeaderPollsControlPlanesFirst() {
        node("n1", Level.OF_BUILD);

        assertThat(rise(0).to()).isEqualTo(Level.FIRST);
        assertThat(rise(0).waitsFor()).hasSize(1);
    }

    @Test
    void oneControlPlaneHoldsTheLevelExceptInANewCluster() {
        controlPlanes(NEW, NEW, "c2");
        assertThat(rise(0)).isEqualTo(new LevelUpgrade(Level.OF_BUILD, List.of()));

        replay(new StateRecord.ClusterPut(new ClusterMark(Level.MINIMUM, new ClusterId(7))));
        assertThat(rise(0).to()).isEqualTo(Level.MINIMUM);
        assertThat(rise(0).waitsFor()).singleElement().asString().contains("held");
    }

    @Test
    void holdStopsAtTheMinimum() {
        addPartition();
        controlPlanes(NEW, NEW, "c2");

        assertThat(rise(0).to()).isEqualTo(Level.MINIMUM);
    }

    @Test
    void newClusterStopsWaitingForASilentServer() {
        controlPlanes(NEW, Optional.empty());
        assertThat(rise(LATER).to()).isEqualTo(Level.MINIMUM);

        addPartition();
        assertThat(rise(LATER).to()).as("with data").isEqualTo(Level.FIRST);
    }

    @Test
    void removedMachineBlocksNothing() {
        addPartition();
        controlPlanes(NEW, NEW);
        node("n1", Level.OF_BUILD);
        assertThat(rise(LATER).waitsFor()).containsExactly("node n1 is silent");

        StoredRegistry.Builder registry = StoredRegistry.newBuilder();
        registry.getMembersBuilder().addMachinesBuilder().setId("n1").setState(State.REMOVED);
        replay(new StateRecord.RegistryPut(new Registry(registry.build())));
        assertThat(rise(LATER)).isEqualTo(new LevelUpgrade(Level.OF_BUILD, List.of()));
    }

    /// Its drain may wait for a merge, which needs the minimum level to end.
    @Test
    void lostNodeThatIsDrainedBlocksOnlyTheLevelsAboveTheMinimum() {
        addPartition();
        controlPlanes(NEW, NEW);

        replay(new StateRecord.NodeMarked(new NodeId("n1"), true));

        assertThat(rise(LATER).to()).isEqualTo(Level.MINIMUM);
    }

    private void addPartition() {
        node("n1", Level.OF_BUILD);
        NodeId node = new NodeId("n1");
        var first =
                new Command.NewPartition(
                        KeyRange.ALL, List.of(new ReplicaId(node, new StorageId("s"))), node);
        state =
                Evaluator.evaluate(
                                state, new Command.CreatePartitions(List.of(first), Instant.EPOCH))
                        .after(state);
        assertThat(state.partitions()).hasSize(1);
    }

    private void replay(StateRecord record) {
        state = state.apply(new EntryStamp(1, state.version() + 1), List.of(record));
    }

    private void controlPlanes(Optional<Level> first, Optional<Level> second, String... holders) {
        observed =
                observed.withControlPlanes(
                        new ControlPlanePoll(
                                new TreeMap<>(Map.of("c1", first, "c2", second)),
                                List.of(holders),
                                0));
    }

    private void node(String name, Level level) {
        Node node = new Node(new NodeId(name), new StorageId("s"), "h:1", "h:2", "");
        replay(new StateRecord.NodePut(node));
        observed = observed.with(NodeReport.of(node, 0, List.of(), NodeCapacity.UNKNOWN, level));
    }

    private LevelUpgrade rise(long nowNanos) {
        return LevelUpgrade.of(
                new ClusterSnapshot(state, observed, nowNanos, SILENCE, Instant.EPOCH));
    }
}
