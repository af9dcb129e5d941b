package io.kvasir.replication.ratis;

import static io.kvasir.replication.ratis.TestCluster.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvasir.replication.GroupId;
import io.kvasir.replication.Member;
import io.kvasir.replication.ReadIndexResult;
import io.kvasir.replication.ReplicatedLog;
import io.kvasir.replication.ratis.convert.RatisNames;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.server.raftlog.segmented.SharedLog;
import org.apache.ratis.util.JavaUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A test of a follower with a stalled disk, and a full write queue. In other groups it must keep
/// serving requests that need no disk, although all messages arrive on the same network thread.
final class StalledDiskIT {
    private static final int WRITE_QUEUE_TASKS = 1_024;

    @TempDir Path root;
    private TestCluster cluster;
    private TestCluster.Node follower;
    private StalledDisk disk;

    /// A group of the leader and that follower, which needs both for a quorum.
    private List<ReplicatedLog> otherGroup;

    @BeforeEach
    void stallTheDiskOfAFollower() throws InterruptedException {
        // The other group cannot hold an election while the disk is stalled.
        cluster = TestCluster.of(3, root, TestCluster::longElectionTimeouts);
        TestCluster.Node leader = cluster.leader();
        follower = cluster.except(leader).getFirst();
        otherGroup = group(leader, follower);
        cluster.awaitConverged();
        disk = new StalledDisk(follower.server.writer);
    }

    private static List<ReplicatedLog> group(TestCluster.Node... nodes) {
        List<Member> members = Stream.of(nodes).map(TestCluster.Node::member).toList();
        List<ReplicatedLog> logs =
                Stream.of(nodes)
                        .map(node ->
                                node.server.create(
                                        new GroupId(8),
                                        members,
                                        new RecordingStateMachine(
                                                new RecordingStateMachine.Disk(), _ -> null)))
                        .toList();
        await().atMost(TestCluster.LONG).until(() -> logs.stream().anyMatch(StalledDiskIT::leads));
        return logs;
    }

    private static boolean leads(ReplicatedLog log) {
        return log.leadership().ready();
    }

    private void assertThatTheOtherGroupIsServed() {
        ReplicatedLog leader = otherGroup.stream().filter(StalledDiskIT::leads).findAny().get();
        assertThat(result(leader.readBarrier())).isInstanceOf(ReadIndexResult.Passed.class);
    }

    private void fillWriteQueue() throws IOException {
        SharedLog log =
                (SharedLog)
                        follower.server
                                .raft()
                                .getDivision(RatisNames.group(cluster.group))
                                .getRaftLog();
        List<Thread> tasks = new ArrayList<>();
        for (int i = 0; i < WRITE_QUEUE_TASKS; i++) {
            tasks.add(
                    Thread.startVirtualThread(
                            () -> JavaUtils.runAsUnchecked(log::awaitFileChanges)));
        }
        await().atMost(TestCluster.LONG)
                .until(() ->
                        !log.isHalfEmpty()
                                && tasks.stream()
                                        .noneMatch(
                                                task -> task.getState() == Thread.State.RUNNABLE));
    }

    @AfterEach
    void close() {
        disk.goOn();
        cluster.awaitConverged();
        cluster.close();
    }

    @Test
    void fullLogDoesNotBlockNetworkThread() throws IOException {
        fillWriteQueue();
        cluster.writeLarge("small", 50, 50_000);
        assertThatTheOtherGroupIsServed();
    }
}
