package io.kvasir.router.dynamodb.error;

import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.router.dynamodb.error.DynamoDbError.CancellationReason;
import io.kvasir.routing.request.TransactionOutcome;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// The mapping from cluster failures to DynamoDB errors.
public final class ErrorMapping {
    private ErrorMapping() {}

    public static DynamoDbException exception(RequestFailure failure) {
        return new DynamoDbException(error(failure));
    }

    public static DynamoDbError error(RequestFailure failure) {
        String message = failure.message();
        return switch (failure.code()) {
            case INVALID_ARGUMENT, ITEM_TOO_LARGE, UNSUPPORTED ->
                    DynamoDbError.of(DynamoDbErrorType.VALIDATION, message);
            case TABLE_NOT_FOUND ->
                    DynamoDbError.of(
                            DynamoDbErrorType.RESOURCE_NOT_FOUND, "Requested resource not found");
            case TABLE_ALREADY_EXISTS, TABLE_IN_USE ->
                    DynamoDbError.of(DynamoDbErrorType.RESOURCE_IN_USE, message);
            case CONDITION_FAILED ->
                    new DynamoDbError(
                            DynamoDbErrorType.CONDITIONAL_CHECK_FAILED,
                            "The conditional request failed",
                            failure.item(),
                            List.of());
            case THROTTLED -> ThrottleMapping.error(failure);
            case PRECONDITION_FAILED ->
                    DynamoDbError.of(DynamoDbErrorType.RESOURCE_IN_USE, message);
            case TRIMMED -> DynamoDbError.of(DynamoDbErrorType.TRIMMED_DATA_ACCESS, message);
            case BACKUP_NOT_FOUND -> DynamoDbError.of(DynamoDbErrorType.BACKUP_NOT_FOUND, message);
            case BACKUP_IN_USE -> DynamoDbError.of(DynamoDbErrorType.BACKUP_IN_USE, message);
            case RECOVERY_UNAVAILABLE ->
                    DynamoDbError.of(DynamoDbErrorType.POINT_IN_TIME_RECOVERY_UNAVAILABLE, message);
            case INVALID_RESTORE_TIME ->
                    DynamoDbError.of(DynamoDbErrorType.INVALID_RESTORE_TIME, message);
            case LIMIT_EXCEEDED -> DynamoDbError.of(DynamoDbErrorType.LIMIT_EXCEEDED, message);
            case TOKEN_MISMATCH ->
                    DynamoDbError.of(DynamoDbErrorType.IDEMPOTENT_PARAMETER_MISMATCH, message);
            case TRANSACTION_CANCELED ->
                    DynamoDbError.of(DynamoDbErrorType.TRANSACTION_CANCELED, message);
            case TRANSACTION_CONFLICT ->
                    DynamoDbError.of(
                            DynamoDbErrorType.TRANSACTION_CONFLICT,
                            "Transaction is ongoing for the item");
            case TRANSACTION_IN_PROGRESS ->
                    DynamoDbError.of(DynamoDbErrorType.TRANSACTION_IN_PROGRESS, message);
            case UNAUTHENTICATED ->
                    DynamoDbError.of(DynamoDbErrorType.UNRECOGNIZED_CLIENT, message);
            case PERMISSION_DENIED -> DynamoDbError.of(DynamoDbErrorType.ACCESS_DENIED, message);
            case OPERATION_NOT_FOUND ->
                    DynamoDbError.of(DynamoDbErrorType.RESOURCE_NOT_FOUND, message);
            // The request had no effect. SDKs retry this error automatically.
            case NOT_LEADER,
                    WRONG_PARTITION,
                    NOT_CAUGHT_UP,
                    REJECTED,
                    UNAVAILABLE,
                    DEADLINE_EXCEEDED ->
                    DynamoDbError.of(DynamoDbErrorType.SERVICE_UNAVAILABLE, message);
            // As in DynamoDB, this error means that the request may have been applied.
            case OUTCOME_UNKNOWN, INTERNAL ->
                    DynamoDbError.of(DynamoDbErrorType.INTERNAL_SERVER_ERROR, message);
        };
    }

    /// Returns the error for a canceled transaction, with one reason per action.
    public static DynamoDbException canceled(TransactionOutcome.Canceled canceled) {
        List<CancellationReason> reasons =
                canceled.reasons().stream()
                        .map(reason ->
                                new CancellationReason(
                                        reason.code().map(ErrorMapping::reasonCode).orElse("None"),
                                        reason.message(),
                                        reason.item()))
                        .toList();
        return canceled(reasons);
    }

    public static DynamoDbException canceled(List<CancellationReason> reasons) {
        String codes =
                reasons.stream()
                        .map(CancellationReason::code)
                        .collect(Collectors.joining(", ", "[", "]"));
        return new DynamoDbException(
                new DynamoDbError(
                        DynamoDbErrorType.TRANSACTION_CANCELED,
                        "Transaction cancelled, please refer cancellation reasons for specific"
                                + " reasons "
                                + codes,
                        Optional.empty(),
                        reasons));
    }

    private static String reasonCode(ErrorCode code) {
        return switch (code) {
            case CONDITION_FAILED -> "ConditionalCheckFailed";
            case TRANSACTION_CONFLICT -> "TransactionConflict";
            case THROTTLED -> "ThrottlingError";
            case TABLE_NOT_FOUND -> "ResourceNotFound";
            default -> "ValidationError";
        };
    }
}
