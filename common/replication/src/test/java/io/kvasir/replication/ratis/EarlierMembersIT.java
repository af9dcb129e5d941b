package io.kvasir.replication.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.kvasir.model.Bytes;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.replication.LogCorruptedException;
import io.kvasir.replication.LogPosition;
import io.kvasir.replication.Member;
import io.kvasir.replication.ratis.convert.RatisNames;
import io.kvasir.replication.ratis.storage.GroupFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A replica uses the members of its own state and log, whatever else it is told.
///
/// The replica under test begins as a member of {n1, x}, and x never runs. So it stays a follower
/// of the scripted leaders. Snapshots come from n2, which leads a group of its own.
final class EarlierMembersIT {
    private static final Member X = absent("x");
    private static final Member Y = absent("y");
    private static final Member Z = absent("z");

    private TestCluster cluster;
    private TestCluster.Node node;
    private ScriptedLeader first;
    private ScriptedLeader second;

    private static Member absent(String name) {
        return new Member(ReplicaId.parse(name + ".a"), "127.0.0.1:1");
    }

    @BeforeEach
    void start(@TempDir Path root) {
        cluster = TestCluster.of(0, root);
        node = cluster.add("n1", "a");
        node.create(with(X));
        first = new ScriptedLeader(cluster.group, X, 10);
        second = new ScriptedLeader(cluster.group, Y, 11);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private List<Member> with(Member... others) {
        return Stream.concat(Stream.of(node.member()), Stream.of(others)).toList();
    }

    private RaftServer.Division division() {
        return Divisions.of(node.server, cluster.group).orElseThrow();
    }

    private List<Member> voters() {
        return RatisNames.members(division().getRaftConf().getCurrentPeers());
    }

    private void restart() {
        node.stop();
        node.restart();
    }

    /// Gives the replica a state at index 5 with the members {n1, x, y}, and no log before it.
    private void startFromAState() throws IOException {
        node.stop();
        node.state.disk().write(new LogPosition(10, 5), List.of());
        GroupFiles files = new GroupFiles(node.directory);
        files.update(cluster.group, entry -> entry.with(5, entry.phase()));
        writePlainFile(first.configuration(3, with(X, Y), List.of()));
        node.restart();
    }

    /// Writes the members as releases up to 0.5.0 do.
    private void writePlainFile(LogEntryProto entry) throws IOException {
        Path log = new GroupFiles(node.directory).log(cluster.group);
        Files.write(log.resolve("current/raft-meta.conf"), entry.toByteArray());
    }

    @Test
    void keepsItsMembersIfItCatchesUpFromTheLogAfterANotification() throws IOException {
        startFromAState();
        first.notify(node, 0, first.configuration(100, with(X, Y), List.of()));
        restart();

        second.append(node, new LogPosition(10, 5), second.write(6));

        assertThat(voters()).isEqualTo(with(X, Y));
    }

    @Test
    void keepsTheMembersThatAnEarlierReleaseTookFromANotification() throws IOException {
        startFromAState();
        node.stop();
        writePlainFile(
                first.configuration(100, with(X, Y), List.of()).toBuilder().clearTerm().build());
        node.restart();

        second.append(node, new LogPosition(10, 5), second.write(6));

        assertThat(voters()).isEqualTo(with(X, Y));
    }

    @Test
    void takesLaterMembersFromTheLogThanAnEarlierReleaseCouldSave() throws IOException {
        LogEntryProto start = first.configuration(0, with(X), List.of());
        first.append(
                node,
                LogPosition.NONE,
                start,
                first.configuration(1, with(X, Y), List.of()),
                first.write(2));
        node.stop();
        node.state.disk().write(new LogPosition(10, 2), List.of());
        writePlainFile(start);

        node.restart();

        assertThat(voters()).isEqualTo(with(X, Y));
    }

    @Test
    void keepsAConfigurationAfterARepeatedEntry() {
        LogEntryProto start = first.configuration(0, with(X), List.of());
        first.append(
                node,
                LogPosition.NONE,
                start,
                first.write(1),
                first.configuration(2, with(X, Y), with(X)));

        first.append(node, new LogPosition(10, 0), first.write(1));

        assertThat(voters()).isEqualTo(with(X, Y));
    }

    @Test
    void usesAConfigurationThatReplacesOtherEntries() {
        first.append(
                node, LogPosition.NONE, first.configuration(0, with(X), List.of()), first.write(1));

        second.append(node, new LogPosition(10, 0), second.configuration(1, with(X, Y), with(X)));

        assertThat(voters()).isEqualTo(with(X, Y));
    }

    @Test
    void replacesAnUncommittedFirstEntry() {
        first.append(node, LogPosition.NONE, first.configuration(0, with(X), List.of()));
        second.append(node, LogPosition.NONE, second.configuration(0, with(X, Y), List.of()));

        assertThat(voters()).isEqualTo(with(X, Y));
    }

    @Test
    void forgetsAConfigurationThatOtherEntriesReplace() {
        first.append(
                node,
                LogPosition.NONE,
                first.configuration(0, with(X), List.of()),
                first.write(1),
                first.configuration(2, with(X, Z), with(X)));

        second.append(node, new LogPosition(10, 0), second.write(1));

        assertThat(voters()).isEqualTo(with(X));
    }

    /// A running server whose state is at the index 2 or later.
    private TestCluster.Node source() {
        TestCluster.Node source = cluster.add("n2", "a");
        source.create(List.of(source.member()));
        cluster.write("one");
        cluster.write("two");
        return source;
    }

    private void install(TestCluster.Node source, List<Member> notified) {
        var leader = new ScriptedLeader(cluster.group, source.member(), 20);
        await().atMost(TestCluster.LONG)
                .until(() ->
                        leader.notify(node, 2, leader.configuration(100, notified, List.of()))
                                == InstallSnapshotResult.SNAPSHOT_INSTALLED);
    }

    @Test
    void takesItsMembersFromTheSnapshotAndNotFromTheNotification() {
        TestCluster.Node source = source();

        install(source, with(source.member(), Z));

        assertThat(voters()).containsExactly(source.member());
        restart();
        assertThat(voters()).containsExactly(source.member());
    }

    @Test
    void rejectsASnapshotWithoutItsMembers() {
        TestCluster.Node source = source();
        source.state.membershipAt = _ -> Bytes.EMPTY;
        var leader = new ScriptedLeader(cluster.group, source.member(), 20);
        leader.notify(node, 0, leader.configuration(100, with(source.member(), Z), List.of()));

        assertThatThrownBy(() ->
                        ((RatisLog) node.log).adapter().install(source.member(), LogPosition.NONE))
                .hasMessageContaining("without its members");
        assertThat(voters()).isEqualTo(with(X));
    }

    /// The uncommitted entries of a deposed leader, which reach beyond the snapshot.
    private void appendLongLog() {
        first.append(node, LogPosition.NONE, first.configuration(0, with(X), List.of()));
        for (int i = 1; i < 20; i++) {
            first.append(node, new LogPosition(10, i - 1), first.write(i));
        }
    }

    @Test
    void discardsALogThatTheSnapshotContradicts() {
        appendLongLog();
        TestCluster.Node source = source();

        install(source, with(source.member()));

        assertThat(node.log.lastPosition()).isEqualTo(node.state.position());
    }

    @Test
    void reportsSuchALogOfAnEarlierReleaseAsCorrupt() throws IOException {
        appendLongLog();
        node.stop();
        node.state.disk().write(new LogPosition(11, 5), List.of());
        new GroupFiles(node.directory).update(cluster.group, entry -> entry.with(5, entry.phase()));
        writePlainFile(first.configuration(0, with(X), List.of()));

        assertThatThrownBy(node::restart).isInstanceOf(LogCorruptedException.class);
    }

    @Test
    void discardsThatLogAlsoAfterACrashAsTheSnapshotEnds() throws Exception {
        appendLongLog();
        TestCluster.Node source = source();
        var leader = new ScriptedLeader(cluster.group, source.member(), 20);
        leader.notify(node, 0, leader.configuration(100, with(source.member()), List.of()));

        LogPosition snapshot =
                ((RatisLog) node.log).adapter().install(source.member(), LogPosition.NONE);
        restart();

        assertThat(node.log.lastPosition()).isEqualTo(snapshot);
    }
}
