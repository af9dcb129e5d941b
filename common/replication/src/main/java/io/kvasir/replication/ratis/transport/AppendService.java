package io.kvasir.replication.ratis.transport;

import io.kvasir.model.batch.BatchScope;
import io.kvasir.replication.probe.Probe;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.FollowerLog;
import org.apache.ratis.server.protocol.RaftServerAsynchronousProtocol;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCallStreamObserver;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The receiver of coalesced appends (decision 38). It handles entries of many groups from one
/// message on the network thread, and acknowledges in one message those that became durable
/// together. It never blocks: it declines a request that a group cannot accept immediately, and the
/// leader resends that over the group's own stream.
///
/// A request without entries is a commit notice (decision 46). It gets no response, and is dropped
/// if the group cannot accept it immediately.
public final class AppendService {
    public static final String NAME = "kvasir.replication.Appends";

    public static final MethodDescriptor<
                    List<Numbered<AppendEntriesRequestProto>>,
                    List<Numbered<AppendEntriesReplyProto>>>
            METHOD =
                    MethodDescriptor
                            .<List<Numbered<AppendEntriesRequestProto>>,
                                    List<Numbered<AppendEntriesReplyProto>>>
                                    newBuilder()
                            .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                            .setFullMethodName(
                                    MethodDescriptor.generateFullMethodName(NAME, "Send"))
                            .setRequestMarshaller(
                                    Numbered.marshaller(AppendEntriesRequestProto.parser()))
                            .setResponseMarshaller(
                                    Numbered.marshaller(AppendEntriesReplyProto.parser()))
                            .build();

    /// The response to a request that must be resent.
    public static final AppendEntriesReplyProto DECLINED =
            AppendEntriesReplyProto.getDefaultInstance();

    private static final Logger LOG = LoggerFactory.getLogger(AppendService.class);

    private final Function<AppendEntriesRequestProto, RaftServer.@Nullable Division> replicas;
    private final GroupGate gate;

    /// @param replicas returns the replica that a request is addressed to; null unless it can
    ///   handle the request now, without blocking
    public AppendService(
            Function<AppendEntriesRequestProto, RaftServer.@Nullable Division> replicas,
            GroupGate gate) {
        this.replicas = replicas;
        this.gate = gate;
    }

    static boolean isDeclined(AppendEntriesReplyProto reply) {
        return !reply.hasServerReply();
    }

    public ServerServiceDefinition definition() {
        return ServerServiceDefinition.builder(NAME)
                .addMethod(METHOD, ServerCalls.asyncBidiStreamingCall(Call::new))
                .build();
    }

    /// The stream from one other server.
    private final class Call implements StreamObserver<List<Numbered<AppendEntriesRequestProto>>> {
        private final ServerCallStreamObserver<List<Numbered<AppendEntriesReplyProto>>> leader;
        private final Consumer<List<Numbered<AppendEntriesReplyProto>>> sender = this::send;
        private boolean ended;

        Call(StreamObserver<List<Numbered<AppendEntriesReplyProto>>> leader) {
            this.leader =
                    (ServerCallStreamObserver<List<Numbered<AppendEntriesReplyProto>>>) leader;
            // Without a handler, gRPC throws when responding to a cancelled call.
            this.leader.setOnCancelHandler(() -> {});
        }

        @Override
        public void onNext(List<Numbered<AppendEntriesRequestProto>> requests) {
            BatchScope.run(() -> requests.forEach(this::take));
        }

        private void take(Numbered<AppendEntriesRequestProto> numbered) {
            AppendEntriesRequestProto request = numbered.message();
            boolean isNotice = request.getEntriesCount() == 0;
            RaftServer.Division replica = replicas.apply(request);
            boolean isTaken =
                    replica != null
                            && gate.tryRunExclusively(
                                    replica.getMemberId().getGroupId(),
                                    isNotice
                                            ? () -> commit(replica, request)
                                            : () -> append(replica, numbered.number(), request));
            if (!isTaken && !isNotice) {
                respond(numbered.number(), DECLINED);
            }
        }

        /// Stays on this thread: raising the commit index takes only locks that an append takes.
        private void commit(RaftServer.Division replica, AppendEntriesRequestProto notice) {
            Probe.COMMIT_NOTICE_ARRIVED.reached();
            try {
                FollowerLog.commit(replica, notice);
            } catch (RuntimeException e) {
                LOG.debug("a commit notice was not taken", e);
            }
        }

        private void append(
                RaftServer.Division replica, long number, AppendEntriesRequestProto request) {
            try {
                var _ =
                        ((RaftServerAsynchronousProtocol) replica)
                                .appendEntriesAsync(request)
                                .whenComplete((reply, failure) ->
                                        respond(number, failure == null ? reply : DECLINED));
            } catch (IOException | RuntimeException e) {
                LOG.debug("entries were not taken", e);
                respond(number, DECLINED);
            }
        }

        private void respond(long number, AppendEntriesReplyProto reply) {
            BatchScope.gather(sender, new Numbered<>(number, reply));
        }

        private synchronized void send(List<Numbered<AppendEntriesReplyProto>> responses) {
            if (!ended) {
                leader.onNext(responses);
            }
        }

        @Override
        public synchronized void onError(Throwable error) {
            ended = true;
        }

        @Override
        public synchronized void onCompleted() {
            ended = true;
            leader.onCompleted();
        }
    }
}
