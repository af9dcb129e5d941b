package io.kvasir.router.grpc;

import io.grpc.BindableService;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.kvasir.router.http.RemoteEnd;
import io.kvasir.routing.Guard;

/// The interceptor of a router without access control. It only notes each client's address.
public final class OpenAccess implements ServerInterceptor {
    static final Context.Key<Guard> GUARD = Context.keyWithDefault("open-guard", Guard.NONE);

    private OpenAccess() {}

    public static BindableService guard(BindableService service) {
        return () -> ServerInterceptors.intercept(service, new OpenAccess());
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        RemoteEnd peer =
                RemoteEnd.of(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR), false);
        return Contexts.interceptCall(
                Context.current().withValue(GUARD, new Guard.Open(peer.address())),
                call,
                headers,
                next);
    }
}
