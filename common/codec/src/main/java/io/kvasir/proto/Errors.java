package io.kvasir.proto;

import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoUtils;
import io.kvasir.model.error.CancellationReason;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.FailureCause;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.proto.v1.ErrorDetail;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionException;

/// The mapping of failures to gRPC: a status, and an ErrorDetail in the trailer `kvasir-error-bin`.
public final class Errors {
    public static final Metadata.Key<ErrorDetail> DETAIL =
            Metadata.Key.of(
                    "kvasir-error-bin",
                    ProtoUtils.metadataMarshaller(ErrorDetail.getDefaultInstance()));

    /// The trailer size that a client must accept to receive every failure in full.
    public static final int TRAILERS_BYTES_MAX = 4 * 1024 * 1024;

    /// The default trailer size limit of clients built on gRPC's core library.
    public static final int CORE_TRAILERS_BYTES_MAX = 8 * 1024;

    /// Space for trailer names, and for the trailers that gRPC adds.
    private static final int TRAILERS_OVERHEAD_BYTES = 400;

    private static final int DESCRIPTION_BYTES_MAX = 1_500;

    private Errors() {}

    /// Unwraps the `CompletionException` around a future's failure.
    public static Throwable cause(Throwable thrown) {
        Throwable wrapped = thrown instanceof CompletionException ? thrown.getCause() : null;
        return wrapped == null ? thrown : wrapped;
    }

    public static ErrorDetail toWire(RequestFailure failure) {
        ErrorDetail.Builder detail =
                ErrorDetail.newBuilder()
                        .setCode(failure.code().number())
                        .setMessage(failure.message())
                        .setCause(failure.cause().number())
                        .setRetryAfterMs(failure.retryAfter().toMillis());
        failure.item().ifPresent(item -> detail.setItem(ItemCodec.toWire(item)));
        failure.reasons().forEach(reason -> detail.addReasons(toWire(reason)));
        failure.throttling().map(ThrottlingCodec::toWire).ifPresent(detail::setThrottling);
        return detail.build();
    }

    private static io.kvasir.proto.v1.CancellationReason toWire(CancellationReason reason) {
        var wire = io.kvasir.proto.v1.CancellationReason.newBuilder().setMessage(reason.message());
        reason.code().ifPresent(code -> wire.setCode(code.number()));
        reason.item().ifPresent(item -> wire.setItem(ItemCodec.toWire(item)));
        return wire.build();
    }

    /// Shrinks a failure to fit: drops its items first, then the per-action messages, and truncates
    /// its own message to that of the status. The error code is always kept.
    public static ErrorDetail fitting(ErrorDetail detail, int bytesMax) {
        if (detail.getSerializedSize() <= bytesMax) {
            return detail;
        }
        ErrorDetail.Builder without = detail.toBuilder().clearItem();
        without.getReasonsBuilderList().forEach(reason -> reason.clearItem());
        if (without.build().getSerializedSize() > bytesMax) {
            without.getReasonsBuilderList().forEach(reason -> reason.clearMessage());
            without.setMessage(description(detail.getMessage()));
        }
        return without.build();
    }

    /// Shrinks trailers to a client's size limit.
    ///
    /// @param bytesMax the limit for all trailers together
    public static void fit(Metadata trailers, int bytesMax) {
        ErrorDetail detail = trailers.get(DETAIL);
        if (detail == null) {
            return;
        }
        int described = encodedBytes(description(detail.getMessage()));
        // Binary trailers are sent in base64.
        int remainingBytes = (bytesMax - TRAILERS_OVERHEAD_BYTES - described) / 4 * 3;
        if (detail.getSerializedSize() > remainingBytes) {
            trailers.discardAll(DETAIL);
            trailers.put(DETAIL, fitting(detail, remainingBytes));
        }
    }

    public static StatusRuntimeException toStatus(RequestFailure failure) {
        Metadata trailers = new Metadata();
        trailers.put(DETAIL, toWire(failure));
        return new StatusRuntimeException(
                statusCode(failure.code())
                        .toStatus()
                        .withDescription(description(failure.message())),
                trailers);
    }

    /// Truncates a message for the status. The detail has the full text.
    private static String description(String message) {
        String description = message;
        while (encodedBytes(description) > DESCRIPTION_BYTES_MAX) {
            description = description.substring(0, description.length() * 3 / 4);
        }
        return description;
    }

