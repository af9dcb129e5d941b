package io.kvasir.replication.ratis;

import static io.kvasir.replication.ratis.TestCluster.bytes;
import static io.kvasir.replication.ratis.TestCluster.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvasir.model.partition.ReplicaId;
import io.kvasir.replication.AppendResult;
import io.kvasir.replication.LogPosition;
import io.kvasir.replication.Member;
import io.kvasir.replication.ReadIndexResult;
import io.kvasir.replication.ReplicaStatus;
import io.kvasir.replication.ReplicatedLog.MembershipResult;
import io.kvasir.replication.ratis.convert.RatisNames;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.raftlog.RaftLog;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class MembershipIT {
    @TempDir Path root;

    /// A short log retention, so that a late replica needs a snapshot.
    private static RatisConfig forgetful(RatisConfig config) {
        return config.withFlush(new RatisConfig.Flush(5, 1 << 20, Duration.ofHours(1)))
                .withKept(new RatisConfig.Retention(1, 1));
    }

    private static List<String> write(TestCluster cluster, String prefix, int count) {
        List<String> texts = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            cluster.write(prefix + i);
            texts.add(prefix + i);
        }
        return texts;
    }

    @Test
    void formerLeaderIsRemovedOnlyOnceItKnowsTheOutcomeOfItsEntries() {
        try (TestCluster cluster =
                TestCluster.of(3, root, config -> config.withAppendWait(TestCluster.LONG))) {
            cluster.write("one");
            cluster.awaitConverged();
            TestCluster.Node former = cluster.leader();
            List<Member> others =
                    cluster.except(former).stream().map(TestCluster.Node::member).toList();
            cluster.isolate(former);
            CompletableFuture<AppendResult> inFlight = former.log.append(bytes("lost"));

            assertThat(result(cluster.leaderExcept(former).log.changeMembers(others)))
                    .isInstanceOfSatisfying(
                            MembershipResult.NotDone.class,
                            rejected -> assertThat(rejected.reason()).contains("former leader"));

            TestCluster.heal();
            cluster.change(others);
            former.remove();
            assertThat(result(inFlight)).isInstanceOf(AppendResult.Rejected.class);
        }
    }

    @Test
    void addsReplicaThatIsInALaterTerm() {
        try (TestCluster cluster = TestCluster.of(1, root)) {
            cluster.write("one");
            TestCluster.Node added = cluster.add("n2", "a");
            added.rejoin(new LogPosition(50, 1));

            cluster.change(cluster.members());

            cluster.awaitTexts(added, List.of("one"));
        }
    }

    @Test
    void deadFormerLeaderIsRemovedAfterTheAppendWait() {
        try (TestCluster cluster =
                TestCluster.of(3, root, config -> config.withAppendWait(Duration.ofSeconds(1)))) {
            cluster.write("one");
            cluster.awaitConverged();
            TestCluster.Node former = cluster.leader();
            List<Member> others =
                    cluster.except(former).stream().map(TestCluster.Node::member).toList();
            former.stop();

            cluster.change(others);

            assertThat(cluster.leader().log.status().members()).hasSameElementsAs(others);
        }
    }

    @Test
    void wipedMemberRejoinsBySnapshotAndOldIdIsRejected() {
        try (TestCluster cluster = TestCluster.of(3, root, MembershipIT::forgetful)) {
            List<String> texts = cluster.writeLarge("a", 12, 600_000);
            cluster.awaitConverged();
            TestCluster.Node leader = cluster.leader();
            TestCluster.Node wiped = cluster.except(leader).getFirst();
            wiped.stop();
            cluster.nodes.remove(wiped.id);
            // The same address under another storage id, as after a lost disk.
            TestCluster.Node fresh = cluster.replace(wiped, "b");
            fresh.create(List.of());
            texts.addAll(write(cluster, "b", 5));
            assertThat(fresh.state.position().index()).as("answered for its old self").isZero();
            assertThat(fresh.log.status().role()).isEqualTo(ReplicaStatus.Role.LEARNER);

            List<Member> without =
                    cluster.members().stream().filter(m -> !m.equals(fresh.member())).toList();
            cluster.change(without);
            fresh.state.installFailures.set(2);
            cluster.change(cluster.members());
            cluster.awaitTexts(fresh, texts);
            assertThat(fresh.state.installs).isNotEmpty();
            texts.addAll(write(cluster, "c", 10));
            cluster.awaitTexts(fresh, texts);
            assertThat(cluster.leader().log.status().members())
                    .containsExactlyElementsOf(
                            cluster.members().stream()
                                    .sorted((x, y) -> x.replica().compareTo(y.replica()))
                                    .toList());
            fresh.stop();
            fresh.restart();
            cluster.awaitTexts(fresh, texts);
        }
    }

    @Test
    void readIndexPassesDuringMembershipChanges() {
        try (TestCluster cluster = TestCluster.of(3, root, TestCluster::longElectionTimeouts)) {
            cluster.write("one");
            TestCluster.Node leader = cluster.leader();
            TestCluster.Node fourth = cluster.add("n4", "a");
            fourth.create(List.of());
            CompletableFuture<MembershipResult> adding =
                    leader.log.changeMembers(cluster.members());
            int passed = 0;
            while (!adding.isDone()) {
                passed +=
                        result(leader.log.readBarrier()) instanceof ReadIndexResult.Passed ? 1 : 0;
            }
            assertThat(result(adding)).isInstanceOf(MembershipResult.Done.class);
            TestCluster.Node removed =
                    cluster.except(leader).stream().filter(n -> n != fourth).findFirst().get();
            List<Member> three =
                    cluster.members().stream().filter(m -> !m.equals(removed.member())).toList();
            CompletableFuture<MembershipResult> removing = leader.log.changeMembers(three);
            while (!removing.isDone()) {
                passed +=
                        result(leader.log.readBarrier()) instanceof ReadIndexResult.Passed ? 1 : 0;
            }
            assertThat(result(removing)).isInstanceOf(MembershipResult.Done.class);
            assertThat(result(leader.log.readBarrier())).isInstanceOf(ReadIndexResult.Passed.class);
            assertThat(passed).isPositive();
            removed.server.remove(cluster.group);
            cluster.write("two");
            cluster.awaitTexts(fourth, List.of("one", "two"));
        }
    }

    /// Until the change is committed, the others may need the leaving member's vote.
    @Test
    void leavingMemberStaysWhenLeaderFailsMidChange() {
        try (TestCluster cluster = TestCluster.of(4, root)) {
            cluster.write("one");
            TestCluster.Node leader = cluster.leader();
            TestCluster.Node leaving = cluster.except(leader).getFirst();
            cluster.cut(leader, cluster.except(leader).get(1));
            cluster.except(leader).getLast().stop();
            List<Member> others =
                    cluster.except(leaving).stream().map(TestCluster.Node::member).toList();
            CompletableFuture<MembershipResult> change = leader.log.changeMembers(others);
            await().atMost(TestCluster.LONG).until(() -> isChanging(cluster, leaving));
            cluster.isolate(leaving);
            await().atMost(TestCluster.LONG)
                    .until(() ->
                            leaving.log.status().leaderContactAgeNanos()
                                    > 2 * TestCluster.TIMEOUT_MAX.toNanos());
            assertThat(leaving.log.status().members()).contains(leaving.member());
            assertThat(result(change)).isInstanceOf(MembershipResult.NotDone.class);

            TestCluster.heal();
            cluster.write("two");
            await().atMost(TestCluster.LONG)
                    .until(() -> cluster.leader().log.status().members().size() == others.size());
        }
    }

    /// The new member counts once it is in the others' logs, and one old member is permanently
    /// lost. Without the new member's vote, no leader could be elected.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void newMemberVotesBeforeLeaderConfirmsCatchUp(boolean restarts) {
        try (TestCluster cluster = TestCluster.of(3, root, TestCluster::longElectionTimeouts)) {
            cluster.write("one");
            TestCluster.Node leader = cluster.leader();
            TestCluster.Node follower = cluster.except(leader).getFirst();
            cluster.except(leader).getLast().stop();
            TestCluster.Node fourth = cluster.add("n4", "a");
            fourth.create(List.of());
            long term = leader.log.leadership().term();
            cluster.lose(append ->
                    append.getLeaderTerm() == term
                            && makesMember(append)
                            && fourth.receives(append));
            CompletableFuture<MembershipResult> adding =
                    leader.log.changeMembers(cluster.members());
            await().atMost(TestCluster.LONG)
                    .until(() -> isChanging(cluster, leader) && isChanging(cluster, follower));
            if (restarts) {
                leader.stop();
                fourth.stop();
                fourth.restart();
                leader.restart();
            } else {
                leader.log.resign();
            }

            cluster.write("two");
            cluster.awaitTexts(fourth, List.of("one", "two"));
            assertThat(result(adding)).isNotInstanceOf(MembershipResult.Done.class);
        }
    }

    /// The fourth replica has the longest log, and needs the votes of both remaining ones.
    @Test
    void memberThatMissedAdditionVotesForNewMember() throws IOException {
        try (TestCluster cluster = TestCluster.of(3, root, TestCluster::longElectionTimeouts)) {
            cluster.write("one");
            cluster.awaitConverged();
            TestCluster.Node away = cluster.except(cluster.leader()).getFirst();
            away.stop();
            TestCluster.Node fourth = cluster.add("n4", "a");
            fourth.create(List.of());
            cluster.change(cluster.members());
            TestCluster.Node leader = cluster.leader();
            cluster.awaitTexts(fourth, List.of("one"));
            cluster.lose(append -> append.getEntriesCount() > 0 && !fourth.receives(append));
            long before = log(cluster, leader).getNextIndex();
            var _ = leader.log.append(bytes("two"));
            await().atMost(TestCluster.LONG)
                    .until(() -> log(cluster, fourth).getNextIndex() > before);
            leader.stop();
            cluster.lose(_ -> false);
            away.restart();

            cluster.write("three");
            cluster.awaitTexts(away, List.of("one", "two", "three"));
        }
    }

    /// Under the joint configuration the third replica has the whole log and reports itself as a
    /// follower, but losing either old member would still lose the old majority.
    @Test
    void thirdMemberIsJoiningUntilChangeCommits() {
        try (TestCluster cluster = TestCluster.of(2, root, TestCluster::longElectionTimeouts)) {
            cluster.write("one");
            TestCluster.Node leader = cluster.leader();
            TestCluster.Node second = cluster.except(leader).getFirst();
            TestCluster.Node third = cluster.add("n3", "a");
            third.create(List.of());
            cluster.lose(append -> isJoint(append) && second.receives(append));
            var _ = leader.log.changeMembers(cluster.members());
            await().atMost(TestCluster.LONG).until(() -> isChanging(cluster, third));

            assertThat(third.log.status().role()).isEqualTo(ReplicaStatus.Role.FOLLOWER);
            assertThat(leader.log.status().members()).contains(third.member());
            assertThat(joining(leader)).containsExactly(third.id);

            cluster.lose(_ -> false);
            await().atMost(TestCluster.LONG).until(() -> joining(cluster.leader()).isEmpty());
            cluster.leader().stop();
            cluster.write("two");
        }
    }

    private static List<ReplicaId> joining(TestCluster.Node leader) {
        return leader.log.status().followers().entrySet().stream()
                .filter(follower -> follower.getValue().joining())
                .map(Map.Entry::getKey)
                .toList();
    }

    private static boolean isJoint(AppendEntriesRequestProto append) {
        return append.getEntriesList().stream()
                .anyMatch(entry -> entry.getConfigurationEntry().getOldPeersCount() > 0);
    }

    /// Ratis may send the new configuration just before it records that a member has caught up. If
    /// that entry arrived, the change would complete.
    private static boolean makesMember(AppendEntriesRequestProto append) {
        return !append.getInitializing() || isJoint(append);
    }

    private static boolean isChanging(TestCluster cluster, TestCluster.Node node)
            throws IOException {
        return !node.server
                .raft()
                .getDivision(RatisNames.group(cluster.group))
                .getRaftConf()
                .getPreviousPeers()
                .isEmpty();
    }

    @Test
    void laggingMemberGetsOneSnapshotWhileLogIsRetained() {
        try (TestCluster cluster = TestCluster.of(3, root, MembershipIT::forgetful)) {
            List<String> texts = write(cluster, "a", 3);
            TestCluster.Node late = cluster.except(cluster.leader()).getFirst();
            late.stop();
            long last = cluster.leader().state.position().index();
            texts.addAll(cluster.writeLarge("b", 12, 600_000));
            // A log is purged incrementally, and would still have the missed entries.
            await().atMost(TestCluster.LONG)
                    .until(() -> firstIndex(cluster, cluster.leader()) > last);
            CountDownLatch gate = new CountDownLatch(1);
            late.start();
            late.reopen(gate);
            await().atMost(TestCluster.LONG).until(() -> late.state.copying);
            assertThat(result(late.alone(100, () -> {}).append(bytes("other"))))
                    .as("of a group that has nothing to do with the copy")
                    .isInstanceOf(AppendResult.Committed.class);
            // Enough to roll the log over twice: without a hold, the snapshot would be too old.
            texts.addAll(cluster.writeLarge("c", 16, 600_000));
            gate.countDown();
            cluster.awaitTexts(late, texts);
            assertThat(late.state.installs).hasSize(1);
            late.stop();
            late.restart();
            cluster.awaitTexts(late, texts);
        }
    }

    @Test
    void leaderRetainsNoLogForLostMember() {
        try (TestCluster cluster = TestCluster.of(3, root, MembershipIT::forgetful)) {
            cluster.write("one");
            TestCluster.Node leader = cluster.leader();
            cluster.except(leader).getFirst().stop();
            for (int i = 0; i < 3; i++) {
                long last = leader.state.position().index();
                cluster.writeLarge("a" + i, 16, 600_000);
                await().atMost(TestCluster.LONG).until(() -> firstIndex(cluster, leader) > last);
            }
        }
    }

    private static long firstIndex(TestCluster cluster, TestCluster.Node node) throws IOException {
        return log(cluster, node).getStartIndex();
    }

    private static RaftLog log(TestCluster cluster, TestCluster.Node node) throws IOException {
        return node.server.raft().getDivision(RatisNames.group(cluster.group)).getRaftLog();
    }
}
