package io.kvasir.replication.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.replication.ReadIndexResult;
import io.kvasir.replication.ratis.read.TermClient;
import java.nio.file.Path;
import java.util.Queue;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ReadIndexQueriesIT {
    private static final int QUERIES_MAX = 100;

    @TempDir private Path directory;

    /// Every response is late between distant or busy nodes. A group has four members while a
    /// replica moves.
    @ParameterizedTest
    @ValueSource(ints = {3, 4})
    void queriesEachFollowerOncePerRoundIfAllAreLate(int members) {
        try (TestCluster cluster =
                TestCluster.of(members, directory, TestCluster::longElectionTimeouts)) {
            cluster.write("a");
            Queue<TermClient.Callback> unanswered = cluster.holdTermQueries();
            for (int round = 1; round <= 2; round++) {
                // Heartbeats confirm it.
                assertThat(TestCluster.result(cluster.leader().log.readBarrier()))
                        .isInstanceOf(ReadIndexResult.Passed.class);
                assertThat(unanswered).hasSize(members / 2);

                int queries = 0;
                for (; queries < QUERIES_MAX && !unanswered.isEmpty(); queries++) {
                    unanswered.remove().late();
                }

                assertThat(queries).as("queries of round %d", round).isEqualTo(members - 1);
            }
        }
    }
}
