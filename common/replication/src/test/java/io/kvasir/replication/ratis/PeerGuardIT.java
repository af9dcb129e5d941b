package io.kvasir.replication.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.kvasir.model.partition.ReplicaId;
import io.kvasir.replication.Member;
import io.kvasir.replication.ratis.convert.RatisNames;
import io.kvasir.replication.ratis.transport.AppendService;
import io.kvasir.replication.ratis.transport.CoalescedHeartbeats;
import io.kvasir.replication.ratis.transport.Numbered;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.GroupListRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.proto.grpc.AdminProtocolServiceGrpc;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PeerGuardIT {
    @TempDir Path root;

    private static RaftRpcRequestProto to(TestCluster cluster, String peer) {
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(RaftPeerId.valueOf("n9.z").toByteString())
                .setReplyId(RaftPeerId.valueOf(peer).toByteString())
                .setRaftGroupId(
                        ProtoUtils.toRaftGroupIdProtoBuilder(RatisNames.group(cluster.group)))
                .build();
    }

    private static RequestVoteRequestProto vote(TestCluster cluster, String peer) {
        return RequestVoteRequestProto.newBuilder()
                .setServerRequest(to(cluster, peer))
                .setCandidateTerm(100)
                .setPreVote(true)
                .setCandidateLastEntry(TermIndexProto.newBuilder().setTerm(99).setIndex(999))
                .build();
    }

    private void withChannel(TestCluster cluster, Consumer<ManagedChannel> use) {
        withChannel(cluster.leader(), use);
    }

    private void withChannel(TestCluster.Node node, Consumer<ManagedChannel> use) {
        ManagedChannel channel =
                NettyChannelBuilder.forAddress("127.0.0.1", node.port).usePlaintext().build();
        try {
            use.accept(channel);
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void rejectsVoteRequestOnlyForOtherStorageId() {
        try (TestCluster cluster = TestCluster.of(1, root)) {
            withChannel(
                    cluster,
                    channel -> {
                        var stub = RaftServerProtocolServiceGrpc.newBlockingStub(channel);
                        assertThatThrownBy(() -> stub.requestVote(vote(cluster, "n1.gone")))
                                .isInstanceOfSatisfying(
                                        StatusRuntimeException.class, PeerGuardIT::assertGuarded);
                        assertThat(stub.requestVote(vote(cluster, "n1.a")).getServerReply())
                                .isNotNull();
                    });
        }
    }

    /// Otherwise the group could begin to open before Ratis looks it up, and get the call half
    /// open.
    @Test
    void callForAbsentGroupNeverReachesRatis() {
        try (TestCluster cluster = TestCluster.of(1, root)) {
            TestCluster.Node node = cluster.leader();
            node.remove();
            withChannel(
                    node,
                    channel -> {
                        var stub = RaftServerProtocolServiceGrpc.newBlockingStub(channel);
                        assertThatThrownBy(() -> stub.requestVote(vote(cluster, "n1.a")))
                                .hasMessageContainingAll("NOT_FOUND", "is not open here");
                    });
        }
    }

    private static void assertGuarded(StatusRuntimeException error) {
        assertThat(error.getStatus().getCode()).isEqualTo(Status.Code.FAILED_PRECONDITION);
        assertThat(error).hasMessageContaining("n1.gone").hasMessageContaining("n1.a");
    }

    @Test
    void entriesForAnotherStorageIdEndTheirStream() throws InterruptedException {
        try (TestCluster cluster = TestCluster.of(1, root)) {
            BlockingQueue<Object> responses = new LinkedBlockingQueue<>();
            withChannel(
                    cluster,
                    channel -> {
                        StreamObserver<AppendEntriesRequestProto> stream =
                                RaftServerProtocolServiceGrpc.newStub(channel)
                                        .appendEntries(into(responses));
                        stream.onNext(append(cluster, "n1.gone", 100));
                        assertThat(next(responses))
                                .isInstanceOfSatisfying(
                                        StatusRuntimeException.class, PeerGuardIT::assertGuarded);
                    });
            assertThat(cluster.leader().log.leadership().term()).isLessThan(100);
        }
    }

    @Test
    void snapshotNotificationsLeaveTheMembersAlone() {
        try (TestCluster cluster = TestCluster.of(1, root)) {
            TestCluster.Node node = cluster.leader();
            Member other = new Member(ReplicaId.parse("n9.z"), node.member().raftAddress());
            for (long term : List.of(node.log.leadership().term() - 1, 100L)) {
                var leader = new ScriptedLeader(cluster.group, other, term);

                leader.notify(
                        node,
                        0,
                        leader.configuration(50, List.of(other, node.member()), List.of()));

                assertThat(node.log.status().members()).containsExactly(node.member());
            }
        }
    }

    @Test
    void servesOnlyCoalescedHeartbeatsForThisReplica() {
        try (TestCluster cluster = TestCluster.of(1, root)) {
            AppendEntriesRequestProto gone = append(cluster, "n1.gone", 100);
            AppendEntriesRequestProto late = append(cluster, "n1.a", 0);
            AppendEntriesRequestProto entry =
                    late.toBuilder().addEntries(LogEntryProto.getDefaultInstance()).build();
            withChannel(
                    cluster,
                    channel -> {
                        List<AppendEntriesReplyProto> replies =
                                ClientCalls.blockingUnaryCall(
                                        channel,
                                        CoalescedHeartbeats.METHOD,
                                        CallOptions.DEFAULT,
                                        List.of(gone, late, entry));
                        assertThat(replies)
                                .singleElement()
                                .extracting(AppendEntriesReplyProto::getResult)
                                .isEqualTo(AppendResult.NOT_LEADER);
                    });
            assertThat(cluster.leader().log.leadership().term()).isLessThan(100);
        }
    }

    @Test
    void coalescedEntriesForAnotherStorageIdAreDeclined() {
        try (TestCluster cluster = TestCluster.of(2, root, TestCluster::longElectionTimeouts)) {
            TestCluster.Node follower = cluster.except(cluster.leader()).getFirst();
            long term = cluster.leader().log.leadership().term();
            RaftRpcRequestProto fromLeader =
                    to(cluster, "nobody").toBuilder()
                            .setRequestorId(RatisNames.peer(cluster.leader().id).toByteString())
                            .build();
            // A request without entries would be a commit notice, which gets no response. The
            // follower's log lacks the previous entry, so it does not store this one.
            var request =
                    AppendEntriesRequestProto.newBuilder()
                            .setLeaderTerm(term)
                            .setPreviousLog(
                                    TermIndexProto.newBuilder().setTerm(term).setIndex(1000))
                            .addEntries(LogEntryProto.newBuilder().setTerm(term).setIndex(1001));
            var gone = request.setServerRequest(fromLeader).build();
            var meant =
                    request.setServerRequest(
                                    fromLeader.toBuilder()
                                            .setReplyId(
                                                    RatisNames.peer(follower.id).toByteString()))
                            .build();
            BlockingQueue<Object> responses = new LinkedBlockingQueue<>();
            withChannel(
                    follower,
                    channel -> {
                        var stream =
                                ClientCalls.asyncBidiStreamingCall(
                                        channel.newCall(AppendService.METHOD, CallOptions.DEFAULT),
                                        into(responses));
                        List<Numbered<AppendEntriesReplyProto>> declined =
                                List.of(new Numbered<>(7, AppendService.DECLINED));
                        await().atMost(TestCluster.LONG)
                                .until(() -> {
                                    stream.onNext(List.of(new Numbered<>(7, meant)));
                                    return next(responses) instanceof List<?> all
                                            && !all.equals(declined);
                                });
                        stream.onNext(List.of(new Numbered<>(7, gone)));
                        assertThat(next(responses)).isEqualTo(declined);
                    });
        }
    }

    private static AppendEntriesRequestProto append(TestCluster cluster, String peer, long term) {
        return AppendEntriesRequestProto.newBuilder()
                .setServerRequest(to(cluster, peer))
                .setLeaderTerm(term)
                .build();
    }

    private static Object next(BlockingQueue<Object> responses) {
        try {
            return responses.poll(TestCluster.LONG.toSeconds(), TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static <A> StreamObserver<A> into(BlockingQueue<Object> responses) {
        return new StreamObserver<>() {
            @Override
            public void onNext(A reply) {
                responses.add(reply);
            }

            @Override
            public void onError(Throwable error) {
                responses.add(error);
            }

            @Override
            public void onCompleted() {}
        };
    }

    @Test
    void administrationIsClosedToTheNetwork() {
        try (TestCluster cluster = TestCluster.of(1, root)) {
            withChannel(
                    cluster,
                    channel ->
                            assertThatThrownBy(() ->
                                            AdminProtocolServiceGrpc.newBlockingStub(channel)
                                                    .groupList(
                                                            GroupListRequestProto.newBuilder()
                                                                    .setRpcRequest(
                                                                            to(cluster, "n1.a"))
                                                                    .build()))
                                    .isInstanceOf(StatusRuntimeException.class)
                                    .hasMessageContaining("PERMISSION_DENIED"));
        }
    }

    /// As in gRPC, closing a call twice is an error.
    private static final class StrictCall extends ServerCall<Object, Object> {
        private final List<Status.Code> closed = new ArrayList<>();

        @Override
        public void close(Status status, Metadata trailers) {
            assertThat(closed).as("the call is open").isEmpty();
            closed.add(status.getCode());
        }

        @Override
        public void request(int count) {}

        @Override
        public void sendHeaders(Metadata headers) {}

        @Override
        public void sendMessage(Object message) {}

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public @Nullable MethodDescriptor<Object, Object> getMethodDescriptor() {
            return null;
        }
    }

    @Test
    void doesNotCloseCallTwice() {
        StrictCall call = new StrictCall();
        var guarded = new PeerGuard.ClosedOnce<>(call);
        guarded.close(Status.INTERNAL, new Metadata());
        guarded.close(Status.UNAVAILABLE, new Metadata());
        assertThat(call.closed).containsExactly(Status.Code.INTERNAL);
    }
}
