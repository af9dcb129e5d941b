package io.kvasir.client;

import io.kvasir.model.error.FailureCause;
import io.kvasir.model.error.RequestFailure;

/// Thrown if the caller's policies or certificate do not allow the request. The request had no
/// effect and is not retried.
public final class AccessDeniedException extends KvasirException {
    private static final long serialVersionUID = 1L;

    AccessDeniedException(RequestFailure failure) {
        super(failure);
    }

    /// Whether the request had no credentials, and was judged as the user `anonymous`.
    public boolean isAnonymous() {
        return failure().cause() == FailureCause.NO_CREDENTIALS;
    }
}
