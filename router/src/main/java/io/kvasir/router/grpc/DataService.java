package io.kvasir.router.grpc;

import com.google.protobuf.Message;
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ServerCalls;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.partiql.StatementService;
import io.kvasir.proto.internal.v1.RawBatchGetItemResponse;
import io.kvasir.proto.internal.v1.RawExchangeReplies;
import io.kvasir.proto.internal.v1.RawExchangeRequests;
import io.kvasir.proto.internal.v1.RawGetItemResponse;
import io.kvasir.proto.internal.v1.RawPageResponse;
import io.kvasir.proto.internal.v1.RawWriteItemResponse;
import io.kvasir.proto.v1.DataGrpc;
import io.kvasir.proto.v1.ExecuteStatementResponse;
import io.kvasir.proto.v1.ExecuteTransactionResponse;
import io.kvasir.proto.v1.TransactWriteRequest;
import io.kvasir.proto.v1.TransactWriteResponse;
import io.kvasir.routing.Caller;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.request.TransactGet;
import io.kvasir.routing.request.TransactWrite;
import io.kvasir.routing.wire.DataReplies;
import io.kvasir.routing.wire.DataRequests;
import io.kvasir.routing.wire.TransactionReplies;
import io.kvasir.routing.wire.TransactionRequests;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/// The `kvasir.v1.Data` service. Its methods use wire-compatible raw response types, so stored
/// items pass through without parsing.
public final class DataService implements BindableService, AutoCloseable {
    /// Full names of methods that never block.
    public static final Set<String> NEVER_BLOCKING =
            Set.of(DataGrpc.getExchangeMethod().getFullMethodName());

    private final DataPlane data;
    private final StatementService statements;
    private final CallDispatcher dispatcher;
    private final Exchanges exchanges;

    /// @param exchangeAge the age at which a client is asked to start a new `Exchange` call; zero
    ///   disables it
    public DataService(
            DataPlane data,
            StatementService statements,
            CallDispatcher dispatcher,
            Duration exchangeAge,
            LongSupplier nanoTime) {
        this.data = data;
        this.statements = statements;
        this.dispatcher = dispatcher;
        this.exchanges = new Exchanges(data, dispatcher, exchangeAge, nanoTime);
    }

    /// Asks clients to send further requests to another router. Call before the server stops.
    @Override
    public void close() {
        exchanges.close();
    }

    @Override
    public ServerServiceDefinition bindService() {
        List<ServerMethodDefinition<?, ?>> methods = new ArrayList<>();
        methods.add(
                method(
                        raw(DataGrpc.getGetItemMethod(), RawGetItemResponse.getDefaultInstance()),
                        (request, caller) ->
                                data.get(DataRequests.of(request), caller)
                                        .thenApply(DataReplies::of)));
        methods.add(
                method(
                        raw(DataGrpc.getPutItemMethod(), RawWriteItemResponse.getDefaultInstance()),
                        (request, caller) ->
                                data.put(DataRequests.of(request), caller)
                                        .thenApply(DataReplies::of),
                        (request, failure) ->
                                SizeLimitedReplies.ofWrite(request.getFailureInReply(), failure)));
        methods.add(
                method(
                        raw(
                                DataGrpc.getUpdateItemMethod(),
                                RawWriteItemResponse.getDefaultInstance()),
                        (request, caller) ->
                                data.update(DataRequests.of(request), caller)
                                        .thenApply(DataReplies::of),
                        (request, failure) ->
                                SizeLimitedReplies.ofWrite(request.getFailureInReply(), failure)));
        methods.add(
                method(
                        raw(
                                DataGrpc.getDeleteItemMethod(),
                                RawWriteItemResponse.getDefaultInstance()),
                        (request, caller) ->
                                data.delete(DataRequests.of(request), caller)
                                        .thenApply(DataReplies::of),
                        (request, failure) ->
                                SizeLimitedReplies.ofWrite(request.getFailureInReply(), failure)));
        addPagesAndBatches(methods);
        addTransactions(methods);
        addStatements(methods);
        methods.add(
                ServerMethodDefinition.create(
                        DataGrpc.getExchangeMethod().toBuilder(
                                        ProtoUtils.marshaller(
                                                RawExchangeRequests.getDefaultInstance()),
                                        ProtoUtils.marshaller(
                                                RawExchangeReplies.getDefaultInstance()))
                                .build(),
                        ServerCalls.asyncBidiStreamingCall(exchanges::begin)));
        return definition(methods);
    }

