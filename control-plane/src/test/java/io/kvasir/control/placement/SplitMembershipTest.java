package io.kvasir.control.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.control.health.ClusterHealth;
import io.kvasir.control.observed.NodeCapacity;
import io.kvasir.control.observed.NodeReport;
import io.kvasir.control.observed.Observed;
import io.kvasir.control.observed.ReplicaLoad;
import io.kvasir.control.observed.ReplicaReport;
import io.kvasir.control.observed.ReplicaReports;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.placement.plan.PlacementLimits;
import io.kvasir.model.cluster.Node;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.proto.v1.HealthProblem;
import io.kvasir.proto.v1.HealthReport;
import io.kvasir.replication.ReplicaStatus.Role;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// One partition is assigned to nodes 0, 1 and 2 of four.
class SplitMembershipTest {
    private final SmallCluster cluster = new SmallCluster();
    private Observed observed = Observed.since(0);
    private long nowNanos;

    @BeforeEach
    void place() {
        cluster.addNodes(4, "");
        cluster.place(List.of(List.of(0, 1, 2)));
    }

    @ParameterizedTest
    @ValueSource(longs = {4, 5, 6})
    void reportsALeaderThatStaysAloneWhateverItsTerm(long term) {
        Runnable both =
                () -> {
                    leads(0, term, 0);
                    leads(0, term, 0);
                    leads(1, 5, 0, 1, 2);
                    leads(1, 5, 0, 1, 2);
                };
        requireQuietFor(10, both);
        during(2, both);

        assertThat(health().getVerdict()).isEqualTo(HealthReport.Verdict.UNAVAILABLE);
        assertThat(problems()).hasSize(1);
        assertThat(problems().getFirst().getReason())
                .isEqualTo(
                        "partition p1 has two leaders, %1$s with members [%1$s] and %2$s with members [%1$s, %2$s, %3$s]; it is assigned to [%1$s, %2$s, %3$s]",
                        cluster.node(0), cluster.node(1), cluster.node(2));
        assertThat(problems().getFirst().getNextStep())
                .startsWith("stop " + cluster.node(0) + " now")
                .contains("keep the data directory");

        report(0, Role.FOLLOWER, 7);
        assertThat(problems()).isEmpty();
    }

    @Test
    void namesTheSideThatIsFurtherFromTheAssignmentUntilItIsStopped() {
        during(
                12,
                () -> {
                    leads(0, 5, 0, 1);
                    leads(2, 9, 2, 3);
                });

        assertThat(problems().getFirst().getNextStep())
                .startsWith("stop " + cluster.node(2) + " and " + cluster.node(3) + " now");
        during(6, () -> leads(0, 5, 0, 1));
        assertThat(problems()).isEmpty();
    }

    @Test
    void repeatedMovesDoNotAddUp() {
        for (int move = 0; move < 10; move++) {
            requireQuietFor(
                    3,
                    () -> {
                        leads(3, 4, 1, 2, 3);
                        leads(1, 5, 0, 1, 2);
                    });
            report(3, Role.FOLLOWER, 5);
            requireQuietFor(1, () -> leads(1, 5, 0, 1, 2));
        }
    }

    @Test
    void aDeposedLeaderThatPausesAndRepeatsItsClaimIsNoRival() {
        leads(3, 4, 1, 2, 3);
        requireQuietFor(1, () -> leads(1, 5, 0, 1, 2));
        leads(3, 4, 1, 2, 3);
        requireQuietFor(60, () -> leads(1, 5, 0, 1, 2));
        leads(3, 4, 1, 2, 3);

        requireQuietFor(3, () -> leads(1, 5, 0, 1, 2));
    }

    @Test
    void theSameMembersInAnotherOrderOrNoneAreNoSplit() {
        requireQuietFor(
                20,
                () -> {
                    leads(0, 4, 2, 1, 0);
                    leads(1, 5, 0, 1, 2);
                    leads(2, 3);
                });
    }

    private void requireQuietFor(int seconds, Runnable heartbeats) {
        for (int second = 0; second < seconds; second++) {
            during(1, heartbeats);
            assertThat(problems()).as("after %d s", second).isEmpty();
        }
    }

    private void during(int seconds, Runnable heartbeats) {
        for (int second = 0; second < seconds; second++) {
            nowNanos += Duration.ofSeconds(1).toNanos();
            heartbeats.run();
        }
    }

    private void leads(int node, long term, int... members) {
        report(node, Role.LEADER, term, members);
    }

    private void report(int node, Role role, long term, int... members) {
        List<ReplicaId> ids =
                Arrays.stream(members)
                        .mapToObj(this::node)
                        .map(each -> new ReplicaId(each.id(), each.storageId()))
                        .toList();
        ReplicaReport replica =
                ReplicaReports.of(
                        new PartitionId(1),
                        Epoch.FIRST,
                        role,
                        term,
                        1,
                        1,
                        0,
                        ids,
                        ids,
                        List.of(),
                        KeyRange.ALL,
                        ReplicaLoad.NONE);
        observed =
                observed.with(
                        NodeReport.of(
                                node(node), nowNanos, List.of(replica), NodeCapacity.UNKNOWN));
    }

    private Node node(int index) {
        return cluster.state().nodes().get(cluster.node(index));
    }

    private HealthReport health() {
        return ClusterHealth.of(
                new ClusterSnapshot(
                        cluster.state(), observed, nowNanos, Duration.ofSeconds(30), Instant.EPOCH),
                new PlacementLimits(3, 3, 0, 64),
                List.of());
    }

    private List<HealthProblem> problems() {
        return health().getProblemsList().stream()
                .filter(each -> each.getCode().equals("split-membership"))
                .toList();
    }
}
