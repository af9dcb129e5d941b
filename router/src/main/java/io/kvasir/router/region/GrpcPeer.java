package io.kvasir.router.region;

import com.google.common.base.Throwables;
import io.grpc.ChannelCredentials;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status.Code;
import io.grpc.TlsChannelCredentials;
import io.grpc.stub.MetadataUtils;
import io.kvasir.jobs.region.Peer;
import io.kvasir.jobs.region.Region;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.ErrorText;
import io.kvasir.model.error.FailureCause;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.proto.BuildHeader;
import io.kvasir.proto.Errors;
import io.kvasir.proto.internal.v1.PeerCuts;
import io.kvasir.proto.internal.v1.PeerForwardRequest;
import io.kvasir.proto.internal.v1.PeerForwardResponse;
import io.kvasir.proto.internal.v1.PeerGossipRequest;
import io.kvasir.proto.internal.v1.PeerJoinRequest;
import io.kvasir.proto.internal.v1.PeerPage;
import io.kvasir.proto.internal.v1.PeerReadRequest;
import io.kvasir.proto.internal.v1.PeerReport;
import io.kvasir.proto.internal.v1.PeerWatchRequest;
import io.kvasir.proto.internal.v1.PeerWatchResponse;
import io.kvasir.proto.internal.v1.RegionCard;
import io.kvasir.proto.internal.v1.RegionLinkGrpc;
import io.kvasir.proto.tls.TlsMaterial;
import io.kvasir.router.auth.CredentialsFile;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.RoutingCore;
import io.kvasir.routing.rpc.CallResult;
import io.kvasir.routing.rpc.UnaryCall;
import io.kvasir.runtime.settings.SettingsException;
import io.kvasir.runtime.tls.PinnedKeys;
import io.kvasir.runtime.tls.TlsProvider;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/// A client of another region's routers. It starts at a random one, and moves on when that fails.
final class GrpcPeer implements Peer, AutoCloseable {
    /// Longer than the peer's own timeout, so that its error arrives.
    private static final Duration TIMEOUT = Region.TIMEOUT.plusSeconds(5);

    private static final long RECONNECT_NANOS = TimeUnit.SECONDS.toNanos(1);
    static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    /// The server name that links send in the TLS handshake. A machine presents the operator's own
    /// certificate only for names that it covers. None can cover this name, so a link always gets
    /// the cluster's certificate.
    private static final String LINK_AUTHORITY = "region.kvasir.invalid";

    private final String name;
    private final boolean isLinked;
    private final Optional<TlsMaterial> tls;
    private final List<ManagedChannel> channels = new ArrayList<>();
    private final AtomicInteger current;
    private volatile long reconnectedNanos = System.nanoTime();

    GrpcPeer(RegionsFile.Entry region) {
        Metadata headers = new Metadata();
        region.credentials().ifPresent(file -> headers.put(AUTHORIZATION, authorization(file)));
        name = region.name();
        isLinked = false;
        tls = region.tls().map(TlsMaterial::load);
        for (String router : region.routers()) {
            channels.add(
                    RoutingCore.channel(
                                    router,
                                    tls.map(GrpcPeer::credentials).orElse(TlsMaterial.PLAIN_TEXT))
                            .intercept(
                                    MetadataUtils.newAttachHeadersInterceptor(headers),
                                    BuildHeader.SENDER)
                            .build());
        }
        current = new AtomicInteger(ThreadLocalRandom.current().nextInt(channels.size()));
    }

    /// A client of a linked region, which accepts only the keys on that region's card.
    GrpcPeer(RegionCard card, LinkCredentials credentials) {
        Metadata headers = new Metadata();
        headers.put(AUTHORIZATION, credentials.header());
        name = card.getRegion();
        isLinked = true;
        tls = Optional.empty();
        PinnedKeys keys = new PinnedKeys();
        keys.set(card.getRoutersList().stream().map(RegionCard.Router::getKey).toList());
        ChannelCredentials pinned = TlsChannelCredentials.newBuilder().trustManager(keys).build();
        for (String router : RegionCards.addresses(card)) {
            channels.add(
                    RoutingCore.channel(router, pinned)
                            .overrideAuthority(LINK_AUTHORITY)
                            .intercept(
                                    MetadataUtils.newAttachHeadersInterceptor(headers),
                                    BuildHeader.SENDER)
                            .build());
        }
        current = new AtomicInteger(ThreadLocalRandom.current().nextInt(channels.size()));
    }

    /// The other region's key may be of a type that only the JDK can verify.
    private static ChannelCredentials credentials(TlsMaterial tls) {
        return TlsProvider.JDK.credentials(tls.keyManager(), tls.trustManager());
    }

