package io.kvasir.router.grpc;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.kvasir.proto.v1.MachinesGrpc;
import io.kvasir.routing.RoutingCore;

/// The kvasir.v1.Machines service, which forwards all calls to the control plane's leader.
public record MachinesProxy(RoutingCore core, CallDispatcher dispatcher)
        implements BindableService {
    @Override
    public ServerServiceDefinition bindService() {
        ServiceMethods methods =
                new ServiceMethods(MachinesGrpc.getServiceDescriptor(), dispatcher);
        MachinesGrpc.getServiceDescriptor()
                .getMethods()
                .forEach(each -> methods.forwarded(each, core));
        return methods.build();
    }
}
