package io.kvasir.model.error;

/// An exception that carries a [RequestFailure]. It has no stack trace, because it is an expected
/// outcome and not a bug.
public final class RequestFailedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient RequestFailure failure;

    public RequestFailedException(RequestFailure failure) {
        super(failure.messageWithCode(), null, false, false);
        this.failure = failure;
    }

    public RequestFailedException(ErrorCode code, String message) {
        this(RequestFailure.of(code, message));
    }

    public RequestFailure failure() {
        return failure;
    }

    public ErrorCode code() {
        return failure.code();
    }
}
