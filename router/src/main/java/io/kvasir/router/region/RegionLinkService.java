package io.kvasir.router.region;

import com.google.protobuf.ByteString;
import io.grpc.BindableService;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.kvasir.jobs.region.LocalPeer;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.table.TableName;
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
import io.kvasir.proto.internal.v1.RegionLinkGrpc;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The `RegionLink` service. It bypasses the request limit and the latency metrics, which its long
/// polls would distort.
final class RegionLinkService extends RegionLinkGrpc.RegionLinkImplBase {
    private static final Logger LOG = LoggerFactory.getLogger(RegionLinkService.class);

    /// The caller's region, if it has sent a link's secret. Access control verifies that secret.
    private static final Context.Key<String> LINKED = Context.key("linked-region");

    private final LocalPeer local;
    private final BiFunction<TableName, byte[], byte[]> forwarded;

    private RegionLinkService(LocalPeer local, BiFunction<TableName, byte[], byte[]> forwarded) {
        this.local = local;
        this.forwarded = forwarded;
    }

    static BindableService of(LocalPeer local, BiFunction<TableName, byte[], byte[]> forwarded) {
        RegionLinkService service = new RegionLinkService(local, forwarded);
        return () -> ServerInterceptors.intercept(service, new LinkedCaller());
    }

    private static final class LinkedCaller implements ServerInterceptor {
        @Override
        public <Q, R> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
            var tooOld = BuildHeader.rejection(headers, "the calling region").orElse(null);
            if (tooOld != null) {
                call.close(tooOld.getStatus(), Objects.requireNonNull(tooOld.getTrailers()));
                return new ServerCall.Listener<>() {};
            }
            Context context =
                    LinkCredentials.ofHeader(headers.get(GrpcPeer.AUTHORIZATION))
                            .map(link -> Context.current().withValue(LINKED, link.region()))
                            .orElseGet(Context::current);
            return Contexts.interceptCall(context, call, headers, next);
        }
    }

    @Override
    public void join(PeerJoinRequest request, StreamObserver<PeerReport> observer) {
        serve(observer, peer -> peer.join(request));
    }

    @Override
    public void gossip(PeerGossipRequest request, StreamObserver<PeerReport> observer) {
        serve(observer, peer -> peer.gossip(request));
    }

    @Override
    public void cut(PeerReadRequest request, StreamObserver<PeerCuts> observer) {
        serve(observer, peer -> peer.cut(request));
    }

    @Override
    public void scan(PeerReadRequest request, StreamObserver<PeerPage> observer) {
        serve(observer, peer -> peer.scan(request));
    }

    @Override
    public void readLog(PeerReadRequest request, StreamObserver<PeerPage> observer) {
        serve(observer, peer -> peer.readLog(request));
    }

    @Override
    public void watchLogs(PeerWatchRequest request, StreamObserver<PeerWatchResponse> observer) {
        serve(observer, peer -> peer.watchLogs(request));
    }

    @Override
    public void forward(PeerForwardRequest request, StreamObserver<PeerForwardResponse> observer) {
        serve(
                observer,
                peer -> {
                    peer.requirePeer(request.getRoute());
                    byte[] response =
                            forwarded.apply(
                                    new TableName(request.getRoute().getTable()),
                                    request.getRequest().toByteArray());
                    return PeerForwardResponse.newBuilder()
                            .setResponse(ByteString.copyFrom(response))
                            .build();
                });
    }

    private <R> void serve(StreamObserver<R> observer, Function<LocalPeer, R> work) {
        LocalPeer peer = Optional.ofNullable(LINKED.get()).map(local::calledBy).orElse(local);
        respond(observer, () -> work.apply(peer));
    }

    static <R> void respond(StreamObserver<R> observer, Supplier<R> work) {
        if (observer instanceof ServerCallStreamObserver<R> call) {
            // Without a handler, responding to a canceled call would throw.
            call.setOnCancelHandler(() -> {});
        }
        try {
            // A peer that disconnects must not cancel calls to nodes, which would count as their
            // failure.
            Context.ROOT.run(() -> observer.onNext(work.get()));
            observer.onCompleted();
        } catch (RuntimeException e) {
            RequestFailure failure = Errors.of(e);
            if (failure.code() == ErrorCode.INTERNAL) {
                LOG.error("A call from another region failed", e);
            }
            observer.onError(Errors.toStatus(failure));
        }
    }
}