    /// Returns a text's size in a trailer, where gRPC percent-encodes it: `%C3%BC` for ü.
    private static int encodedBytes(String text) {
        int bytes = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            bytes += c >= ' ' && c < '~' && c != '%' ? 1 : c < 0x80 ? 3 : c < 0x800 ? 6 : 9;
        }
        return bytes;
    }

    /// Converts an exception to a failure. An unexpected one becomes INTERNAL, whose effect is
    /// unknown.
    public static RequestFailure of(Throwable thrown) {
        return switch (thrown) {
            case RequestFailedException failed -> failed.failure();
            case InvalidArgumentException invalid ->
                    RequestFailure.of(
                                    ErrorCode.INVALID_ARGUMENT,
                                    String.valueOf(invalid.getMessage()))
                            .withCause(invalid.failureCause());
            default ->
                    RequestFailure.of(
                            ErrorCode.INTERNAL,
                            "internal error: " + thrown.getClass().getSimpleName());
        };
    }

    /// Returns the failure in a status's trailer. If there is none, the caller must classify the
    /// transport error.
    public static Optional<RequestFailure> fromStatus(Throwable thrown) {
        Metadata trailers = Status.trailersFromThrowable(thrown);
        ErrorDetail detail = trailers == null ? null : trailers.get(DETAIL);
        if (detail == null) {
            return Optional.empty();
        }
        return Optional.of(fromWire(detail));
    }

    public static RequestFailure fromWire(ErrorDetail detail) {
        ErrorCode code = ErrorCode.of(detail.getCode());
        return new RequestFailure(
                code,
                detail.getMessage(),
                detail.hasItem()
                        ? Optional.of(ItemCodec.fromWire(detail.getItem()))
                        : Optional.empty(),
                Duration.ofMillis(detail.getRetryAfterMs()),
                detail.getReasonsList().stream().map(Errors::fromWire).toList(),
                detail.hasThrottling()
                        ? Optional.of(
                                ThrottlingCodec.fromWire(
                                        detail.getThrottling(), detail.getRetryAfterMs()))
                        : Optional.empty(),
                FailureCause.ofWire(detail.getCause(), code, detail.getMessage()));
    }

    private static CancellationReason fromWire(io.kvasir.proto.v1.CancellationReason reason) {
        return new CancellationReason(
                reason.getCode() == 0
                        ? Optional.empty()
                        : Optional.of(ErrorCode.of(reason.getCode())),
                reason.getMessage(),
                reason.hasItem()
                        ? Optional.of(ItemCodec.fromWire(reason.getItem()))
                        : Optional.empty());
    }

    private static Status.Code statusCode(ErrorCode code) {
        return switch (code) {
            case INVALID_ARGUMENT, ITEM_TOO_LARGE, TOKEN_MISMATCH -> Status.Code.INVALID_ARGUMENT;
            case TABLE_NOT_FOUND, BACKUP_NOT_FOUND -> Status.Code.NOT_FOUND;
            case TABLE_ALREADY_EXISTS -> Status.Code.ALREADY_EXISTS;
            case TABLE_IN_USE,
                    CONDITION_FAILED,
                    NOT_LEADER,
                    WRONG_PARTITION,
                    PRECONDITION_FAILED,
                    BACKUP_IN_USE,
                    RECOVERY_UNAVAILABLE ->
                    Status.Code.FAILED_PRECONDITION;
            case THROTTLED, LIMIT_EXCEEDED -> Status.Code.RESOURCE_EXHAUSTED;
            case TRANSACTION_CANCELED, TRANSACTION_CONFLICT, TRANSACTION_IN_PROGRESS, REJECTED ->
                    Status.Code.ABORTED;
            case NOT_CAUGHT_UP, UNAVAILABLE -> Status.Code.UNAVAILABLE;
            case OUTCOME_UNKNOWN -> Status.Code.UNKNOWN;
            case DEADLINE_EXCEEDED -> Status.Code.DEADLINE_EXCEEDED;
            case TRIMMED, INVALID_RESTORE_TIME -> Status.Code.OUT_OF_RANGE;
            case UNAUTHENTICATED -> Status.Code.UNAUTHENTICATED;
            case PERMISSION_DENIED -> Status.Code.PERMISSION_DENIED;
            case UNSUPPORTED, OPERATION_NOT_FOUND -> Status.Code.UNIMPLEMENTED;
            case INTERNAL -> Status.Code.INTERNAL;
        };
    }
}
