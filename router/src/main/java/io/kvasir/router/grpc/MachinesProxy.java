package io.kvasir.router.grpc;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.kvasir.proto.v1.MachinesGrpc;
import io.kvasir.proto.v1.TokenCreator;
import io.kvasir.router.access.RequestGuard;
import io.kvasir.routing.Caller;
import io.kvasir.routing.RoutingCore;

/// The kvasir.v1.Machines service, which forwards all calls to the control plane's leader. It adds
/// the caller to a request that creates a join token or sets the join secret.
public record MachinesProxy(RoutingCore core, CallDispatcher dispatcher)
        implements BindableService {
    @Override
    public ServerServiceDefinition bindService() {
        ServiceMethods methods =
                new ServiceMethods(MachinesGrpc.getServiceDescriptor(), dispatcher);
        var create = MachinesGrpc.getCreateJoinTokenMethod();
        var accept = MachinesGrpc.getAcceptJoinSecretMethod();
        MachinesGrpc.getServiceDescriptor().getMethods().stream()
                .filter(each -> !each.equals(create) && !each.equals(accept))
                .forEach(each -> methods.forwarded(each, core));
        return methods.forwarded(
                        create,
                        core,
                        (request, caller) ->
                                request.toBuilder().setCreator(creator(caller)).build())
                .forwarded(
                        accept,
                        core,
                        (request, caller) ->
                                request.toBuilder().setCreator(creator(caller)).build())
                .build();
    }

    private static TokenCreator creator(Caller caller) {
        return caller.guard() instanceof RequestGuard guard
                ? guard.tokenCreator()
                : TokenCreator.getDefaultInstance();
    }
}
