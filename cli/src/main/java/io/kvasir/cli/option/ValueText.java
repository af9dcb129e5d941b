package io.kvasir.cli.option;

import io.kvasir.archive.json.JsonFormat;
import io.kvasir.archive.json.JsonItems;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.AttributeValue;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.regex.Pattern;

/// A parser of attribute values in command-line arguments: JSON, or else a bare string. Warns when
/// the result may not be what the user typed.
public final class ValueText {
    private static final Pattern JSON_NUMBER =
            Pattern.compile("-?(0|[1-9][0-9]*)(\\.[0-9]+)?([eE][+-]?[0-9]+)?");

    private final Screen screen;

    public ValueText(Screen screen) {
        this.screen = screen;
    }

    /// Splits `NAME=VALUE` arguments at the first `=`. The last value of a repeated name wins.
    ///
    /// @throws InvalidArgumentException if an argument has no name or no `=`
    public SequencedMap<String, String> assignments(List<String> arguments) {
        SequencedMap<String, String> values = new LinkedHashMap<>();
        for (String argument : arguments) {
            Assignment assignment = Assignment.parse(argument);
            if (values.put(assignment.name(), assignment.value()) != null) {
                screen.warn(
                        assignment.name()
                                + " is given more than once; the last value wins. If the shell"
                                + " expanded braces, put the argument in single quotes.");
            }
        }
        return values;
    }

    /// @param name the attribute, placeholder or option, for warnings
    public AttributeValue value(String name, String text) {
        AttributeValue value;
        try {
            value = JsonItems.readValue(text);
        } catch (InvalidArgumentException e) {
            String start = text.strip();
            if (start.startsWith("[") || start.startsWith("{")) {
                screen.warn(
                        name
                                + " is taken as a string, not a list or map ("
                                + e.getMessage()
                                + "). If the shell removed its quotes, put the whole argument in"
                                + " single quotes.");
            } else if (JSON_NUMBER.matcher(start).matches()) {
                screen.warn(name + " is taken as a string, not a number: " + e.getMessage());
            }
            return AttributeValue.of(text);
        }
        warnIfNormalized(name, text, value);
        return value;
    }

    /// Warns if a number does not read back as it was typed, such as `1.10` or `12e3`.
    void warnIfNormalized(String name, String text, AttributeValue value) {
        if (value instanceof AttributeValue.NumberValue number
                && !number.value().toString().equals(text)) {
            screen.warn(name + ": '" + text + "' is taken as the number " + number.value());
        }
    }

    /// A value as JSON, with its type: `"10001" (S)`.
    public static String shown(AttributeValue value) {
        return JsonItems.written(json -> JsonItems.writeValue(json, value, JsonFormat.PLAIN))
                + " ("
                + value.typeName()
                + ")";
    }

    /// A `NAME=VALUE` argument, split at the first `=`.
    record Assignment(String name, String value) {
        static Assignment parse(String text) {
            int at = text.indexOf('=');
            if (at < 1) {
                throw new InvalidArgumentException(
                        "'"
                                + text
                                + "' must be NAME=VALUE; put a value that contains spaces"
                                + " in quotes");
            }
            return new Assignment(text.substring(0, at), text.substring(at + 1));
        }
    }
}
