package io.kvasir.node.service;

import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.Throttling;
import io.kvasir.proto.internal.v1.StorageError;

/// A request-level rejection on its way to the response. It is an expected outcome, so it has no
/// stack trace.
final class RejectedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient StorageError error;

    RejectedException(StorageError error) {
        super(error.getMessage(), null, false, false);
        this.error = error;
    }

    RejectedException(ErrorCode code, String message) {
        this(StorageErrors.of(code, message));
    }

    RejectedException(Throttling throttling, String message) {
        this(StorageErrors.throttled(throttling, message));
    }

    StorageError error() {
        return error;
    }
}
