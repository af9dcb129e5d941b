package io.kvasir.router.grpc;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.kvasir.cache.ChangeLists;
import io.kvasir.proto.v1.CacheGrpc;

/// The `kvasir.v1.Cache` service, which caches in clients poll.
public record CacheService(ChangeLists lists, CallDispatcher dispatcher)
        implements BindableService {
    @Override
    public ServerServiceDefinition bindService() {
        return new ServiceMethods(CacheGrpc.getServiceDescriptor(), dispatcher)
                .async(
                        CacheGrpc.getListChangedMethod(),
                        (request, caller) -> lists.list(request, caller.deadline()))
                .build();
    }
}
