package io.kvasir.cli.option;

import io.kvasir.cli.option.ValueUses.Role;
import io.kvasir.cli.option.ValueUses.Use;
import io.kvasir.model.Plural;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// A comparison of a value's type with the types that a sample of items has for an attribute.
///
/// @param isDestructive whether to warn also if the sample cannot tell the type
record StoredTypeCheck(Consumer<String> warnings, Sample sample, boolean isDestructive) {
    private static final String NULL = "NULL";

    /// Null is common beside any type, so it is never reported.
    ///
    /// @param label the value's placeholder or option
    /// @param text the value as it was typed
    void warnIfDifferent(String label, String text, AttributeValue value, Use use) {
        if (use.role() == Role.ASSIGNED
                || use.role() == Role.CONTAINER
                || value.typeName().equals(NULL)) {
            return;
        }
        List<Item> items = sample.content().items();
        List<AttributeValue> stored =
                items.stream().map(use.path()::in).filter(Objects::nonNull).toList();
        if (stored.isEmpty()) {
            warnOfUnchecked(label, value, use);
            return;
        }
        List<String> others =
                stored.stream()
                        .flatMap(each ->
                                comparedTypes(each, use.role())
                                        .filter(type ->
                                                !type.equals(NULL)
                                                        && !type.equals(value.typeName()))
                                        .limit(1))
                        .toList();
        if (others.isEmpty()) {
            return;
        }
        String other = others.getFirst();
        warnings.accept(
                "%s is taken as %s, but %s %s type %s in %d of %s; values of different types are never equal%s"
                        .formatted(
                                label,
                                ValueText.shown(value),
                                use.path(),
                                use.role() == Role.PART ? "contains" : "has",
                                other,
                                others.stream().filter(other::equals).count(),
                                Plural.of(items.size(), "sampled item"),
                                other.equals("S")
                                        ? ". For a string, write the value as '\"" + text + "\"'"
                                        : ""));
    }

    private void warnOfUnchecked(String label, AttributeValue value, Use use) {
        Sample.Content content = sample.content();
        if (!isDestructive || (content.items().isEmpty() && content.isWhole())) {
            return;
        }
        warnings.accept(
                "%s is taken as %s, which could not be checked: %s"
                        .formatted(
                                label,
                                ValueText.shown(value),
                                content.failure().orElse("no sampled item has " + use.path())));
    }

    /// The types that the value is compared with: for `contains`, those of the elements.
    private static Stream<String> comparedTypes(AttributeValue stored, Role role) {
        if (role != Role.PART) {
            return Stream.of(stored.typeName());
        }
        return switch (stored) {
            case AttributeValue.ListValue list ->
                    list.elements().stream().map(AttributeValue::typeName);
            case AttributeValue.StringSet _ -> Stream.of("S");
            case AttributeValue.NumberSet _ -> Stream.of("N");
            case AttributeValue.BinarySet _ -> Stream.of("B");
            default -> Stream.of(stored.typeName());
        };
    }
}
