package io.kvasir.replication.ratis;

import static io.kvasir.replication.ratis.TestCluster.bytes;
import static io.kvasir.replication.ratis.TestCluster.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvasir.replication.AppendResult;
import io.kvasir.replication.ReadIndexResult;
import io.kvasir.replication.ratis.convert.RatisNames;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.RoleChanges;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests of an isolated leader. Unmodified Ratis confirms its reads without a quorum, and keeps it
/// the leader for as long as it receives writes.
final class IsolatedLeaderIT {
    @TempDir Path root;

    @Test
    void readIndexNeverPassesOnStaleState() throws Exception {
        try (TestCluster cluster = TestCluster.of(3, root)) {
            TestCluster.Node old = cluster.leader();
            cluster.write("before");
            // Ratis caches the first read barrier after a commit as confirmed.
            assertThat(result(old.log.readBarrier())).isInstanceOf(ReadIndexResult.Passed.class);

            AtomicLong acknowledged = new AtomicLong();
            AtomicBoolean running = new AtomicBoolean(true);
            AtomicInteger ended = new AtomicInteger();
            List<String> stale = new ArrayList<>();
            cluster.isolate(old);
            Thread reader =
                    Thread.ofPlatform()
                            .start(() -> {
                                while (running.get()) {
                                    long floor = acknowledged.get();
                                    ReadIndexResult barrier = result(old.log.readBarrier());
                                    ended.incrementAndGet();
                                    if (barrier instanceof ReadIndexResult.Passed passed
                                            && passed.appliedIndex() < floor) {
                                        stale.add(passed + " below " + floor);
                                    }
                                    pause(5);
                                }
                            });
            TestCluster.Node fresh = cluster.leaderExcept(old);
            for (int i = 0; i < 50; i++) {
                if (result(fresh.log.append(bytes("new" + i)))
                        instanceof AppendResult.Committed committed) {
                    acknowledged.set(committed.position().index());
                }
            }
            assertThat(acknowledged.get()).isPositive();
            await().atMost(TestCluster.LONG).until(() -> !old.log.leadership().ready());
            TestCluster.heal();
            await().atMost(TestCluster.LONG)
                    .until(() -> old.state.position().index() >= acknowledged.get());
            running.set(false);
            reader.join();
            assertThat(stale).isEmpty();
            assertThat(ended.get()).isPositive();
        }
    }

    @Test
    void isolatedLeaderStepsDownDuringWritesAndReportsTrueOutcomes() throws Exception {
        try (TestCluster cluster = TestCluster.of(3, root)) {
            TestCluster.Node old = cluster.leader();
            cluster.write("before");
            List<CompletableFuture<AppendResult>> trickle = new ArrayList<>();
            cluster.isolate(old);
            // Each write succeeds on the local disk, which keeps Ratis from checking the quorum.
            long deadline = System.nanoTime() + TestCluster.LONG.toNanos();
            while (old.log.leadership().ready() && System.nanoTime() < deadline) {
                trickle.add(old.log.append(bytes("lost" + trickle.size())));
                pause(100);
            }
            assertThat(old.log.leadership().ready()).as("still leads").isFalse();
            TestCluster.Node fresh = cluster.leaderExcept(old);
            cluster.write("elsewhere");
            TestCluster.heal();
            cluster.awaitTexts(old, fresh.state.texts());
            assertThat(fresh.state.texts()).containsExactly("before", "elsewhere");
            // A later term was applied without these entries, so they never will be.
            assertThat(trickle)
                    .isNotEmpty()
                    .allSatisfy(append ->
                            assertThat(result(append)).isInstanceOf(AppendResult.Rejected.class));
        }
    }

    /// As after a pause of the leader while one replica is lost: only it can win the election.
    @Test
    void leaderThatLostItsQuorumIsElectedAgainIfItHasTheLongestLog() throws Exception {
        try (TestCluster cluster = TestCluster.of(3, root)) {
            cluster.write("before");
            cluster.awaitConverged();
            TestCluster.Node old = cluster.leader();
            cluster.except(old).getFirst().stop();
            cluster.isolate(old);
            RaftServer.Division replica =
                    old.server.raft().getDivision(RatisNames.group(cluster.group));
            long next = replica.getRaftLog().getNextIndex();
            var _ = old.log.append(bytes("only here"));
            await().atMost(TestCluster.LONG)
                    .until(() -> replica.getRaftLog().getNextIndex() > next);
            RoleChanges.loseQuorum(replica);
            await().atMost(TestCluster.LONG).until(() -> !old.log.leadership().ready());
            TestCluster.heal();
            assertThat(cluster.leader()).isSameAs(old);
        }
    }

    @Test
    void readIndexTimesOutWithoutQuorum() {
        try (TestCluster cluster = TestCluster.of(3, root)) {
            TestCluster.Node leader = cluster.leader();
            cluster.write("before");
            cluster.isolate(leader);
            assertThat(result(leader.log.readBarrier())).isInstanceOf(ReadIndexResult.Failed.class);
        }
    }

    private static void pause(long millis) {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
