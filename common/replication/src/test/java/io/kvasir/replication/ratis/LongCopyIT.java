package io.kvasir.replication.ratis;

import static io.kvasir.replication.ratis.TestCluster.LONG;
import static io.kvasir.replication.ratis.TestCluster.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvasir.model.cluster.DiskPressure;
import io.kvasir.replication.LocalDisk;
import io.kvasir.replication.ReplicatedLog.MembershipResult;
import io.kvasir.replication.ratis.TestCluster.Node;
import io.kvasir.replication.ratis.convert.RatisNames;
import io.kvasir.replication.ratis.storage.ConfigurationFile;
import io.kvasir.replication.ratis.storage.GroupFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Snapshot transfers during which more is written than the log retains, or the replica is removed.
final class LongCopyIT {
    @TempDir Path root;

    private final CountDownLatch copied = new CountDownLatch(1);

    private static RatisConfig forgetful(RatisConfig config) {
        return TestCluster.longElectionTimeouts(config)
                .withFlush(new RatisConfig.Flush(5, 1 << 20, Duration.ofHours(1)))
                .withKept(new RatisConfig.Retention(1, 1));
    }

    @Test
    void copySurvivesChangeOfLeader() {
        try (TestCluster cluster = TestCluster.of(2, root, LongCopyIT::forgetful)) {
            Node first = cluster.leader();
            Node second = cluster.except(first).getFirst();
            Node added = addAfterPurge(cluster);
            var change = first.log.changeMembers(cluster.members());
            awaitHold(cluster);
            long snapshot = first.state.position().index();

            cluster.writeLarge("b", 24, 600_000);
            // Longer than a purge takes.
            await().atMost(LONG)
                    .during(Duration.ofSeconds(4))
                    .until(() -> firstIndex(cluster, second) <= snapshot);
            assertThat(result(first.log.transferLeadership(second.id)))
                    .isInstanceOf(MembershipResult.Done.class);
            assertThat(result(change)).isInstanceOf(MembershipResult.NotDone.class);
            cluster.writeLarge("c", 8, 600_000);
            change = second.log.changeMembers(cluster.members());
            copied.countDown();

            assertThat(result(change)).isInstanceOf(MembershipResult.Done.class);
            cluster.awaitConverged();
            assertThat(added.state.installs).hasSize(1);
        }
    }

    @Test
    void changeEndsOnlyWithoutProgressAndKeepsTheLeader() {
        Duration stall = Duration.ofSeconds(4);
        try (TestCluster cluster =
                TestCluster.of(
                        1,
                        root,
                        config ->
                                forgetful(config)
                                        .withElectionTimeouts(
                                                Duration.ofSeconds(1), Duration.ofSeconds(2))
                                        .withStallTimeout(stall))) {
            Node leader = cluster.leader();
            long term = leader.log.leadership().term();
            Node added = addAfterPurge(cluster);
            var change = leader.log.changeMembers(cluster.members());
            await().atMost(LONG).during(stall.plusSeconds(1)).until(() -> !change.isDone());

            added.state.copyStalls = true;

            assertThat(result(change)).isInstanceOf(MembershipResult.NotDone.class);
            assertThat(leader.leads()).isTrue();
            // The transfer ends while no leader sends to it, and the group stays idle.
            copied.countDown();
            await().atMost(LONG)
                    .until(() ->
                            added.log.status().commitIndex() == leader.log.status().commitIndex());
            assertThat(result(leader.log.changeMembers(cluster.members())))
                    .isInstanceOf(MembershipResult.Done.class);
            assertThat(leader.log.leadership().term()).isEqualTo(term);
            assertThat(added.state.installs).hasSize(1);
        }
    }

