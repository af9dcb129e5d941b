package io.kvasir.router.grpc;

import io.grpc.stub.StreamObserver;
import io.kvasir.cache.ChangeLists;
import io.kvasir.proto.v1.CacheGrpc;
import io.kvasir.proto.v1.ListChangedRequest;
import io.kvasir.proto.v1.ListChangedResponse;

/// The `kvasir.v1.Cache` service, which caches in clients poll.
public final class CacheService extends CacheGrpc.CacheImplBase {
    private final ChangeLists lists;
    private final CallDispatcher dispatcher;

    public CacheService(ChangeLists lists, CallDispatcher dispatcher) {
        this.lists = lists;
        this.dispatcher = dispatcher;
    }

    @Override
    public void listChanged(
            ListChangedRequest request, StreamObserver<ListChangedResponse> observer) {
        dispatcher.dispatch(
                "ListChanged", observer, caller -> lists.list(request, caller.deadline()));
    }
}
