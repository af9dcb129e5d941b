package io.kvasir.router.dynamodb.validation;

import io.kvasir.router.dynamodb.error.DynamoDbException;
import io.kvasir.router.dynamodb.json.AttributeInput;
import io.kvasir.router.dynamodb.json.AttributeMap;
import io.kvasir.router.dynamodb.json.ValueFault;
import org.jspecify.annotations.Nullable;

/// Checks that report the attribute value errors recorded during parsing.
public final class ValueCheck {
    /// The prefix of errors that are reported like constraint violations.
    public static final String ENVELOPE = "1 validation error detected: ";

    private ValueCheck() {}

    /// Checks an item to put. An empty attribute name is reported before any invalid value.
    public static void item(AttributeMap attributes, Wording wording) {
        if (attributes.hasEmptyName()) {
            throw DynamoDbException.validation("Empty attribute name");
        }
        values(attributes, wording);
    }

    /// Checks the values of an item or a key.
    public static void values(@Nullable AttributeMap attributes, Wording wording) {
        if (attributes != null) {
            value(attributes.fault(), wording);
        }
    }

    public static void value(@Nullable AttributeInput input, Wording wording) {
        if (input != null) {
            value(input.fault(), wording);
        }
    }

    private static void value(@Nullable ValueFault fault, Wording wording) {
        if (fault != null) {
            throw DynamoDbException.validation(text(fault, wording));
        }
    }

    /// Returns the error for an invalid value in `ExpressionAttributeValues`.
    static DynamoDbException inExpression(ValueFault fault, String key, Wording wording) {
        boolean named =
                wording == Wording.OLDER
                        || switch (fault.kind()) {
                            case TYPE -> true;
                            case EMPTY_SET, EMPTY_NUMBER_SET -> wording != Wording.ENVELOPED;
                            case NUMBER, DUPLICATES, NULL_FALSE, NESTING, DEEP_NESTING -> false;
                        };
        return DynamoDbException.validation(
                named
                        ? "ExpressionAttributeValues contains invalid value: "
                                + text(fault, wording)
                                + " for key "
                                + key
                        : text(fault, wording));
    }

    private static String text(ValueFault fault, Wording wording) {
        if (wording == Wording.OLDER) {
            return fault.older();
        }
        return switch (fault.kind()) {
            case NUMBER, DUPLICATES, EMPTY_SET, EMPTY_NUMBER_SET, NULL_FALSE ->
                    wording.envelope() + fault.message();
            case TYPE, NESTING, DEEP_NESTING -> fault.message();
        };
    }

    /// Checks the values of `ExclusiveStartKey`. Most errors get a prefix that names the start key.
    public static void startKey(@Nullable AttributeMap attributes, Wording wording) {
        if (attributes == null || attributes.fault() == null) {
            return;
        }
        ValueFault fault = attributes.fault();
        boolean named =
                switch (fault.kind()) {
                    case TYPE, NULL_FALSE, EMPTY_SET -> true;
                    case EMPTY_NUMBER_SET, NUMBER, DUPLICATES, NESTING, DEEP_NESTING -> false;
                };
        throw DynamoDbException.validation(
                (named ? "The provided starting key is invalid: " : "") + text(fault, wording));
    }
}
