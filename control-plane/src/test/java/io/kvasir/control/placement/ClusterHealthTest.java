package io.kvasir.control.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.control.health.ClusterHealth;
import io.kvasir.control.observed.ControlPlanePoll;
import io.kvasir.control.observed.NodeCapacity;
import io.kvasir.control.observed.NodeReport;
import io.kvasir.control.observed.Observed;
import io.kvasir.control.observed.ReplicaLoad;
import io.kvasir.control.observed.ReplicaReport;
import io.kvasir.control.observed.ReplicaReports;
import io.kvasir.control.operation.ClusterOperations;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.placement.plan.PlacementLimits;
import io.kvasir.control.state.Command;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.proto.v1.HealthProblem;
import io.kvasir.proto.v1.HealthReport;
import io.kvasir.proto.v1.HealthReport.Verdict;
import io.kvasir.replication.ReplicaStatus;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ClusterHealthTest {
    private static final PlacementLimits LIMITS = new PlacementLimits(3, 3, 0, 64);

    private final SmallCluster cluster = new SmallCluster();

    @BeforeEach
    void place() {
        cluster.addNodes(4, "");
        cluster.place(List.of(List.of(0, 1, 2)));
    }

    @Test
    void aDeadLeaderDegradesTheClusterAndLeavesNoTransfer() {
        require(observed(), Verdict.HEALTHY);
        cluster.silence(0);
        require(observed(), Verdict.DEGRADED, "node-down", "under-replicated");
        assertThat(ClusterOperations.of(cluster.snapshot(), Instant.EPOCH)).isEmpty();
        cluster.submit(cluster.plan(64));
        require(observed(), Verdict.DEGRADED, "node-down");
        cluster.submit(new Command.MarkNode(cluster.node(0), true));
        require(observed(), Verdict.HEALTHY);
    }

    @Test
    void distinguishesLostQuorumFromUnreachableLeader() {
        require(only(ReplicaStatus.Role.CANDIDATE), Verdict.UNAVAILABLE, "no-leader", "node-down");
        require(
                only(ReplicaStatus.Role.FOLLOWER),
                Verdict.DEGRADED,
                "node-down",
                "leader-unreported");
    }

    @Test
    void aNewLeaderReportsNeitherHealthNorAnOutage() {
        require(
                Observed.since(cluster.snapshot().nowNanos()),
                Verdict.DEGRADED,
                "starting",
                "leader-unreported");
    }

    @Test
    void aNewLeaderReportsNoHealthBeforeItHasPolledTheControlPlanes() {
        require(
                observed().withControlPlanes(new ControlPlanePoll(new TreeMap<>(), List.of(), 0)),
                Verdict.DEGRADED,
                "starting");
    }

    @Test
    void reportsControlPlanesAndDisks() {
        require(
                observed()
                        .withControlPlanes(
                                new ControlPlanePoll(
                                        new TreeMap<>(Map.of("cp2", Optional.empty())),
                                        List.of(),
                                        0)),
                Verdict.DEGRADED,
                "control-plane-down");
        require(
                observed()
                        .with(
                                report(
                                        3,
                                        List.of(),
                                        new NodeCapacity(
                                                100,
                                                4,
                                                OptionalInt.empty(),
                                                OptionalDouble.empty(),
                                                0))),
                Verdict.DEGRADED,
                "disk-full");
    }

    @Test
    void reportsSmallDiskThatIsInItsReserve() {
        var disk =
                new NodeCapacity(
                        200 << 20, 55 << 20, OptionalInt.empty(), OptionalDouble.empty(), 0);
        require(observed().with(report(3, List.of(), disk)), Verdict.DEGRADED, "disk-full");
        assertThat(disk.hasDiskFor(0)).isFalse();
    }

    private Observed observed() {
        return cluster.snapshot().observed();
    }

    private Observed only(ReplicaStatus.Role role) {
        ReplicaReport replica =
                ReplicaReports.of(
                        new PartitionId(1),
                        Epoch.FIRST,
                        role,
                        1,
                        1,
                        1,
                        0,
                        List.of(),
                        List.of(),
                        List.of(),
                        KeyRange.ALL,
                        ReplicaLoad.NONE);
        return Observed.since(0).with(report(1, List.of(replica), NodeCapacity.UNKNOWN));
    }

    private NodeReport report(int node, List<ReplicaReport> replicas, NodeCapacity capacity) {
        return NodeReport.of(
                cluster.state().nodes().get(cluster.node(node)),
                cluster.snapshot().nowNanos(),
                replicas,
                capacity);
    }

    private void require(Observed observed, Verdict verdict, String... codes) {
        ClusterSnapshot now = cluster.snapshot();
        HealthReport report =
                ClusterHealth.of(
                        new ClusterSnapshot(
                                now.state(), observed, now.nowNanos(), now.silenceMax(), now.now()),
                        LIMITS,
                        List.of());
        assertThat(report.getProblemsList())
                .extracting(HealthProblem::getCode)
                .containsExactly(codes);
        assertThat(report.getVerdict()).isEqualTo(verdict);
    }
}
