package io.kvasir.model.item;

import io.kvasir.model.error.InvalidArgumentException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Checks for unpaired surrogates, as left by cutting an emoji in two. UTF-8 cannot encode them:
/// encoders write `?` instead, which would make distinct strings, and so distinct keys, collide.
public final class UnpairedSurrogates {
    private UnpairedSurrogates() {}

    /// @param what names the text in the error message
    /// @return the text
    /// @throws InvalidArgumentException if it has an unpaired surrogate
    public static String reject(String what, String text) {
        int at = find(text);
        if (at >= 0) {
            throw new InvalidArgumentException(message(text.charAt(at), what));
        }
        return text;
    }

    /// @throws InvalidArgumentException if a name or string in the values has an unpaired
    ///   surrogate; the message gives its path
    public static void reject(Map<String, AttributeValue> values) {
        @Nullable Place place = in(values);
        if (place != null) {
            throw new InvalidArgumentException(message(place.half, place.path));
        }
    }

    /// @param what names the value in the error message
    /// @throws InvalidArgumentException if a name or string in it has an unpaired surrogate
    public static void reject(String what, AttributeValue value) {
        @Nullable Place place = in(value);
        if (place != null) {
            throw new InvalidArgumentException(message(place.half, what + place.path));
        }
    }

    public static String message(char half, String where) {
        return "%s has half of a surrogate pair (%s): it was cut inside a character"
                .formatted(where, escaped(half));
    }

    /// @return the index of the first unpaired surrogate, or -1
    private static int find(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (Character.isSurrogate(c)) {
                boolean whole =
                        i + 1 < text.length() && Character.isSurrogatePair(c, text.charAt(i + 1));
                if (!whole) {
                    return i;
                }
                i++;
            }
        }
        return -1;
    }

    /// The location of an unpaired surrogate. The path is built while unwinding, so valid text
    /// allocates nothing.
    private record Place(char half, String path) {
        Place below(Object step) {
            return new Place(half, "/" + step + path);
        }
    }

    private static @Nullable Place in(String text) {
        int at = find(text);
        return at < 0 ? null : new Place(text.charAt(at), "");
    }

    private static @Nullable Place in(Map<String, AttributeValue> values) {
        for (var entry : values.entrySet()) {
            @Nullable Place name = in(entry.getKey());
            if (name != null) {
                return name.below(shown(entry.getKey()));
            }
            @Nullable Place value = in(entry.getValue());
            if (value != null) {
                return value.below(entry.getKey());
            }
        }
        return null;
    }

    private static @Nullable Place in(AttributeValue value) {
        return switch (value) {
            case AttributeValue.StringValue text -> in(text.value());
            case AttributeValue.MapValue map -> in(map.entries());
            case AttributeValue.ListValue list -> {
                int index = 0;
                for (AttributeValue element : list.elements()) {
                    @Nullable Place place = in(element);
                    if (place != null) {
                        yield place.below(index);
                    }
                    index++;
                }
                yield null;
            }
            case AttributeValue.StringSet set -> {
                int index = 0;
                for (String element : set.elements()) {
                    @Nullable Place place = in(element);
                    if (place != null) {
                        yield place.below(index);
                    }
                    index++;
                }
                yield null;
            }
            case AttributeValue.NumberValue number -> null;
            case AttributeValue.BinaryValue binary -> null;
            case AttributeValue.BoolValue bool -> null;
            case AttributeValue.NullValue none -> null;
            case AttributeValue.NumberSet set -> null;
            case AttributeValue.BinarySet set -> null;
        };
    }

    /// Escapes surrogates, because the error message must itself be encodable.
    private static String shown(String broken) {
        StringBuilder shown = new StringBuilder();
        broken.codePoints()
                .forEach(c -> {
                    if (c >= Character.MIN_SURROGATE && c <= Character.MAX_SURROGATE) {
                        shown.append(escaped((char) c));
                    } else {
                        shown.appendCodePoint(c);
                    }
                });
        return shown.toString();
    }

    private static String escaped(char half) {
        return "\\u%04x".formatted((int) half);
    }
}
