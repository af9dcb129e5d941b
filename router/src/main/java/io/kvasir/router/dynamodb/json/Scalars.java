package io.kvasir.router.dynamodb.json;

import com.fasterxml.jackson.core.JsonToken;
import io.kvasir.router.dynamodb.error.DynamoDbException;
import io.kvasir.router.dynamodb.shape.Shape;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.Locale;

/// Readers for the parser's current token, with DynamoDB's error messages for type mismatches.
final class Scalars {
    private static final int LONG_DIGITS_MAX = 19;
    private static final BigInteger LONG_MAX = BigInteger.valueOf(Long.MAX_VALUE);
    private static final BigInteger LONG_MIN = BigInteger.valueOf(Long.MIN_VALUE);

    private Scalars() {}

    static String text(JsonInput json) throws IOException {
        requireText(json);
        return json.text();
    }

    static void requireText(JsonInput json) {
        if (json.token() != JsonToken.VALUE_STRING) {
            throw cannotBe(json, "String", "java.lang.String");
        }
    }

    static void requireBinary(JsonInput json) {
        switch (json.token()) {
            case VALUE_STRING -> {}
            case START_ARRAY, START_OBJECT ->
                    throw cannotBe(json, "ByteBuffer", "java.nio.ByteBuffer");
            default ->
                    throw DynamoDbException.serialization(
                            "only base-64-encoded strings are convertible to bytes");
        }
    }

    static boolean flag(JsonInput json) throws IOException {
        return switch (json.token()) {
            case VALUE_TRUE -> true;
            case VALUE_FALSE -> false;
            case VALUE_STRING ->
                    switch (json.text().toUpperCase(Locale.ROOT)) {
                        case "TRUE", "1", "YES" -> true;
                        case "FALSE", "0", "NO" -> false;
                        default ->
                                throw DynamoDbException.serialization(
                                        "Unexpected token received from parser");
                    };
            default -> throw cannotBe(json, "Boolean", "java.lang.Boolean");
        };
    }

    static long whole(JsonInput json, String kind) throws IOException {
        return switch (json.token()) {
            case VALUE_NUMBER_INT -> clamped(new BigInteger(json.text()));
            case VALUE_NUMBER_FLOAT -> floor(decimal(json.text()));
            default -> throw cannotBe(json, kind, "java.lang." + kind);
        };
    }

    static double fraction(JsonInput json) throws IOException {
        return switch (json.token()) {
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> Double.parseDouble(json.text());
            default -> throw cannotBe(json, "Double", "java.lang.Double");
        };
    }

    static void requireArray(JsonInput json) {
        switch (json.token()) {
            case START_ARRAY -> {}
            case START_OBJECT ->
                    throw DynamoDbException.serialization(
                            "Start of structure or map found where not expected");
            default -> throw DynamoDbException.serialization("Unexpected field type");
        }
    }

    static void requireObject(JsonInput json, Shape shape) {
        switch (json.token()) {
            case START_OBJECT -> {}
            case START_ARRAY ->
                    throw DynamoDbException.serialization(
                            "Unrecognized collection type "
                                    + (shape instanceof Shape.Structure ? "class " : "")
                                    + Shape.javaName(shape));
            default -> throw DynamoDbException.serialization("Unexpected field type");
        }
    }

    private static BigDecimal decimal(String number) throws IOException {
        try {
            return new BigDecimal(number);
        } catch (NumberFormatException e) {
            throw new IOException("the exponent is out of range", e);
        }
    }

    /// Never expands the exponent: a few characters can denote any number of digits.
    private static long floor(BigDecimal value) {
        long digitsBeforePoint = (long) value.precision() - value.scale();
        if (value.signum() == 0) {
            return 0;
        }
        if (digitsBeforePoint > LONG_DIGITS_MAX) {
            return value.signum() > 0 ? Long.MAX_VALUE : Long.MIN_VALUE;
        }
        if (digitsBeforePoint <= 0) {
            return value.signum() > 0 ? 0 : -1;
        }
        return clamped(value.setScale(0, RoundingMode.FLOOR).toBigInteger());
    }

    private static long clamped(BigInteger value) {
        return value.min(LONG_MAX).max(LONG_MIN).longValue();
    }

    private static DynamoDbException cannotBe(JsonInput json, String kind, String javaName) {
        return DynamoDbException.serialization(
                switch (json.token()) {
                    case START_ARRAY -> "Unrecognized collection type class " + javaName;
                    case START_OBJECT -> "Start of structure or map found where not expected";
                    case VALUE_NUMBER_INT -> "NUMBER_VALUE cannot be converted to " + kind;
                    case VALUE_NUMBER_FLOAT -> "DECIMAL_VALUE cannot be converted to " + kind;
                    case VALUE_TRUE -> "TRUE_VALUE cannot be converted to " + kind;
                    case VALUE_FALSE -> "FALSE_VALUE cannot be converted to " + kind;
                    case VALUE_NULL -> "NULL_VALUE cannot be converted to " + kind;
                    default -> "STRING_VALUE cannot be converted to " + kind;
                });
    }
}
