package io.kvasir.control.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.proto.v1.RecoverClusterRequest;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecoveredFactorTest {
    /// The partition has three replicas. Control planes of 0.4.0 sent no factor to their nodes.
    @ParameterizedTest
    @CsvSource({"0, 3", "5, 5"})
    void comesFromTheNodesOrElseFromThePartitions(int kept, int recovered) {
        var heartbeat =
                Heartbeats.heartbeat(
                        0,
                        List.of(Heartbeats.leading(Heartbeats.replica(1, 1, 0, 0))),
                        Heartbeats.assignment(1))
                        .toBuilder();
        heartbeat.getInventoryBuilder().getAssignmentsBuilder().setReplicationFactor(kept);

        ClusterRecovery plan =
                ClusterRecovery.plan(
                        RecoverClusterRequest.getDefaultInstance(),
                        List.of(heartbeat.build()),
                        Heartbeats.NOW);

        assertThat(Heartbeats.run(Heartbeats.empty(), plan.commands()).replicationFactor())
                .isEqualTo(recovered);
    }
}
