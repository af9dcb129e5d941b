package io.kvasir.router.dynamodb;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kvasir.model.table.TableName;
import io.kvasir.router.dynamodb.error.DynamoDbErrorType;
import io.kvasir.router.dynamodb.error.DynamoDbException;
import java.util.stream.Stream;

/// Another region's response to a call that [RegionalCalls] has forwarded. It is encoded as a
/// newline and the content, or as an error type, a newline and the message.
sealed interface ForwardedResponse {
    record Served(String content) implements ForwardedResponse {}

    record Failed(DynamoDbErrorType type, String message) implements ForwardedResponse {}

    /// The other region does not know the operation, or does not accept it for this table.
    record NotForwardable(String message) implements ForwardedResponse {
        /// Part of the encoding: every release marks this case by a validation error that begins
        /// with these words.
        private static final String MARK = "Only calls about the regional settings of table ";

        static NotForwardable of(TableName table) {
            return new NotForwardable(MARK + table + " can be forwarded");
        }
    }

    static ForwardedResponse decode(byte[] encoded) {
        String[] parts = new String(encoded, UTF_8).split("\n", 2);
        if (parts.length != 2) {
            return new Failed(
                    DynamoDbErrorType.SERIALIZATION, "The forwarded message is malformed");
        } else if (parts[0].isEmpty()) {
            return new Served(parts[1]);
        }
        DynamoDbErrorType type =
                Stream.of(DynamoDbErrorType.values())
                        .filter(each -> each.name().equals(parts[0]))
                        .findFirst()
                        .orElse(DynamoDbErrorType.INTERNAL_SERVER_ERROR);
        return type == DynamoDbErrorType.VALIDATION && parts[1].startsWith(NotForwardable.MARK)
                ? new NotForwardable(parts[1])
                : new Failed(type, parts[1]);
    }

    default byte[] encode() {
        String text =
                switch (this) {
                    case Served(String content) -> "\n" + content;
                    case Failed(DynamoDbErrorType type, String message) ->
                            type.name() + "\n" + message;
                    case NotForwardable(String message) ->
                            DynamoDbErrorType.VALIDATION.name() + "\n" + message;
                };
        return text.getBytes(UTF_8);
    }

    /// @throws DynamoDbException unless the call was served
    default String contentOrThrow() {
        return switch (this) {
            case Served(String content) -> content;
            case Failed(DynamoDbErrorType type, String message) ->
                    throw DynamoDbException.of(type, message);
            case NotForwardable(String message) -> throw DynamoDbException.validation(message);
        };
    }
}
