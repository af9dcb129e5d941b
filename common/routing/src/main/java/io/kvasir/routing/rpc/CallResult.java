package io.kvasir.routing.rpc;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.function.Function;

/// The result of one gRPC call.
public sealed interface CallResult<R> {
    /// Whether the server does not implement the method, and so did nothing.
    default boolean isUnimplemented() {
        return this instanceof Failed<R> failed
                && failed.status().getStatus().getCode() == Status.Code.UNIMPLEMENTED;
    }

    /// Converts the response, if there is one.
    default <T> CallResult<T> map(Function<R, T> convert) {
        return switch (this) {
            case Responded<R> responded -> new Responded<>(convert.apply(responded.reply()));
            case Failed<R> failed -> new Failed<>(failed.status(), failed.sent());
        };
    }

    record Responded<R>(R reply) implements CallResult<R> {}

    /// @param sent false only where the request provably never left this process
    record Failed<R>(StatusRuntimeException status, boolean sent) implements CallResult<R> {}
}
