package io.kvasir.formats.source;

import static java.util.Objects.requireNonNull;

import io.kvasir.archive.json.JsonItems;
import io.kvasir.model.Bytes;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.AttributeValue.BoolValue;
import io.kvasir.model.item.AttributeValue.ListValue;
import io.kvasir.model.item.AttributeValue.MapValue;
import io.kvasir.model.item.AttributeValue.NullValue;
import io.kvasir.model.item.AttributeValue.NumberValue;
import io.kvasir.model.item.AttributeValue.StringValue;
import io.kvasir.model.item.Decimal;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A converter of one document in MongoDB's Extended JSON (v2, relaxed or canonical, and v1 in
/// strict mode) to attribute values. Numbers keep every digit. It warns of each BSON type that has
/// no counterpart, and rejects a value that cannot be stored.
final class ExtendedJson {
    private static final Pattern OBJECT_ID = Pattern.compile("\\p{XDigit}{24}");
    private static final Pattern UUID_TEXT =
            Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");
    private static final Pattern SUBTYPE = Pattern.compile("\\p{XDigit}{1,2}");

    /// Version 1 writes a time zone offset without the colon.
    private static final Pattern COMPACT_OFFSET = Pattern.compile("([+-][0-9]{2})([0-9]{2})$");

    /// A fixed width makes the texts sort by time.
    private static final DateTimeFormatter MILLISECONDS =
            new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);

    private static final int UUID_SUBTYPE = 4;
    private static final int UUID_BYTES = 16;

    /// The type wrappers, each identified by its exact member names.
    private enum Wrapper {
        OBJECT_ID("$oid"),
        INT("$numberInt"),
        LONG("$numberLong"),
        DOUBLE("$numberDouble"),
        DECIMAL("$numberDecimal"),
        DATE("$date"),
        BINARY("$binary"),
        BINARY_V1("$binary", "$type"),
        UUID("$uuid"),
        TIMESTAMP("$timestamp"),
        REGEX("$regularExpression"),
        REGEX_V1("$regex", "$options"),
        CODE("$code"),
        CODE_WITH_SCOPE("$code", "$scope"),
        SYMBOL("$symbol"),
        DB_POINTER("$dbPointer"),
        UNDEFINED("$undefined"),
        MIN_KEY("$minKey"),
        MAX_KEY("$maxKey");

        private final String first;
        private final String second;

        Wrapper(String only) {
            this(only, only);
        }

        Wrapper(String first, String second) {
            this.first = first;
            this.second = second;
        }

        static Optional<Wrapper> of(@Nullable AttributeValue value) {
            if (value instanceof MapValue(var members)
                    && !members.isEmpty()
                    && members.firstEntry().getKey().startsWith("$")) {
                for (Wrapper each : values()) {
                    if (members.size() == (each.first.equals(each.second) ? 1 : 2)
                            && members.containsKey(each.first)
                            && members.containsKey(each.second)) {
                        return Optional.of(each);
                    }
                }
            }
            return Optional.empty();
        }
    }

    private final Warnings warnings;
    private final long line;

    ExtendedJson(Warnings warnings, long line) {
        this.warnings = warnings;
        this.line = line;
    }

    static boolean isWrapper(@Nullable AttributeValue value) {
        return Wrapper.of(value).isPresent();
    }

    static boolean containsWrapper(AttributeValue value) {
        return switch (value) {
            case MapValue map ->
                    isWrapper(map)
                            || map.entries().values().stream()
                                    .anyMatch(ExtendedJson::containsWrapper);
            case ListValue list -> list.elements().stream().anyMatch(ExtendedJson::containsWrapper);
            default -> false;
        };
    }

    /// @throws InvalidArgumentException if a value is malformed or cannot be stored; the message
    ///   starts with its path
    MapValue document(MapValue document) {
        return members("", document);
    }

    private MapValue members(String path, MapValue map) {
        SequencedMap<String, AttributeValue> members = new LinkedHashMap<>();
        map.entries().forEach((name, value) -> members.put(name, value(path + "/" + name, value)));
        return new MapValue(members);
    }

    private AttributeValue value(String path, AttributeValue value) {
        if (value instanceof ListValue list) {
            List<AttributeValue> elements = new ArrayList<>();
            list.elements()
                    .forEach(each -> elements.add(value(path + "/" + elements.size(), each)));
            return new ListValue(elements);
        }
        if (!(value instanceof MapValue map)) {
            return value;
        }
        Optional<Wrapper> wrapper = Wrapper.of(map);
        if (wrapper.isEmpty()) {
            return members(path, map);
        }
        try {
            return unwrapped(path, wrapper.get(), map.entries());
        } catch (InvalidArgumentException e) {
            throw new InvalidArgumentException(
                    "%s: cannot store MongoDB's %s %s: %s"
                            .formatted(
                                    path,
                                    wrapper.get().first,
                                    Warnings.shown(
                                            JsonItems.shown(
                                                    requireNonNull(
                                                            map.entries()
                                                                    .get(wrapper.get().first)))),
                                    e.getMessage()));
        }
    }

    private AttributeValue unwrapped(
            String path, Wrapper type, Map<String, AttributeValue> members) {
        AttributeValue first = requireNonNull(members.get(type.first));
        AttributeValue second = requireNonNull(members.get(type.second));
        return switch (type) {
            case INT, LONG, DOUBLE, DECIMAL -> number(first);
            case OBJECT_ID ->
                    changed(
                            path,
                            "ObjectIds become strings",
                            matching(first, OBJECT_ID, "24 hexadecimal digits"));
            case DATE -> changed(path, "dates become ISO 8601 strings in UTC", date(first));
            case BINARY -> {
                Map<String, AttributeValue> parts = object(first, "base64", "subType").entries();
                yield binary(path, parts.get("base64"), parts.get("subType"));
            }
            case BINARY_V1 -> binary(path, first, second);
            case UUID ->
                    changed(
                            path,
                            "UUIDs become strings",
                            matching(first, UUID_TEXT, "a UUID with hyphens"));
            case TIMESTAMP ->
                    changed(path, "timestamps become maps", members(path, object(first, "t", "i")));
            case REGEX ->
                    changed(
                            path,
                            "regular expressions become maps",
                            object(first, "pattern", "options"));
            // With another value than a string, this is a stored query.
            case REGEX_V1 ->
                    first instanceof StringValue
                            ? changed(
                                    path,
                                    "regular expressions become maps",
                                    pair("pattern", first, "options", second))
                            : pair(type.first, value(path, first), type.second, second);
            case CODE, SYMBOL ->
                    changed(
                            path,
                            "code and symbols become strings",
                            AttributeValue.of(text(first)));
            case CODE_WITH_SCOPE ->
                    changed(
                            path,
                            "code with a scope becomes a map",
                            pair("code", first, "scope", value(path, second)));
            case DB_POINTER ->
                    changed(
                            path,
                            "DBPointers become maps",
                            members(path, object(first, "$ref", "$id")));
            case UNDEFINED -> {
                require(first.equals(new BoolValue(true)), "true");
                yield changed(path, "undefined becomes null", new NullValue());
            }
            case MIN_KEY, MAX_KEY ->
                    throw new InvalidArgumentException("DynamoDB has no equivalent type");
        };
    }

    private AttributeValue changed(String path, String change, AttributeValue value) {
        warnings.add(
                "MongoDB Extended JSON: " + change,
                line,
                () -> path + ", " + Warnings.shown(JsonItems.shown(value)));
        return value;
    }

    /// Some writers of version 1 leave the number unquoted.
    private static AttributeValue number(AttributeValue value) {
        return value instanceof NumberValue ? value : AttributeValue.of(Decimal.parse(text(value)));
    }

    private static AttributeValue date(AttributeValue value) {
        try {
            Instant time;
            if (value instanceof StringValue(String text)) {
                time =
                        OffsetDateTime.parse(COMPACT_OFFSET.matcher(text).replaceFirst("$1:$2"))
                                .toInstant();
            } else {
                AttributeValue millis =
                        value instanceof NumberValue
                                ? value
                                : object(value, "$numberLong").entries().firstEntry().getValue();
                time =
                        Instant.ofEpochMilli(
                                ((NumberValue) number(millis)).value().value().longValueExact());
            }
            return AttributeValue.of(
                    time.truncatedTo(ChronoUnit.MILLIS).equals(time)
                            ? MILLISECONDS.format(time)
                            : time.toString());
        } catch (DateTimeException | ArithmeticException e) {
            throw new InvalidArgumentException(
                    "expected an ISO 8601 time with a zone, or whole milliseconds");
        }
    }

    private AttributeValue binary(
            String path, @Nullable AttributeValue base64, @Nullable AttributeValue subtype) {
        int kind =
                Integer.parseInt(
                        matching(subtype, SUBTYPE, "a subtype of two hexadecimal digits").value(),
                        16);
        byte[] bytes;
        try {
            bytes = Base64.getDecoder().decode(text(base64));
        } catch (IllegalArgumentException e) {
            throw new InvalidArgumentException("expected Base64");
        }
        if (kind == UUID_SUBTYPE && bytes.length == UUID_BYTES) {
            ByteBuffer halves = ByteBuffer.wrap(bytes);
            return changed(
                    path,
                    "UUIDs become strings",
                    AttributeValue.of(new UUID(halves.getLong(), halves.getLong()).toString()));
        }
        AttributeValue value = AttributeValue.of(Bytes.ofOwned(bytes));
        return kind == 0 ? value : changed(path, "binary values lose their subtype", value);
    }

    private static MapValue pair(
            String name, AttributeValue value, String otherName, AttributeValue other) {
        SequencedMap<String, AttributeValue> members = new LinkedHashMap<>();
        members.put(name, value);
        members.put(otherName, other);
        return new MapValue(members);
    }

    private static MapValue object(AttributeValue value, String... names) {
        require(
                value instanceof MapValue map && map.entries().keySet().equals(Set.of(names)),
                "an object with " + String.join(" and ", names));
        return (MapValue) value;
    }

    private static StringValue matching(
            @Nullable AttributeValue value, Pattern pattern, String expected) {
        require(pattern.matcher(text(value)).matches(), expected);
        return new StringValue(text(value));
    }

    private static String text(@Nullable AttributeValue value) {
        if (value instanceof StringValue(String text)) {
            return text;
        }
        throw new InvalidArgumentException("expected a string");
    }

    private static void require(boolean isMet, String expected) {
        if (!isMet) {
            throw new InvalidArgumentException("expected " + expected);
        }
    }
}
