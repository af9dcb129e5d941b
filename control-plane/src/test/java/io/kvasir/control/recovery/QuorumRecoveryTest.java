package io.kvasir.control.recovery;

import static io.kvasir.control.recovery.Heartbeats.NOW;
import static io.kvasir.control.recovery.Heartbeats.assignment;
import static io.kvasir.control.recovery.Heartbeats.empty;
import static io.kvasir.control.recovery.Heartbeats.heartbeat;
import static io.kvasir.control.recovery.Heartbeats.planner;
import static io.kvasir.control.recovery.Heartbeats.range;
import static io.kvasir.control.recovery.Heartbeats.replica;
import static io.kvasir.control.recovery.Heartbeats.run;
import static io.kvasir.control.recovery.Heartbeats.snapshot;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.control.state.ClusterState;
import io.kvasir.control.state.Command;
import io.kvasir.control.state.Evaluator;
import io.kvasir.control.state.PartitionEntry;
import io.kvasir.control.state.Reply;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.proto.ClusterCodec;
import io.kvasir.proto.internal.v1.HeartbeatRequest;
import io.kvasir.proto.internal.v1.MergeOrder;
import io.kvasir.proto.internal.v1.ReplicaReport;
import io.kvasir.proto.internal.v1.ReplicaRole;
import io.kvasir.proto.internal.v1.SplitOrder;
import io.kvasir.proto.v1.PartitionRecovery;
import io.kvasir.proto.v1.RecoverClusterRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

class QuorumRecoveryTest {
    private static final PartitionId P1 = new PartitionId(1);
    private static final PartitionId P2 = new PartitionId(2);
    private static final List<ReplicaReport.Builder> WHOLE = List.of(replica(1, 1, 0, 0));

    private ClusterState state = stateOf(heartbeat(0, WHOLE));

    @Test
    void rejectsWhileThereIsALeaderOrAQuorum() {
        assertThatThrownBy(() -> replace(P1, heartbeat(0, WHOLE), heartbeat(1, WHOLE)))
                .hasMessageContaining("has a quorum");
        assertThatThrownBy(
                        () -> replace(P1, heartbeat(0, List.of(replica(1, 1, 0, 0).clearDetail()))))
                .as("only the control plane is cut off")
                .hasMessageContaining("has a leader");
    }

    @Test
    void prefersTheLaterTermToTheLongerLog() {
        PartitionRecovery result =
                replace(P1, heartbeat(0, oneOfFour(3, 20)), heartbeat(1, oneOfFour(2, 90)));
        assertThat(result.getSurvivor()).isEqualTo("n0");
        assertThat(result.getLostNodesList()).containsExactly("n2", "n3");
        assertThat(state.retired()).containsExactly(P1);
    }

    @Test
    void keepsOldReplicasUntilTheReplacementHasFormed() {
        replace(P1, heartbeat(0, WHOLE));
        assertThat(replace(state.partitions().firstKey(), heartbeat(1, WHOLE)).getSurvivor())
                .isEqualTo("n1");
        assertThat(QuorumRecovery.isSource(snapshot(state, List.of()), P1)).isTrue();
        state = run(state, List.of(new Command.ConfirmFormed(state.partitions().firstKey())));
        assertThat(QuorumRecovery.isSource(snapshot(state, List.of()), P1)).isFalse();
        assertThat(state.partitions().values())
                .noneMatch(each -> each.formation().startsInitialMembers());
    }

    @Test
    void recoversBothHalvesFromASurvivorThatMissedTheSplit() {
        state =
                stateOf(
                        heartbeat(
                                0,
                                WHOLE,
                                assignment(1)
                                        .setSplit(
                                                SplitOrder.newBuilder().setChild(2).setEpoch(1))));
        state =
                run(
                        state,
                        planner(state, heartbeat(1, List.of(replica(2, 1, 9, 0))))
                                .committedChanges());
        replace(P1, heartbeat(0, WHOLE));
        replace(P2, heartbeat(0, WHOLE));
        assertThat(state.inKeyOrder())
                .allMatch(each -> each.origin().orElseThrow().parent().equals(P1))
                .extracting(PartitionEntry::range)
                .containsExactly(range(0, 9), range(9, 0));
    }

