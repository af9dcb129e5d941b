package io.kvasir.formats.source;

import io.kvasir.model.Bytes;
import io.kvasir.model.Limits;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.AttributeValue.BinaryValue;
import io.kvasir.model.item.AttributeValue.ListValue;
import io.kvasir.model.item.AttributeValue.MapValue;
import io.kvasir.model.item.AttributeValue.NullValue;
import io.kvasir.model.item.AttributeValue.NumberValue;
import io.kvasir.model.item.AttributeValue.StringValue;
import io.kvasir.model.item.Decimal;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.regex.Pattern;

/// A parser of Cassandra's collections, tuples and user-defined types as cqlsh prints them, such as
/// `{'a': [1, 2]}`.
final class CqlLiteral {
    private static final Pattern NUMBER =
            Pattern.compile("-?([0-9]+(\\.[0-9]*)?([eE][+-]?[0-9]+)?|NaN|Infinity)");

    private final String text;
    private int at;

    private CqlLiteral(String text) {
        this.text = text;
    }

    /// Whether the text is enclosed in the brackets of a collection or tuple.
    static boolean isBracketed(String text) {
        int kind = text.isEmpty() ? -1 : "[{(".indexOf(text.charAt(0));
        return kind >= 0 && text.charAt(text.length() - 1) == "]})".charAt(kind);
    }

    /// @throws InvalidArgumentException if the text is malformed, or has a number that is not
    ///   finite or out of range
    static AttributeValue parse(String text) {
        CqlLiteral parser = new CqlLiteral(text);
        if (!isBracketed(text)) {
            throw parser.expected("a collection in brackets");
        }
        AttributeValue value = parser.value(1);
        if (parser.at < text.length()) {
            throw parser.expected("the end");
        }
        return value;
    }

    /// The bytes of a blob or a `bytea`: two hexadecimal digits each, after a prefix of two
    /// characters.
    static AttributeValue hexadecimal(String text) {
        try {
            return AttributeValue.of(Bytes.ofOwned(HexFormat.of().parseHex(text.substring(2))));
        } catch (IllegalArgumentException e) {
            throw new InvalidArgumentException(
                    Warnings.shown(text) + " is not an even number of hexadecimal digits");
        }
    }

    private AttributeValue value(int depth) {
        if (depth > Limits.NESTING_LEVELS_MAX + 1) {
            throw expected("at most " + Limits.NESTING_LEVELS_MAX + " levels of nesting");
        }
        if (skip('[')) {
            return new ListValue(elements(']', depth));
        }
        if (skip('(')) {
            return new ListValue(elements(')', depth));
        }
        if (skip('{')) {
            return setOrMap(depth);
        }
        return skip('\'') ? quoted() : bare();
    }

    private List<AttributeValue> elements(char close, int depth) {
        List<AttributeValue> elements = new ArrayList<>();
        if (!skip(close)) {
            do {
                elements.add(value(depth + 1));
            } while (skip(','));
            require(close);
        }
        return elements;
    }

    /// An empty set and an empty map look alike, and only the map can be stored.
    private AttributeValue setOrMap(int depth) {
        SequencedMap<String, AttributeValue> entries = new LinkedHashMap<>();
        List<AttributeValue> elements = new ArrayList<>();
        if (skip('}')) {
            return new MapValue(entries);
        }
        do {
            int start = at;
            AttributeValue first = value(depth + 1);
            String name =
                    first instanceof StringValue(String key)
                            ? key
                            : text.substring(start, at).strip();
            if (entries.isEmpty() && (!elements.isEmpty() || !text.startsWith(":", at))) {
                elements.add(first);
            } else {
                require(':');
                if (entries.put(name, value(depth + 1)) != null) {
                    throw new InvalidArgumentException(
                            "the map has the key " + Warnings.shown(name) + " twice");
                }
            }
        } while (skip(','));
        require('}');
        return elements.isEmpty() ? new MapValue(entries) : set(elements);
    }

    /// A list if there is no set type for the elements.
    private static AttributeValue set(List<AttributeValue> elements) {
        if (elements.stream().distinct().count() < elements.size()) {
            throw new InvalidArgumentException("the set has an element twice");
        }
        if (elements.stream().allMatch(StringValue.class::isInstance)) {
            return AttributeValue.setOfStrings(
                    elements.stream().map(each -> ((StringValue) each).value()).toList());
        }
        if (elements.stream().allMatch(NumberValue.class::isInstance)) {
            return AttributeValue.setOfNumbers(
                    elements.stream().map(each -> ((NumberValue) each).value()).toList());
        }
        if (elements.stream().allMatch(BinaryValue.class::isInstance)) {
            return AttributeValue.setOfBinaries(
                    elements.stream().map(each -> ((BinaryValue) each).value()).toList());
        }
        return new ListValue(elements);
    }

    private AttributeValue quoted() {
        StringBuilder value = new StringBuilder();
        while (true) {
            int quote = text.indexOf('\'', at);
            if (quote < 0) {
                throw expected("a closing quote");
            }
            value.append(text, at, quote);
            at = quote + 1;
            if (!text.startsWith("'", at)) {
                return AttributeValue.of(value.toString());
            }
            value.append('\'');
            at++;
        }
    }

    /// UUIDs, dates, times and durations are unquoted too. A time contains colons, so only a colon
    /// before a space ends a map key.
    private AttributeValue bare() {
        int start = at;
        while (at < text.length()
                && ",[]{}()'".indexOf(text.charAt(at)) < 0
                && !text.startsWith(": ", at)) {
            at++;
        }
        String word = text.substring(start, at).strip();
        return switch (word) {
            case "", "null" -> new NullValue();
            case "True", "true" -> AttributeValue.of(true);
            case "False", "false" -> AttributeValue.of(false);
            case String blob when blob.startsWith("0x") -> hexadecimal(blob);
            case String number when NUMBER.matcher(number).matches() ->
                    AttributeValue.of(Decimal.parse(number));
            default -> AttributeValue.of(word);
        };
    }

    private boolean skip(char wanted) {
        while (text.startsWith(" ", at)) {
            at++;
        }
        boolean isThere = at < text.length() && text.charAt(at) == wanted;
        at += isThere ? 1 : 0;
        return isThere;
    }

    private void require(char wanted) {
        if (!skip(wanted)) {
            throw expected("'" + wanted + "'");
        }
    }

    private InvalidArgumentException expected(String what) {
        return new InvalidArgumentException(
                "expected %s at character %d of %s".formatted(what, at + 1, Warnings.shown(text)));
    }
}
