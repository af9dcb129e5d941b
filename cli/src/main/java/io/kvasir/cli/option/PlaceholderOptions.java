package io.kvasir.cli.option;

import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.Expression;
import java.util.List;
import java.util.stream.Stream;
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
            description = "Define an expression attribute value: JSON, or bare text.")
    private List<String> values = List.of();

    private final ValueText parser;

    public PlaceholderOptions(Screen screen) {
        this.parser = new ValueText(screen);
    }

    /// The expression, bound to the placeholders that it uses.
    public Expression in(String text) {
        Expression expression = Expression.of(text);
        for (var name : parser.assignments(names).entrySet()) {
            if (uses(text, name.getKey())) {
                expression = expression.name(name.getKey(), name.getValue());
            }
        }
        for (var value : parser.assignments(values).entrySet()) {
            String name = value.getKey();
            if (uses(text, name)) {
                expression = expression.value(name, parser.value(name, value.getValue()));
            }
        }
        return expression;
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
