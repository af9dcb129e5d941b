package io.kvasir.replication.ratis;

import static io.kvasir.replication.ratis.TestCluster.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.kvasir.replication.LogCorruptedException;
import io.kvasir.replication.LogPosition;
import io.kvasir.replication.ReplicatedLog.MembershipResult;
import io.kvasir.replication.ratis.convert.RatisNames;
import io.kvasir.replication.ratis.storage.GroupFiles;
import io.kvasir.replication.ratis.storage.GroupFiles.Phase;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.ratis.server.raftlog.RaftLog;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A founder that forgot the members that joined later would commit writes without them.
final class StoredMembersIT {
    private TestCluster cluster;
    private TestCluster.Node founder;
    private Path file;

    @BeforeEach
    void found(@TempDir Path root) {
        var flush = new RatisConfig.Flush(5, 1 << 20, Duration.ofHours(1));
        var kept = new RatisConfig.Retention(1, 1);
        cluster = TestCluster.of(1, root, config -> config.withFlush(flush).withKept(kept));
        cluster.write("one");
        founder = cluster.leader();
        file =
                new GroupFiles(founder.directory)
                        .log(cluster.group)
                        .resolve("current/raft-meta.conf");
        cluster.add("n2", "a").create(List.of());
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void keepsMembersThatTheLogNoLongerHas() throws IOException {
        grow();
        purgeMembers();

        stopAll();
        founder.restart();

        assertThat(founder.log.status().members()).hasSameElementsAs(cluster.members());
    }

    @Test
    void endsAndKeepsTheFileIfMembersCannotBeSaved() throws IOException {
        byte[] before = Files.readAllBytes(file);
        blockWrites();

        var _ = founder.log.changeMembers(cluster.members());

        await().atMost(TestCluster.LONG).until(() -> !cluster.fatal.isEmpty());
        stopAll();
        assertThat(cluster.fatal).singleElement().asString().contains("saving its members");
        assertThat(file).hasBinaryContent(before);
        cluster.fatal.clear();
    }

    /// A leader keeps notifying a replica whose disk is too full for a snapshot.
    @Test
    void notificationNeedsNoWrite() throws IOException {
        var leader =
                new ScriptedLeader(
                        cluster.group, founder.member(), founder.log.leadership().term());
        blockWrites();

        leader.notify(founder, 0, leader.configuration(100, cluster.members(), List.of()));

        assertThat(cluster.fatal).isEmpty();
    }

    @Test
    void rejectsLogWhoseMembersAreLost() throws IOException {
        grow();
        purgeMembers();
        stopAll();
        founder.start();

        for (String content : List.of("", "garbage")) {
            Files.writeString(file, content);
            assertThatThrownBy(founder::reopen).isInstanceOf(LogCorruptedException.class);
        }
        Files.delete(file);
        assertThatThrownBy(founder::reopen).hasMessageContaining("record of its members");
    }

    @Test
    void recoversLostMembersFromTheLog() throws IOException {
        grow();
        cluster.write("two");
        cluster.awaitConverged();
        result(founder.state.flush());
        stopAll();
        Files.delete(file);

        founder.restart();

        assertThat(founder.log.status().members()).hasSameElementsAs(cluster.members());
        assertThat(StoredMembers.committed(new GroupFiles(founder.directory), cluster.group))
                .hasSameElementsAs(cluster.members());
    }

    @Test
    void neverReturnsToTheInitialMembersAfterASnapshot() throws Exception {
        grow();
        TestCluster.Node other = cluster.except(founder).getFirst();
        await().atMost(TestCluster.LONG)
                .until(() ->
                        other.leads()
                                || result(founder.log.transferLeadership(other.id))
                                        instanceof MembershipResult.Done);
        cluster.write("two");

        ((RatisLog) founder.log).adapter().install(other.member(), LogPosition.NONE);

        assertThat(StoredMembers.initial(new GroupFiles(founder.directory), cluster.group))
                .isEmpty();
    }

    @Test
    void neverReturnsToTheInitialMembersAfterACrashInASnapshot() throws IOException {
        result(founder.state.flush());
        stopAll();
        GroupFiles files = new GroupFiles(founder.directory);
        files.update(cluster.group, entry -> entry.with(entry.base(), Phase.INSTALLING));

        founder.restart();

        assertThat(StoredMembers.initial(files, cluster.group)).isEmpty();
        cluster.write("two");
    }

    /// Such an error may pass, as a lack of file descriptors does.
    @Test
    void fileThatCannotBeOpenedIsNotCorrupt() throws IOException {
        purgeMembers();
        stopAll();
        founder.start();
        Files.delete(file);
        Files.createSymbolicLink(file, file);

        assertThatThrownBy(founder::reopen).isInstanceOf(UncheckedIOException.class);
    }

    /// Puts a directory in place of the temporary file.
    private void blockWrites() throws IOException {
        Files.createDirectories(file.resolveSibling("new-raft-meta.conf").resolve("occupied"));
    }

    private void grow() {
        await().atMost(TestCluster.LONG)
                .until(() ->
                        result(cluster.leader().log.changeMembers(cluster.members()))
                                instanceof MembershipResult.Done);
    }

    /// Writes until the log has no configuration. Each election adds one.
    private void purgeMembers() throws IOException {
        var replica = founder.server.raft().getDivision(RatisNames.group(cluster.group));
        RaftLog log = replica.getRaftLog();
        await().atMost(TestCluster.LONG)
                .until(() -> {
                    cluster.writeLarge("a", 1, 600_000);
                    return log.getStartIndex() > replica.getRaftConf().getLogEntryIndex();
                });
    }

    private void stopAll() {
        cluster.nodes.values().forEach(TestCluster.Node::stop);
    }
}
