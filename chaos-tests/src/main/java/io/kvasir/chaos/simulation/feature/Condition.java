package io.kvasir.chaos.simulation.feature;

import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A condition or a filter, as an expression and as the model evaluates it.
///
/// @param text empty for none
/// @param values those of the placeholders
/// @param test gets an empty item for an absent one
record Condition(String text, Map<String, AttributeValue> values, Predicate<Item> test) {
    static final Condition NONE = new Condition("", Map.of(), _ -> true);

    /// A condition that holds for about half of the items.
    static Condition random(RandomGenerator random) {
        return switch (random.nextInt(4)) {
            case 0 -> new Condition("attribute_exists(k)", Map.of(), item -> !item.isEmpty());
            case 1 -> new Condition("attribute_not_exists(k)", Map.of(), Item::isEmpty);
            case 2 -> equal(SimulatedTable.OTHER, AttributeValue.of(random.nextInt(2)));
            default -> compare(SimulatedTable.NUMBER, SimulatedTable.anyNumber(random), random);
        };
    }

    static Condition equal(String attribute, AttributeValue value) {
        return new Condition(
                "%s = :is%1$s".formatted(attribute),
                Map.of(":is" + attribute, value),
                item -> value.equals(item.get(attribute)));
    }

    /// Compares an attribute with a string or a number, by a random operator.
    static Condition compare(String attribute, AttributeValue bound, RandomGenerator random) {
        String operator = List.of("<", "<=", "=", ">=", ">").get(random.nextInt(5));
        return new Condition(
                "%s %s :bound".formatted(attribute, operator),
                Map.of(":bound", bound),
                item ->
                        order(item.get(attribute), bound).stream()
                                .anyMatch(order ->
                                        operator.contains(
                                                order < 0 ? "<" : order > 0 ? ">" : "=")));
    }

    private static OptionalInt order(@Nullable AttributeValue value, AttributeValue bound) {
        if (value instanceof AttributeValue.NumberValue(var one)
                && bound instanceof AttributeValue.NumberValue(var other)) {
            return OptionalInt.of(one.value().compareTo(other.value()));
        }
        return value instanceof AttributeValue.StringValue(var one)
                        && bound instanceof AttributeValue.StringValue(var other)
                ? OptionalInt.of(one.compareTo(other))
                : OptionalInt.empty();
    }

    Condition and(Condition other) {
        return new Condition(
                text + " AND " + other.text, valuesWith(other.values), test.and(other.test));
    }

    Map<String, AttributeValue> valuesWith(Map<String, AttributeValue> others) {
        Map<String, AttributeValue> all = new TreeMap<>(values);
        all.putAll(others);
        return all;
    }

    boolean holds(Optional<Item> item) {
        return test.test(item.orElse(Item.EMPTY));
    }

    @Override
    public String toString() {
        return text + " " + values;
    }
}
