package io.kvasir.router.grpc;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.kvasir.proto.v1.GroupsGrpc;
import io.kvasir.streams.group.GroupService;

/// The `kvasir.v1.Groups` service, for consumer groups of streams.
public record GroupsService(GroupService groups, CallDispatcher dispatcher)
        implements BindableService {
    @Override
    public ServerServiceDefinition bindService() {
        return new ServiceMethods(GroupsGrpc.getServiceDescriptor(), dispatcher)
                .async(GroupsGrpc.getTakeChangesMethod(), groups::take)
                .async(GroupsGrpc.getSettleChangesMethod(), groups::settle)
                .async(GroupsGrpc.getListGroupsMethod(), groups::list)
                .build();
    }
}
