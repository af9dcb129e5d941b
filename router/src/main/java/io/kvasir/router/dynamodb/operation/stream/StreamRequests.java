package io.kvasir.router.dynamodb.operation.stream;

import io.kvasir.router.dynamodb.error.DynamoDbErrorType;
import io.kvasir.router.dynamodb.error.DynamoDbException;
import io.kvasir.router.dynamodb.json.Structure;
import io.kvasir.router.dynamodb.shape.Shape;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The shapes, checks and errors that the operations of the Streams API share.
final class StreamRequests {
    static final String INVALID = "One or more parameter values were invalid: ";

    static final Shape.Text STREAM_ARN = Shape.text().lengths(37, 1024);
    static final Shape.Text SHARD_ID = Shape.text().lengths(28, 65);
    private static final Pattern STREAM_ARN_FORM =
            Pattern.compile("arn:[^:]+:[^:]+:[^:]*:[^:]+:table/[^/]+/stream/[^/]+");
    static final Shape.Whole LIMIT = Shape.integer(1, Integer.MAX_VALUE);

    private StreamRequests() {}

    /// Returns the request's `StreamArn`, which must have the form of a stream's ARN.
    static String streamArn(Structure request) {
        String arn = request.text("StreamArn", "");
        if (!STREAM_ARN_FORM.matcher(arn).matches()) {
            throw DynamoDbException.validation("Invalid StreamArn");
        }
        return arn;
    }

    /// Returns the page size: the request's `Limit`, or `max` by default.
    static int limit(Structure request, int max, String tooMuch) {
        @Nullable Long limit = request.whole("Limit");
        if (limit != null && limit > max) {
            throw DynamoDbException.validation(INVALID + tooMuch + max);
        }
        return limit == null ? max : limit.intValue();
    }

    static DynamoDbException notFound(String what) {
        return DynamoDbException.of(
                DynamoDbErrorType.RESOURCE_NOT_FOUND, "Requested resource not found: " + what);
    }

    static DynamoDbException trimmed() {
        return DynamoDbException.of(
                DynamoDbErrorType.TRIMMED_DATA_ACCESS,
                "The data you are trying to access has been trimmed.");
    }
}
