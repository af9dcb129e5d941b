package io.kvasir.model.error;

import io.kvasir.model.item.Item;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// A failed request's error. The code implies its possible effect; the message names the field,
/// value and limit.
///
/// @param item the current item, with CONDITION_FAILED if the request asked for it
/// @param retryAfter how long to wait before retrying; zero if unknown
/// @param reasons one for each action, with TRANSACTION_CANCELED; otherwise empty
/// @param throttling with THROTTLED, unless the server is too old to report it; otherwise empty
/// @param cause what programs branch on, in place of the message
public record RequestFailure(
        ErrorCode code,
        String message,
        Optional<Item> item,
        Duration retryAfter,
        List<CancellationReason> reasons,
        Optional<Throttling> throttling,
        FailureCause cause) {
    /// Longer messages are abbreviated, because they can echo request data of any size.
    public static final int MESSAGE_CHARS_MAX = ErrorText.MESSAGE_CHARS_MAX;

    public RequestFailure {
        message = ErrorText.message(message);
        reasons = List.copyOf(reasons);
    }

    public RequestFailure(
            ErrorCode code, String message, Optional<Item> item, Duration retryAfter) {
        this(code, message, item, retryAfter, List.of(), Optional.empty(), FailureCause.NONE);
    }

    public static RequestFailure throttled(Throttling throttling, String message) {
        return new RequestFailure(
                ErrorCode.THROTTLED,
                message,
                Optional.empty(),
                throttling.retryAfter(),
                List.of(),
                Optional.of(throttling),
                FailureCause.NONE);
    }

    public static RequestFailure of(ErrorCode code, String message) {
        return new RequestFailure(code, message, Optional.empty(), Duration.ZERO);
    }

    /// Creates the failure of a canceled transaction, which had no effect.
    public static RequestFailure canceled(List<CancellationReason> reasons) {
        StringBuilder codes = new StringBuilder();
        for (CancellationReason reason : reasons) {
            codes.append(codes.isEmpty() ? "" : ", ")
                    .append(reason.code().map(ErrorCode::name).orElse("none"));
        }
        return new RequestFailure(
                ErrorCode.TRANSACTION_CANCELED,
                "the transaction was canceled; reasons by action: [" + codes + "]",
                Optional.empty(),
                Duration.ZERO,
                reasons,
                Optional.empty(),
                FailureCause.NONE);
    }

    /// The message after its code, unless it already starts with the code, as one from gRPC can.
    public String messageWithCode() {
        String prefix = code + ": ";
        return message.startsWith(prefix) ? message : prefix + message;
    }

    public RequestFailure withMessage(String other) {
        return new RequestFailure(code, other, item, retryAfter, reasons, throttling, cause);
    }

    public RequestFailure withCause(FailureCause other) {
        return new RequestFailure(code, message, item, retryAfter, reasons, throttling, other);
    }

    public RequestFailedException toException() {
        return new RequestFailedException(this);
    }
}
