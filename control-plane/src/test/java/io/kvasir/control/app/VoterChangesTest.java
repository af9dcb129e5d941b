package io.kvasir.control.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.kvasir.control.app.ControlPlaneConfig.Peer;
import io.kvasir.control.placement.plan.ZonePolicy;
import io.kvasir.control.reconcile.LiveCluster;
import io.kvasir.control.state.ClusterState;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.partition.ReplicaId;
import io.kvasir.proto.internal.v1.IdentifyResponse;
import io.kvasir.replication.AppendResult;
import io.kvasir.replication.Leadership;
import io.kvasir.replication.Member;
import io.kvasir.replication.ReadIndexResult;
import io.kvasir.replication.ReplicaStatus;
import io.kvasir.replication.ReplicatedLog;
import io.kvasir.replication.ReplicatedLog.MembershipResult;
import java.time.Duration;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Control plane a leads a, b and c. Its log replies to a change only when the test says so.
@Timeout(30)
class VoterChangesTest {
    private static final Duration SHORT = Duration.ofMillis(20);
    private static final Duration LONG = Duration.ofHours(1);

    private final CompletableFuture<MembershipResult> reply = new CompletableFuture<>();
    private final AtomicInteger requests = new AtomicInteger();
    private final AtomicInteger polls = new AtomicInteger();
    private volatile List<Member> members = members("a", "b", "c");
    private volatile String diskOfC = "s";
    private volatile Leadership leadership = new Leadership(1, Optional.empty(), true);
    private VoterChanges voters;

    @AfterEach
    void close() {
        voters.close();
    }

    @Test
    void pollsDuringASlowChangeAndReportsItsSuccess() throws Exception {
        start(LONG);
        FutureTask<Boolean> removal = beginRemoval("c");

        awaitPolls();
        assertThat(removal).isNotDone();
        members = members("a", "b");
        reply.complete(new MembershipResult.Done());

        assertThat(removal.get()).isTrue();
    }

    @Test
    void aChangeWithoutAReplyStaysUnknownUntilItEnds() throws Exception {
        start(SHORT);

        requireRemovalFails("c", ErrorCode.OUTCOME_UNKNOWN);
        // The log reports the new members before they are committed.
        members = members("a", "b");
        requireRemovalFails("c", ErrorCode.OUTCOME_UNKNOWN);
        requireRemovalFails("b", ErrorCode.REJECTED);
        assertThat(requests).hasValue(1);

        reply.complete(new MembershipResult.Done());
        assertThat(voters.change(new NodeId("b"), false)).isTrue();
    }

    @Test
    void aRepairWithoutAReplyIsNotRepeatedAndStopsNoPoll() {
        diskOfC = "new";
        start(SHORT);

        await().until(() -> requests.get() > 0);
        awaitPolls();

        assertThat(requests).hasValue(1);
    }

    @Test
    void aTransferWithoutAReplyRemovesNoVoter() throws Exception {
        start(SHORT);

        assertThat(voters.change(new NodeId("a"), false)).isFalse();
        awaitPolls();
    }

    @Test
    void aChangeThatFailsWithoutAnEffectIsRejected() {
        start(LONG);
        reply.complete(new MembershipResult.NotDone("no"));

        requireRemovalFails("c", ErrorCode.REJECTED);
    }

    @Test
    void closingEndsTheWaitWithAnUnknownOutcome() {
        start(LONG);
        FutureTask<Boolean> removal = beginRemoval("c");

        voters.close();

        assertThatThrownBy(removal::get).hasMessageContaining("OUTCOME_UNKNOWN");
    }

    @Test
    void aFollowerThatSkipsPollsVouchesForNobodyUntilItPollsAgain() {
        leadership = new Leadership(1, Optional.of(ReplicaId.parse("b.s")), false);
        start(LONG);
        awaitPolls();

        await().until(() -> voters.running().isEmpty());

        leadership = new Leadership(2, Optional.of(ReplicaId.parse("a.s")), true);
        awaitPolls();
        assertThat(voters.running()).containsExactly("a", "b", "c");
    }

    private FutureTask<Boolean> beginRemoval(String id) {
        FutureTask<Boolean> removal = new FutureTask<>(() -> voters.change(new NodeId(id), false));
        Thread.startVirtualThread(removal);
        await().until(() -> requests.get() == 1);
        return removal;
    }

    private void requireRemovalFails(String id, ErrorCode code) {
        assertThatThrownBy(() -> voters.change(new NodeId(id), false))
                .isInstanceOfSatisfying(
                        RequestFailedException.class, e -> assertThat(e.code()).isEqualTo(code));
    }

    private void awaitPolls() {
        int before = polls.get();
        await().until(() -> polls.get() > before + 20);
    }

    private void start(Duration waitMax) {
        List<Peer> peers =
                Stream.of("a", "b", "c").map(id -> new Peer(id, id + ":1", id + ":2")).toList();
        voters =
                new VoterChanges(
                        new SlowLog(),
                        new PeerDirectory("a", peers),
                        peer -> Optional.of(describe(peer)),
                        new LiveCluster(
                                () -> ClusterState.EMPTY,
                                LONG,
                                System::nanoTime,
                                InstantSource.system(),
                                ZonePolicy.NONE),
                        _ -> polls.incrementAndGet(),
                        new VoterChanges.Timing(Duration.ofMillis(5), waitMax, waitMax));
        voters.start();
    }

    private IdentifyResponse describe(Peer peer) {
        return IdentifyResponse.newBuilder()
                .setId(peer.id())
                .setStorageId(peer.id().equals("c") ? diskOfC : "s")
                .setRunning(true)
                .setLevel(Level.OF_BUILD.value())
                .build();
    }

    private static List<Member> members(String... ids) {
        return Stream.of(ids).map(id -> new Member(ReplicaId.parse(id + ".s"), id + ":2")).toList();
    }

    private final class SlowLog implements ReplicatedLog {
        @Override
        public CompletableFuture<MembershipResult> changeMembers(List<Member> wanted) {
            requests.incrementAndGet();
            return reply;
        }

        @Override
        public CompletableFuture<MembershipResult> transferLeadership(ReplicaId to) {
            return reply;
        }

        @Override
        public Leadership leadership() {
            return leadership;
        }

        @Override
        public ReplicaStatus status() {
            return new ReplicaStatus(
                    leadership(),
                    ReplicaStatus.Role.LEADER,
                    0,
                    0,
                    members,
                    new LinkedHashMap<>(),
                    0);
        }

        @Override
        public CompletableFuture<AppendResult> append(byte[] entry) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<ReadIndexResult> readBarrier() {
            throw new UnsupportedOperationException();
        }

        @Override
        public int entryBytesMax() {
            throw new UnsupportedOperationException();
        }
    }
}
