package io.kvasir.replication.ratis;

import static io.kvasir.replication.ratis.TestCluster.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvasir.replication.LogPosition;
import io.kvasir.replication.ReadIndexResult;
import io.kvasir.replication.ReplicatedLog.MembershipResult;
import io.kvasir.replication.ratis.convert.RatisNames;
import io.kvasir.replication.ratis.read.ReadLease;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.server.impl.RoleChanges;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LeasesIT {
    @TempDir Path root;

    private TestCluster cluster(int members) {
        TestCluster cluster =
                TestCluster.of(
                        members,
                        root,
                        config -> TestCluster.longElectionTimeouts(config).withLeases(() -> true));
        cluster.nodes.values().iterator().next().log.campaign();
        cluster.write("a");
        return cluster;
    }

    /// Reads until a lease lets a read pass at once.
    ///
    /// @return a time before the leader requested its latest lease
    private static long awaitLease(TestCluster.Node leader) {
        long[] begun = new long[1];
        await().atMost(TestCluster.LONG)
                .pollDelay(Duration.ofNanos(ReadLease.NANOS))
                .pollInterval(Duration.ofNanos(ReadLease.NANOS))
                .until(() -> {
                    begun[0] = System.nanoTime();
                    var _ = result(leader.log.readBarrier());
                    return passesAtOnce(leader);
                });
        return begun[0];
    }

    private static boolean passesAtOnce(TestCluster.Node leader) {
        CompletableFuture<ReadIndexResult> barrier = leader.log.readBarrier();
        return barrier.isDone() && barrier.join() instanceof ReadIndexResult.Passed;
    }

    private static boolean hasPromised(TestCluster cluster, TestCluster.Node node) {
        return node.server.promises.holds(RatisNames.group(cluster.group));
    }

    @Test
    void anIsolatedLeadersLeaseEndsBeforeAVoteCounts() {
        try (TestCluster cluster = cluster(2)) {
            TestCluster.Node leader = cluster.leader();
            TestCluster.Node voter = cluster.except(leader).getFirst();
            long begun = awaitLease(leader);
            cluster.lose(_ -> true);
            var _ = cluster.holdTermQueries();

            assertThat(voter.votesFor(leader.id, 9, new LogPosition(8, 99))).isTrue();

            assertThat(System.nanoTime() - begun).isGreaterThan(ReadLease.NANOS);
            assertThat(passesAtOnce(leader)).isFalse();
        }
    }

    /// The old leader's vote comes at once, and stands for that of a voter without a promise.
    @Test
    void aCandidateWaitsForTheLeaseThatItGranted() throws Exception {
        try (TestCluster cluster = cluster(2)) {
            TestCluster.Node leader = cluster.leader();
            TestCluster.Node next = cluster.except(leader).getFirst();
            long begun = awaitLease(leader);

            RoleChanges.standAtOnce(
                    next.server.raft().getDivision(RatisNames.group(cluster.group)));

            assertThat(cluster.leaderExcept(leader)).isSameAs(next);
            assertThat(System.nanoTime() - begun).isGreaterThan(ReadLease.NANOS);
        }
    }

    @Test
    void aTransferEndsThePromisesAndTheNextLeaderTakesALease() {
        try (TestCluster cluster = cluster(3)) {
            TestCluster.Node leader = cluster.leader();
            List<TestCluster.Node> followers = cluster.except(leader);
            // A machine that stalls can hide the difference to an expiry, but not at every try.
            await().atMost(TestCluster.LONG)
                    .until(() -> {
                        long begun = awaitLease(leader);
                        var _ = leader.log.transferLeadership(leader.id);
                        await().pollInterval(Duration.ofMillis(1))
                                .until(() ->
                                        followers.stream()
                                                .noneMatch(each -> hasPromised(cluster, each)));
                        return System.nanoTime() - begun < ReadLease.NANOS;
                    });
            var _ = awaitLease(leader);

            var transfer = leader.log.transferLeadership(followers.getFirst().id);

            assertThat(passesAtOnce(leader)).isFalse();
            assertThat(result(transfer)).isInstanceOf(MembershipResult.Done.class);
            var _ = awaitLease(cluster.leaderExcept(leader));
        }
    }
}
