package io.kvasir.replication.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvasir.replication.ReplicationMetrics;
import io.kvasir.replication.ratis.convert.RatisNames;
import io.kvasir.replication.ratis.storage.EntryMemory;
import io.kvasir.replication.ratis.storage.RecentEntries;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.apache.ratis.server.raftlog.segmented.CachedBytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class EntryMemoryIT {
    private static final int ENTRIES = 100;
    private static final int ENTRY_CHARS = 10_000;
    private static final long CACHED_BYTES_MAX = 5 * RecentEntries.PIECE_BYTES;

    @TempDir private Path root;

    @Test
    void groupsShareEntryBudget() {
        AtomicInteger groups = new AtomicInteger();
        EntryMemory memory = new EntryMemory(64 << 20, groups::get);
        assertThat(memory.groupBytes()).isEqualTo(4 << 20);
        groups.set(16);
        assertThat(memory.groupBytes()).isEqualTo(4 << 20);
        groups.set(256);
        assertThat(memory.groupBytes()).isEqualTo(256 << 10);
    }

    @Test
    void fewGroupsGetLargeWindowsWithinTheBudget() {
        assertThat(new EntryMemory(48 << 20, () -> 1).windowBytes()).isEqualTo(8 << 20);
        assertThat(new EntryMemory(48 << 20, () -> 6).windowBytes()).isEqualTo(4 << 20);
        assertThat(new EntryMemory(48 << 20, () -> 96).windowBytes()).isEqualTo(256 << 10);
        assertThat(new EntryMemory(1 << 30, () -> 96).windowBytes()).isEqualTo(2 << 20);
    }

    @Test
    void evictsAppliedEntriesAndStillSendsThemToReturningFollower() throws IOException {
        try (TestCluster cluster = cluster()) {
            TestCluster.Node leader = cluster.leader();
            TestCluster.Node late = cluster.except(leader).getFirst();
            late.stop();
            cluster.writeLarge("entry", ENTRIES, ENTRY_CHARS);
            // One more chunk, plus the entries that are not applied yet.
            assertThat(cachedBytes(cluster, leader)).isLessThan(CACHED_BYTES_MAX);

            late.restart();
            cluster.awaitConverged();
            // Entries sent to the follower are not cached again.
            assertThat(cachedBytes(cluster, leader)).isLessThan(CACHED_BYTES_MAX);
        }
    }

    @Test
    void evictsEntriesThatNoFollowerLacks() throws IOException {
        try (TestCluster cluster = cluster()) {
            cluster.writeLarge("entry", ENTRIES, ENTRY_CHARS);
            cluster.awaitConverged();

            await().untilAsserted(() -> {
                cluster.write("small");
                for (TestCluster.Node node : cluster.nodes.values()) {
                    assertThat(cachedBytes(cluster, node)).isLessThan(ENTRY_CHARS);
                }
            });
        }
    }

    @Test
    void restartedReplicaKeepsItsLogOnDisk() throws IOException {
        try (TestCluster cluster = cluster()) {
            cluster.writeLarge("entry", ENTRIES, ENTRY_CHARS);
            cluster.awaitConverged();
            cluster.nodes.values().forEach(TestCluster.Node::stop);
            List<TestCluster.Node> nodes = List.copyOf(cluster.nodes.values());

            // Without a quorum it applies nothing.
            nodes.getFirst().restart();
            assertThat(cachedBytes(cluster, nodes.getFirst())).isZero();

            nodes.subList(1, 3).forEach(TestCluster.Node::restart);
            cluster.write("restarted");
            cluster.awaitConverged();
            assertThat(cachedBytes(cluster, nodes.getFirst())).isLessThan(CACHED_BYTES_MAX);
        }
    }

    @Test
    void followerWithStalledDiskReceivesOneWindow() throws Exception {
        try (TestCluster cluster = cluster(TestCluster::longElectionTimeouts)) {
            TestCluster.Node follower = cluster.except(cluster.leader()).getFirst();
            StalledDisk disk = new StalledDisk(follower.server.writer);
            try {
                cluster.writeLarge("entry", ENTRIES, ENTRY_CHARS);
                assertThat(cachedBytes(cluster, follower)).isLessThan(CACHED_BYTES_MAX);
            } finally {
                disk.goOn();
            }
            cluster.awaitConverged();
        }
    }

    @Test
    void followerWithStalledStateMachineStopsTheLeader() throws IOException {
        try (TestCluster cluster = cluster(TestCluster::longElectionTimeouts)) {
            TestCluster.Node follower = cluster.except(cluster.leader()).getFirst();
            CompletableFuture<Void> resumed = new CompletableFuture<>();
            cluster.state(follower.id).beforeApply = resumed::join;
            try {
                cluster.writeLarge("entry", ENTRIES, ENTRY_CHARS);
                assertThat(cachedBytes(cluster, follower)).isLessThan(CACHED_BYTES_MAX);
            } finally {
                resumed.complete(null);
            }
            cluster.awaitConverged();
        }
    }

    private TestCluster cluster() {
        return cluster(UnaryOperator.identity());
    }

    /// Three replicas with a budget of an eighth of what the tests write.
    private TestCluster cluster(UnaryOperator<RatisConfig> settings) {
        TestCluster cluster = new TestCluster(root, settings, ReplicationMetrics.NONE);
        cluster.entryBytesMax = 2 * RecentEntries.PIECE_BYTES;
        for (String node : List.of("n1", "n2", "n3")) {
            cluster.add(node, "a");
        }
        var members = cluster.members();
        cluster.nodes.values().forEach(node -> node.create(members));
        cluster.write("begun");
        cluster.awaitConverged();
        return cluster;
    }

    private static long cachedBytes(TestCluster cluster, TestCluster.Node node) throws IOException {
        return CachedBytes.of(
                node.server.raft().getDivision(RatisNames.group(cluster.group)).getRaftLog());
    }
}