    private void addPagesAndBatches(List<ServerMethodDefinition<?, ?>> methods) {
        methods.add(
                method(
                        raw(DataGrpc.getQueryMethod(), RawPageResponse.getDefaultInstance()),
                        (request, caller) -> SizeLimitedReplies.query(data, request, caller)));
        methods.add(
                method(
                        raw(DataGrpc.getScanMethod(), RawPageResponse.getDefaultInstance()),
                        (request, caller) -> SizeLimitedReplies.scan(data, request, caller)));
        methods.add(
                method(
                        raw(
                                DataGrpc.getBatchGetItemMethod(),
                                RawBatchGetItemResponse.getDefaultInstance()),
                        (request, caller) ->
                                data.batchGet(DataRequests.of(request), caller)
                                        .thenApply(DataReplies::of)));
        methods.add(
                method(
                        DataGrpc.getBatchWriteItemMethod(),
                        (request, caller) ->
                                data.batchWrite(DataRequests.of(request), caller)
                                        .thenApply(reply -> DataReplies.of(reply, request))));
    }

    private void addTransactions(List<ServerMethodDefinition<?, ?>> methods) {
        methods.add(
                method(
                        DataGrpc.getTransactWriteMethod(),
                        (request, caller) -> transactWrite(data, request, caller),
                        (request, failure) ->
                                SizeLimitedReplies.failure(
                                        request.getFailureInReply(),
                                        failure,
                                        detail ->
                                                TransactWriteResponse.newBuilder()
                                                        .setFailure(detail)
                                                        .build())));
        methods.add(
                method(
                        DataGrpc.getTransactGetMethod(),
                        (request, caller) -> {
                            TransactGet get = TransactionRequests.of(request);
                            return data.transactGet(get, caller)
                                    .thenApply(found -> TransactionReplies.of(found, get));
                        }));
    }

    static CompletableFuture<TransactWriteResponse> transactWrite(
            DataPlane data, TransactWriteRequest request, Caller caller) {
        TransactWrite write = TransactionRequests.of(request);
        return data.transactWrite(write, caller)
                .thenApply(outcome -> TransactionReplies.of(outcome, write));
    }

    private void addStatements(List<ServerMethodDefinition<?, ?>> methods) {
        methods.add(
                method(
                        DataGrpc.getExecuteStatementMethod(),
                        (request, caller) ->
                                SizeLimitedReplies.execute(statements, request, caller),
                        (request, failure) ->
                                SizeLimitedReplies.failure(
                                        request.getFailureInReply(),
                                        failure,
                                        detail ->
                                                ExecuteStatementResponse.newBuilder()
                                                        .setFailure(detail)
                                                        .build())));
        methods.add(method(DataGrpc.getBatchExecuteStatementMethod(), statements::executeBatch));
        methods.add(
                method(
                        DataGrpc.getExecuteTransactionMethod(),
                        statements::executeTransaction,
                        (request, failure) ->
                                SizeLimitedReplies.failure(
                                        request.getFailureInReply(),
                                        failure,
                                        detail ->
                                                ExecuteTransactionResponse.newBuilder()
                                                        .setFailure(detail)
                                                        .build())));
    }

    private interface Handler<Q, R> {
        CompletableFuture<R> handle(Q request, Caller caller);
    }

    /// A conversion of a failure into a response, for requests that opt in.
    private interface InReply<Q, R> {
        Optional<R> of(Q request, RequestFailure failure);
    }

    private <Q, R> ServerMethodDefinition<Q, R> method(
            MethodDescriptor<Q, R> method, Handler<Q, R> handler) {
        return method(method, handler, (request, failure) -> Optional.empty());
    }

    private <Q, R> ServerMethodDefinition<Q, R> method(
            MethodDescriptor<Q, R> method, Handler<Q, R> handler, InReply<Q, R> inReply) {
        String operation = String.valueOf(method.getBareMethodName());
        return ServerMethodDefinition.create(
                method,
                ServerCalls.asyncUnaryCall((request, observer) ->
                        dispatcher.dispatch(
                                operation,
                                observer,
                                caller -> handler.handle(request, caller),
                                failure -> inReply.of(request, failure))));
    }

    private static <Q, R extends Message> MethodDescriptor<Q, R> raw(
            MethodDescriptor<Q, ?> method, R reply) {
        return method.toBuilder(method.getRequestMarshaller(), ProtoUtils.marshaller(reply))
                .build();
    }

    private static ServerServiceDefinition definition(List<ServerMethodDefinition<?, ?>> methods) {
        ServiceDescriptor generated = DataGrpc.getServiceDescriptor();
        ServiceDescriptor.Builder descriptor =
                ServiceDescriptor.newBuilder(generated.getName())
                        .setSchemaDescriptor(generated.getSchemaDescriptor());
        methods.forEach(method -> descriptor.addMethod(method.getMethodDescriptor()));
        ServerServiceDefinition.Builder definition =
                ServerServiceDefinition.builder(descriptor.build());
        methods.forEach(definition::addMethod);
        return definition.build();
    }
}
