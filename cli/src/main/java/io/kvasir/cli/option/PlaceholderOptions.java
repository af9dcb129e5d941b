package io.kvasir.cli.option;

import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.Expression;
import io.kvasir.model.expression.ConditionExpression;
import io.kvasir.model.expression.ExpressionKind;
import io.kvasir.model.expression.Operand;
import io.kvasir.model.expression.UpdateExpression;
import io.kvasir.model.item.AttributeValue;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// Options that define the `#name` and `:value` placeholders of expressions.
public final class PlaceholderOptions {
    @Option(
            names = "--name",
            paramLabel = "#NAME=ATTRIBUTE",
            description = "Define an expression attribute name.")
    private List<String> names = List.of();

    @Option(
            names = "--value",
            paramLabel = ":NAME=VALUE",
            description =
                    "Define an expression attribute value: JSON, or bare text. A value for a key takes the key's type.")
    private List<String> values = List.of();

    private final ValueText parser;

    public PlaceholderOptions(Screen screen) {
        this.parser = new ValueText(screen);
    }

    /// The definitions of one request's placeholders.
    public record Definitions(Map<String, String> names, Map<String, AttributeValue> values) {
        /// The expression, bound to the placeholders that it uses.
        public Expression in(String text) {
            return new Expression(text, usedIn(text, names), usedIn(text, values));
        }

        private static <V> Map<String, V> usedIn(String text, Map<String, V> all) {
            Map<String, V> used = new LinkedHashMap<>(all);
            used.keySet().removeIf(placeholder -> !uses(text, placeholder));
            return used;
        }
    }

    /// The definitions for a projection, which has no values.
    public Definitions namesOnly() {
        return new Definitions(parser.assignments(names), Map.of());
    }

    /// The definitions for a request with at most one condition or filter.
    public Definitions typed(ValueTypes types, ExpressionKind kind, @Nullable String condition) {
        return typed(types, kind, condition, List.of());
    }

    /// A placeholder has one value in a request, so all its expressions determine the type.
    ///
    /// @param updates update expressions
    /// @throws InvalidArgumentException if an expression is malformed, or a value cannot have the
    ///   type of its key
    public Definitions typed(
            ValueTypes types,
            ExpressionKind kind,
            @Nullable String condition,
            List<String> updates) {
        Map<String, String> attributes = parser.assignments(names);
        String all = Objects.requireNonNullElse(condition, "") + " " + String.join(" ", updates);
        Map<String, String> texts = Definitions.usedIn(all, parser.assignments(values));
        ValueUses uses = new ValueUses(attributes);
        if (!texts.isEmpty()) {
            if (condition != null && !condition.isEmpty()) {
                uses.add(ConditionExpression.parse(kind, condition).condition());
            }
            updates.forEach(each -> UpdateExpression.parse(each).actions().forEach(uses::add));
        }
        Map<String, AttributeValue> typed = new LinkedHashMap<>();
        texts.forEach((name, text) ->
                typed.put(
                        name,
                        types.value(name, text, uses.of(new Operand.ValuePlaceholder(name)))));
        return new Definitions(attributes, typed);
    }

    /// The placeholders that are defined, but missing from an expression.
    public List<String> unusedIn(String text) {
        return Stream.of(names, values)
                .flatMap(each -> parser.assignments(each).keySet().stream())
                .filter(placeholder -> !uses(text, placeholder))
                .toList();
    }

    private static boolean uses(String text, String placeholder) {
        int at = text.indexOf(placeholder);
        while (at >= 0) {
            int end = at + placeholder.length();
            if (end == text.length()
                    || !(Character.isLetterOrDigit(text.charAt(end)) || text.charAt(end) == '_')) {
                return true;
            }
            at = text.indexOf(placeholder, end);
        }
        return false;
    }
}
