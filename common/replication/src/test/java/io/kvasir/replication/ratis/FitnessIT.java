package io.kvasir.replication.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvasir.replication.AppendResult;
import io.kvasir.replication.ReplicatedLog;
import io.kvasir.replication.ReplicatedLog.MembershipResult;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests of leaders and candidates whose disk hangs, or that replay their log.
final class FitnessIT {
    @TempDir Path root;

    @Test
    void leaderWithHungDiskStepsDownUnlessItIsTheSoleReplica() throws InterruptedException {
        try (TestCluster cluster = TestCluster.of(3, root)) {
            cluster.write("before");
            TestCluster.Node hung = cluster.leader();
            ReplicatedLog sole = hung.alone(8, () -> {});
            long soleTerm = sole.leadership().term();
            StalledDisk disk = new StalledDisk(hung.server.writer);
            var waiting = sole.append(TestCluster.bytes("sole"));
            try {
                // The group is idle, as it is when its writes wait for reads.
                TestCluster.Node next = cluster.leaderExcept(hung);
                assertThat(TestCluster.result(next.log.transferLeadership(hung.id)))
                        .isInstanceOf(MembershipResult.NotDone.class);
                cluster.write("during");
                assertThat(hung.leads()).isFalse();
            } finally {
                disk.goOn();
            }
            assertThat(TestCluster.result(waiting)).isInstanceOf(AppendResult.Committed.class);
            assertThat(sole.leadership().term()).isEqualTo(soleTerm);
            cluster.awaitConverged();
            hung.stop();
            hung.restart();
            cluster.awaitTexts(hung, List.of("before", "during"));
        }
    }

    @Test
    void replayingReplicaDeclinesTransfersAndYieldsAnElectionThatOnlyItCanWin() {
        try (TestCluster cluster = TestCluster.of(3, root)) {
            TestCluster.Node first = cluster.leader();
            TestCluster.Node replaying = cluster.except(first).getFirst();
            TestCluster.Node fit = cluster.except(first).getLast();
            CompletableFuture<Void> replayed = new CompletableFuture<>();
            replaying.state.beforeApply = replayed::join;
            try {
                Stream.generate(() -> first.log.append(TestCluster.bytes("x")))
                        .limit(1_100)
                        .toList()
                        .forEach(TestCluster::result);
                await().atMost(TestCluster.LONG)
                        .until(() -> replaying.log.status().commitIndex() >= 1_100);
                assertThat(TestCluster.result(first.log.transferLeadership(replaying.id)))
                        .isInstanceOf(MembershipResult.NotDone.class);

                cluster.cut(first, fit);
                cluster.write("not on the fit replica");
                first.stop();

                assertThat(cluster.leader()).isSameAs(fit);
                assertThat(fit.state.texts()).endsWith("not on the fit replica");
            } finally {
                replayed.complete(null);
            }
        }
    }
}