    @Test
    void replacesTheLeftSideOfAMergeFirst() {
        HeartbeatRequest both =
                heartbeat(
                        0,
                        List.of(replica(1, 1, 0, 9), replica(2, 1, 9, 0)),
                        assignment(1).setMerge(MergeOrder.newBuilder().setEpoch(1)));
        state = stateOf(both);
        Command early = planner(state, both).propose(state.partitions().get(P2)).command();
        assertThat(Evaluator.evaluate(state, early).reply()).isInstanceOf(Reply.Refused.class);
        replace(P1, both);
        replace(P2, both);
        assertThat(state.merges()).isEmpty();
    }

    @Test
    void reportsKeysThatNoSurvivorHolds() {
        assertThat(replace(P1, heartbeat(0, List.of(replica(1, 1, 0, 9)))).getPartial()).isTrue();
        assertThat(replace(state.partitions().firstKey(), heartbeat(1, List.of())).getSurvivor())
                .isEmpty();
    }

    @Test
    void salvagesTheLeastDamagedReplicaThatIsNotFarBehind() {
        PartitionRecovery result =
                replace(P1, damaged(0, 5000, 90), damaged(1, 4999, 8), damaged(2, 100, 0));
        assertThat(result.getSurvivor()).isEqualTo("n1");
        assertThat(result.getSalvage().getRanges(0).getStart()).isEqualTo("04");
        assertThat(result.getPartial()).isFalse();
        assertThat(result.getSurveying()).isFalse();
    }

    @Test
    void prefersASoundReplicaToADamagedOne() {
        PartitionRecovery result =
                replace(P1, heartbeat(0, oneOfFour(1, 4000)), damaged(1, 5000, 100_000));
        assertThat(result.getSurvivor()).isEqualTo("n0");
        assertThat(result.hasSalvage()).isFalse();
    }

    @Test
    void waitsForTheSurveyOfEveryDamagedReplica() {
        HeartbeatRequest.Builder reading = damaged(1, 0, 0).toBuilder();
        reading.getDamagedBuilder(0).getDamageBuilder().clear().setFailure("denied");
        PartitionRecovery result = replace(P1, damaged(0, 5000, 8), reading.build());
        assertThat(result.getSurveying()).isTrue();
        assertThat(result.getSurveyFailuresList()).containsExactly("n1 cannot read p1: denied");
    }

    @Test
    void namesASoundReplicaThatLacksMore() {
        assertThat(
                        replace(P1, heartbeat(0, oneOfFour(1, 100)), damaged(1, 5000, 8))
                                .getSalvage()
                                .getLaggingNodesList())
                .containsExactly("n0");
    }

    @Test
    void salvagesAStoreThatHasLostItsLogAndPosition() {
        assertThat(replace(P1, damaged(1, 0, 8)).getSurvivor()).isEqualTo("n1");
    }

    private static HeartbeatRequest damaged(int node, long lastIndex, long records) {
        ReplicaReport.Builder stopped =
                ReplicaReport.newBuilder().setPartition(1).setRole(ReplicaRole.STOPPED);
        ReplicaReport.Builder remains = ReplicaReport.newBuilder().setPartition(1).setEpoch(1);
        remains.getDetailBuilder().setLastTerm(1).setLastIndex(lastIndex);
        remains.getDamageBuilder()
                .setSurveyed(true)
                .setRecords(records)
                .addRanges(ClusterCodec.toWire(range(4, 5)));
        return heartbeat(node, List.of(stopped)).toBuilder().addDamaged(remains).build();
    }

    private static List<ReplicaReport.Builder> oneOfFour(long term, long index) {
        ReplicaReport.Builder replica = replica(1, 1, 0, 0);
        replica.getDetailBuilder().addMembers("n3.s3").setLastTerm(term).setLastIndex(index);
        return List.of(replica);
    }

    private PartitionRecovery replace(PartitionId id, HeartbeatRequest... heartbeats) {
        QuorumRecovery.Proposal proposal =
                planner(state, heartbeats).propose(state.partitions().get(id));
        state = run(state, List.of(proposal.command()));
        return proposal.description();
    }

    private static ClusterState stateOf(HeartbeatRequest heartbeat) {
        return run(
                empty(),
                ClusterRecovery.plan(
                                RecoverClusterRequest.getDefaultInstance(), List.of(heartbeat), NOW)
                        .commands());
    }
}
