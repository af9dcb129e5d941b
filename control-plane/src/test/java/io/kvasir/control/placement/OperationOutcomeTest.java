package io.kvasir.control.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.control.observed.Observed;
import io.kvasir.control.operation.ClusterOperations;
import io.kvasir.control.operation.Ending;
import io.kvasir.control.operation.OperationHistory;
import io.kvasir.control.operation.OperationReasons;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.placement.plan.PlannedCommand;
import io.kvasir.control.state.Command;
import io.kvasir.control.state.PartitionEntry;
import io.kvasir.model.Bytes;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.PartitionId;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The operations that a sequence of reports shows.
class OperationOutcomeTest {
    private final SmallCluster cluster = new SmallCluster();
    private final OperationReasons reasons = new OperationReasons();
    private OperationHistory history = OperationHistory.EMPTY;

    @BeforeEach
    void place() {
        cluster.addNodes(5, "");
        cluster.place(List.of(List.of(0, 1, 2)));
        cluster.members(0, 1, 2);
    }

    @Test
    void repairIsOneOperationThatIsDoneWhenTheReplicaVotes() {
        cluster.wipe(2);
        cluster.assign(0, 1);
        require("REPAIR: n2 will be removed");
        cluster.members(0, 1);
        require("REPAIR: waiting for a node that can take a new replica");
        cluster.assign(0, 1, 2);
        require("REPAIR: n2 is receiving a snapshot");
        require(withoutReports(), "REPAIR: waiting for a leader of p1");
        cluster.members();
        require("REPAIR: waiting for a leader of p1");
        cluster.members(0, 1, 2);
        cluster.lag(2);
        require("REPAIR: n2 is catching up");
        cluster.lag();
        require("REPAIR: done");
    }

    @Test
    void electionIsNoRepair() {
        cluster.members();
        require();
    }

    @Test
    void raiseIsOneOperationPerPartition() {
        cluster.submit(new Command.RaiseReplicationFactor(5));
        cluster.submit(cluster.plan(64));
        require("REPAIR: n3 is receiving a snapshot");
        cluster.members(0, 1, 2, 3);
        require("REPAIR: waiting for a node that can take a new replica");
        cluster.submit(cluster.plan(64));
        require("REPAIR: n4 is receiving a snapshot");
        cluster.members(0, 1, 2, 3, 4);
        require("REPAIR: done");
    }

    @Test
    void moveIsGivenUpWithItsTargetButOutlastsItsSource() {
        cluster.assign(0, 1, 3);
        cluster.silence(3);
        require("MOVE: n3 is down");
        cluster.submit(cluster.plan(64));
        require("MOVE: n4 is receiving a snapshot", "MOVE: given up");
        cluster.silence(2);
        require("MOVE: n4 is receiving a snapshot", "MOVE: given up");
        cluster.members(0, 1, 4);
        require("MOVE: done", "MOVE: given up");
    }

    @Test
    void drainOfADeadNodeLastsUntilItsSuccessorVotes() {
        cluster.silence(2);
        cluster.submit(new Command.MarkNode(cluster.node(2), true));
        cluster.submit(cluster.plan(64));
        require(
                "REPAIR: n3 is receiving a snapshot",
                "DRAIN: 1 replica remains, 0 not yet scheduled to move");
        cluster.members(0, 1, 3);
        require("DRAIN: done", "REPAIR: done");
    }

    @Test
    void canceledDrainIsGivenUp() {
        cluster.submit(new Command.MarkNode(cluster.node(2), true));
        require("DRAIN: 1 replica remains, 1 not yet scheduled to move");
        cluster.submit(new Command.MarkNode(cluster.node(2), false));
        require("DRAIN: given up");
    }

