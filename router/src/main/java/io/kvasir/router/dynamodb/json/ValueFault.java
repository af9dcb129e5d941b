package io.kvasir.router.dynamodb.json;

/// A validation error in an attribute value. It is recorded during parsing and reported later,
/// because DynamoDB checks a request's constraints before its values.
///
/// @param older the message for operations that use DynamoDB's older validation
public record ValueFault(Kind kind, String message, String older) {
    /// The error categories, which operations word differently.
    public enum Kind {
        /// No type or several types.
        TYPE,
        NUMBER,
        /// An empty string set or binary set.
        EMPTY_SET,
        EMPTY_NUMBER_SET,
        DUPLICATES,
        NULL_FALSE,
        NESTING,
        /// Nested so deeply that DynamoDB applies its older validation.
        DEEP_NESTING
    }

    static final String INVALID = "One or more parameter values were invalid: ";
    static final ValueFault EMPTY =
            new ValueFault(
                    Kind.TYPE,
                    "Supplied AttributeValue is empty, must contain exactly one of the supported"
                            + " datatypes");
    static final ValueFault SEVERAL_TYPES =
            new ValueFault(
                    Kind.TYPE,
                    "Supplied AttributeValue has more than one datatypes set, must contain exactly"
                            + " one of the supported datatypes");
    static final ValueFault NULL_FALSE =
            new ValueFault(
                    Kind.NULL_FALSE,
                    INVALID + "Null attribute value types must have the value of true");
    static final ValueFault EMPTY_NUMBER_SET =
            new ValueFault(Kind.EMPTY_NUMBER_SET, INVALID + "An number set  may not be empty");
    private static final String TOO_DEEP =
            "Nesting Levels have exceeded supported limits: Attributes in the item have nested"
                    + " levels beyond supported limit";
    static final ValueFault NESTING = new ValueFault(Kind.NESTING, TOO_DEEP);
    static final ValueFault DEEP_NESTING = new ValueFault(Kind.DEEP_NESTING, TOO_DEEP);

    ValueFault(Kind kind, String message) {
        this(kind, message, message);
    }

    static ValueFault number(String message, String older) {
        return new ValueFault(Kind.NUMBER, message, older);
    }

    static ValueFault emptySet(String words) {
        return new ValueFault(Kind.EMPTY_SET, INVALID + words);
    }

    static ValueFault duplicates(String words, String older) {
        return new ValueFault(Kind.DUPLICATES, INVALID + words, older);
    }
}
