package io.kvasir.client;

import io.grpc.MethodDescriptor;
import io.kvasir.client.transport.Retries.Kind;
import io.kvasir.routing.control.AdminMethods;

/// Blocking calls of single RPCs, with the client's retries and default timeout.
interface BlockingCalls {
    <Q, R> R call(MethodDescriptor<Q, R> method, Q request, Kind kind);

    /// Calls a method of an administrative service.
    default <Q, R> R call(MethodDescriptor<Q, R> method, Q request) {
        return call(method, request, adminKind(method));
    }

    static Kind adminKind(MethodDescriptor<?, ?> method) {
        return AdminMethods.isWrite(method) ? Kind.WRITE : Kind.READ;
    }
}