    @Test
    void transferIsDoneOnlyIfItsTargetLeads() {
        Observed before = cluster.snapshot().observed();
        cluster.submit(new Command.PreferLeader(cluster.first().id(), cluster.node(1)));
        require(before, "LEADER: node n0 will transfer leadership");
        require(withoutReports(), "LEADER: node n0 will transfer leadership");
        cluster.submit(new Command.PreferLeader(cluster.first().id(), cluster.node(2)));
        require(before, "LEADER: node n0 will transfer leadership", "LEADER: given up");
        require("LEADER: done", "LEADER: given up");
    }

    @Test
    void splitOrMergeWithoutEffectIsGivenUp() {
        ClusterSnapshot one = cluster.snapshot();
        PartitionId left = cluster.first().id();
        cluster.submit(
                new Command.SplitPartition(left, Optional.empty(), false, "", Instant.EPOCH));
        Ending split = ClusterOperations.of(cluster.snapshot(), Instant.EPOCH).getFirst().ending();
        SmallCluster two = new SmallCluster();
        two.addNodes(1, "");
        two.place(List.of(List.of(0), List.of(0)));
        two.submit(new Command.MergePartitions(left, new PartitionId(2), 1, "", Instant.EPOCH));
        Ending merge = ClusterOperations.of(two.snapshot(), Instant.EPOCH).getFirst().ending();

        assertThat(List.of(split.in(two.snapshot()), merge.in(one)))
                .containsOnly(Ending.Outcome.DONE);
        assertThat(List.of(split.in(one), merge.in(two.snapshot())))
                .containsOnly(Ending.Outcome.GIVEN_UP);
    }

    @Test
    void aFinishedSplitIsNotRepeatedWhenItsChildIsUnreported() {
        PartitionEntry parent = cluster.first();
        Instant now = cluster.snapshot().now();
        Observed withoutChild = cluster.snapshot().observed();
        cluster.submit(
                new Command.SplitPartition(parent.id(), Optional.empty(), false, "size", now));
        require("SPLIT: node n0 will split it");
        cluster.submit(
                new Command.FinishSplit(
                        parent.id(),
                        parent.epoch().next(),
                        new KeyRange(Bytes.EMPTY, Bytes.ofHex("80")),
                        now));
        require(withoutChild, "SPLIT: p2 has yet to elect a leader");
        require("SPLIT: done");
        require(withoutChild, "SPLIT: done");
        assertThat(history.ended().getFirst().reason()).isEqualTo("size");

        history = OperationHistory.EMPTY;
        require(withoutReports());
        require();
    }

    @Test
    void aRepairKeepsThePlannersReason() {
        cluster.silence(2);
        PlannedCommand repair = cluster.plan(64).actions().getFirst();
        reasons.record(repair.command(), repair.reason(), cluster.snapshot().now());
        cluster.submit(repair.command());
        require("REPAIR: n3 is receiving a snapshot");
        cluster.members(0, 1, 3);
        require("REPAIR: done");

        assertThat(history.ended().getFirst().reason()).contains("n2").isEqualTo(repair.reason());
        assertThat(history.ended().getFirst().isInherited()).isFalse();
    }

    @Test
    void aNewLeaderDoesNotKnowWhenADrainBegan() {
        cluster.submit(new Command.MarkNode(cluster.node(2), true));
        require(withoutReports(), "DRAIN: 1 replica remains, 1 not yet scheduled to move");
        require("DRAIN: 1 replica remains, 1 not yet scheduled to move");

        assertThat(history.running().firstEntry().getValue().isInherited()).isTrue();
    }

    private Observed withoutReports() {
        return Observed.since(cluster.snapshot().nowNanos());
    }

    private void require(String... listed) {
        require(cluster.snapshot().observed(), listed);
    }

    private void require(Observed reports, String... listed) {
        ClusterSnapshot now = cluster.snapshot();
        var snapshot =
                new ClusterSnapshot(
                        now.state(), reports, now.nowNanos(), now.silenceMax(), now.now());
        history = history.observed(snapshot, now.state().replicationFactor(), reasons, now.now());
        assertThat(Stream.concat(history.running().values().stream(), history.ended().stream()))
                .map(each -> each.kind() + ": " + each.step())
                .containsExactly(listed);
    }
}
