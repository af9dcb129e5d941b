package io.kvasir.router.grpc;

import com.google.protobuf.MessageLite;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.partiql.StatementService;
import io.kvasir.proto.Errors;
import io.kvasir.proto.MessageLimits;
import io.kvasir.proto.internal.v1.RawPageResponse;
import io.kvasir.proto.internal.v1.RawWriteItemResponse;
import io.kvasir.proto.v1.ErrorDetail;
import io.kvasir.proto.v1.ExecuteStatementRequest;
import io.kvasir.proto.v1.ExecuteStatementResponse;
import io.kvasir.proto.v1.QueryRequest;
import io.kvasir.proto.v1.ScanRequest;
import io.kvasir.routing.Caller;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.wire.DataReplies;
import io.kvasir.routing.wire.DataRequests;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.ToIntFunction;

/// Responses that fit the client's message size limit. Pages are limited by item size, but the wire
/// encoding can be several times larger, so an oversized page is read again with fewer items.
final class SizeLimitedReplies {
    private SizeLimitedReplies() {}

    static CompletableFuture<RawPageResponse> query(
            DataPlane data, QueryRequest request, Caller caller) {
        return page(
                data.query(DataRequests.of(request), caller).thenApply(DataReplies::of),
                RawPageResponse::getScannedCount,
                limit -> query(data, request.toBuilder().setLimit(limit).build(), caller));
    }

    static CompletableFuture<RawPageResponse> scan(
            DataPlane data, ScanRequest request, Caller caller) {
        return page(
                data.scan(DataRequests.of(request), caller).thenApply(DataReplies::of),
                RawPageResponse::getScannedCount,
                limit -> scan(data, request.toBuilder().setLimit(limit).build(), caller));
    }

    /// Only a SELECT returns more than one item.
    static CompletableFuture<ExecuteStatementResponse> execute(
            StatementService statements, ExecuteStatementRequest request, Caller caller) {
        return page(
                statements.execute(request, caller),
                ExecuteStatementResponse::getItemsCount,
                limit -> execute(statements, request.toBuilder().setLimit(limit).build(), caller));
    }

    private static <R extends MessageLite> CompletableFuture<R> page(
            CompletableFuture<R> read,
            ToIntFunction<R> items,
            IntFunction<CompletableFuture<R>> again) {
        return read.thenCompose(reply -> {
            long bytes = reply.getSerializedSize();
            long count = items.applyAsInt(reply);
            if (bytes <= MessageLimits.REPLY_BYTES_MAX || count <= 1) {
                return CompletableFuture.completedFuture(reply);
            }
            long fitting = count * MessageLimits.REPLY_BYTES_MAX / bytes;
            // Leave a margin, because item sizes vary.
            return again.apply((int) Math.max(1, fitting * 9 / 10));
        });
    }

    static Optional<RawWriteItemResponse> ofWrite(boolean wanted, RequestFailure failure) {
        return failure(
                wanted,
                failure,
                detail -> RawWriteItemResponse.newBuilder().setFailure(detail).build());
    }

    /// Converts a failure that can carry items into a response, if the client opted in.
    static <R> Optional<R> failure(
            boolean wanted, RequestFailure failure, Function<ErrorDetail, R> reply) {
        boolean bringsItems =
                failure.code() == ErrorCode.CONDITION_FAILED
                        || failure.code() == ErrorCode.TRANSACTION_CANCELED;
        return wanted && bringsItems
                ? Optional.of(
                        reply.apply(
                                Errors.fitting(
                                        Errors.toWire(failure), MessageLimits.REPLY_BYTES_MAX)))
                : Optional.empty();
    }
}