    private static String authorization(Path file) {
        Map<String, String> keys = CredentialsFile.read(file);
        if (keys.size() > 1) {
            throw new SettingsException(
                    "credentials file "
                            + file
                            + " has "
                            + keys.size()
                            + " access keys; a region takes one");
        }
        Map.Entry<String, String> key = keys.entrySet().iterator().next();
        return "Basic "
                + Base64.getEncoder()
                        .encodeToString(
                                (key.getKey() + ":" + key.getValue())
                                        .getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public PeerReport join(PeerJoinRequest request) {
        return call(RegionLinkGrpc.getJoinMethod(), request, true);
    }

    @Override
    public PeerReport gossip(PeerGossipRequest request) {
        return call(RegionLinkGrpc.getGossipMethod(), request, request.getLeave());
    }

    @Override
    public PeerCuts cut(PeerReadRequest request) {
        return call(RegionLinkGrpc.getCutMethod(), request, false);
    }

    @Override
    public PeerPage scan(PeerReadRequest request) {
        return call(RegionLinkGrpc.getScanMethod(), request, false);
    }

    @Override
    public PeerPage readLog(PeerReadRequest request) {
        return call(RegionLinkGrpc.getReadLogMethod(), request, false);
    }

    @Override
    public PeerWatchResponse watchLogs(PeerWatchRequest request) {
        return call(RegionLinkGrpc.getWatchLogsMethod(), request, false);
    }

    PeerForwardResponse forward(PeerForwardRequest request) {
        return call(RegionLinkGrpc.getForwardMethod(), request, true);
    }

    <Q, R> R call(MethodDescriptor<Q, R> method, Q request, boolean hasEffect) {
        Deadline deadline = Deadline.after(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        for (int attempt = 1; ; attempt++) {
            int router = current.get();
            CallResult<R> result =
                    DataPlane.await(
                            UnaryCall.send(channels.get(router), method, request, deadline));
            if (result instanceof CallResult.Responded<R>(R reply)) {
                return reply;
            }
            CallResult.Failed<R> failed = (CallResult.Failed<R>) result;
            RequestFailedException failure = failure(failed, hasEffect);
            // A router that is cut off from its control plane may not know a link's new secret.
            boolean isUnknown =
                    isLinked && failed.status().getStatus().getCode() == Code.UNAUTHENTICATED;
            if (isTransient(failure) || failed.isUnimplemented() || isUnknown) {
                current.compareAndSet(router, (router + 1) % channels.size());
                reconnect();
            }
            if (failed.sent() || deadline.isExpired() || attempt == channels.size()) {
                throw failure;
            }
        }
    }

    /// Whether another router might have responded.
    static boolean isTransient(RequestFailedException failure) {
        return failure.code() == ErrorCode.UNAVAILABLE
                || failure.code() == ErrorCode.DEADLINE_EXCEEDED
                || failure.code() == ErrorCode.OUTCOME_UNKNOWN;
    }

    /// Whether a call with an effect has provably reached none of the region's routers.
    static boolean reachedNobody(RequestFailedException failure) {
        return failure.failure().cause() == FailureCause.UNREACHABLE;
    }

    /// After a long outage, gRPC would wait up to two minutes before it connects again.
    private void reconnect() {
        long now = System.nanoTime();
        if (now - reconnectedNanos > RECONNECT_NANOS) {
            reconnectedNanos = now;
            channels.forEach(ManagedChannel::resetConnectBackoff);
        }
    }

    private RequestFailedException failure(CallResult.Failed<?> failed, boolean hasEffect) {
        if (failed.isUnimplemented()) {
            return new RequestFailedException(
                    ErrorCode.PRECONDITION_FAILED,
                    "region "
                            + name
                            + " does not support global tables; upgrade it, and check that the regions file names its routers");
        }
        RequestFailure failure = Errors.fromStatus(failed.status()).orElse(null);
        if (failure == null) {
            String reason =
                    "region "
                            + name
                            + " is unreachable: "
                            + Objects.requireNonNullElse(
                                    Throwables.getRootCause(failed.status()).getMessage(),
                                    "the connection was closed");
            return hasEffect && failed.sent()
                    ? new RequestFailedException(ErrorCode.OUTCOME_UNKNOWN, reason)
                    : RequestFailure.of(ErrorCode.UNAVAILABLE, reason)
                            .withCause(FailureCause.UNREACHABLE)
                            .toException();
        }
        String message = ErrorText.line(failure.message());
        // The link's credentials are at fault, not those of this router's client.
        if (failure.code() == ErrorCode.UNAUTHENTICATED) {
            return new RequestFailedException(
                    ErrorCode.PRECONDITION_FAILED,
                    "region "
                            + name
                            + " rejects the credentials of "
                            + (isLinked ? "its link: " : "the regions file: ")
                            + message);
        }
        return new RequestFailedException(failure.code(), "region " + name + ": " + message);
    }

    /// Closes the connections once their calls have ended.
    void retire() {
        channels.forEach(ManagedChannel::shutdown);
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
        tls.ifPresent(TlsMaterial::close);
    }
}
