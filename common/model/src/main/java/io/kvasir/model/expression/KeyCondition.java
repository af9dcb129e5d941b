package io.kvasir.model.expression;

import io.kvasir.model.Bytes;
import io.kvasir.model.collection.FrozenMap;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.expression.Condition.Comparator;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import io.kvasir.model.table.ItemOrder;
import io.kvasir.model.table.Table;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/// A query's key condition: one predicate per key attribute. Only the schema determines how many
/// are allowed, and which is the partition key.
public record KeyCondition(SequencedMap<String, Predicate> predicates) {
    /// A predicate on one key attribute.
    public sealed interface Predicate {
        /// Returns the values that the attribute is compared with.
        List<AttributeValue> operands();

        record Compare(Comparator comparator, AttributeValue value) implements Predicate {
            @Override
            public List<AttributeValue> operands() {
                return List.of(value);
            }
        }

        /// A range, inclusive at both ends.
        record Between(AttributeValue low, AttributeValue high) implements Predicate {
            @Override
            public List<AttributeValue> operands() {
                return List.of(low, high);
            }
        }

        record BeginsWith(AttributeValue prefix) implements Predicate {
            @Override
            public List<AttributeValue> operands() {
                return List.of(prefix);
            }
        }

        /// An operator of the legacy parameters that cannot be used for a key lookup.
        record NotIndexable(List<AttributeValue> operands) implements Predicate {
            public NotIndexable {
                operands = List.copyOf(operands);
            }
        }
    }

    public KeyCondition {
        predicates = FrozenMap.copyOf(predicates);
    }

    /// Creates a key condition from the legacy parameters.
    ///
    /// @param most the maximum number of predicates
    /// @throws InvalidArgumentException if there are none or too many
    public static KeyCondition ofLegacy(SequencedMap<String, Predicate> predicates, int most) {
        if (predicates.isEmpty() || predicates.size() > most) {
            throw new InvalidArgumentException("Conditions can be of length 1 or 2 only");
        }
        return new KeyCondition(predicates);
    }

    /// @throws InvalidArgumentException if the condition does not fit the order's key schema
    public void requireFits(ItemOrder order) {
        if (order.partitionKey().size() > 1 || order.sortKey().size() > 1) {
            new MultiAttributeKeyCheck(order, predicates).require();
        } else {
            requireFits(order.partitionKey().getFirst(), order.sortKey());
        }
    }

    private void requireFits(KeyAttribute partition, List<KeyAttribute> sort) {
        if (sort.isEmpty() && predicates.size() > 1) {
            throw new InvalidArgumentException("Query key condition not supported");
        }
        if (predicates.size() > 2) {
            throw tooMany(predicates.size(), 2);
        }
        requireOperands(partition, required(partition));
        if (!isEqual(predicates.get(partition.name()))) {
            throw new InvalidArgumentException("Query key condition not supported");
        }
        if (predicates.size() > 1) {
            requireOperands(sort.getFirst(), required(sort.getFirst()));
        }
    }

    static InvalidArgumentException tooMany(int conditions, int attributes) {
        return new InvalidArgumentException(
                "The number of query conditions ("
                        + conditions
                        + ") exceeds the number of key attributes defined in the schema ("
                        + attributes
                        + ")");
    }

    static boolean isEqual(@Nullable Predicate predicate) {
        return predicate instanceof Predicate.Compare compare
                && compare.comparator() == Comparator.EQUAL;
    }

    private Predicate required(KeyAttribute key) {
        @Nullable Predicate predicate = predicates.get(key.name());
        if (predicate == null) {
            throw missed(key.name());
        }
        return predicate;
    }

    static InvalidArgumentException missed(String attribute) {
        return new InvalidArgumentException(
                "Query condition missed key schema element: " + attribute);
    }

    static void requireOperands(KeyAttribute key, Predicate predicate) {
        if (predicate instanceof Predicate.NotIndexable) {
            throw new InvalidArgumentException(
                    "Attempted conditional constraint is not an indexable operation");
        }
        for (AttributeValue operand : predicate.operands()) {
            if (!operand.typeName().equals(key.type().name())) {
                throw new InvalidArgumentException(
                        "One or more parameter values were invalid: Condition parameter type does not match schema type");
            }
        }
    }

