package io.kvasir.replication.ratis;

import static io.kvasir.replication.ratis.TestCluster.bytes;
import static io.kvasir.replication.ratis.TestCluster.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.type;
import static org.awaitility.Awaitility.await;

import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.replication.AppendResult;
import io.kvasir.replication.GroupId;
import io.kvasir.replication.LogPosition;
import io.kvasir.replication.ReadIndexResult;
import io.kvasir.replication.ReplicaStatus;
import io.kvasir.replication.ReplicatedLog.MembershipResult;
import io.kvasir.replication.ReplicationMetrics;
import io.kvasir.replication.ratis.convert.RatisNames;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.FailedTransfer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RatisReplicationIT {
    @TempDir Path root;

    @Test
    void singleReplicaElectsItselfServesReadsAndReplaysAfterRestart() {
        try (TestCluster cluster = TestCluster.of(1, root)) {
            cluster.write("one");
            TestCluster.Node node = cluster.leader();
            assertThat(result(node.log.readBarrier())).isInstanceOf(ReadIndexResult.Passed.class);
            node.stop();
            node.restart();
            cluster.write("two");
            assertThat(node.state.texts()).containsExactly("one", "two");
        }
    }

    @Test
    void restartReplaysFromTheDurablePosition() {
        try (TestCluster cluster =
                TestCluster.of(
                        3,
                        root,
                        config ->
                                config.withFlush(
                                        new RatisConfig.Flush(10, 1 << 20, Duration.ofHours(1))))) {
            List<String> all = new ArrayList<>();
            for (int i = 0; i < 25; i++) {
                cluster.write("w" + i);
                all.add("w" + i);
            }
            cluster.awaitConverged();
            await().atMost(TestCluster.LONG)
                    .until(() ->
                            cluster.nodes.values().stream()
                                    .allMatch(n -> n.state.durablePosition().index() > 0));
            cluster.nodes.values().forEach(TestCluster.Node::stop);
            cluster.nodes.values().forEach(TestCluster.Node::restart);
            cluster.write("last");
            all.add("last");
            cluster.nodes.values().forEach(node -> cluster.awaitTexts(node, all));
        }
    }

    @Test
    void leaderThatStopsIsReplacedAndNothingAcknowledgedIsLost() {
        try (TestCluster cluster = TestCluster.of(3, root)) {
            cluster.write("before");
            TestCluster.Node old = cluster.leader();
            List<CompletableFuture<AppendResult>> pending = new ArrayList<>();
            for (int i = 0; i < 20; i++) {
                pending.add(old.log.append(bytes("p" + i)));
            }
            old.stop();
            TestCluster.Node fresh = cluster.leaderExcept(old);
            cluster.write("after");
            List<String> texts = fresh.state.texts();
            for (int i = 0; i < 20; i++) {
                switch (result(pending.get(i))) {
                    case AppendResult.Committed _ -> assertThat(texts).contains("p" + i);
                    case AppendResult.Rejected _ -> assertThat(texts).doesNotContain("p" + i);
                    case AppendResult.Unknown _ -> {}
                }
            }
            assertThat(texts).startsWith("before").endsWith("after").doesNotHaveDuplicates();
            old.restart();
            cluster.awaitTexts(old, texts);
        }
    }

    /// A member removes itself after a minute without a leader, which must not happen immediately.
    @Test
    void reportsLeaderContactAgeAfterLeaderStops() {
        try (TestCluster cluster = TestCluster.of(3, root)) {
            TestCluster.Node leader = cluster.leader();
            cluster.write("one");
            List<TestCluster.Node> others = cluster.except(leader);
            TestCluster.Node left = others.getFirst();
            others.getLast().stop();
            long begun = System.nanoTime();
            leader.stop();
            await().atMost(TestCluster.LONG)
                    .until(() -> left.log.status().leadership().leader().isEmpty());
            long sinceNanos = System.nanoTime() - begun;
            assertThat(left.log.status().leaderContactAgeNanos())
                    .isBetween(0L, sinceNanos + 2_000_000_000L);
        }
    }

    @Test
    void reportsLostFollowerAsSilentAndAbortsTransferToIt() {
        try (TestCluster cluster = TestCluster.of(3, root, TestCluster::longElectionTimeouts)) {
            TestCluster.Node leader = cluster.leader();
            cluster.write("one");
            cluster.awaitConverged();
            TestCluster.Node gone = cluster.except(leader).getFirst();
            gone.stop();
            long silent = 1_500_000_000L;
            await().atMost(TestCluster.LONG)
                    .until(() ->
                            leader.log.status().followers().get(gone.id).silentNanos() > silent);
            assertThat(TestCluster.result(leader.log.transferLeadership(gone.id)))
                    .as("a transfer that began would have blocked writes")
                    .isEqualTo(new MembershipResult.NotDone(gone.id + " does not answer"));
            cluster.write("two");
        }
    }

    @Test
    void immediatelyFailedTransferDoesNotBlockWrites() throws IOException {
        try (TestCluster cluster = TestCluster.of(3, root)) {
            cluster.write("one");
            TestCluster.Node leader = cluster.leader();
            RaftServer.Division division =
                    leader.server.server.getDivision(RatisNames.group(cluster.group));
            assertThatThrownBy(() -> FailedTransfer.begin(division))
                    .isInstanceOf(NullPointerException.class);
            assertThat(result(leader.log.append(bytes("refused"))))
                    .asInstanceOf(type(AppendResult.Rejected.class))
                    .extracting(AppendResult.Rejected::reason)
                    .asString()
                    .contains("being transferred");
            cluster.write("two");
            assertThat(cluster.leader().state.texts()).containsExactly("one", "two");
        }
    }

    /// An idle partition receives no write that would end the transfer.
    @Test
    void immediatelyFailedTransferDoesNotBlockMembershipChanges() throws IOException {
        try (TestCluster cluster = TestCluster.of(3, root)) {
            TestCluster.Node leader = cluster.leader();
            RaftServer.Division division =
                    leader.server.server.getDivision(RatisNames.group(cluster.group));
            assertThatThrownBy(() -> FailedTransfer.begin(division))
                    .isInstanceOf(NullPointerException.class);
            assertThat(result(leader.log.changeMembers(cluster.members())))
                    .isInstanceOf(MembershipResult.NotDone.class);

            await().atMost(TestCluster.LONG)
                    .until(() ->
                            result(cluster.leader().log.changeMembers(cluster.members()))
                                    instanceof MembershipResult.Done);
        }
    }

    @Test
    void storedListsLogsAndRemoveDeletesThem() {
        try (TestCluster cluster = TestCluster.of(1, root)) {
            TestCluster.Node node = cluster.leader();
            assertThat(node.server.stored()).containsExactly(cluster.group);
            assertThatThrownBy(() -> node.server.create(cluster.group, List.of(), node.state))
                    .isInstanceOf(InvalidArgumentException.class);
            CompletableFuture<AppendResult> last = node.log.append(bytes("last"));
            node.server.remove(cluster.group);
            assertThat(last).isDone();
            assertThat(node.server.stored()).isEmpty();
            assertThat(result(node.log.append(bytes("x"))))
                    .isInstanceOf(AppendResult.Rejected.class);
            assertThat(node.log.status().role()).isEqualTo(ReplicaStatus.Role.STOPPED);
            // It can return only as an empty replica that a leader adds.
            node.create(List.of());
            assertThat(node.server.stored()).containsExactly(cluster.group);
            assertThat(node.log.status().members()).isEmpty();
            assertThat(node.log.status().commitIndex()).isZero();
            assertThat(RatisNames.group(RatisNames.group(cluster.group).getUuid().toString()))
                    .contains(cluster.group);
            assertThat(RatisNames.group(GroupId.CONTROL_PLANE).getUuid().toString())
                    .isEqualTo("6b766173-6972-0000-0000-000000000000");
        }
    }

    @Test
    void seededGroupStartsLogAfterSeed() {
        try (TestCluster cluster = new TestCluster(root, c -> c, ReplicationMetrics.NONE)) {
            for (int i = 1; i <= 3; i++) {
                cluster.add("n" + i, "a");
            }
            cluster.nodes.values().forEach(node -> node.create(cluster.members(), seed()));
            cluster.write("first");
            assertThat(cluster.leader().state.applied().getFirst().position().index())
                    .isGreaterThan(500);
            cluster.awaitConverged();
            cluster.nodes.values().forEach(TestCluster.Node::stop);
            cluster.nodes.values().forEach(TestCluster.Node::restart);
            cluster.write("second");
            cluster.awaitConverged();
            assertThat(cluster.leader().state.texts()).containsExactly("first", "second");
        }
    }

    /// Like a split's child replica on a busy node: the others have flushed, and the term of the
    /// entry before the log's start is no longer known.
    @Test
    void lateInitialMemberReceivesLogAfterSeed() {
        RatisConfig.Flush atOnce = new RatisConfig.Flush(1, 1 << 20, Duration.ofMinutes(1));
        try (TestCluster cluster =
                new TestCluster(root, c -> c.withFlush(atOnce), ReplicationMetrics.NONE)) {
            for (int i = 1; i <= 3; i++) {
                cluster.add("n" + i, "a");
            }
            List<TestCluster.Node> initialMembers = List.copyOf(cluster.nodes.values());
            initialMembers.subList(0, 2).forEach(node -> node.create(cluster.members(), seed()));
            cluster.write("first");
            await().atMost(TestCluster.LONG)
                    .until(() -> cluster.leader().state.durablePosition().index() > 501);

            initialMembers.getLast().create(cluster.members(), seed());

            cluster.awaitConverged();
            assertThat(initialMembers.getLast().state.installs).isEmpty();
        }
    }

    private static RecordingStateMachine.Disk seed() {
        RecordingStateMachine.Disk disk = new RecordingStateMachine.Disk();
        disk.write(new LogPosition(1, 500), List.of());
        return disk;
    }

    @Test
    void applyThatThrowsIsFatal() {
        TestCluster cluster = TestCluster.of(1, root);
        TestCluster.Node node = cluster.leader();
        node.state.failsOnApply = true;
        CompletableFuture<AppendResult> append = node.log.append(bytes("bad"));
        await().atMost(TestCluster.LONG).until(() -> !cluster.fatal.isEmpty());
        assertThat(cluster.fatal.getFirst()).contains("applying").contains("told to fail");
        assertThat(cluster.fatal).hasSize(1);
        node.server.close();
        assertThat(result(append)).isInstanceOf(AppendResult.Unknown.class);
    }

    @Test
    void serverClosesThoughAnEntryFailsToApplyMeanwhile() {
        TestCluster cluster = TestCluster.of(1, root);
        TestCluster.Node node = cluster.leader();
        CountDownLatch gate = new CountDownLatch(1);
        node.state.failureGate = gate;
        node.state.failsOnApply = true;
        CompletableFuture<AppendResult> append = node.log.append(bytes("bad"));
        await().atMost(TestCluster.LONG)
                .until(() -> isAnywhere("RecordingStateMachine", "awaitOpen"));
        CompletableFuture<Void> closed = CompletableFuture.runAsync(node.server::close);
        await().atMost(TestCluster.LONG).until(() -> isAnywhere("SharedUpdater", "stopAndJoin"));
        gate.countDown();
        assertThat(result(closed)).isNull();
        assertThat(result(append)).isInstanceOf(AppendResult.Unknown.class);
    }

    private static boolean isAnywhere(String type, String method) {
        return Thread.getAllStackTraces().values().stream()
                .flatMap(Arrays::stream)
                .anyMatch(frame ->
                        frame.getClassName().endsWith("." + type)
                                && frame.getMethodName().equals(method));
    }

    @Test
    void serverThatRatisClosesByItselfIsFatal() throws Exception {
        TestCluster cluster = TestCluster.of(1, root);
        TestCluster.Node node = cluster.leader();
        node.server.raft().close();
        await().atMost(TestCluster.LONG).until(() -> !cluster.fatal.isEmpty());
        node.server.close();
        assertThat(node.log.status().role()).isEqualTo(ReplicaStatus.Role.STOPPED);
    }

    @Test
    void portInUseIsAnException() throws Exception {
        try (TestCluster cluster = TestCluster.of(1, root)) {
            TestCluster.Node node = cluster.leader();
            assertThatThrownBy(() ->
                            new RatisReplicationServer(
                                    RatisConfig.of(
                                            node.id, "127.0.0.1", node.port, root.resolve("other")),
                                    (message, cause) -> {
                                        throw new AssertionError(message, cause);
                                    },
                                    ReplicationMetrics.NONE))
                    .isInstanceOf(IOException.class);
        }
    }

    @Test
    void idleGroupIsFlushedAfterAWhile() {
        try (TestCluster cluster =
                TestCluster.of(
                        1,
                        root,
                        config ->
                                config.withFlush(
                                        new RatisConfig.Flush(
                                                1000, 1 << 20, Duration.ofMillis(300))))) {
            cluster.write("one");
            TestCluster.Node node = cluster.leader();
            await().atMost(TestCluster.LONG)
                    .until(() ->
                            node.state.durablePosition().index() == node.state.position().index());
        }
    }

    /// A node hosts hundreds of groups, most of them idle.
    @Test
    void doesNotWakeStateMachineOfIdleGroup() {
        try (TestCluster cluster = TestCluster.of(1, root)) {
            cluster.write("one");
            long before = waitsOfAppliers();

            await().atMost(TestCluster.LONG)
                    .during(Duration.ofSeconds(1))
                    .until(() -> waitsOfAppliers() - before < 5);
        }
    }

    private static long waitsOfAppliers() {
        return Arrays.stream(ManagementFactory.getThreadMXBean().dumpAllThreads(false, false))
                .filter(thread -> thread.getThreadName().startsWith("raft-apply"))
                .mapToLong(ThreadInfo::getWaitedCount)
                .sum();
    }
}
