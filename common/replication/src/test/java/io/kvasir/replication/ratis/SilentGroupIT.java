package io.kvasir.replication.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvasir.model.Bytes;
import io.kvasir.replication.ReplicatedLog;
import io.kvasir.replication.ratis.TestCluster.Node;
import io.kvasir.replication.ratis.convert.RatisNames;
import io.kvasir.replication.ratis.transport.AppendCoalescer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.RoleChanges;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests of groups whose timeouts never expire, so that no heartbeat or election helps them.
final class SilentGroupIT {
    /// Long enough that no timeout expires during a test, unless it is shortened.
    private static final Duration NEVER = Duration.ofDays(10);

    @TempDir Path root;

    @Test
    void followersLearnOfEachCommitWithoutALaterRequest() throws Exception {
        try (TestCluster cluster =
                TestCluster.of(
                        3,
                        root,
                        config -> config.withElectionTimeouts(NEVER.dividedBy(2), NEVER))) {
            Node leader = elect(cluster);
            for (String text : List.of("a", "b", "-".repeat(AppendCoalescer.REQUEST_BYTES_MAX))) {
                cluster.write(text);
                cluster.awaitConverged();
            }
            for (Node slow : cluster.except(leader)) {
                receivesBeforeItsSyncAndAppliesAfterIt(cluster, slow);
            }
        }
    }

    private static void receivesBeforeItsSyncAndAppliesAfterIt(TestCluster cluster, Node slow)
            throws Exception {
        long applied = slow.log.status().appliedIndex();
        StalledDisk disk = new StalledDisk(slow.server.writer);
        try {
            cluster.write("slow");
            await().atMost(TestCluster.LONG)
                    .untilAsserted(() ->
                            assertThat(slow.log.receivedAfter(applied, 1))
                                    .extracting(ReplicatedLog.Received::entry)
                                    .containsExactly(Bytes.utf8("slow")));
        } finally {
            disk.goOn();
        }
        cluster.awaitConverged();
    }

    @Test
    void timeoutOfALaggingFollowerStartsTheOthersElection() throws IOException {
        try (TestCluster cluster =
                TestCluster.of(
                        3,
                        root,
                        config -> config.withElectionTimeouts(Duration.ofSeconds(1), NEVER))) {
            Node leader = elect(cluster);
            Node behind = cluster.except(leader).getFirst();
            Node ahead = cluster.except(leader).getLast();
            cluster.write("everywhere");
            cluster.awaitConverged();
            cluster.cut(leader, behind);
            cluster.write("not everywhere");
            leader.stop();

            standUntilElected(cluster, behind, ahead);
        }
    }

    private static Node elect(TestCluster cluster) throws IOException {
        Node first = cluster.nodes.values().iterator().next();
        standUntilElected(cluster, first, first);
        return first;
    }

    private static void standUntilElected(TestCluster cluster, Node candidate, Node winner)
            throws IOException {
        RaftServer.Division replica =
                candidate.server.raft().getDivision(RatisNames.group(cluster.group));
        await().atMost(TestCluster.LONG)
                .until(() -> {
                    synchronized (replica) {
                        if (replica.getInfo().isFollower()) {
                            RoleChanges.stand(replica);
                        }
                    }
                    return winner.leads();
                });
    }
}
