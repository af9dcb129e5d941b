package io.kvasir.cli.bulk;

import io.kvasir.archive.json.JsonFormat;
import io.kvasir.archive.json.JsonItems;
import io.kvasir.cli.option.Sample;
import io.kvasir.cli.option.ValueText;
import io.kvasir.cli.terminal.Screen;
import io.kvasir.client.Expression;
import io.kvasir.model.Plural;
import io.kvasir.model.expression.ConditionExpression;
import io.kvasir.model.expression.ExpressionKind;
import io.kvasir.model.expression.Substitutions;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import java.io.PrintStream;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The summary that a bulk update or delete shows before it asks: its expressions with their typed
/// values, and the items that they select from a sample.
///
/// @param keys the key condition; empty for the whole table
/// @param update empty for a delete
/// @param sample the first items that meet the key condition
/// @param isKey whether an attribute is part of the table's key
record SelectionPreview(
        Expression keys,
        Expression filter,
        Expression update,
        Sample sample,
        Predicate<String> isKey) {
    private static final Pattern PLACEHOLDER = Pattern.compile("[#:]\\w+");
    private static final int SHOWN_ITEMS_MAX = 5;
    private static final int SHOWN_CHARS_MAX = 100;

    void printConditions(Screen screen) {
        PrintStream err = screen.escapingControls().err();
        if (!keys.isEmpty()) {
            err.println("key:    " + withValues(keys));
        }
        if (!filter.isEmpty()) {
            err.println("filter: " + withValues(filter));
        }
        if (!update.isEmpty()) {
            err.println("update: " + withValues(update));
        }
    }

    void print(Screen screen) {
        printConditions(screen);
        PrintStream err = screen.escapingControls().err();
        Sample.Content read = sample.content();
        if (read.failure().isPresent()) {
            err.println("the items cannot be shown: " + read.failure().get());
            return;
        }
        List<Item> selected = read.items().stream().filter(matches()).toList();
        String all = Plural.of(read.items().size(), "item");
        err.println(
                (update.isEmpty() ? "would delete " : "would update ")
                        + selected.size()
                        + (read.isWhole()
                                ? " of " + all
                                : " of the first " + all + " (--dry-run counts all)")
                        + (selected.isEmpty()
                                ? ""
                                : selected.size() > SHOWN_ITEMS_MAX ? ", such as:" : ":"));
        selected.stream().limit(SHOWN_ITEMS_MAX).forEach(item -> err.println("  " + shown(item)));
    }

    private Predicate<Item> matches() {
        if (filter.isEmpty()) {
            return _ -> true;
        }
        Substitutions substitutions =
                Substitutions.of(
                        filter.names().isEmpty() ? null : filter.names(),
                        filter.values().isEmpty() ? null : filter.values());
        return ConditionExpression.parse(ExpressionKind.FILTER, filter.text()).bind(substitutions)
                ::test;
    }

    private static String withValues(Expression expression) {
        return PLACEHOLDER
                .matcher(expression.text())
                .replaceAll(found -> {
                    AttributeValue value = expression.values().get(found.group());
                    return Matcher.quoteReplacement(
                            value == null
                                    ? expression.names().getOrDefault(found.group(), found.group())
                                    : ValueText.shown(value));
                });
    }

    /// The key comes first; the rest may be cut off.
    private String shown(Item item) {
        LinkedHashMap<String, AttributeValue> attributes = new LinkedHashMap<>();
        item.attributes().entrySet().stream()
                .sorted(Comparator.comparing(each -> !isKey.test(each.getKey())))
                .forEach(each -> attributes.put(each.getKey(), each.getValue()));
        String json = JsonItems.write(new Item(attributes), JsonFormat.PLAIN);
        return json.length() > SHOWN_CHARS_MAX ? json.substring(0, SHOWN_CHARS_MAX) + "…" : json;
    }
}
