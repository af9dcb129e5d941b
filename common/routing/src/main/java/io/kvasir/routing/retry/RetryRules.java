package io.kvasir.routing.retry;

import io.grpc.Status;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.proto.Errors;
import io.kvasir.routing.rpc.CallResult;

/// The rules that classify a failed attempt and decide whether to retry. A write with an unknown
/// outcome is resent only if it has a client request token. Its outcome stays unknown unless a
/// later attempt is evaluated.
public final class RetryRules {
    /// The idempotency of a request.
    public enum Idempotency {
        /// Reads, and writes with a client request token: duplicates have no further effect.
        SAFE,
        /// Writes without a token: resent only if the failed attempt had no effect.
        UNSAFE
    }

    private RetryRules() {}

    /// Converts a failed call to a request failure.
    ///
    /// @param write whether the request can have an effect
    public static RequestFailure failureOf(CallResult.Failed<?> failed, boolean write) {
        return Errors.fromStatus(failed.status()).orElseGet(() -> transportFailure(failed, write));
    }

    /// Whether the request may be sent again after this failure.
    public static boolean mayRetry(RequestFailure failure, Idempotency repeat) {
        return switch (failure.code()) {
            case THROTTLED, NOT_LEADER, WRONG_PARTITION, NOT_CAUGHT_UP, REJECTED, UNAVAILABLE ->
                    true;
            // The conflicting transaction ends within milliseconds, or is recovered if abandoned.
            case TRANSACTION_CONFLICT -> true;
            // Only this attempt has timed out. The caller checks the whole request's deadline.
            case DEADLINE_EXCEEDED -> true;
            // An earlier attempt of the same transaction is still running. It ends or is recovered
            // within seconds.
            case TRANSACTION_IN_PROGRESS -> repeat == Idempotency.SAFE;
            case OUTCOME_UNKNOWN, INTERNAL -> repeat == Idempotency.SAFE;
            case INVALID_ARGUMENT,
                    TABLE_NOT_FOUND,
                    TABLE_ALREADY_EXISTS,
                    TABLE_IN_USE,
                    CONDITION_FAILED,
                    ITEM_TOO_LARGE,
                    LIMIT_EXCEEDED,
                    TOKEN_MISMATCH,
                    TRANSACTION_CANCELED,
                    UNAUTHENTICATED,
                    PERMISSION_DENIED,
                    UNSUPPORTED,
                    OPERATION_NOT_FOUND,
                    PRECONDITION_FAILED,
                    TRIMMED,
                    BACKUP_NOT_FOUND,
                    BACKUP_IN_USE,
                    RECOVERY_UNAVAILABLE,
                    INVALID_RESTORE_TIME ->
                    false;
        };
    }

    /// Throttled reads are not retried by routers: the caller backs off, holding no resources.
    public static boolean mayRetryRead(RequestFailure failure) {
        return failure.code() != ErrorCode.THROTTLED && mayRetry(failure, Idempotency.SAFE);
    }

    /// The failure that a request ends with, given that an earlier attempt may have had an effect.
    public static RequestFailure last(RequestFailure failure, boolean mayHaveHadEffect) {
        boolean reported =
                failure.code().effect() == ErrorCode.Effect.UNKNOWN || isEvaluated(failure.code());
        if (!mayHaveHadEffect || reported) {
            return failure;
        }
        return RequestFailure.of(
                ErrorCode.OUTCOME_UNKNOWN,
                "an earlier attempt may have taken effect; the last one ended with "
                        + failure.messageWithCode());
    }

    /// Whether the partition evaluated the operation and its token. If an earlier attempt had taken
    /// effect, the partition would have returned that outcome instead.
    private static boolean isEvaluated(ErrorCode code) {
        return switch (code) {
            case CONDITION_FAILED, ITEM_TOO_LARGE, TOKEN_MISMATCH, INVALID_ARGUMENT -> true;
            default -> false;
        };
    }

    private static RequestFailure transportFailure(CallResult.Failed<?> failed, boolean write) {
        Status status = failed.status().getStatus();
        String detail = describe(status, failed.sent());
        return switch (status.getCode()) {
            case UNIMPLEMENTED -> RequestFailure.of(ErrorCode.UNSUPPORTED, detail);
            case UNAUTHENTICATED -> RequestFailure.of(ErrorCode.UNAUTHENTICATED, detail);
            case PERMISSION_DENIED -> RequestFailure.of(ErrorCode.PERMISSION_DENIED, detail);
            default -> {
                if (write && failed.sent()) {
                    yield RequestFailure.of(
                            ErrorCode.OUTCOME_UNKNOWN,
                            "the request was sent but no response arrived: " + detail);
                }
                yield RequestFailure.of(
                        status.getCode() == Status.Code.DEADLINE_EXCEEDED
                                ? ErrorCode.DEADLINE_EXCEEDED
                                : isLimit(status)
                                        ? ErrorCode.LIMIT_EXCEEDED
                                        : ErrorCode.UNAVAILABLE,
                        detail);
            }
        };
    }

    /// Without Kvasir's error detail, this status is gRPC's message size limit.
    private static boolean isLimit(Status status) {
        return status.getCode() == Status.Code.RESOURCE_EXHAUSTED;
    }

    /// Users read this text, so it leaves out gRPC's dump of a timed-out call's internal state.
    private static String describe(Status status, boolean sent) {
        if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
            return sent ? "the request timed out" : "the request timed out before it could be sent";
        }
        String text = status.getDescription();
        Throwable cause = status.getCause();
        return status.getCode()
                + (text == null ? "" : ": " + text)
                + (cause == null || cause.getMessage() == null
                        ? ""
                        : " (" + cause.getMessage() + ")");
    }
}
