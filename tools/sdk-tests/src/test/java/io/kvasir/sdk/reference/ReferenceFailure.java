package io.kvasir.sdk.reference;

import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.item.Item;
import java.util.Optional;

/// The reference store's rejection of a request. An empty message matches any text.
public final class ReferenceFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final ErrorCode code;
    private final transient Optional<Item> item;

    ReferenceFailure(ErrorCode code, String message, Optional<Item> item) {
        super(message, null, false, false);
        this.code = code;
        this.item = item;
    }

    static ReferenceFailure validation(String message) {
        return new ReferenceFailure(ErrorCode.INVALID_ARGUMENT, message, Optional.empty());
    }

    public ErrorCode code() {
        return code;
    }

    /// Returns the current item, if the request asked for it on a failed condition.
    public Optional<Item> item() {
        return item;
    }
}
