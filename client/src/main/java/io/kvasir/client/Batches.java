package io.kvasir.client;

import io.kvasir.model.error.RequestFailedException;
import io.kvasir.proto.Errors;
import io.kvasir.routing.retry.RetryRules;

/// Error classification for batch requests.
final class Batches {
    private Batches() {}

    /// Whether the failure is retryable. If so, the affected keys are reported as unprocessed and
    /// the batch does not fail.
    static boolean isRetryable(Throwable thrown) {
        Throwable cause = Errors.cause(thrown);
        return cause instanceof RequestFailedException failed
                && RetryRules.mayRetry(failed.failure(), RetryRules.Idempotency.SAFE);
    }
}
