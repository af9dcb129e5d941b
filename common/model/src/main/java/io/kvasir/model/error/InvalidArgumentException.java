package io.kvasir.model.error;

/// Thrown if a value is invalid. The message names the field, the value's size or type, and the
/// limit.
public final class InvalidArgumentException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    private final FailureCause failureCause;

    public InvalidArgumentException(String message) {
        this(FailureCause.NONE, message);
    }

    public InvalidArgumentException(FailureCause failureCause, String message) {
        super(ErrorText.message(message));
        this.failureCause = failureCause;
    }

    public FailureCause failureCause() {
        return failureCause;
    }
}
