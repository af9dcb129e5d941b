package io.kvasir.router.dynamodb.operation;

import io.kvasir.router.dynamodb.error.DynamoDbErrorType;
import io.kvasir.router.dynamodb.error.DynamoDbException;
import io.kvasir.router.dynamodb.json.Structure;

/// Errors for features that are not supported yet. Requests that disable them are accepted.
public final class Unsupported {
    private static final String INVALID = "One or more parameter values were invalid: ";

    private Unsupported() {}

    /// Accepts the AWS-managed key, which makes no difference here. Rejects a customer key, which
    /// would imply a guarantee that Kvasir does not give, unless the endpoint is lenient.
    public static void checkEncryption(Structure request, Emulation emulation) {
        if (CustomerKey.of(request).isPresent() && !emulation.isLenient()) {
            throw DynamoDbException.validation(
                    INVALID + "KMSMasterKeyId of SSESpecification is not yet supported");
        }
    }

    /// Returns UnknownOperationException with a reason. Clients that recognize this error continue
    /// without the feature.
    public static DynamoDbException operation(String what) {
        return DynamoDbException.of(
                DynamoDbErrorType.UNKNOWN_OPERATION, what + " is not yet supported");
    }
}
