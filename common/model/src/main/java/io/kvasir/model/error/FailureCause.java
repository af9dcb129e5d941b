package io.kvasir.model.error;

/// The cause of a failure, for callers that must distinguish failures with the same [ErrorCode].
/// Its number is the field `cause` of the protocols, and never changes.
public enum FailureCause {
    /// The code says all that a program needs to know.
    NONE(0),
    /// With `LIMIT_EXCEEDED`: the write does not fit into one log entry. Unlike a full disk, that
    /// does not pass.
    ENTRY_TOO_LARGE(1),
    /// With `INVALID_ARGUMENT`: an operand of an update has the wrong type.
    OPERAND_TYPE(2),
    /// With `PERMISSION_DENIED`: the caller sent no credentials.
    NO_CREDENTIALS(3),
    /// With `INVALID_ARGUMENT`: a key attribute of the table or of an index is empty.
    EMPTY_KEY(4),
    /// With `UNAVAILABLE`: no router of another region could be reached. With
    /// `PRECONDITION_FAILED`: the ports of a joining machine could not.
    UNREACHABLE(5);

    private final int number;

    FailureCause(int number) {
        this.number = number;
    }

    public int number() {
        return number;
    }

    /// Decodes the cause of a failure that another process has sent. An unknown number is `NONE`.
    public static FailureCause ofWire(int number, ErrorCode code, String message) {
        // A control plane of 0.6.0 has no number for this one.
        if (number == NONE.number
                && code == ErrorCode.PRECONDITION_FAILED
                && message.contains(" cannot reach this process at ")) {
            return UNREACHABLE;
        }
        for (FailureCause each : values()) {
            if (each.number == number) {
                return each;
            }
        }
        return NONE;
    }

    /// Recognizes the cause of a write's stored outcome, whose format has no number. These are the
    /// texts that releases have stored, which do not follow later changes of wording.
    public static FailureCause ofReleasedText(ErrorCode code, String message) {
        return switch (code) {
            case LIMIT_EXCEEDED ->
                    message.contains("the limit of one log entry") ? ENTRY_TOO_LARGE : NONE;
            case INVALID_ARGUMENT -> {
                if (message.startsWith("One or more parameter values are not valid.")) {
                    yield EMPTY_KEY;
                }
                yield message.contains(
                                "An operand in the update expression has an incorrect data type")
                        ? OPERAND_TYPE
                        : NONE;
            }
            default -> NONE;
        };
    }
}