    /// Returns the required values of the partition key.
    ///
    /// @throws InvalidArgumentException if the condition does not fit the order's key schema
    public List<AttributeValue> partitionKey(ItemOrder order) {
        requireFits(order);
        List<KeyAttribute> keys = order.partitionKey();
        AttributeValue[] values = new AttributeValue[keys.size()];
        for (int i = 0; i < values.length; i++) {
            values[i] = required(keys.get(i)).operands().getFirst();
        }
        return List.of(values);
    }

    /// @throws InvalidArgumentException if the condition does not fit the table's schema
    public KeyRange range(Table table) {
        return range(ItemOrder.of(table));
    }

    /// Returns the key range of exactly the matching items, in the given order.
    ///
    /// @throws InvalidArgumentException if the condition does not fit the order's key schema, or a
    ///   value is not a valid key
    public KeyRange range(ItemOrder order) {
        Bytes before = order.collection(partitionKey(order));
        int sorted = predicates.size() - order.partitionKey().size();
        for (int i = 0; i < sorted - 1; i++) {
            KeyAttribute key = order.sortKey().get(i);
            before = order.next(before, key, required(key).operands().getFirst());
        }
        return sorted == 0
                ? KeyRange.ofPrefix(before)
                : range(order, before, order.sortKey().get(sorted - 1));
    }

    private KeyRange range(ItemOrder order, Bytes before, KeyAttribute last) {
        return switch (required(last)) {
            case Predicate.Compare(Comparator comparator, AttributeValue value) ->
                    range(order, before, comparator, order.next(before, last, value));
            case Predicate.Between(AttributeValue low, AttributeValue high) -> {
                if (Values.compare(low, high) > 0) {
                    throw new InvalidArgumentException(
                            "The BETWEEN condition was provided a range where the lower bound is greater than the upper bound");
                }
                yield new KeyRange(
                        order.next(before, last, low),
                        order.behind(order.next(before, last, high)));
            }
            case Predicate.BeginsWith(AttributeValue prefix) -> {
                if (prefix instanceof AttributeValue.NumberValue) {
                    throw new InvalidArgumentException(
                            "One or more parameter values were invalid: ComparisonOperator BEGINS_WITH is not valid for N AttributeValue type");
                }
                yield KeyRange.ofPrefix(order.nextBeginning(before, last, prefix));
            }
            case Predicate.NotIndexable other -> throw new IllegalStateException("checked above");
        };
    }

    private static KeyRange range(
            ItemOrder order, Bytes before, Comparator comparator, Bytes value) {
        @Nullable Bytes end = before.prefixEnd();
        return switch (comparator) {
            case EQUAL -> new KeyRange(value, order.behind(value));
            case LESS -> new KeyRange(before, value);
            case LESS_OR_EQUAL -> new KeyRange(before, order.behind(value));
            case GREATER -> new KeyRange(order.behind(value), end);
            case GREATER_OR_EQUAL -> new KeyRange(value, end);
            case NOT_EQUAL ->
                    throw new IllegalStateException(
                            "the operator <> cannot be expressed as a key range");
        };
    }

    /// Whether key attributes meet the condition, as those of a start key must.
    public boolean matches(Map<String, AttributeValue> key) {
        for (Map.Entry<String, Predicate> entry : predicates.entrySet()) {
            @Nullable AttributeValue value = key.get(entry.getKey());
            if (value == null || !meets(value, entry.getValue())) {
                return false;
            }
        }
        return true;
    }

    private static boolean meets(AttributeValue value, Predicate predicate) {
        return switch (predicate) {
            case Predicate.Compare(Comparator comparator, AttributeValue operand) ->
                    BoundCondition.compare(comparator, value, operand);
            case Predicate.Between(AttributeValue low, AttributeValue high) ->
                    BoundCondition.compare(Comparator.GREATER_OR_EQUAL, value, low)
                            && BoundCondition.compare(Comparator.LESS_OR_EQUAL, value, high);
            case Predicate.BeginsWith(AttributeValue prefix) -> Values.beginsWith(value, prefix);
            case Predicate.NotIndexable other -> false;
        };
    }
}
