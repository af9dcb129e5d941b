package io.kvasir.replication.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.kvasir.replication.LogPosition;
import io.kvasir.replication.ratis.convert.RatisNames;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.RaftLog;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests that call a replica as a bug would, and then find its entries intact.
final class LogInvariantsIT {
    private static final List<String> TEXTS = List.of("first", "second");

    @TempDir Path root;

    @Test
    void neverTruncatesCommittedEntries() throws IOException {
        try (TestCluster cluster = TestCluster.of(1, root)) {
            TEXTS.forEach(cluster::write);
            TestCluster.Node node = cluster.leader();
            RaftLog log = raftLog(cluster, node);

            var truncated = log.truncate(log.getLastCommittedIndex());

            assertThatThrownBy(truncated::join).hasStackTraceContaining("invariant log-truncation");
            assertEndsAndRecovers(cluster, node, "writing the log failed");
        }
    }

    @Test
    void neverPurgesEntriesThatAreNotFlushed() throws IOException {
        try (TestCluster cluster = TestCluster.of(1, root)) {
            TEXTS.forEach(cluster::write);
            TestCluster.Node node = cluster.leader();
            RaftLog log = raftLog(cluster, node);

            assertThat(log.purge(log.getLastCommittedIndex())).isCompletedExceptionally();

            assertEndsAndRecovers(cluster, node, "invariant log-purge");
        }
    }

    @Test
    void neverAppliesAnEntryAfterAGap() {
        try (TestCluster cluster = TestCluster.of(1, root)) {
            TEXTS.forEach(cluster::write);
            TestCluster.Node node = cluster.leader();
            StateMachineAdapter adapter = ((RatisLog) node.log).adapter();
            LogPosition last = adapter.applied();
            var entry = LogEntryProto.newBuilder().setTerm(last.term()).setIndex(last.index() + 2);

            await().atMost(TestCluster.LONG)
                    .until(() -> {
                        adapter.begin();
                        adapter.apply(entry.build());
                        adapter.end();
                        return !cluster.fatal.isEmpty();
                    });

            assertEndsAndRecovers(cluster, node, "invariant apply-order");
        }
    }

    /// A delayed notification asks for an index that the follower has long applied.
    @Test
    void installsNoSnapshotBelowTheAppliedIndex() {
        try (TestCluster cluster = TestCluster.of(2, root)) {
            TEXTS.forEach(cluster::write);
            cluster.awaitConverged();
            TestCluster.Node source = cluster.leader();
            TestCluster.Node node = cluster.except(source).getFirst();
            StateMachineAdapter adapter = ((RatisLog) node.log).adapter();
            source.state = new RecordingStateMachine(new RecordingStateMachine.Disk(), _ -> null);

            assertThatThrownBy(() -> adapter.install(source.member(), LogPosition.NONE))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("is less than");

            assertThat(node.state.texts()).isEqualTo(TEXTS);
        }
    }

    /// Its installation was queued while it caught up from the log.
    @Test
    void leaderInstallsNoSnapshot() {
        try (TestCluster cluster = TestCluster.of(1, root)) {
            TestCluster.Node node = cluster.leader();
            StateMachineAdapter adapter = ((RatisLog) node.log).adapter();

            assertThatThrownBy(() -> adapter.install(node.member(), LogPosition.NONE))
                    .isInstanceOf(IOException.class);

            cluster.write("one");
        }
    }

    private static RaftLog raftLog(TestCluster cluster, TestCluster.Node node) throws IOException {
        return node.server.raft().getDivision(RatisNames.group(cluster.group)).getRaftLog();
    }

    private static void assertEndsAndRecovers(
            TestCluster cluster, TestCluster.Node node, String reason) {
        assertThat(cluster.fatal).anyMatch(each -> each.contains(reason));
        node.stop();
        cluster.fatal.clear();
        node.restart();
        cluster.awaitTexts(node, TEXTS);
    }
}
