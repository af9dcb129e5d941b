package io.kvasir.routing.wire;

import io.grpc.MethodDescriptor;
import io.kvasir.proto.internal.v1.RawBatchGetItemResponse;
import io.kvasir.proto.internal.v1.RawExchangeReply;
import io.kvasir.proto.internal.v1.RawExchangeRequest;
import io.kvasir.proto.internal.v1.RawExchangeRequest.RequestCase;
import io.kvasir.proto.internal.v1.RawGetItemResponse;
import io.kvasir.proto.internal.v1.RawPageResponse;
import io.kvasir.proto.internal.v1.RawWriteItemResponse;
import io.kvasir.proto.v1.DataGrpc;
import io.kvasir.proto.v1.DeleteItemRequest;
import io.kvasir.proto.v1.ErrorDetail;
import io.kvasir.proto.v1.ExchangeRequest;
import io.kvasir.proto.v1.ExecuteStatementRequest;
import io.kvasir.proto.v1.ExecuteStatementResponse;
import io.kvasir.proto.v1.ExecuteTransactionRequest;
import io.kvasir.proto.v1.ExecuteTransactionResponse;
import io.kvasir.proto.v1.PutItemRequest;
import io.kvasir.proto.v1.TransactWriteRequest;
import io.kvasir.proto.v1.TransactWriteResponse;
import io.kvasir.proto.v1.UpdateItemRequest;
import io.kvasir.routing.request.BatchGet;
import io.kvasir.routing.request.BatchWrite;
import io.kvasir.routing.request.DeleteItem;
import io.kvasir.routing.request.GetItem;
import io.kvasir.routing.request.PutItem;
import io.kvasir.routing.request.Query;
import io.kvasir.routing.request.Scan;
import io.kvasir.routing.request.SearchVectors;
import io.kvasir.routing.request.TransactGet;
import io.kvasir.routing.request.TransactWrite;
import io.kvasir.routing.request.UpdateItem;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The unary methods of `kvasir.v1.Data`, for routers and clients. A router leaves the
/// authorization of these methods to its data plane, so their handlers must reach items only
/// through it.
public final class DataMethods {
    public static final List<DataMethod<?, ?, ?>> ALL =
            List.of(
                    DataMethod.of(
                                    DataGrpc.getGetItemMethod(),
                                    GetItem.class,
                                    DataRequests::of,
                                    DataReplies::parsed,
                                    RawGetItemResponse.getDefaultInstance(),
                                    DataReplies::of)
                            .rawInExchange(
                                    RequestCase.GET_ITEM,
                                    DataMethod.handler(
                                            (RawExchangeRequest raw) ->
                                                    DataRequests.of(raw.getGetItem()),
                                            DataReplies::of),
                                    ExchangeRequest.Builder::setGetItem,
                                    RawExchangeReply.Builder::setItem),
                    DataMethod.of(
                                    DataGrpc.getPutItemMethod(),
                                    PutItem.class,
                                    DataRequests::of,
                                    DataReplies::parsed,
                                    RawWriteItemResponse.getDefaultInstance(),
                                    DataReplies::of)
                            .failureInResponse(
                                    PutItemRequest::getFailureInReply, DataMethods::failedWrite)
                            .rawInExchange(
                                    RequestCase.PUT_ITEM,
                                    DataMethod.handler(
                                            (RawExchangeRequest raw) ->
                                                    DataRequests.of(raw.getPutItem()),
                                            DataReplies::of),
                                    ExchangeRequest.Builder::setPutItem,
                                    RawExchangeReply.Builder::setWrite),
                    DataMethod.of(
                                    DataGrpc.getUpdateItemMethod(),
                                    UpdateItem.class,
                                    DataRequests::of,
                                    DataReplies::parsed,
                                    RawWriteItemResponse.getDefaultInstance(),
                                    DataReplies::of)
                            .failureInResponse(
                                    UpdateItemRequest::getFailureInReply, DataMethods::failedWrite)
                            .inExchange(
                                    RequestCase.UPDATE_ITEM,
                                    RawExchangeRequest::getUpdateItem,
                                    ExchangeRequest.Builder::setUpdateItem,
                                    RawExchangeReply.Builder::setWrite),
                    DataMethod.of(
                                    DataGrpc.getDeleteItemMethod(),
                                    DeleteItem.class,
                                    DataRequests::of,
                                    DataReplies::parsed,
                                    RawWriteItemResponse.getDefaultInstance(),
                                    DataReplies::of)
                            .failureInResponse(
                                    DeleteItemRequest::getFailureInReply, DataMethods::failedWrite)
                            .inExchange(
                                    RequestCase.DELETE_ITEM,
                                    RawExchangeRequest::getDeleteItem,
                                    ExchangeRequest.Builder::setDeleteItem,
                                    RawExchangeReply.Builder::setWrite),
                    DataMethod.of(
                                    DataGrpc.getQueryMethod(),
                                    Query.class,
                                    DataRequests::of,
                                    DataReplies::parsed,
                                    RawPageResponse.getDefaultInstance(),
                                    DataReplies::of)
                            .paged(
                                    RawPageResponse::getScannedCount,
                                    (request, limit) -> request.toBuilder().setLimit(limit).build())
                            .inExchange(
                                    RequestCase.QUERY,
                                    RawExchangeRequest::getQuery,
                                    ExchangeRequest.Builder::setQuery,
                                    RawExchangeReply.Builder::setPage),
                    DataMethod.of(
                                    DataGrpc.getScanMethod(),
                                    Scan.class,
                                    DataRequests::of,
                                    DataReplies::parsed,
                                    RawPageResponse.getDefaultInstance(),
                                    DataReplies::of)
                            .paged(
                                    RawPageResponse::getScannedCount,
                                    (request, limit) ->
                                            request.toBuilder().setLimit(limit).build()),
                    DataMethod.of(
                            DataGrpc.getSearchVectorsMethod(),
                            SearchVectors.class,
                            DataRequests::of,
                            (reply, request, received) -> DataReplies.parsed(reply)),
                    DataMethod.of(
                            DataGrpc.getBatchGetItemMethod(),
                            BatchGet.class,
                            DataRequests::of,
                            DataReplies::parsed,
                            RawBatchGetItemResponse.getDefaultInstance(),
                            DataReplies::of),
                    DataMethod.of(
                            DataGrpc.getBatchWriteItemMethod(),
                            BatchWrite.class,
                            DataRequests::of,
                            (reply, request, received) -> DataReplies.of(reply, received)),
                    DataMethod.of(
                                    DataGrpc.getTransactWriteMethod(),
                                    TransactWrite.class,
                                    TransactionRequests::of,
                                    (reply, request, received) ->
                                            TransactionReplies.of(reply, request))
                            .failureInResponse(
                                    TransactWriteRequest::getFailureInReply,
                                    failure ->
                                            TransactWriteResponse.newBuilder()
                                                    .setFailure(failure)
                                                    .build())
                            .inExchange(
                                    RequestCase.TRANSACT_WRITE,
                                    RawExchangeRequest::getTransactWrite,
                                    ExchangeRequest.Builder::setTransactWrite,
                                    RawExchangeReply.Builder::setTransaction),
                    DataMethod.of(
                            DataGrpc.getTransactGetMethod(),
                            TransactGet.class,
                            TransactionRequests::of,
                            (reply, request, received) -> TransactionReplies.of(reply, request)),
                    DataMethod.statements(
                                    DataGrpc.getExecuteStatementMethod(),
                                    (backend, request, caller) ->
                                            backend.statements().execute(request, caller))
                            .paged(
                                    ExecuteStatementResponse::getItemsCount,
                                    (request, limit) -> request.toBuilder().setLimit(limit).build())
                            .failureInResponse(
                                    ExecuteStatementRequest::getFailureInReply,
                                    failure ->
                                            ExecuteStatementResponse.newBuilder()
                                                    .setFailure(failure)
                                                    .build()),
                    DataMethod.statements(
                            DataGrpc.getBatchExecuteStatementMethod(),
                            (backend, request, caller) ->
                                    backend.statements().executeBatch(request, caller)),
                    DataMethod.statements(
                                    DataGrpc.getExecuteTransactionMethod(),
                                    (backend, request, caller) ->
                                            backend.statements()
                                                    .executeTransaction(request, caller))
                            .failureInResponse(
                                    ExecuteTransactionRequest::getFailureInReply,
                                    failure ->
                                            ExecuteTransactionResponse.newBuilder()
                                                    .setFailure(failure)
                                                    .build()));

