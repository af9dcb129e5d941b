package io.kvasir.control.service;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.StatusRuntimeException;
import io.kvasir.control.state.ClusterState;
import io.kvasir.model.cluster.ClusterId;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.proto.BuildHeader;
import io.kvasir.proto.ClusterHeader;
import io.kvasir.proto.Errors;
import io.kvasir.proto.v1.MaintenanceGrpc;
import io.kvasir.proto.v1.TablesGrpc;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/// An interceptor that makes a control plane unavailable to the routers of another cluster. A
/// control plane that has lost its state has lost its cluster id too, so it rejects all the routers
/// of its former cluster. They keep serving from the maps that they have. It also rejects callers
/// whose builds are too old.
public final class ClusterGuard implements ServerInterceptor {
    static final String CALLER = "this router or direct client";

    private final Supplier<ClusterState> state;

    public ClusterGuard(Supplier<ClusterState> state) {
        this.state = state;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        String caller = headers.get(ClusterHeader.KEY);
        ClusterState now = state.get();
        MethodDescriptor<Q, R> method = call.getMethodDescriptor();
        Optional<StatusRuntimeException> tooOld = BuildHeader.rejection(headers, CALLER);
        StatusRuntimeException rejection;
        if (tooOld.isPresent()) {
            rejection = tooOld.get();
        } else if (now.isRecovering() && TablesGrpc.SERVICE_NAME.equals(method.getServiceName())) {
            rejection = recovering();
        } else if (caller == null
                || now.id().map(ClusterId::toString).equals(Optional.of(caller))
                || method.getFullMethodName()
                        .equals(MaintenanceGrpc.getRecoverClusterMethod().getFullMethodName())) {
            return next.startCall(call, headers);
        } else {
            rejection =
                    unavailable(
                            now.isRecoverable()
                                    ? "the control plane is empty; if it has lost its state, run `kvasir cluster recover`"
                                    : "the control plane belongs to another cluster than the router");
        }
        call.close(
                rejection.getStatus(),
                Objects.requireNonNullElseGet(rejection.getTrailers(), Metadata::new));
        return new ServerCall.Listener<>() {};
    }

    static StatusRuntimeException recovering() {
        return unavailable("`kvasir cluster recover` has not finished");
    }

    private static StatusRuntimeException unavailable(String reason) {
        return Errors.toStatus(RequestFailure.of(ErrorCode.UNAVAILABLE, reason));
    }
}
