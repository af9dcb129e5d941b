package io.kvasir.router.grpc;

import io.grpc.MethodDescriptor;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.proto.Errors;
import io.kvasir.proto.v1.ChangeNodeRequest;
import io.kvasir.proto.v1.ClusterGrpc;
import io.kvasir.proto.v1.DescribeClusterRequest;
import io.kvasir.proto.v1.DescribeClusterResponse;
import io.kvasir.proto.v1.ListOperationsRequest;
import io.kvasir.proto.v1.ListOperationsResponse;
import io.kvasir.proto.v1.MapUpdate;
import io.kvasir.proto.v1.MergePartitionsRequest;
import io.kvasir.proto.v1.MovePartitionRequest;
import io.kvasir.proto.v1.OperationResponse;
import io.kvasir.proto.v1.SplitPartitionRequest;
import io.kvasir.proto.v1.TransferLeaderRequest;
import io.kvasir.proto.v1.WatchMapRequest;
import io.kvasir.routing.RoutingCore;
import io.kvasir.routing.control.AdminMethods;
import io.kvasir.routing.map.ClusterMap;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;

/// The `kvasir.v1.Cluster` service. It forwards requests to the control plane's leader, but serves
/// the map from the router's cache, so direct clients put no load on the control plane.
public final class ClusterService extends ClusterGrpc.ClusterImplBase {
    private static final int WATCHES_MAX = 1024;

    private final RoutingCore core;
    private final CallDispatcher dispatcher;
    private final AtomicInteger watches = new AtomicInteger();

    public ClusterService(RoutingCore core, CallDispatcher dispatcher) {
        this.core = core;
        this.dispatcher = dispatcher;
    }

    @Override
    public void describeCluster(
            DescribeClusterRequest request, StreamObserver<DescribeClusterResponse> observer) {
        pass(ClusterGrpc.getDescribeClusterMethod(), request, observer);
    }

    @Override
    public void splitPartition(
            SplitPartitionRequest request, StreamObserver<OperationResponse> observer) {
        pass(ClusterGrpc.getSplitPartitionMethod(), request, observer);
    }

    @Override
    public void mergePartitions(
            MergePartitionsRequest request, StreamObserver<OperationResponse> observer) {
        pass(ClusterGrpc.getMergePartitionsMethod(), request, observer);
    }

    @Override
    public void movePartition(
            MovePartitionRequest request, StreamObserver<OperationResponse> observer) {
        pass(ClusterGrpc.getMovePartitionMethod(), request, observer);
    }

    @Override
    public void transferLeader(
            TransferLeaderRequest request, StreamObserver<OperationResponse> observer) {
        pass(ClusterGrpc.getTransferLeaderMethod(), request, observer);
    }

    @Override
    public void changeNode(ChangeNodeRequest request, StreamObserver<OperationResponse> observer) {
        pass(ClusterGrpc.getChangeNodeMethod(), request, observer);
    }

    @Override
    public void listOperations(
            ListOperationsRequest request, StreamObserver<ListOperationsResponse> observer) {
        pass(ClusterGrpc.getListOperationsMethod(), request, observer);
    }

    private <Q, R> void pass(MethodDescriptor<Q, R> method, Q request, StreamObserver<R> observer) {
        String name = Objects.requireNonNull(method.getBareMethodName());
        boolean write = AdminMethods.isWrite(method);
        dispatcher.dispatch(
                name,
                observer,
                caller -> core.controlPlane().call(method, request, write, caller.deadline()));
    }

    @Override
    public void watchMap(WatchMapRequest request, StreamObserver<MapUpdate> observer) {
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
        new Watch((ServerCallStreamObserver<MapUpdate>) observer).start();
    }

    /// A map stream that sends the latest full map whenever the client is ready.
    private final class Watch {
        private final ServerCallStreamObserver<MapUpdate> observer;
        private ClusterMap sent = ClusterMap.EMPTY;
        private boolean over;

        Watch(ServerCallStreamObserver<MapUpdate> observer) {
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
                sent = map;
                observer.onNext(map.toUpdate());
            }
        }
    }
}
