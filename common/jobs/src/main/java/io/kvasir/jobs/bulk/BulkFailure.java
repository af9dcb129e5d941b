package io.kvasir.jobs.bulk;

import io.kvasir.model.error.RequestFailedException;

/// A failure that ends a job. Its message is `CODE: text`, with DynamoDB's codes.
final class BulkFailure extends RuntimeException {
    private static final long serialVersionUID = 1;

    BulkFailure(String code, String text) {
        super(code + ": " + text);
    }

    /// A failure that comes from this router's settings, and ends the job only if it persists.
    BulkFailure(String code, RequestFailedException cause) {
        super(code + ": " + cause.failure().message(), cause);
    }
}