    private static final Map<String, DataMethod<?, ?, ?>> BY_NAME = new HashMap<>();
    private static final Map<RequestCase, DataMethod<?, ?, ?>> BY_CASE =
            new EnumMap<>(RequestCase.class);

    static {
        for (DataMethod<?, ?, ?> method : ALL) {
            BY_NAME.put(method.descriptor().getFullMethodName(), method);
            method.exchange().ifPresent(fields -> BY_CASE.put(fields.requestCase(), method));
        }
    }

    private DataMethods() {}

    /// Returns the declaration of a method, or null if it is not in the list.
    @SuppressWarnings("unchecked") // The protocol gives each method one request and response type.
    public static <Q, R> @Nullable DataMethod<Q, R, ?> of(MethodDescriptor<Q, R> descriptor) {
        return (DataMethod<Q, R, ?>) BY_NAME.get(descriptor.getFullMethodName());
    }

    /// Returns the method of a request in an `Exchange` call, or null if its type is unknown.
    public static @Nullable DataMethod<?, ?, ?> of(RawExchangeRequest request) {
        return BY_CASE.get(request.getRequestCase());
    }

    private static RawWriteItemResponse failedWrite(ErrorDetail failure) {
        return RawWriteItemResponse.newBuilder().setFailure(failure).build();
    }
}