    @Test
    void tightDiskHoldsOnlyWhatItCanSpare() {
        AtomicLong spare = new AtomicLong(1 << 30);
        LocalDisk tight =
                new LocalDisk() {
                    @Override
                    public DiskPressure pressure() {
                        return DiskPressure.TIGHT;
                    }

                    @Override
                    public long spareBytes() {
                        return spare.get();
                    }
                };
        try (TestCluster cluster =
                TestCluster.of(1, root, config -> forgetful(config).withDisk(tight))) {
            Node leader = cluster.leader();
            addAfterPurge(cluster);
            var _ = leader.log.changeMembers(cluster.members());
            awaitHold(cluster);
            long snapshot = leader.state.position().index();

            cluster.writeLarge("b", 16, 600_000);
            await().atMost(LONG)
                    .during(Duration.ofSeconds(1))
                    .until(() -> firstIndex(cluster, leader) <= snapshot);

            spare.set(1 << 20);
            await().atMost(LONG).until(() -> firstIndex(cluster, leader) > snapshot);
        }
    }

    @Test
    void failingCopiesHoldNoLog() {
        try (TestCluster cluster = TestCluster.of(1, root, LongCopyIT::forgetful)) {
            Node leader = cluster.leader();
            Node added = addAfterPurge(cluster);
            added.state.installFailures.set(1000);
            var _ = leader.log.changeMembers(cluster.members());
            await().atMost(LONG).until(() -> added.state.installFailures.get() < 999);

            writeUntilPurged(cluster, List.of(leader));
        }
    }

    @Test
    void copyOfRemovedReplicaEndsWithoutEffect() throws InterruptedException {
        try (TestCluster cluster = TestCluster.of(1, root, LongCopyIT::forgetful)) {
            Node added = removeDuringCopy(cluster);

            finishCopy(added.state);

            assertThat(cluster.fatal).isEmpty();
            assertThat(added.state.installs).isEmpty();
            // A recreated record would claim forever that the log exists.
            assertThat(added.server.stored()).isEmpty();
        }
    }

    @Test
    void copyOfRemovedReplicaLeavesItsSuccessorsFilesAlone() throws InterruptedException {
        try (TestCluster cluster = TestCluster.of(1, root, LongCopyIT::forgetful)) {
            Node added = removeDuringCopy(cluster);
            RecordingStateMachine removed = added.state;
            added.rejoin(cluster.leader().state.position());
            GroupFiles files = new GroupFiles(added.directory);
            GroupFiles.Entry record = files.read(cluster.group).orElseThrow();

            finishCopy(removed);

            assertThat(new ConfigurationFile(files.log(cluster.group)).read()).isEmpty();
            assertThat(files.read(cluster.group)).contains(record);
        }
    }

    /// @return the removed replica's server, which hears nothing more from the leader
    private Node removeDuringCopy(TestCluster cluster) {
        Node added = addAfterPurge(cluster);
        var _ = cluster.leader().log.changeMembers(cluster.members());
        await().atMost(LONG).until(() -> added.state.copying);
        cluster.isolate(added);
        added.remove();
        return added;
    }

    private void finishCopy(RecordingStateMachine receiver) throws InterruptedException {
        copied.countDown();
        assertThat(receiver.installer.join(LONG)).isTrue();
    }

    /// Starts a server whose replica needs a snapshot, which arrives when `copied` opens.
    private Node addAfterPurge(TestCluster cluster) {
        writeUntilPurged(cluster, List.copyOf(cluster.nodes.values()));
        Node added = cluster.add("added", "a");
        added.create(List.of());
        added.state.installGate = copied;
        return added;
    }

    /// Waits for the first report of a transfer, until which only the retention protects its
    /// entries.
    private static void awaitHold(TestCluster cluster) {
        RatisLog leader = (RatisLog) cluster.leader().log;
        await().atMost(LONG).until(() -> leader.followers().isJoinProgressing(System.nanoTime()));
    }

    private static void writeUntilPurged(TestCluster cluster, List<Node> nodes) {
        long before = cluster.leader().state.position().index();
        cluster.writeLarge("a", 16, 600_000);
        nodes.forEach(node ->
                await().atMost(LONG.dividedBy(2)).until(() -> firstIndex(cluster, node) > before));
    }

    private static long firstIndex(TestCluster cluster, Node node) throws IOException {
        return node.server
                .raft()
                .getDivision(RatisNames.group(cluster.group))
                .getRaftLog()
                .getStartIndex();
    }
}
