package io.kvasir.router.dynamodb.operation.transaction;

import io.kvasir.model.error.CancellationReason;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.FailureCause;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.router.dynamodb.error.DynamoDbException;
import io.kvasir.router.dynamodb.error.ErrorMapping;
import io.kvasir.routing.request.TransactionOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A collector of invalid keys in a transaction. DynamoDB reports them as cancellation reasons;
/// only an empty key value fails the request with a ValidationException.
public final class KeyErrors {
    private final List<CancellationReason> reasons = new ArrayList<>();

    /// Checks the next action.
    ///
    /// @param key computes the action's global key
    public void check(Runnable key) {
        try {
            key.run();
            reasons.add(CancellationReason.NONE);
        } catch (InvalidArgumentException e) {
            String message = String.valueOf(e.getMessage());
            if (e.failureCause() == FailureCause.EMPTY_KEY) {
                throw DynamoDbException.validation(message);
            }
            fail(ErrorCode.INVALID_ARGUMENT, message);
        }
    }

    /// Records the failure of the next action.
    public void fail(ErrorCode code, String message) {
        reasons.add(new CancellationReason(Optional.of(code), message, Optional.empty()));
    }

    /// @throws DynamoDbException TransactionCanceledException if any action had an invalid key
    public void finish() {
        if (reasons.stream().anyMatch(reason -> reason.code().isPresent())) {
            throw ErrorMapping.canceled(new TransactionOutcome.Canceled(reasons));
        }
    }
}
