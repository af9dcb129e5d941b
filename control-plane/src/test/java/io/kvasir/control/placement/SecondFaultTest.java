package io.kvasir.control.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.control.observed.NodeCapacity;
import io.kvasir.control.observed.NodeReport;
import io.kvasir.control.observed.Observed;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.reconcile.Assignment;
import io.kvasir.replication.ReplicaStatus;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The repair of a partition with five replicas, of which another is out too.
class SecondFaultTest {
    private final SmallCluster cluster = new SmallCluster();

    @BeforeEach
    void place() {
        cluster.addNodes(5, "");
        cluster.place(List.of(List.of(0, 1, 2, 3, 4)));
    }

    @Test
    void replacesLostNodeWhileAnotherIsInMaintenance() {
        cluster.addNodes(1, "");
        cluster.maintain(3);
        cluster.silence(3);
        cluster.silence(4);

        requirePlanned(0, 1, 2, 3, 5);
    }

    @Test
    void replacesLostNodeWhileAnotherLags() {
        cluster.addNodes(1, "");
        cluster.lag(3);
        cluster.silence(4);

        requirePlanned(0, 1, 2, 3, 5);
    }

    @Test
    void choosesAnotherTargetIfTheFirstStopsForMaintenance() {
        repairOntoFirstOfTwoSpares();
        cluster.maintain(5);
        cluster.silence(5);

        requirePlanned(0, 1, 2, 3, 6);
    }

    @Test
    void keepsTheTargetOfACopyAcrossAnElection() {
        repairOntoFirstOfTwoSpares();
        cluster.silence(3);
        requirePlanned(0, 1, 2, 3, 5);

        cluster.members();
        requirePlanned(0, 1, 2, 3, 5);
    }

    @Test
    void keepsTheSourceOfAMoveWhoseTargetIsWipedDuringAnElection() {
        cluster.addNodes(1, "");
        cluster.assign(0, 1, 2, 3, 5);
        cluster.wipe(5);
        cluster.members();
        cluster.submit(cluster.plan(64));

        cluster.members(0, 1, 2, 3, 4);
        requirePlanned(0, 1, 2, 3, 4);
    }

    @Test
    void addsALiveTargetBeforeOneThatHasDied() {
        cluster.addNodes(2, "");
        cluster.members(0, 1, 2, 3, 4);
        cluster.assign(0, 1, 2, 5, 6);
        ClusterSnapshot now = cluster.snapshot();
        Observed reports = now.observed().with(learning(5, 0)).with(learning(6, now.nowNanos()));

        List<Assignment> assigned =
                Assignment.of(
                        new ClusterSnapshot(
                                now.state(), reports, now.nowNanos(), now.silenceMax(), now.now()),
                        reports.report(cluster.node(0)).orElseThrow());

        assertThat(assigned.getFirst().members()).isEqualTo(cluster.replicas(0, 1, 2, 6, 5));
    }

    private NodeReport learning(int node, long atNanos) {
        return NodeReport.of(
                cluster.state().nodes().get(cluster.node(node)),
                atNanos,
                List.of(cluster.report(cluster.first(), ReplicaStatus.Role.LEARNER)),
                NodeCapacity.UNKNOWN);
    }

    @Test
    void removesCorruptReplicaWhileAnotherIsOnALostNode() {
        cluster.corrupt(3);
        cluster.silence(4);

        requirePlanned(0, 1, 2, 4);
    }

    @Test
    void removesTheCorruptReplicaThatNoLongerFollowsFirst() {
        IntStream.of(2, 3, 4).forEach(cluster::corrupt);
        cluster.lag(4);

        requirePlanned(0, 1, 2, 3);
    }

    @Test
    void keepsCorruptReplicasWithoutASoundMajority() {
        cluster.corrupt(2);
        cluster.corrupt(3);
        cluster.silence(4);

        requirePlanned(0, 1, 2, 3, 4);
    }

    private void repairOntoFirstOfTwoSpares() {
        cluster.addNodes(2, "");
        cluster.members(0, 1, 2, 3, 4);
        cluster.silence(4);
        requirePlanned(0, 1, 2, 3, 5);
    }

    private void requirePlanned(int... nodes) {
        cluster.submit(cluster.plan(64));
        assertThat(cluster.first().replicas()).isEqualTo(cluster.replicas(nodes));
    }
}
