package io.kvasir.model.expression;

import io.kvasir.model.Limits;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.expression.Condition.Comparator;
import io.kvasir.model.expression.Operand.Constant;
import io.kvasir.model.expression.Operand.FunctionCall;
import io.kvasir.model.expression.Operand.PathOperand;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.table.ItemOrder;
import io.kvasir.model.table.Table;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// An immutable condition with resolved placeholders, ready to evaluate against items. Evaluation
/// has no side effects and never throws: a type mismatch yields false.
public final class BoundCondition {
    private final Condition condition;
    private final List<Path> paths;

    /// The values of each long IN, which a legacy filter can have thousands of.
    private @Nullable Map<Condition, Set<AttributeValue>> hashed;

    public BoundCondition(Condition condition, List<Path> paths) {
        this.condition = condition;
        this.paths = paths;
        hashLongLists(condition);
    }

    private void hashLongLists(Condition term) {
        if (term instanceof Condition.And and) {
            and.terms().forEach(this::hashLongLists);
        } else if (term instanceof Condition.Or or) {
            or.terms().forEach(this::hashLongLists);
        } else if (term instanceof Condition.In in
                && in.candidates().size() > Limits.IN_OPERANDS_MAX
                && in.candidates().stream().allMatch(Constant.class::isInstance)) {
            hashed = hashed == null ? new IdentityHashMap<>() : hashed;
            hashed.put(
                    in,
                    in.candidates().stream()
                            .map(each -> ((Constant) each).value())
                            .collect(Collectors.toSet()));
        }
    }

    /// @param item `Item.EMPTY` if the item does not exist
    public boolean test(Item item) {
        return test(condition, item);
    }

    Condition condition() {
        return condition;
    }

    /// Returns all document paths in the condition.
    public List<Path> paths() {
        return paths;
    }

    /// @throws InvalidArgumentException if a path descends into a key attribute
    public void requireScalarKeys(Table table) {
        KeyPaths.requireScalar(paths, table);
    }

    /// Checks a query's filter, which must not refer to the queried key.
    ///
    /// @throws InvalidArgumentException if a path starts with a key attribute
    public void requireNoKeys(ItemOrder order) {
        KeyPaths.requireNone("Filter Expression", paths, order.keyNames());
    }

    private boolean test(Condition condition, Item item) {
        return switch (condition) {
            case Condition.Comparison(Comparator comparator, Operand left, Operand right) ->
                    compare(comparator, value(left, item), value(right, item));
            case Condition.Between(Operand operand, Operand low, Operand high) -> {
                @Nullable AttributeValue value = value(operand, item);
                yield compare(Comparator.GREATER_OR_EQUAL, value, value(low, item))
                        && compare(Comparator.LESS_OR_EQUAL, value, value(high, item));
            }
            case Condition.In(Operand operand, List<Operand> candidates) -> {
                @Nullable AttributeValue value = value(operand, item);
                @Nullable Set<AttributeValue> constants =
                        hashed == null ? null : hashed.get(condition);
                if (constants != null) {
                    yield value != null && constants.contains(value);
                }
                yield value != null
                        && candidates.stream()
                                .anyMatch(candidate -> value.equals(value(candidate, item)));
            }
            case Condition.Test(FunctionCall call) -> test(call, item);
            case Condition.And(List<Condition> terms) -> {
                for (Condition term : terms) {
                    if (!test(term, item)) {
                        yield false;
                    }
                }
                yield true;
            }
            case Condition.Or(List<Condition> terms) -> {
                for (Condition term : terms) {
                    if (test(term, item)) {
                        yield true;
                    }
                }
                yield false;
            }
            case Condition.Not(Condition term) -> !test(term, item);
        };
    }

    /// A missing operand equals nothing and so differs from everything.
    static boolean compare(
            Comparator comparator, @Nullable AttributeValue left, @Nullable AttributeValue right) {
        if (comparator == Comparator.EQUAL) {
            return left != null && left.equals(right);
        }
        if (comparator == Comparator.NOT_EQUAL) {
            return left == null || !left.equals(right);
        }
        if (left == null || right == null || !Values.haveOrder(left, right)) {
            return false;
        }
        int order = Values.compare(left, right);
        return switch (comparator) {
            case LESS -> order < 0;
            case LESS_OR_EQUAL -> order <= 0;
            case GREATER -> order > 0;
            case GREATER_OR_EQUAL -> order >= 0;
            case EQUAL, NOT_EQUAL -> throw new IllegalStateException("answered above");
        };
    }

    private boolean test(FunctionCall call, Item item) {
        @Nullable AttributeValue first = value(call.arguments().getFirst(), item);
        return switch (call.function()) {
            case ATTRIBUTE_EXISTS -> first != null;
            case ATTRIBUTE_NOT_EXISTS -> first == null;
            case ATTRIBUTE_TYPE -> {
                @Nullable AttributeValue type = value(call.arguments().get(1), item);
                yield first != null
                        && type instanceof AttributeValue.StringValue(String name)
                        && first.typeName().equals(name);
            }
            case BEGINS_WITH -> {
                @Nullable AttributeValue prefix = value(call.arguments().get(1), item);
                yield first != null && prefix != null && Values.beginsWith(first, prefix);
            }
            case CONTAINS -> {
                @Nullable AttributeValue part = value(call.arguments().get(1), item);
                yield first != null && part != null && Values.contains(first, part);
            }
            case SIZE, IF_NOT_EXISTS, LIST_APPEND ->
                    throw new IllegalStateException(
                            call.function() + " cannot be used as a condition");
        };
    }

    private @Nullable AttributeValue value(Operand operand, Item item) {
        return switch (operand) {
            case PathOperand(Path path) -> path.in(item);
            case Constant(AttributeValue value) -> value;
            case Operand.Truth(Condition condition) -> AttributeValue.of(test(condition, item));
            case FunctionCall call -> {
                if (call.function() != Function.SIZE) {
                    throw new IllegalStateException(call.function() + " cannot be used as a value");
                }
                @Nullable AttributeValue measured = value(call.arguments().getFirst(), item);
                int size = measured == null ? -1 : Values.size(measured);
                yield size < 0 ? null : AttributeValue.of(size);
            }
            case Operand.ValuePlaceholder(String name) ->
                    throw new IllegalStateException("unresolved placeholder in condition: " + name);
            case Operand.Arithmetic sum ->
                    throw new IllegalStateException("arithmetic is not allowed in a condition");
        };
    }
}
