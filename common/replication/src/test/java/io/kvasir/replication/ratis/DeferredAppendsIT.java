package io.kvasir.replication.ratis;

import static io.kvasir.replication.ratis.TestCluster.bytes;
import static io.kvasir.replication.ratis.TestCluster.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvasir.replication.AppendResult;
import io.kvasir.replication.ratis.TestCluster.Node;
import io.kvasir.replication.ratis.convert.RatisNames;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.RoleChanges;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DeferredAppendsIT {
    private static final int ENTRIES = 50;

    /// Long enough that no timeout expires during a test, unless it is shortened.
    private static final Duration NEVER = Duration.ofDays(10);

    @TempDir Path root;

    /// Without heartbeats, nothing but the pacer can send what was held back.
    @Test
    void batchesForOneFollowerAndCommitsWhenEitherStalls() throws Exception {
        try (TestCluster cluster =
                TestCluster.of(
                        3,
                        root,
                        config -> config.withElectionTimeouts(NEVER.dividedBy(2), NEVER))) {
            Node leader = elect(cluster);
            for (Node follower : cluster.except(leader)) {
                awaitBatching(cluster, leader);
                StalledDisk disk = new StalledDisk(follower.server.writer);
                try {
                    writeInSequence(leader);
                } finally {
                    disk.goOn();
                }
            }
            awaitBatching(cluster, leader);
        }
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

    private static void awaitBatching(TestCluster cluster, Node leader) {
        AtomicInteger requests = new AtomicInteger();
        cluster.lose(_ -> requests.incrementAndGet() < 0);
        await().atMost(TestCluster.LONG)
                .until(() -> {
                    requests.set(0);
                    writeInSequence(leader);
                    await().atMost(TestCluster.LONG)
                            .until(() ->
                                    cluster.except(leader).stream()
                                            .allMatch(node ->
                                                    node.log
                                                            .lastPosition()
                                                            .equals(leader.log.lastPosition())));
                    return requests.get() < 1.7 * ENTRIES;
                });
    }

    private static void writeInSequence(Node leader) {
        for (int i = 0; i < ENTRIES; i++) {
            assertThat(result(leader.log.append(bytes("entry"))))
                    .isInstanceOf(AppendResult.Committed.class);
        }
    }
}
