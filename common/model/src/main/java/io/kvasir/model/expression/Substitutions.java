package io.kvasir.model.expression;

import io.kvasir.model.Limits;
import io.kvasir.model.collection.FrozenMap;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.ItemSize;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The placeholder definitions of one request, with a record of which were used. A request creates
/// its own, binds its expressions in DynamoDB's order (update, condition, key condition, filter,
/// projection), and then calls [#requireAllUsed()].
public final class Substitutions {
    private static final String NAMES = "ExpressionAttributeNames";
    private static final String VALUES = "ExpressionAttributeValues";

    private static final Substitutions NONE =
            new Substitutions(FrozenMap.empty(), FrozenMap.empty());

    private final FrozenMap<String> names;
    private final FrozenMap<AttributeValue> values;

    /// By position: first the names, then the values.
    private final boolean[] used;

    private Substitutions(FrozenMap<String> names, FrozenMap<AttributeValue> values) {
        this.names = names;
        this.values = values;
        this.used = new boolean[names.size() + values.size()];
    }

    /// Returns empty definitions, for expressions without placeholders.
    public static Substitutions none() {
        return NONE;
    }

    /// @param names by `#placeholder`; null if the request lacks the parameter
    /// @param values by `:placeholder`; null if the request lacks the parameter
    /// @throws InvalidArgumentException if a map is empty, a placeholder is malformed or too long,
    ///   or a name or the total size is too large
    public static Substitutions of(
            @Nullable Map<String, String> names, @Nullable Map<String, AttributeValue> values) {
        if (names == null && values == null) {
            return NONE;
        }
        Substitutions given =
                new Substitutions(
                        names == null ? FrozenMap.empty() : FrozenMap.copyOf(names),
                        values == null ? FrozenMap.empty() : FrozenMap.copyOf(values));
        long bytes = 0;
        if (names != null) {
            requireKeys(NAMES, '#', given.names);
            for (int i = 0; i < names.size(); i++) {
                Map.Entry<String, String> name = given.names.entry(i);
                if (name.getValue().isEmpty()) {
                    throw new InvalidArgumentException(
                            NAMES
                                    + " contains invalid value: Empty attribute name for key "
                                    + name.getKey());
                }
                if (ItemSize.utf8Length(name.getValue()) > Limits.ATTRIBUTE_NAME_BYTES_MAX) {
                    throw new InvalidArgumentException(
                            NAMES
                                    + " contains invalid value: Attribute name is too large, must be less than "
                                    + (Limits.ATTRIBUTE_NAME_BYTES_MAX + 1)
                                    + " bytes for key "
                                    + name.getKey());
                }
                bytes += ItemSize.utf8Length(name.getKey()) + ItemSize.utf8Length(name.getValue());
            }
            requireSize(NAMES, bytes);
        }
        if (values != null) {
            requireKeys(VALUES, ':', given.values);
            for (int i = 0; i < values.size(); i++) {
                Map.Entry<String, AttributeValue> value = given.values.entry(i);
                bytes += ItemSize.utf8Length(value.getKey()) + ItemSize.of(value.getValue());
            }
            requireSize(VALUES, bytes);
        }
        return given;
    }

    private static void requireKeys(String parameter, char sigil, FrozenMap<?> keys) {
        if (keys.isEmpty()) {
            throw new InvalidArgumentException(parameter + " must not be empty");
        }
        for (int i = 0; i < keys.size(); i++) {
            String key = keys.entry(i).getKey();
            if (!isPlaceholder(sigil, key)) {
                throw new InvalidArgumentException(
                        parameter + " contains invalid key: Syntax error; key: \"" + key + "\"");
            }
            if (key.length() > Limits.PLACEHOLDER_BYTES_MAX) {
                throw new InvalidArgumentException(
                        parameter
                                + " contains invalid key: its length of "
                                + key.length()
                                + " exceeds the limit of "
                                + Limits.PLACEHOLDER_BYTES_MAX
                                + "; key: \""
                                + key.substring(0, 32)
                                + "…\"");
            }
        }
    }

    private static boolean isPlaceholder(char sigil, String key) {
        if (key.length() < 2 || key.charAt(0) != sigil) {
            return false;
        }
        for (int i = 1; i < key.length(); i++) {
            char c = key.charAt(i);
            boolean allowed =
                    (c >= 'a' && c <= 'z')
                            || (c >= 'A' && c <= 'Z')
                            || (c >= '0' && c <= '9')
                            || c == '_';
            if (!allowed) {
                return false;
            }
        }
        return true;
    }

    private static void requireSize(String parameter, long bytes) {
        if (bytes > Limits.SUBSTITUTIONS_BYTES_MAX) {
            throw new InvalidArgumentException(
                    parameter
                            + " exceeds max size: "
                            + bytes
                            + " bytes with all other substitutions; the limit is "
                            + Limits.SUBSTITUTIONS_BYTES_MAX);
        }
    }

    String name(ExpressionKind kind, String placeholder) {
        int at = names.position(placeholder);
        if (at < 0) {
            throw kind.error(
                    "An expression attribute name used in the document path is not defined; attribute name: "
                            + placeholder);
        }
        used[at] = true;
        return names.entry(at).getValue();
    }

    AttributeValue value(ExpressionKind kind, String placeholder) {
        int at = values.position(placeholder);
        if (at < 0) {
            throw kind.error(
                    "An expression attribute value used in expression is not defined; attribute value: "
                            + placeholder);
        }
        used[names.size() + at] = true;
        return values.entry(at).getValue();
    }

    /// Call this after binding all of the request's expressions.
    ///
    /// @throws InvalidArgumentException if a placeholder is defined but unused
    public void requireAllUsed() {
        for (boolean isUsed : used) {
            if (!isUsed) {
                requireUsed(NAMES, names, 0);
                requireUsed(VALUES, values, names.size());
            }
        }
    }

    private void requireUsed(String parameter, FrozenMap<?> keys, int first) {
        List<String> unused = new ArrayList<>();
        for (int i = 0; i < keys.size(); i++) {
            if (!used[first + i]) {
                unused.add(keys.entry(i).getKey());
            }
        }
        if (!unused.isEmpty()) {
            throw new InvalidArgumentException(
                    "Value provided in "
                            + parameter
                            + " unused in expressions: keys: {"
                            + String.join(", ", unused)
                            + "}");
        }
    }
}
