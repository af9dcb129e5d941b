package io.kvasir.replication.ratis.transport;

import com.google.errorprone.annotations.Immutable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.SharedThreads;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.ExtensionRegistryLite;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.com.google.protobuf.Parser;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The receiver of coalesced heartbeats. It handles the heartbeats of many groups from one message,
/// and responds in one message. The leader resends any that get no response as regular heartbeats.
public final class CoalescedHeartbeats {
    public static final String NAME = "kvasir.replication.Heartbeats";

    /// The limit per message.
    public static final int HEARTBEATS_MAX = 1024;

    /// The wire format is a sequence of length-prefixed messages.
    public static final MethodDescriptor<
                    List<AppendEntriesRequestProto>, List<AppendEntriesReplyProto>>
            METHOD =
                    MethodDescriptor
                            .<List<AppendEntriesRequestProto>, List<AppendEntriesReplyProto>>
                                    newBuilder()
                            .setType(MethodDescriptor.MethodType.UNARY)
                            .setFullMethodName(
                                    MethodDescriptor.generateFullMethodName(NAME, "Send"))
                            .setRequestMarshaller(
                                    new Delimited<>(AppendEntriesRequestProto.parser()))
                            .setResponseMarshaller(
                                    new Delimited<>(AppendEntriesReplyProto.parser()))
                            .build();

    private static final Logger LOG = LoggerFactory.getLogger(CoalescedHeartbeats.class);

    private final Predicate<RaftRpcRequestProto> isAdmitted;
    private final GroupGate gate;
    private final Supplier<RaftServer> server;
    private final long timeoutMillis;

    /// @param isAdmitted whether a request is addressed to this replica, and its group is open
    /// @param timeoutMillis a group that takes longer is omitted from the response
    public CoalescedHeartbeats(
            Predicate<RaftRpcRequestProto> isAdmitted,
            GroupGate gate,
            Supplier<RaftServer> server,
            long timeoutMillis) {
        this.isAdmitted = isAdmitted;
        this.gate = gate;
        this.server = server;
        this.timeoutMillis = timeoutMillis;
    }

    public ServerServiceDefinition definition() {
        return ServerServiceDefinition.builder(NAME)
                .addMethod(METHOD, ServerCalls.asyncUnaryCall(this::take))
                .build();
    }

    private void take(
            List<AppendEntriesRequestProto> heartbeats,
            StreamObserver<List<AppendEntriesReplyProto>> observer) {
        List<CompletableFuture<@Nullable AppendEntriesReplyProto>> replies =
                heartbeats.stream()
                        .limit(HEARTBEATS_MAX)
                        .filter(each -> each.getEntriesCount() == 0)
                        .filter(each -> isAdmitted.test(each.getServerRequest()))
                        .map(this::take)
                        .toList();
        CompletableFuture<Void> all =
                CompletableFuture.allOf(replies.toArray(CompletableFuture[]::new));
        if (!all.isDone()) {
            all.completeOnTimeout(null, timeoutMillis, TimeUnit.MILLISECONDS);
        }
        var _ =
                all.whenComplete((_, _) -> {
                    observer.onNext(given(replies));
                    observer.onCompleted();
                });
    }

    /// @return a future of null if the group is busy or unavailable
    private CompletableFuture<@Nullable AppendEntriesReplyProto> take(
            AppendEntriesRequestProto heartbeat) {
        CompletableFuture<@Nullable AppendEntriesReplyProto> reply = new CompletableFuture<>();
        RaftGroupId group = ProtoUtils.toRaftGroupId(heartbeat.getServerRequest().getRaftGroupId());
        if (!gate.tryRunExclusively(group, () -> take(heartbeat, reply))) {
            reply.complete(null);
        }
        return reply;
    }

    private void take(
            AppendEntriesRequestProto heartbeat,
            CompletableFuture<@Nullable AppendEntriesReplyProto> reply) {
        try {
            var _ =
                    SharedThreads.here(() -> server.get().appendEntriesAsync(heartbeat))
                            .whenComplete((given, _) -> reply.complete(given));
        } catch (IOException | RuntimeException e) {
            LOG.debug("a heartbeat was not taken", e);
            reply.complete(null);
        }
    }

    private static List<AppendEntriesReplyProto> given(
            List<CompletableFuture<@Nullable AppendEntriesReplyProto>> replies) {
        return replies.stream().map(each -> each.getNow(null)).filter(Objects::nonNull).toList();
    }

    @Immutable
    private record Delimited<M extends MessageLite>(@SuppressWarnings("Immutable") Parser<M> parser)
            implements ArrayMarshaller<List<M>> {
        @Override
        public byte[] encode(List<M> messages) throws IOException {
            byte[] bytes =
                    new byte
                            [messages.stream()
                                    .mapToInt(CodedOutputStream::computeMessageSizeNoTag)
                                    .sum()];
            CodedOutputStream out = CodedOutputStream.newInstance(bytes);
            for (M each : messages) {
                out.writeMessageNoTag(each);
            }
            return bytes;
        }

        @Override
        public List<M> decode(byte[] bytes) throws IOException {
            CodedInputStream in = CodedInputStream.newInstance(bytes);
            List<M> messages = new ArrayList<>();
            while (!in.isAtEnd()) {
                messages.add(in.readMessage(parser, ExtensionRegistryLite.getEmptyRegistry()));
            }
            return messages;
        }
    }
}
