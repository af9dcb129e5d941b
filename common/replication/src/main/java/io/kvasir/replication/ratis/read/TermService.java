package io.kvasir.replication.ratis.read;

import io.kvasir.replication.ratis.transport.ArrayMarshaller;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;

/// A gRPC service that reports the terms of local replicas to their leaders, for ReadIndex. A
/// replica enters a candidate's term before it grants its vote, and terms never decrease. So if its
/// term is not later than the leader's, it has elected no other leader since.
public final class TermService {
    public static final String NAME = "kvasir.replication.Terms";

    /// The response for a replica whose term is unavailable.
    public static final long UNKNOWN = -1;

    /// @param follower the Ratis peer id of the target replica
    public record TermQuery(RaftGroupId group, ByteString follower) {}

    /// Responses are in request order.
    public static final MethodDescriptor<TermQuery, Long> METHOD =
            MethodDescriptor.<TermQuery, Long>newBuilder()
                    .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                    .setFullMethodName(MethodDescriptor.generateFullMethodName(NAME, "Ask"))
                    .setRequestMarshaller(new TermQueryCodec())
                    .setResponseMarshaller(new Terms())
                    .build();

    private final Predicate<TermQuery> isAdmitted;
    private final Supplier<RaftServer> server;

    /// @param isAdmitted whether a query is addressed to this replica, and its group is open
    public TermService(Predicate<TermQuery> isAdmitted, Supplier<RaftServer> server) {
        this.isAdmitted = isAdmitted;
        this.server = server;
    }

    public ServerServiceDefinition definition() {
        return ServerServiceDefinition.builder(NAME)
                .addMethod(METHOD, ServerCalls.asyncBidiStreamingCall(this::begin))
                .build();
    }

    private StreamObserver<TermQuery> begin(StreamObserver<Long> responses) {
        return new StreamObserver<>() {
            @Override
            public void onNext(TermQuery query) {
                responses.onNext(term(query));
            }

            @Override
            public void onError(Throwable gone) {}

            @Override
            public void onCompleted() {
                responses.onCompleted();
            }
        };
    }

    private long term(TermQuery query) {
        if (!isAdmitted.test(query)) {
            return UNKNOWN;
        }
        try {
            return server.get().getDivision(query.group()).getInfo().getCurrentTerm();
        } catch (IOException | RuntimeException notHere) {
            return UNKNOWN;
        }
    }

    /// The wire format of a query: the group's 16-byte UUID, then the follower's id.
    private static final class TermQueryCodec implements ArrayMarshaller<TermQuery> {
        @Override
        public byte[] encode(TermQuery query) {
            UUID group = query.group().getUuid();
            byte[] bytes = new byte[2 * Long.BYTES + query.follower().size()];
            ByteBuffer.wrap(bytes)
                    .putLong(group.getMostSignificantBits())
                    .putLong(group.getLeastSignificantBits());
            query.follower().copyTo(bytes, 2 * Long.BYTES);
            return bytes;
        }

        @Override
        public TermQuery decode(byte[] message) {
            ByteBuffer bytes = wrap(message, 2 * Long.BYTES);
            return new TermQuery(
                    RaftGroupId.valueOf(new UUID(bytes.getLong(), bytes.getLong())),
                    ByteString.copyFrom(bytes));
        }
    }

    private static final class Terms implements ArrayMarshaller<Long> {
        @Override
        public byte[] encode(Long term) {
            return ByteBuffer.allocate(Long.BYTES).putLong(term).array();
        }

        @Override
        public Long decode(byte[] message) {
            return wrap(message, Long.BYTES).getLong();
        }
    }

    private static ByteBuffer wrap(byte[] message, int bytesMin) {
        if (message.length < bytesMin) {
            throw new IllegalArgumentException(
                    "the message has " + message.length + " bytes; the minimum is " + bytesMin);
        }
        return ByteBuffer.wrap(message);
    }
}
