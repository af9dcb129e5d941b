package io.kvasir.router.grpc;

import com.google.protobuf.Message;
import io.grpc.BindableService;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCalls;
import io.kvasir.proto.BufferedMarshaller;
import io.kvasir.proto.Marshalling;
import io.kvasir.proto.internal.v1.RawExchangeReplies;
import io.kvasir.proto.v1.DataGrpc;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.wire.DataBackend;
import io.kvasir.routing.wire.DataMethod;
import io.kvasir.routing.wire.DataMethods;
import io.kvasir.routing.wire.Statements;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;

/// The `kvasir.v1.Data` service. Its methods use wire-compatible raw response types, so stored
/// items pass through without parsing.
public final class DataService implements BindableService, AutoCloseable {
    /// Full names of methods that never block.
    public static final Set<String> NEVER_BLOCKING =
            Set.of(DataGrpc.getExchangeMethod().getFullMethodName());

    private final DataBackend backend;
    private final CallDispatcher dispatcher;
    private final Exchanges exchanges;

    /// @param exchangeAge the age at which a client is asked to start a new `Exchange` call; zero
    ///   disables it
    public DataService(
            DataPlane data,
            Statements statements,
            CallDispatcher dispatcher,
            Duration exchangeAge,
            LongSupplier nanoTime) {
        this.backend = new DataBackend(data, statements);
        this.dispatcher = dispatcher;
        this.exchanges = new Exchanges(backend, dispatcher, exchangeAge, nanoTime);
    }

    /// Asks clients to send further requests to another router. Call before the server stops.
    @Override
    public void close() {
        exchanges.close();
    }

    @Override
    public ServerServiceDefinition bindService() {
        List<ServerMethodDefinition<?, ?>> methods = new ArrayList<>();
        DataMethods.ALL.forEach(method -> methods.add(unary(method)));
        methods.add(
                ServerMethodDefinition.create(
                        DataGrpc.getExchangeMethod().toBuilder(
                                        new ExchangeBatch.Parser(),
                                        new BufferedMarshaller<>(
                                                RawExchangeReplies.getDefaultInstance()))
                                .build(),
                        ServerCalls.asyncBidiStreamingCall(exchanges::begin)));
        return Marshalling.service(DataGrpc.getServiceDescriptor(), methods);
    }

    private <Q, W extends Message> ServerMethodDefinition<Q, W> unary(DataMethod<Q, ?, W> method) {
        return ServerMethodDefinition.create(
                method.rawDescriptor(),
                ServerCalls.asyncUnaryCall((request, observer) ->
                        dispatcher.dispatch(
                                method.name(),
                                observer,
                                caller -> method.rawHandler().handle(backend, request, caller),
                                failure -> method.failureResponse().apply(request, failure))));
    }
}
