package io.kvasir.replication.ratis;

import static io.kvasir.replication.ratis.TestCluster.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvasir.replication.GroupId;
import io.kvasir.replication.ReadIndexResult;
import io.kvasir.replication.ReplicatedLog;
import io.kvasir.replication.ReplicationMetrics;
import io.kvasir.replication.ratis.leader.FollowerTap;
import io.kvasir.replication.ratis.leader.StreamLogAppender;
import io.kvasir.replication.ratis.transport.PeerChannels;
import io.kvasir.replication.ratis.transport.TestChannels;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class HeartbeatCoalescerIT {
    private static final Predicate<AppendEntriesRequestProto> COALESCED =
            request -> request.getServerRequest().getCallId() == FollowerTap.HEARTBEAT_CALL;

    @TempDir Path root;

    /// From now on followers reject the selected messages, and count the others.
    private static Map<Object, AtomicInteger> lose(Predicate<AppendEntriesRequestProto> lost) {
        Map<Object, AtomicInteger> taken = new ConcurrentHashMap<>();
        CodeInjectionForTesting.put(
                "RaftServerImpl.appendEntries",
                (local, _, args) -> {
                    if (lost.test((AppendEntriesRequestProto) args[1])) {
                        throw new IllegalStateException("lost");
                    }
                    taken.computeIfAbsent(local, _ -> new AtomicInteger()).incrementAndGet();
                    return false;
                });
        return taken;
    }

    /// Waits for longer than any election timeout.
    private static void awaitTaken(Map<Object, AtomicInteger> taken, int followers) {
        await().atMost(TestCluster.LONG)
                .until(() ->
                        taken.size() == followers
                                && taken.values().stream().allMatch(each -> each.get() >= 6));
    }

    @Test
    void coalescedHeartbeatsAloneKeepLeadership() {
        assertKeepsOffice(COALESCED.negate());
    }

    @Test
    void fallsBackToStreamHeartbeatsWhenCoalescedOnesAreLost() {
        assertKeepsOffice(COALESCED);
    }

    private void assertKeepsOffice(Predicate<AppendEntriesRequestProto> lost) {
        try (TestCluster cluster = TestCluster.of(3, root, TestCluster::longElectionTimeouts)) {
            TestCluster.Node leader = cluster.leader();
            cluster.write("one");
            cluster.awaitConverged();
            long term = leader.log.leadership().term();
            awaitTaken(lose(lost), 2);
            assertThat(leader.log.leadership().ready()).isTrue();
            assertThat(leader.log.leadership().term()).isEqualTo(term);
        }
    }

    @Test
    void losesLeadershipWhenOnlyCoalescedHeartbeatsArrive() {
        try (TestCluster cluster = TestCluster.of(3, root)) {
            TestCluster.Node leader = cluster.leader();
            cluster.write("one");
            byte[] old = bytes(leader.id.toString());
            lose(COALESCED.negate().and(request -> isFrom(old, request)));
            var _ = leader.log.append(bytes("stuck"));
            assertThat(cluster.leaderExcept(leader)).isNotSameAs(leader);
            assertThat(TestCluster.result(leader.log.readBarrier()))
                    .isInstanceOf(ReadIndexResult.Failed.class);
        }
    }

    private static boolean isFrom(byte[] peer, AppendEntriesRequestProto request) {
        return Arrays.equals(request.getServerRequest().getRequestorId().toByteArray(), peer);
    }

    @Test
    void idleGroupsShareOneMessagePerPeer() {
        Deque<Integer> sizes = new ConcurrentLinkedDeque<>();
        ReplicationMetrics metrics =
                new ReplicationMetrics() {
                    @Override
                    public void heartbeatsSent(int groups) {
                        sizes.addFirst(groups);
                    }
                };
        try (TestCluster cluster = TestCluster.of(3, root, UnaryOperator.identity(), metrics)) {
            List<GroupId> groups = new ArrayList<>();
            for (int i = 0; i < 12; i++) {
                groups.add(new GroupId(100 + i));
            }
            groups.forEach(
                    group -> cluster.nodes.values().forEach(node -> create(cluster, node, group)));
            // A round has 26 heartbeats for at most six pairs of leader and peer.
            await().atMost(TestCluster.LONG)
                    .until(() -> sizes.stream().limit(30).mapToInt(size -> size).sum() >= 120);
        }
    }

    @Test
    void sendsOtherHeartbeatsWhenOneGroupFails() {
        AtomicInteger sent = new AtomicInteger();
        ReplicationMetrics metrics =
                new ReplicationMetrics() {
                    @Override
                    public void heartbeatsSent(int groups) {
                        sent.addAndGet(groups);
                    }
                };
        PeerChannels channels = TestChannels.plain();
        try (TestCluster cluster = TestCluster.of(3, root)) {
            cluster.write("one");
            TestCluster.Node leader = cluster.leader();
            HeartbeatCoalescer heartbeats =
                    new HeartbeatCoalescer(
                            RatisConfig.of(leader.id, "127.0.0.1", leader.port, leader.directory),
                            channels,
                            Long.MAX_VALUE,
                            metrics);
            List<StreamLogAppender> appenders = new ArrayList<>();
            appenders.add(null);
            ((RatisLog) leader.log).followers().appenders().forEach(appenders::add);
            await().atMost(TestCluster.LONG)
                    .until(() -> {
                        heartbeats.send(appenders, System.nanoTime());
                        return sent.get() > 0;
                    });
            heartbeats.close();
        } finally {
            channels.close();
        }
    }

    private static ReplicatedLog create(TestCluster cluster, TestCluster.Node node, GroupId group) {
        return node.server.create(
                group,
                cluster.members(),
                new RecordingStateMachine(new RecordingStateMachine.Disk(), _ -> null));
    }
}
