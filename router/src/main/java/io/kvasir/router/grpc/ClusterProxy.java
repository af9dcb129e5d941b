package io.kvasir.router.grpc;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.proto.Errors;
import io.kvasir.proto.v1.ClusterGrpc;
import io.kvasir.proto.v1.MapUpdate;
import io.kvasir.proto.v1.WatchMapRequest;
import io.kvasir.routing.Caller;
import io.kvasir.routing.RoutingCore;
import io.kvasir.routing.map.ClusterMap;
import java.util.concurrent.atomic.AtomicInteger;

/// The `kvasir.v1.Cluster` service. It forwards requests to the control plane's leader, but serves
/// the map from the router's cache, so direct clients put no load on the control plane. It adds the
/// caller's name to requests that begin an operation.
public final class ClusterProxy implements BindableService {
    private static final int WATCHES_MAX = 1024;

    private final RoutingCore core;
    private final CallDispatcher dispatcher;
    private final AtomicInteger watches = new AtomicInteger();

    public ClusterProxy(RoutingCore core, CallDispatcher dispatcher) {
        this.core = core;
        this.dispatcher = dispatcher;
    }

    @Override
    public ServerServiceDefinition bindService() {
        return new ServiceMethods(ClusterGrpc.getServiceDescriptor(), dispatcher)
                .forwarded(ClusterGrpc.getDescribeClusterMethod(), core)
                .forwarded(
                        ClusterGrpc.getSplitPartitionMethod(),
                        core,
                        (request, caller) -> request.toBuilder().setRequester(name(caller)).build())
                .forwarded(
                        ClusterGrpc.getMergePartitionsMethod(),
                        core,
                        (request, caller) -> request.toBuilder().setRequester(name(caller)).build())
                .forwarded(
                        ClusterGrpc.getMovePartitionMethod(),
                        core,
                        (request, caller) -> request.toBuilder().setRequester(name(caller)).build())
                .forwarded(
                        ClusterGrpc.getTransferLeaderMethod(),
                        core,
                        (request, caller) -> request.toBuilder().setRequester(name(caller)).build())
                .forwarded(
                        ClusterGrpc.getChangeNodeMethod(),
                        core,
                        (request, caller) -> request.toBuilder().setRequester(name(caller)).build())
                .forwarded(ClusterGrpc.getListOperationsMethod(), core)
                .streaming(ClusterGrpc.getWatchMapMethod(), this::watchMap)
                .build();
    }

    private static String name(Caller caller) {
        return caller.guard().userName();
    }

    private void watchMap(WatchMapRequest request, StreamObserver<MapUpdate> observer) {
        if (watches.incrementAndGet() > WATCHES_MAX) {
            watches.decrementAndGet();
            observer.onError(
                    Errors.toStatus(
                            RequestFailure.of(
                                    ErrorCode.LIMIT_EXCEEDED,
                                    "the router is at its limit of "
                                            + WATCHES_MAX
                                            + " map streams; use another router")));
            return;
        }
        new Watch((ServerCallStreamObserver<MapUpdate>) observer, request.getTableDeltas()).start();
    }

    /// A map stream that sends the latest full map whenever the client is ready.
    private final class Watch {
        private final ServerCallStreamObserver<MapUpdate> observer;
        private final boolean tableDeltas;
        private ClusterMap sent = ClusterMap.EMPTY;
        private boolean over;

        Watch(ServerCallStreamObserver<MapUpdate> observer, boolean tableDeltas) {
            this.tableDeltas = tableDeltas;
            this.observer = observer;
        }

        void start() {
            Runnable stop = core.cache().watch(map -> send());
            observer.setOnCancelHandler(() -> {
                stop.run();
                watches.decrementAndGet();
                synchronized (this) {
                    over = true;
                }
            });
            observer.setOnReadyHandler(this::send);
            send();
        }

        private synchronized void send() {
            ClusterMap map = core.map();
            if (!over && map.isComplete() && map != sent && observer.isReady()) {
                MapUpdate update =
                        tableDeltas && sent.isComplete() ? map.toUpdateAfter(sent) : map.toUpdate();
                sent = map;
                observer.onNext(update);
            }
        }
    }
}
