package io.kvasir.node.service;

import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.kvasir.model.cluster.Level;
import io.kvasir.model.cluster.NodeId;
import io.kvasir.model.partition.PartitionId;
import io.kvasir.node.replica.Replica;
import io.kvasir.node.replica.Replicas;
import io.kvasir.proto.internal.v1.ForwardedVote;
import io.kvasir.proto.internal.v1.PipelineRequests;
import io.kvasir.proto.internal.v1.ReadRequest;
import io.kvasir.replication.ReadVote;
import java.util.Optional;
import java.util.function.Function;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// The votes that travel with strong reads (decision 22), and the interceptor that lets a machine
/// vote only for its own replica. It removes any other vote, so the leader queries a follower for
/// that read. Separate routers and direct clients are no members, and have no vote.
public final class ForwardedVotes implements ServerInterceptor {
    private final Function<SSLSession, Optional<String>> members;

    /// @param members returns the id of the machine at the other end of a connection
    public ForwardedVotes(Function<SSLSession, Optional<String>> members) {
        this.members = members;
    }

    /// The vote of this node's replica; null if there is none that follows this leader.
    public static @Nullable ForwardedVote cast(
            Replicas replicas, PartitionId partition, NodeId leader) {
        Replica replica = replicas.level().has(Level.READ_VOTES) ? replicas.get(partition) : null;
        ReadVote vote = replica == null ? null : replica.log().readVote(leader);
        return vote == null
                ? null
                : ForwardedVote.newBuilder()
                        .setVoter(vote.voter())
                        .setTerm(vote.term())
                        .setAge(vote.age())
                        .setSeen(vote.seen())
                        .build();
    }

    static @Nullable ReadVote of(ReadRequest request) {
        ForwardedVote vote = request.getVote();
        return request.hasVote()
                ? new ReadVote(vote.getVoter(), vote.getTerm(), vote.getAge(), vote.getSeen())
                : null;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        Sender sender = new Sender(call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION));
        return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            @Override
            @SuppressWarnings("unchecked") // The result has the message's type.
            public void onMessage(Q message) {
                super.onMessage((Q) sender.withOwnVotes(message));
            }
        };
    }

    /// The caller of one call.
    final class Sender {
        private final @Nullable SSLSession session;

        /// The start of the ids of its replicas; null until a vote needs it.
        private @Nullable String prefix;

        Sender(@Nullable SSLSession session) {
            this.session = session;
        }

        Object withOwnVotes(Object message) {
            return switch (message) {
                case ReadRequest read when hasForeignVote(read) ->
                        read.toBuilder().clearVote().build();
                case PipelineRequests requests -> withOwnVotes(requests);
                default -> message;
            };
        }

        private PipelineRequests withOwnVotes(PipelineRequests requests) {
            PipelineRequests.Builder changed = null;
            for (int i = 0; i < requests.getRequestsCount(); i++) {
                if (hasForeignVote(requests.getRequests(i).getRead())) {
                    changed = changed == null ? requests.toBuilder() : changed;
                    changed.getRequestsBuilder(i).getReadBuilder().clearVote();
                }
            }
            return changed == null ? requests : changed.build();
        }

        private boolean hasForeignVote(ReadRequest read) {
            if (!read.hasVote()) {
                return false;
            }
            if (prefix == null && session != null) {
                prefix = members.apply(session).map(id -> id + ".").orElse(null);
            }
            return prefix == null || !read.getVote().getVoter().startsWith(prefix);
        }
    }
}
