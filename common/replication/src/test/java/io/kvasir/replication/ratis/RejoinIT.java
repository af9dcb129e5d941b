package io.kvasir.replication.ratis;

import static io.kvasir.replication.ratis.TestCluster.LONG;
import static io.kvasir.replication.ratis.TestCluster.bytes;
import static io.kvasir.replication.ratis.TestCluster.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvasir.replication.AppendResult;
import io.kvasir.replication.LogPosition;
import io.kvasir.replication.ReadIndexResult;
import io.kvasir.replication.ReplicatedLog.MembershipResult;
import io.kvasir.replication.ratis.TestCluster.Node;
import io.kvasir.replication.ratis.convert.RatisNames;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A replica that is removed and added again under the same Raft id forms no majority with a member
/// that missed its removal.
final class RejoinIT {
    /// Several elections of the stale member fit in this.
    private static final Duration ELECTIONS = TestCluster.TIMEOUT_MAX.multipliedBy(4);

    private static final int REPLAYED_INDEX_MAX = 3;

    enum History {
        REMOVED,
        RESTARTED_DURING_REPLAY,
        REMOVED_BY_OLDER_BUILD
    }

    @TempDir Path root;
    private TestCluster cluster;

    @BeforeEach
    void start() {
        cluster = TestCluster.of(3, root);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @ParameterizedTest
    @EnumSource
    void electsNoMemberThatMissedTheRemoval(History history) throws IOException {
        List<String> texts = new ArrayList<>(cluster.writeLarge("entry", 12, 100_000));
        cluster.awaitConverged();
        Node c = cluster.except(cluster.leader()).getLast();
        LogPosition stale = c.state.position();
        c.stop();
        Node a = cluster.leader();
        Node b = cluster.except(a).stream().filter(node -> node != c).findFirst().orElseThrow();
        Node d = cluster.add("n4", "a");
        d.create(List.of());
        changeMembers(a, c, d);
        b.remove();
        cluster.write("W");
        texts.add("W");

        cluster.lose(append ->
                append.getServerRequest().getReplyId().equals(RatisNames.peer(b.id).toByteString())
                        && append.getEntriesList().stream()
                                .anyMatch(entry -> entry.getIndex() > REPLAYED_INDEX_MAX));
        addAgain(b, history);
        var _ = cluster.leader().log.changeMembers(List.of(a.member(), b.member(), d.member()));
        await().atMost(LONG).until(() -> division(b).getRaftLog().getFlushIndex() > 0);
        for (Node minority : List.of(b, c)) {
            cluster.cut(minority, a);
            cluster.cut(minority, d);
        }
        if (history == History.RESTARTED_DURING_REPLAY) {
            b.stop();
            b.restart();
        }
        cluster.lose(_ -> false);
        c.restart();

        await().during(ELECTIONS)
                .atMost(LONG)
                .failFast(() -> c.leads() || b.leads())
                .until(() -> true);
        assertThat(b.votesFor(c.id, 1000, stale)).isFalse();

        TestCluster.heal();
        c.stop();
        changeMembers(a, b, d);
        a.stop();
        cluster.write("with the vote of the returned replica");
        texts.add("with the vote of the returned replica");
        await().atMost(LONG)
                .untilAsserted(() -> assertThat(b.state.texts()).containsSubsequence(texts));
    }

    /// The old leader must not find a follower, or a confirmation of its reads, in the new replica.
    @Test
    void keepsItsTermAndItsVote() throws IOException {
        cluster.write("one");
        cluster.awaitConverged();
        Node leader = cluster.leader();
        Node b = cluster.except(leader).getFirst();
        Node c = cluster.except(leader).getLast();
        LogPosition longer = new LogPosition(100, 1000);
        c.stop();
        long oldTerm = leader.log.leadership().term();
        leader.stop();
        await().atMost(LONG).until(() -> b.votesFor(c.id, oldTerm + 100, longer));

        b.remove();
        b.create(List.of());
        assertThat(b.log.leadership().term()).isEqualTo(oldTerm + 100);
        b.stop();
        b.restart();
        assertThat(b.log.leadership().term()).isEqualTo(oldTerm + 100);
        assertThat(division(b).getRaftStorage().getMetadataFile().getMetadata().getVotedFor())
                .as("no other candidate gets its vote in that term")
                .isEqualTo(RatisNames.peer(b.id));
    }

    /// The replay passes through a configuration in which the replica is the only member.
    @Test
    void doesNotElectItselfWhileItReplaysAnOldConfiguration() throws IOException {
        cluster.close();
        cluster = TestCluster.of(1, root.resolve("alone"));
        Node b = cluster.leader();
        cluster.writeLarge("entry", 12, 100_000);
        Node a = cluster.add("n2", "a");
        a.create(List.of());
        changeMembers(a, b);
        await().atMost(LONG)
                .until(() ->
                        a.leads()
                                || result(b.log.transferLeadership(a.id))
                                        instanceof MembershipResult.Done);
        changeMembers(a);
        b.remove();

        cluster.lose(append ->
                append.getEntriesList().stream()
                        .anyMatch(entry -> entry.getIndex() > REPLAYED_INDEX_MAX));
        b.create(List.of());
        var _ = a.log.changeMembers(List.of(a.member(), b.member()));
        await().atMost(LONG).until(() -> division(b).getRaftLog().getFlushIndex() > 0);
        cluster.isolate(b);

        await().during(ELECTIONS).atMost(LONG).failFast(b::leads).until(() -> true);
        assertThat(result(b.log.append(bytes("lost")))).isInstanceOf(AppendResult.Rejected.class);
    }

    private void addAgain(Node node, History history) throws IOException {
        if (history != History.REMOVED_BY_OLDER_BUILD) {
            node.create(List.of());
            return;
        }
        Files.write(
                node.directory.resolve("group/" + cluster.group.value() + ".removed"), new byte[0]);
        Node leader = cluster.leader();
        ReadIndexResult.Passed barrier = (ReadIndexResult.Passed) result(leader.log.readBarrier());
        node.rejoin(new LogPosition(leader.log.leadership().term(), barrier.appliedIndex()));
    }

    private void changeMembers(Node... members) {
        await().atMost(LONG)
                .until(() ->
                        result(
                                        cluster.leader()
                                                .log
                                                .changeMembers(
                                                        Stream.of(members)
                                                                .map(Node::member)
                                                                .toList()))
                                instanceof MembershipResult.Done);
    }

    private RaftServer.Division division(Node node) throws IOException {
        return node.server.raft().getDivision(RatisNames.group(cluster.group));
    }
}
