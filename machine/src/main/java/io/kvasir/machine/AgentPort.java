package io.kvasir.machine;

import com.google.protobuf.ByteString;
import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerCredentials;
import io.grpc.ServerInterceptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.TlsServerCredentials;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.kvasir.control.machine.Admissions;
import io.kvasir.control.machine.Fleet;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.Errors;
import io.kvasir.proto.LeaderTrailer;
import io.kvasir.proto.internal.v1.AdmitRequest;
import io.kvasir.proto.internal.v1.AnnounceRequest;
import io.kvasir.proto.internal.v1.AnnounceResponse;
import io.kvasir.proto.internal.v1.CallBackRequest;
import io.kvasir.proto.internal.v1.CallBackResponse;
import io.kvasir.proto.internal.v1.EnrollmentGrpc;
import io.kvasir.proto.internal.v1.GetIncarnationRequest;
import io.kvasir.proto.internal.v1.GetMembersRequest;
import io.kvasir.proto.internal.v1.Incarnation;
import io.kvasir.proto.internal.v1.Machine;
import io.kvasir.proto.internal.v1.MachineAgentGrpc;
import io.kvasir.proto.internal.v1.MemberList;
import io.kvasir.proto.internal.v1.MemberUpdate;
import io.kvasir.proto.tls.TlsMaterial;
import io.kvasir.routing.ControlPlaneCalls;
import io.kvasir.runtime.tls.MemberTls;
import io.kvasir.runtime.tls.PinnedKeys;
import io.kvasir.runtime.tls.PortConnections;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The agent's gRPC server. It forwards joins to the leader, gives peers the member list, calls
/// them back, takes their announcements, and redirects all other calls to the control planes, like
/// a follower.
final class AgentPort extends MachineAgentGrpc.MachineAgentImplBase
        implements ServerInterceptor, AutoCloseable {
    private static final Context.Key<Attributes> CONNECTION = Context.key("connection");
    private static final int REQUEST_BYTES_MAX = 4096;
    private static final int CALLS_PER_CONNECTION_MAX = 16;
    private static final int JOINS_MAX = 8;
    private static final long CONNECTION_SECONDS_MAX = 60;
    private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(10);

    private final MemberTls tls;
    private final Sightings sightings;
    private final ByteString incarnation;
    private final ControlPlaneCalls leader;
    private final PortConnections connections;
    private final Semaphore joins = new Semaphore(JOINS_MAX);

    /// The keys that may connect to this port. They include those of removed machines, which could
    /// not otherwise learn of their removal, and that of the join secret, for probes.
    private final PinnedKeys known = new PinnedKeys();

    private final ProbeService probes = new ProbeService();
    private final TlsMaterial material;
    private final Server server;
    private volatile Members members;

    AgentPort(
            InetSocketAddress address,
            MemberTls tls,
            Sightings sightings,
            ByteString incarnation,
            ControlPlaneCalls leader,
            PortConnections connections)
            throws IOException {
        this.tls = tls;
        this.sightings = sightings;
        this.incarnation = incarnation;
        this.leader = leader;
        this.connections = connections;
        material = tls.material();
        publish(sightings.members());
        ServerCredentials credentials =
                TlsServerCredentials.newBuilder()
                        .keyManager(probes.keyManager(material))
                        .trustManager(known)
                        .clientAuth(TlsServerCredentials.ClientAuth.OPTIONAL)
                        .build();
        server =
                NettyServerBuilder.forAddress(address, credentials)
                        .executor(Thread::startVirtualThread)
                        .maxInboundMessageSize(REQUEST_BYTES_MAX)
                        .maxConcurrentCallsPerConnection(CALLS_PER_CONNECTION_MAX)
                        .maxConnectionAge(CONNECTION_SECONDS_MAX, TimeUnit.SECONDS)
                        .maxConnectionAgeGrace(CONNECTION_SECONDS_MAX, TimeUnit.SECONDS)
                        .permitKeepAliveTime(1, TimeUnit.SECONDS)
                        .permitKeepAliveWithoutCalls(true)
                        .addService(this)
                        .addService(probes)
                        .fallbackHandlerRegistry(new Redirects())
                        .intercept(this)
                        .build()
                        .start();
    }

    void publish(Members next) {
        members = next;
        probes.publish(next.list(), material);
        known.set(
                Stream.concat(
                                next.list().getMachinesList().stream().map(Machine::getKey),
                                probes.key().stream())
                        .toList());
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        return Contexts.interceptCall(
                Context.current().withValue(CONNECTION, call.getAttributes()), call, headers, next);
    }

    private Optional<Machine> caller() {
        return Optional.ofNullable(CONNECTION.get().get(Grpc.TRANSPORT_ATTR_SSL_SESSION))
                .flatMap(PinnedKeys::peer)
                .flatMap(key -> Admissions.withKey(members.list(), key));
    }

    @Override
    public void join(AdmitRequest request, StreamObserver<MemberUpdate> reply) {
        if (!joins.tryAcquire()) {
            reply.onError(
                    Status.UNAVAILABLE.withDescription("too many joins at once").asException());
            return;
        }
        SocketAddress source =
                Objects.requireNonNull(CONNECTION.get().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
        try {
            reply.onNext(
                    leader.repeat(
                            EnrollmentGrpc.getAdmitMethod(),
                            request.toBuilder().setSource(source.toString()).build(),
                            JOIN_TIMEOUT));
            reply.onCompleted();
        } catch (RequestFailedException e) {
            connections.rejected(source, e.failure().message());
            reply.onError(Errors.toStatus(e.failure()));
        } finally {
            joins.release();
        }
    }

    @Override
    public void getMembers(GetMembersRequest request, StreamObserver<MemberList> reply) {
        Optional<Machine> caller = caller();
        if (caller.isEmpty()) {
            reply.onError(Status.UNAUTHENTICATED.asException());
            return;
        }
        reply.onNext(
                Fleet.isMember(caller.get())
                        ? members.withLocations(sightings.members().locations()).list()
                        : MemberList.newBuilder()
                                .setVersion(members.version())
                                .setRecovery(members.list().getRecovery())
                                .addMachines(caller.get())
                                .build());
        reply.onCompleted();
    }

    @Override
    public void getIncarnation(GetIncarnationRequest request, StreamObserver<Incarnation> reply) {
        respondToMember(reply, _ -> Incarnation.newBuilder().setId(incarnation).build());
    }

    @Override
    public void callBack(CallBackRequest request, StreamObserver<CallBackResponse> reply) {
        respondToMember(
                reply,
                caller -> CallBack.run(caller, request, tls).setAges(sightings.ages()).build());
    }

    @Override
    public void announce(AnnounceRequest request, StreamObserver<AnnounceResponse> reply) {
        respondToMember(
                reply,
                caller -> {
                    sightings.addLocations(Map.of(caller.getId(), request.getLocation()));
                    sightings.addAge(caller.getId(), request.getAge());
                    return AnnounceResponse.newBuilder()
                            .putAllLocations(sightings.members().locations())
                            .setAges(sightings.ages())
                            .build();
                });
    }

    /// @param response receives the caller, with its newest location
    private <R> void respondToMember(StreamObserver<R> reply, Function<Machine, R> response) {
        Optional<Machine> caller =
                caller().flatMap(each -> sightings.members().withKey(each.getKey()));
        if (caller.isEmpty()) {
            reply.onError(Status.UNAUTHENTICATED.asException());
            return;
        }
        reply.onNext(response.apply(caller.get()));
        reply.onCompleted();
    }

    private final class Redirects extends HandlerRegistry {
        /// Any method's marshallers will do, because no message is read or sent.
        @Override
        public ServerMethodDefinition<?, ?> lookupMethod(String name, @Nullable String authority) {
            return ServerMethodDefinition.create(
                    MachineAgentGrpc.getGetMembersMethod(), (call, _) -> redirect(call));
        }

        private <Q> ServerCall.Listener<Q> redirect(ServerCall<Q, ?> call) {
            Metadata trailers = new Metadata();
            if (caller().filter(Fleet::isMember).isPresent()) {
                trailers.put(LeaderTrailer.KEY, "");
                trailers.put(
                        LeaderTrailer.VOTERS, String.join(",", members.controlPlaneAddresses()));
                call.close(Status.FAILED_PRECONDITION, trailers);
            } else {
                call.close(Status.UNAUTHENTICATED, trailers);
            }
            return new ServerCall.Listener<>() {};
        }
    }

    @Override
    public void close() {
        try {
            server.shutdownNow().awaitTermination();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
