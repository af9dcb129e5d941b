package io.kvasir.access.oidc;

import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.ErrorText;

/// The rejection of an identity token or a session. The caller may see its message.
public final class TokenException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public enum Reason {
        INVALID,
        EXPIRED,
        /// The token is authentic, but no role trusts it.
        DENIED,
        ISSUER_UNAVAILABLE
    }

    private final Reason reason;
    private final String text;

    public TokenException(Reason reason, String message) {
        super(null, null, false, false);
        this.reason = reason;
        this.text = ErrorText.message(message);
    }

    @Override
    public String getMessage() {
        return text;
    }

    public Reason reason() {
        return reason;
    }

    public ErrorCode code() {
        return switch (reason) {
            case INVALID, EXPIRED -> ErrorCode.UNAUTHENTICATED;
            case DENIED -> ErrorCode.PERMISSION_DENIED;
            case ISSUER_UNAVAILABLE -> ErrorCode.UNAVAILABLE;
        };
    }
}
