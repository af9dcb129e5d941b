package io.kvasir.client;

import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailure;

/// The base class of all request failures. [#code()] identifies the error, and
/// [#isOutcomeUnknown()] reports whether the request may have taken effect.
public class KvasirException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient RequestFailure failure;

    KvasirException(RequestFailure failure) {
        super(failure.messageWithCode());
        this.failure = failure;
    }

    public final ErrorCode code() {
        return failure.code();
    }

    /// Returns the message without the code.
    public final String reason() {
        return failure.message();
    }

    /// Whether the request may have taken effect, or still may.
    public final boolean isOutcomeUnknown() {
        return failure.code().effect() == ErrorCode.Effect.UNKNOWN;
    }

    final RequestFailure failure() {
        return failure;
    }

    /// Returns an equivalent exception with the current thread's stack trace.
    KvasirException copy() {
        return of(failure);
    }

    static KvasirException of(RequestFailure failure) {
        return switch (failure.code()) {
            case INVALID_ARGUMENT, ITEM_TOO_LARGE, TOKEN_MISMATCH ->
                    new InvalidRequestException(failure);
            case TABLE_NOT_FOUND -> new TableNotFoundException(failure);
            case TABLE_ALREADY_EXISTS -> new TableAlreadyExistsException(failure);
            case CONDITION_FAILED -> new ConditionFailedException(failure);
            case TRANSACTION_CANCELED -> new TransactionCanceledException(failure);
            case THROTTLED -> new ThrottledException(failure);
            case OUTCOME_UNKNOWN -> new OutcomeUnknownException(failure);
            case UNAVAILABLE -> new UnavailableException(failure);
            case DEADLINE_EXCEEDED -> new DeadlineExceededException(failure);
            case UNAUTHENTICATED -> new UnauthenticatedException(failure);
            case PERMISSION_DENIED -> new AccessDeniedException(failure);
            default -> new KvasirException(failure);
        };
    }
}
