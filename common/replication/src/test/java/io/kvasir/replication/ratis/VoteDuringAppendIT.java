package io.kvasir.replication.ratis;

import static io.kvasir.replication.ratis.TestCluster.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.kvasir.replication.AppendResult;
import io.kvasir.replication.LogPosition;
import io.kvasir.replication.ratis.convert.RatisNames;
import io.kvasir.replication.ratis.transport.NonBlockingAppends;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.impl.StalledExecutor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests of a vote request that races with an append, which unmodified Ratis handles unsafely.
final class VoteDuringAppendIT {
    @TempDir Path root;

    /// This follower's acknowledgement would commit the entry, but the leader that its vote elects
    /// would lack it.
    @Test
    void followerDoesNotAcknowledgeEntryAfterVotingForLogWithoutIt() throws Exception {
        try (TestCluster cluster = TestCluster.of(3, root)) {
            cluster.write("before");
            cluster.awaitConverged();
            TestCluster.Node leader = cluster.leader();
            TestCluster.Node candidate = cluster.except(leader).getFirst();
            TestCluster.Node voter = cluster.except(leader).getLast();
            cluster.cut(leader, candidate);
            LogPosition last = voter.state.position();
            StalledExecutor stalled =
                    StalledExecutor.of(
                            voter.server.server.getDivision(RatisNames.group(cluster.group)));

            CompletableFuture<AppendResult> append = leader.log.append(bytes("entry"));
            await().atMost(TestCluster.LONG).until(stalled::holdsSomething);
            boolean voted = voter.votesFor(candidate.id, last.term() + 1, last);
            stalled.release();

            boolean acknowledged = TestCluster.result(append) instanceof AppendResult.Committed;
            assertThat(voted && acknowledged).as("voted, and acknowledged").isFalse();
            TestCluster.heal();
            cluster.write("after");
            cluster.awaitConverged();
            assertThat(cluster.leader().state.texts().contains("entry")).isEqualTo(acknowledged);
        }
    }

    /// An entry too large for the network thread, which reads no vote request while it appends.
    @Test
    void decidesNoVoteDuringAppend() throws Exception {
        String put = "RaftServerImpl.appendEntries.logComplete";
        CountDownLatch inside = new CountDownLatch(1);
        CountDownLatch go = new CountDownLatch(1);
        try (TestCluster cluster = TestCluster.of(3, root)) {
            cluster.write("before");
            cluster.awaitConverged();
            TestCluster.Node leader = cluster.leader();
            TestCluster.Node candidate = cluster.except(leader).getFirst();
            TestCluster.Node voter = cluster.except(leader).getLast();
            LogPosition last = voter.state.position();
            CodeInjectionForTesting.put(
                    put,
                    (local, _, _) -> {
                        if (RatisNames.peer(voter.id).equals(local)) {
                            inside.countDown();
                            awaited(go);
                        }
                        return false;
                    });
            CompletableFuture<AppendResult> append =
                    leader.log.append(bytes("-".repeat(NonBlockingAppends.BYTES_MAX)));
            awaited(inside);
            assertThatThrownBy(() -> voter.votesFor(candidate.id, last.term() + 1, last))
                    .isInstanceOfSatisfying(
                            StatusRuntimeException.class,
                            busy ->
                                    assertThat(busy.getStatus().getCode())
                                            .isEqualTo(Status.Code.UNAVAILABLE));
            go.countDown();
            assertThat(TestCluster.result(append)).isInstanceOf(AppendResult.Committed.class);
        } finally {
            go.countDown();
            CodeInjectionForTesting.put(put, (_, _, _) -> false);
        }
    }

    private static void awaited(CountDownLatch latch) {
        try {
            assertThat(latch.await(TestCluster.LONG.toSeconds(), TimeUnit.SECONDS)).isTrue();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
