package io.kvasir.replication.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import io.kvasir.replication.ratis.convert.RatisNames;
import io.kvasir.replication.ratis.leader.FollowerTaps;
import io.kvasir.replication.ratis.leader.StreamLogAppender;
import io.kvasir.replication.ratis.transport.LogConnections.Connection;
import io.kvasir.replication.ratis.transport.NonBlockingAppends;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.impl.RoleChanges;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.apache.ratis.util.LifeCycle;
import org.assertj.core.util.introspection.FieldSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StreamLogAppenderIT {
    private static final TermIndex FIRST = TermIndex.valueOf(1, 2);

    @TempDir Path root;

    @Test
    void reconnectsAfterBrokenConnectionsThenIdles() throws Exception {
        try (TestCluster cluster = TestCluster.of(3, root)) {
            cluster.write("one");
            cluster.awaitConverged();
            FollowerTaps followers = ((RatisLog) cluster.leader().log).followers();
            List<StreamLogAppender> appenders = followers.appenders().toList();
            appenders.forEach(appender -> TestCluster.connection(appender).channel().shutdownNow());

            cluster.write("two");
            cluster.awaitConverged();

            long before = calls(appenders);
            await().atMost(TestCluster.LONG)
                    .during(Duration.ofSeconds(1))
                    .until(() -> calls(appenders) - before < 20);
        }
    }

    /// The second leader does not know where the logs part, and each guess costs a round trip.
    @Test
    void findsTheStartOfALongConflictInFewRoundTrips() {
        int conflicting = 200;
        try (TestCluster cluster = TestCluster.of(3, root)) {
            cluster.write("common");
            cluster.awaitConverged();
            TestCluster.Node deposed = cluster.leader();
            cluster.isolate(deposed);
            for (int i = 0; i < conflicting; i++) {
                var _ = deposed.log.append(TestCluster.bytes("lost"));
            }
            TestCluster.Node first = cluster.leaderExcept(deposed);
            Stream.generate(() -> first.log.append(TestCluster.bytes("kept")))
                    .limit(conflicting)
                    .toList()
                    .forEach(TestCluster::result);
            TestCluster.Node second =
                    cluster.except(deposed).stream()
                            .filter(each -> each != first)
                            .findAny()
                            .orElseThrow();
            await().atMost(TestCluster.LONG)
                    .until(() -> {
                        var _ = TestCluster.result(first.log.transferLeadership(second.id));
                        return second.log.leadership().ready();
                    });

            NavigableSet<Long> guesses = new ConcurrentSkipListSet<>(Set.of(Long.MAX_VALUE));
            cluster.lose(request -> {
                if (request.getServerRequest()
                                .getReplyId()
                                .equals(RatisNames.peer(deposed.id).toByteString())
                        && request.getEntriesCount() > 0) {
                    guesses.add(Math.min(guesses.first(), request.getEntries(0).getIndex()));
                }
                return false;
            });
            TestCluster.heal();
            cluster.awaitConverged();

            assertThat(deposed.state.texts()).doesNotContain("lost").hasSize(1 + conflicting);
            assertThat(guesses).hasSizeBetween(3, 20);
        }
    }

    /// A small request blocks the follower's network thread, and with it the whole connection.
    @Test
    void reconnectsIfNothingOnTheConnectionResponds() {
        assertThat(isConnectionKeptAfterUnanswered("two")).isFalse();
    }

    /// A large request blocks only its own group.
    @Test
    void keepsSharedConnectionIfOneGroupIsSilent() {
        assertThat(isConnectionKeptAfterUnanswered("-".repeat(NonBlockingAppends.BYTES_MAX + 1)))
                .isTrue();
    }

    private boolean isConnectionKeptAfterUnanswered(String text) {
        String taking = "RaftServerImpl.appendEntries";
        CountDownLatch go = new CountDownLatch(1);
        try (TestCluster cluster = TestCluster.of(3, root)) {
            cluster.write("one");
            cluster.awaitConverged();
            TestCluster.Node silent = cluster.except(cluster.leader()).getFirst();
            StreamLogAppender appender = appender(cluster.leader(), silent);
            Connection before = TestCluster.connection(appender);
            CodeInjectionForTesting.put(
                    taking,
                    (local, _, previousAndRequest) -> {
                        var request = (AppendEntriesRequestProto) previousAndRequest[1];
                        // A heartbeat that held the group's lock would get the stream rejected.
                        if (RatisNames.peer(silent.id).equals(local)
                                && request.getEntriesCount() > 0) {
                            awaited(go);
                        }
                        return false;
                    });

            Object first = stream(appender);
            cluster.write(text);
            await().atMost(TestCluster.LONG).until(() -> !first.equals(stream(appender)));
            boolean kept = TestCluster.connection(appender) == before;

            go.countDown();
            cluster.write("three");
            cluster.awaitConverged();
            assertThat(silent.state.texts()).containsSubsequence("one", text, "three");
            return kept;
        } finally {
            go.countDown();
            CodeInjectionForTesting.put(taking, (_, _, _) -> false);
        }
    }

    @Test
    void failedAppenderResumesWithItsFollowerStillAMember() {
        try (TestCluster cluster = TestCluster.of(3, root)) {
            cluster.write("one");
            TestCluster.Node leader = cluster.leader();
            TestCluster.Node follower = cluster.except(leader).getFirst();
            StreamLogAppender failing = appender(leader, follower);
            CompletableFuture<Thread> thread = new CompletableFuture<>();

            failing.defer(() -> {
                thread.complete(Thread.currentThread());
                throw new IllegalStateException("injected");
            });

            assertThat(TestCluster.result(thread).isVirtual()).isTrue();
            cluster.write("two");
            cluster.awaitConverged();
            StreamLogAppender current = appender(leader, follower);
            assertThat(current.getLeaderState().isFollowerBootstrapping(current.getFollower()))
                    .isFalse();
        }
    }

    /// Ratis ends a leadership under the group's lock, and waits for its appenders there.
    @Test
    void appenderStopsUnderGroupLockWhenFollowerHasLaterTerm() throws Exception {
        assertStopsUnderGroupLock(appender -> appender.onFollowerTerm(0));
    }

    @Test
    void appenderStopsUnderGroupLockWhenFollowerNeedsSnapshot() throws Exception {
        assertStopsUnderGroupLock(
                appender -> appender.newInstallSnapshotNotificationRequest(FIRST));
    }

    /// The receiver would take the sender for that term's leader, and reject the real one. A new
    /// member has no election timeout that would end this.
    @Test
    void deposedLeaderSendsNoSnapshotNotificationInLaterTerm() throws Exception {
        try (TestCluster cluster = TestCluster.of(3, root)) {
            cluster.write("one");
            TestCluster.Node leader = cluster.leader();
            StreamLogAppender appender = appender(leader, cluster.except(leader).getFirst());
            long term = appender.newInstallSnapshotNotificationRequest(FIRST).getLeaderTerm();

            TestCluster.result(RoleChanges.follow(appender.getServer(), term + 1));

            assertThatIllegalStateException()
                    .isThrownBy(() -> appender.newInstallSnapshotNotificationRequest(FIRST));
        }
    }

    private void assertStopsUnderGroupLock(Consumer<StreamLogAppender> work) throws Exception {
        try (TestCluster cluster = TestCluster.of(3, root)) {
            cluster.write("one");
            TestCluster.Node leader = cluster.leader();
            StreamLogAppender appender = appender(leader, cluster.except(leader).getFirst());
            CountDownLatch begun = new CountDownLatch(1);
            synchronized (leader.server.raft().getDivision(RatisNames.group(cluster.group))) {
                appender.defer(() -> {
                    begun.countDown();
                    work.accept(appender);
                });
                begun.await();
                assertThat(TestCluster.result(appender.stopAsync()))
                        .isEqualTo(LifeCycle.State.CLOSED);
            }
        }
    }

    private static StreamLogAppender appender(TestCluster.Node leader, TestCluster.Node to) {
        return ((RatisLog) leader.log)
                .followers()
                .appenders()
                .filter(each -> each.getFollowerId().equals(RatisNames.peer(to.id)))
                .findFirst()
                .orElseThrow();
    }

    private static Object stream(StreamLogAppender appender) {
        return FieldSupport.EXTRACTION.fieldValue("sender.stream", Object.class, appender);
    }

    private static void awaited(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static long calls(List<StreamLogAppender> appenders) {
        return appenders.stream().mapToLong(StreamLogAppender::getCallId).sum();
    }
}
