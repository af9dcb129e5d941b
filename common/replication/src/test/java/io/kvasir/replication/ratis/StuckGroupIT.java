package io.kvasir.replication.ratis;

import static io.kvasir.replication.ratis.TestCluster.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvasir.model.Bytes;
import io.kvasir.replication.LogPosition;
import io.kvasir.replication.Member;
import io.kvasir.replication.ReplicatedLog.MembershipResult;
import io.kvasir.replication.probe.Probe;
import io.kvasir.replication.ratis.storage.ConfigurationFile;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Rare states in which a membership change, an election or a shutdown must still end.
final class StuckGroupIT {
    /// Ratis's hook for each append that a follower receives, with its previous entry.
    private static final String APPEND_ENTRIES = "RaftServerImpl.appendEntries";

    @TempDir Path root;
    private TestCluster cluster;

    @AfterEach
    void close() {
        Probe.listen(null);
        CodeInjectionForTesting.remove(APPEND_ENTRIES);
        cluster.close();
    }

    private RaftLog raftLog(TestCluster.Node node) {
        return Divisions.of(node.server, cluster.group).orElseThrow().getRaftLog();
    }

    @Test
    void changeToOneMemberEndsIfItsEntryIsSyncedBeforeItTakesEffect() {
        cluster = TestCluster.of(2, root, TestCluster::longElectionTimeouts);
        cluster.nodes.values().iterator().next().log.campaign();
        cluster.write("one");
        TestCluster.Node leader = cluster.leader();
        RaftLog log = raftLog(leader);
        Probe.listen(probe -> {
            if (probe == Probe.CONFIGURATION_APPENDED) {
                await().atMost(TestCluster.LONG)
                        .until(() -> log.getFlushIndex() == log.getNextIndex() - 1);
            }
        });

        assertThat(result(leader.log.changeMembers(List.of(leader.member()))))
                .isInstanceOf(MembershipResult.Done.class);
    }

    @Test
    void leaderThatIsElectedDuringAChangeCommitsTheJointConfigurationFirst() throws Exception {
        cluster = TestCluster.of(0, root);
        List<TestCluster.Node> nodes = List.of(cluster.add("n1", "a"), cluster.add("n2", "a"));
        List<Member> remaining = cluster.members();
        var former = new ScriptedLeader(cluster.group, cluster.add("n3", "a").member(), 10);
        LogEntryProto joint = former.configuration(1, remaining, cluster.members());
        for (TestCluster.Node node : nodes) {
            node.create(cluster.members());
            former.append(
                    node,
                    LogPosition.NONE,
                    former.configuration(0, cluster.members(), List.of()),
                    joint);
        }

        TestCluster.Node leader = cluster.leader();

        assertThat(raftLog(leader).get(2).getConfigurationEntry().getOldPeersList()).hasSize(3);
        await().atMost(TestCluster.LONG)
                .until(() -> cluster.leader().log.status().members().equals(remaining));
    }

    /// The leader has died, and the member that it was removing has the longest log. The others
    /// need that member's vote, which it must deny.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void memberThatIsBeingRemovedLeadsIfNobodyElseCan(boolean hasFinalConfiguration) {
        cluster = TestCluster.of(0, root);
        TestCluster.Node staying = cluster.add("n1", "a");
        TestCluster.Node leaving = cluster.add("n2", "a");
        List<Member> remaining = List.of(staying.member());
        List<Member> old = cluster.members();
        var former = new ScriptedLeader(cluster.group, cluster.add("n3", "a").member(), 10);
        LogEntryProto first = former.configuration(0, old, List.of());
        LogEntryProto joint = former.configuration(1, remaining, old);
        leaving.create(old);
        former.append(
                leaving,
                LogPosition.NONE,
                first,
                joint,
                former.write(2),
                hasFinalConfiguration
                        ? former.configuration(3, remaining, List.of())
                        : former.configuration(3, remaining, old));
        leaving.stop();
        staying.create(old);
        former.append(staying, LogPosition.NONE, first, joint);

        leaving.restart();
        await().atMost(TestCluster.LONG).until(staying::leads);

