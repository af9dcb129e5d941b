package io.kvasir.router.grpc;

import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.stub.ServerCalls;
import io.kvasir.routing.Caller;
import io.kvasir.routing.RoutingCore;
import io.kvasir.routing.control.AdminMethods;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/// A builder of a service whose unary methods run through the [CallDispatcher], each under its own
/// name.
final class ServiceMethods {
    private final ServerServiceDefinition.Builder definition;
    private final CallDispatcher dispatcher;

    ServiceMethods(ServiceDescriptor service, CallDispatcher dispatcher) {
        this.definition = ServerServiceDefinition.builder(service);
        this.dispatcher = dispatcher;
    }

    /// Adds a method whose handler must not block.
    <Q, R> ServiceMethods async(
            MethodDescriptor<Q, R> method, BiFunction<Q, Caller, CompletableFuture<R>> handler) {
        String name = Objects.requireNonNull(method.getBareMethodName());
        definition.addMethod(
                method,
                ServerCalls.asyncUnaryCall((request, observer) ->
                        dispatcher.dispatch(
                                name, observer, caller -> handler.apply(request, caller))));
        return this;
    }

    /// Adds a method whose handler runs on its own thread.
    <Q, R> ServiceMethods blocking(
            MethodDescriptor<Q, R> method, BiFunction<Q, Caller, R> handler) {
        String name = Objects.requireNonNull(method.getBareMethodName());
        definition.addMethod(
                method,
                ServerCalls.asyncUnaryCall((request, observer) ->
                        dispatcher.dispatchBlocking(
                                name, observer, caller -> handler.apply(request, caller))));
        return this;
    }

    /// Adds a method that the control plane's leader serves.
    <Q, R> ServiceMethods forwarded(MethodDescriptor<Q, R> method, RoutingCore core) {
        return forwarded(method, core, (request, _) -> request);
    }

    /// @param completed adds what only the router knows to a request
    <Q, R> ServiceMethods forwarded(
            MethodDescriptor<Q, R> method, RoutingCore core, BiFunction<Q, Caller, Q> completed) {
        boolean write = AdminMethods.isWrite(method);
        return async(
                method,
                (request, caller) ->
                        core.controlPlane()
                                .call(
                                        method,
                                        completed.apply(request, caller),
                                        write,
                                        caller.deadline()));
    }

    /// Adds a method with a stream of responses, which bypasses the dispatcher.
    <Q, R> ServiceMethods streaming(
            MethodDescriptor<Q, R> method, ServerCalls.ServerStreamingMethod<Q, R> handler) {
        definition.addMethod(method, ServerCalls.asyncServerStreamingCall(handler));
        return this;
    }

    /// @throws IllegalStateException if a method of the service is missing
    ServerServiceDefinition build() {
        return definition.build();
    }
}
