package io.kvasir.routing.rpc;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;

/// The result of one gRPC call.
public sealed interface CallResult<R> {
    /// Whether the server does not implement the method, and so did nothing.
    default boolean isUnimplemented() {
        return this instanceof Failed<R> failed
                && failed.status().getStatus().getCode() == Status.Code.UNIMPLEMENTED;
    }

    record Responded<R>(R reply) implements CallResult<R> {}

    /// @param sent false only where the request provably never left this process
    record Failed<R>(StatusRuntimeException status, boolean sent) implements CallResult<R> {}
}
