package io.kvasir.replication.ratis.transport;

import java.io.IOException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.Roles;
import org.apache.ratis.server.impl.VotingRules;
import org.apache.ratis.thirdparty.com.google.protobuf.UnknownFieldSet;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.apache.ratis.util.ProtoUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The handler of Ratis's RequestVote call, which applies [VotingRules].
public final class VoteService {
    private static final Logger LOG = LoggerFactory.getLogger(VoteService.class);
    private static final String METHOD =
            RaftServerProtocolServiceGrpc.getRequestVoteMethod().getFullMethodName();

    /// Marks the reply of a voter that is unfit to lead. Ratis and older servers ignore the field.
    private static final int UNFIT_FIELD = 70;

    private final Supplier<RaftServer> server;
    private final Consumer<RaftGroupId> awaitLeases;
    private final Executor waiting;

    /// @param awaitLeases blocks until the leases that a replica has granted have ended
    /// @param waiting the executor for that wait, which must not hold the group's lock
    public VoteService(
            Supplier<RaftServer> server, Consumer<RaftGroupId> awaitLeases, Executor waiting) {
        this.awaitLeases = awaitLeases;
        this.waiting = waiting;
        this.server = server;
    }

    /// @param others the handler for all other methods
    @SuppressWarnings("unchecked") // the method says what its messages are
    public <Q, A> ServerCallHandler<Q, A> handler(
            ServerCall<Q, A> call, ServerCallHandler<Q, A> others) {
        if (!call.getMethodDescriptor().getFullMethodName().equals(METHOD)) {
            return others;
        }
        ServerCallHandler<RequestVoteRequestProto, RequestVoteReplyProto> votes =
                ServerCalls.asyncUnaryCall(this::respond);
        return (ServerCallHandler<Q, A>) votes;
    }

    public static boolean isFit(RequestVoteReplyProto reply) {
        return !reply.getUnknownFields().hasField(UNFIT_FIELD);
    }

    private static RequestVoteReplyProto unfit(RequestVoteReplyProto reply) {
        var field = UnknownFieldSet.Field.newBuilder().addVarint(1).build();
        var fields = UnknownFieldSet.newBuilder().addField(UNFIT_FIELD, field).build();
        return reply.toBuilder().setUnknownFields(fields).build();
    }

    private void respond(
            RequestVoteRequestProto request, StreamObserver<RequestVoteReplyProto> responses) {
        RaftGroupId group = ProtoUtils.toRaftGroupId(request.getServerRequest().getRaftGroupId());
        try {
            RaftServer.Division voter = server.get().getDivision(group);
            RequestVoteReplyProto vote = VotingRules.vote(voter, request);
            RequestVoteReplyProto reply = Roles.isFit(voter) ? vote : unfit(vote);
            boolean elects = reply.getServerReply().getSuccess() && !request.getPreVote();
            waiting.execute(() -> {
                if (elects) {
                    awaitLeases.accept(group);
                }
                responses.onNext(reply);
                responses.onCompleted();
            });
        } catch (IOException | RuntimeException e) {
            LOG.info("{} does not vote: {}", group, e.toString());
            responses.onError(GrpcUtil.wrapException(e));
        }
    }
}