        assertThat(staying.state.texts()).containsExactly("w2");
        assertThat(staying.log.status().members()).isEqualTo(remaining);
    }

    /// The follower may have other entries, from a first term that it has led itself. If it
    /// committed one of them, it could never catch up.
    @Test
    void requestWithoutPreviousEntryCommitsOnlyItsOwnEntries() {
        cluster = TestCluster.of(0, root);
        TestCluster.Node first = cluster.add("n1", "a");
        TestCluster.Node second = cluster.add("n2", "a");
        TestCluster.Node late = cluster.add("n3", "a");
        first.create(cluster.members());
        second.create(cluster.members());
        // More than one request can carry.
        List<String> texts = Collections.nCopies(6, "x".repeat(400_000));
        texts.forEach(cluster::write);
        Queue<AppendEntriesRequestProto> requests = new ConcurrentLinkedQueue<>();
        CodeInjectionForTesting.put(
                APPEND_ENTRIES,
                (_, _, arguments) ->
                        arguments[0] == null
                                && requests.add((AppendEntriesRequestProto) arguments[1]));

        late.create(cluster.members());
        cluster.awaitTexts(late, texts);

        assertThat(requests)
                .isNotEmpty()
                .extracting(request -> request.getLeaderCommit() - request.getEntriesCount())
                .allMatch(excess -> excess < 0);
    }

    @Test
    void initialMemberThatHasMissedAllEntriesHelpsToElectALeader() {
        cluster = TestCluster.of(0, root);
        TestCluster.Node first = cluster.add("n1", "a");
        TestCluster.Node second = cluster.add("n2", "a");
        TestCluster.Node late = cluster.add("n3", "a");
        first.create(cluster.members());
        second.create(cluster.members());
        cluster.write("one");
        TestCluster.Node survivor = cluster.leader();
        result(survivor.state.flush());
        first.stop();
        second.stop();

        late.create(cluster.members());
        survivor.restart();

        cluster.awaitTexts(late, List.of("one"));
    }

    @Test
    void rejectsAChangeThatNeedsAMemberWithoutEntries() {
        cluster = TestCluster.of(0, root);
        TestCluster.Node first = cluster.add("n1", "a");
        TestCluster.Node second = cluster.add("n2", "a");
        TestCluster.Node empty = cluster.add("n3", "a");
        first.create(cluster.members());
        second.create(cluster.members());
        cluster.write("one");
        TestCluster.Node leader = cluster.leader();

        MembershipResult change =
                result(leader.log.changeMembers(List.of(leader.member(), empty.member())));

        assertThat(change).isInstanceOf(MembershipResult.NotDone.class);
        cluster.write("two");
    }

    @Test
    void replicaLeadsWithASnapshotWhoseSenderDiedBeforeItsNextNotification() {
        cluster = TestCluster.of(1, root);
        cluster.write("one");
        TestCluster.Node source = cluster.leader();
        TestCluster.Node node = cluster.add("n2", "a");
        node.create(List.of());
        var leader = new ScriptedLeader(cluster.group, source.member(), 10);
        LogEntryProto alone = leader.configuration(1, List.of(node.member()), List.of());
        source.state.membershipAt = _ -> Bytes.ofOwned(ConfigurationFile.encode(List.of(alone)));

        leader.notify(node, 2, leader.configuration(1, cluster.members(), List.of()));

        await().atMost(TestCluster.LONG).until(node::leads);
        assertThat(node.state.texts()).containsExactly("one");
    }

    @Test
    void stopsWithASnapshotThatRatisHasNotResumedFrom() throws Exception {
        cluster = TestCluster.of(1, root);
        cluster.write("one");
        TestCluster.Node joiner = cluster.add("n2", "a");
        joiner.create(List.of());
        LogPosition snapshot =
                ((RatisLog) joiner.log)
                        .adapter()
                        .install(cluster.leader().member(), LogPosition.NONE);
        // Every purge does this.
        raftLog(joiner).updateSnapshotIndex(snapshot.index());

        assertThat(CompletableFuture.runAsync(joiner::stop)).succeedsWithin(TestCluster.LONG);
    }
}
