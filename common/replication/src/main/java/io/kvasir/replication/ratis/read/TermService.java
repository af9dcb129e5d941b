package io.kvasir.replication.ratis.read;

import io.kvasir.replication.ratis.transport.ArrayMarshaller;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.jspecify.annotations.Nullable;

/// A gRPC service that reports the terms of local replicas to their leaders, for ReadIndex. A
/// replica enters a candidate's term before it grants its vote, and terms never decrease. So if its
/// term is not later than the leader's, it has elected no other leader since.
public final class TermService {
    public static final String NAME = "kvasir.replication.Terms";

    /// The response for a replica whose term is unavailable.
    public static final long UNKNOWN = -1;

    /// @param follower the Ratis peer id of the target replica
    /// @param lease null for a query that concerns no lease
    public record TermQuery(RaftGroupId group, ByteString follower, @Nullable LeaseRequest lease) {}

    /// A leader's request to grant a lease, or its notice that it gave up all leases so far.
    ///
    /// @param term,round the leader's term and ReadIndex round, which order its requests
    public record LeaseRequest(boolean release, long term, long round) {}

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
    private final Promises promises;

    /// @param isAdmitted whether a query is addressed to this replica, and its group is open
    public TermService(
            Predicate<TermQuery> isAdmitted, Supplier<RaftServer> server, Promises promises) {
        this.promises = promises;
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
            DivisionInfo replica = server.get().getDivision(query.group()).getInfo();
            LeaseRequest lease = query.lease();
            if (lease != null && !lease.release()) {
                return promises.grant(
                        query.group(), lease.term(), lease.round(), replica::getCurrentTerm);
            }
            if (lease != null) {
                promises.release(query.group(), lease.term(), lease.round());
            }
            return replica.getCurrentTerm();
        } catch (IOException | RuntimeException notHere) {
            return UNKNOWN;
        }
    }

    /// The wire format of a query: the group's 16-byte UUID, a lease request if any, and the
    /// follower's id. A request starts with a byte that no id has, so a server before 0.4.0 takes
    /// it for another replica's query and grants nothing.
    private static final class TermQueryCodec implements ArrayMarshaller<TermQuery> {
        private static final byte GRANT = 1;
        private static final byte RELEASE = 2;
        private static final int LEASE_BYTES = 1 + 2 * Long.BYTES;

        @Override
        public byte[] encode(TermQuery query) {
            UUID group = query.group().getUuid();
            LeaseRequest lease = query.lease();
            int header = 2 * Long.BYTES + (lease == null ? 0 : LEASE_BYTES);
            ByteBuffer bytes = ByteBuffer.allocate(header + query.follower().size());
            bytes.putLong(group.getMostSignificantBits()).putLong(group.getLeastSignificantBits());
            if (lease != null) {
                bytes.put(lease.release() ? RELEASE : GRANT)
                        .putLong(lease.term())
                        .putLong(lease.round());
            }
            query.follower().copyTo(bytes);
            return bytes.array();
        }

        @Override
        public TermQuery decode(byte[] message) {
            ByteBuffer bytes = wrap(message, 2 * Long.BYTES);
            RaftGroupId group = RaftGroupId.valueOf(new UUID(bytes.getLong(), bytes.getLong()));
            byte first = bytes.remaining() < LEASE_BYTES ? 0 : bytes.get(bytes.position());
            LeaseRequest lease =
                    first == GRANT || first == RELEASE
                            ? new LeaseRequest(
                                    bytes.get() == RELEASE, bytes.getLong(), bytes.getLong())
                            : null;
            return new TermQuery(group, ByteString.copyFrom(bytes), lease);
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
