package io.kvasir.control.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.control.observed.NodeCapacity;
import io.kvasir.control.observed.NodeReport;
import io.kvasir.control.observed.Observed;
import io.kvasir.control.observed.ReplicaLoad;
import io.kvasir.control.observed.ReplicaReports;
import io.kvasir.control.operation.ClusterOperations;
import io.kvasir.control.placement.plan.ClusterSnapshot;
import io.kvasir.control.reconcile.Assignment;
import io.kvasir.control.state.ClusterState;
import io.kvasir.control.state.Counters;
import io.kvasir.control.state.EntryStamp;
import io.kvasir.control.state.Formation;
import io.kvasir.control.state.PartitionEntry;
import io.kvasir.control.state.StateRecord;
import io.kvasir.model.cluster.Node;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.cluster.StorageId;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.partition.Epoch;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.replication.ReplicaStatus.Role;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeReportsTest {
    private static final long COMMITTED = 50_000;
    private static final StorageId DISK = new StorageId("000000000001");
    private static final Node LEADER = new Node(new NodeId("a"), DISK, "a:1", "a:2", "");
    private static final Node PREFERRED = new Node(new NodeId("b"), DISK, "b:1", "b:2", "");
    private static final PartitionEntry PARTITION =
            new PartitionEntry(
                    new PartitionId(1),
                    Epoch.FIRST,
                    KeyRange.ALL,
                    List.of(new ReplicaId(LEADER.id(), DISK), new ReplicaId(PREFERRED.id(), DISK)),
                    Formation.CHANGED,
                    Optional.of(PREFERRED.id()),
                    Optional.empty(),
                    Instant.EPOCH);
    private static final ClusterState STATE =
            ClusterState.EMPTY.apply(
                    new EntryStamp(1, 1),
                    List.of(
                            new StateRecord.PartitionPut(PARTITION),
                                    new StateRecord.NodePut(LEADER),
                            new StateRecord.NodePut(PREFERRED),
                                    new StateRecord.CountersPut(new Counters(0, 2))));

    @ParameterizedTest
    @CsvSource({"40000, ''", "257, ''", "256, b", "0, b"})
    void leadershipReturnsOnlyOnceTheLogIsReplayed(long unapplied, String successor) {
        NodeReport leader = report(LEADER, Role.LEADER, COMMITTED);
        NodeReport follower = report(PREFERRED, Role.FOLLOWER, COMMITTED - unapplied);
        Observed observed = Observed.since(0).with(leader).with(follower);
        var snapshot =
                new ClusterSnapshot(STATE, observed, 0, Duration.ofSeconds(5), Instant.EPOCH);

        var response = NodeReports.toWire(snapshot, leader, Assignment.of(snapshot, leader), 0);

        assertThat(response.getAssignments(0).getPreferredLeader()).isEqualTo(successor);
        assertThat(ClusterOperations.of(snapshot, Instant.EPOCH))
                .as("the pending transfer")
                .hasSize(1);
    }

    @Test
    void sendsTheFactorForARecovery() {
        var snapshot =
                new ClusterSnapshot(STATE, Observed.since(0), 0, Duration.ZERO, Instant.EPOCH);

        var response = NodeReports.toWire(snapshot, report(LEADER, Role.LEADER, 0), List.of(), 0);

        assertThat(response.getReplicationFactor()).isEqualTo(2);
    }

    private static NodeReport report(Node node, Role role, long applied) {
        List<ReplicaId> members = role == Role.LEADER ? PARTITION.replicas() : List.of();
        var replica =
                ReplicaReports.of(
                        PARTITION.id(),
                        Epoch.FIRST,
                        role,
                        1,
                        applied,
                        COMMITTED,
                        0,
                        members,
                        members,
                        List.of(),
                        KeyRange.ALL,
                        ReplicaLoad.NONE);
        return NodeReport.of(node, 0, List.of(replica), NodeCapacity.UNKNOWN);
    }
}
