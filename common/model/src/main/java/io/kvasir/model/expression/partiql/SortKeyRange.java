package io.kvasir.model.expression.partiql;

import io.kvasir.model.expression.Condition;
import io.kvasir.model.expression.Condition.Comparator;
import io.kvasir.model.expression.Function;
import io.kvasir.model.expression.KeyCondition.Predicate;
import io.kvasir.model.expression.Operand;
import io.kvasir.model.expression.Operand.Constant;
import io.kvasir.model.expression.Operand.PathOperand;
import io.kvasir.model.expression.Path;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import io.kvasir.model.table.ItemKeys;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The extraction of a sort key range from the conjuncts of a condition.
final class SortKeyRange {
    private record TermPredicate(Condition term, Predicate predicate) {
        boolean is(Comparator... comparators) {
            return predicate instanceof Predicate.Compare compare
                    && List.of(comparators).contains(compare.comparator());
        }
    }

    private SortKeyRange() {}

    /// Removes the most selective term from `rest` and returns it: an equality, else a pair of
    /// lower and upper bounds, else the first. Returns null if there is none.
    static @Nullable Predicate take(List<Condition> rest, KeyAttribute key) {
        List<TermPredicate> predicates = new ArrayList<>();
        for (Condition term : rest) {
            @Nullable Predicate predicate = predicate(term, key);
            if (predicate != null) {
                predicates.add(new TermPredicate(term, predicate));
            }
        }
        if (predicates.isEmpty()) {
            return null;
        }
        @Nullable TermPredicate equality = first(predicates, Comparator.EQUAL);
        @Nullable TermPredicate low =
                first(predicates, Comparator.GREATER, Comparator.GREATER_OR_EQUAL);
        @Nullable TermPredicate high = first(predicates, Comparator.LESS, Comparator.LESS_OR_EQUAL);
        if (equality == null && low != null && high != null && isOrdered(low, high, key)) {
            // The range includes both bounds, so an exclusive bound also remains as a filter term.
            for (TermPredicate bound : List.of(low, high)) {
                if (bound.is(Comparator.GREATER_OR_EQUAL, Comparator.LESS_OR_EQUAL)) {
                    rest.remove(bound.term());
                }
            }
            return new Predicate.Between(value(low), value(high));
        }
        TermPredicate taken = equality == null ? predicates.getFirst() : equality;
        rest.remove(taken.term());
        return taken.predicate();
    }

    private static @Nullable TermPredicate first(
            List<TermPredicate> predicates, Comparator... comparators) {
        return predicates.stream().filter(each -> each.is(comparators)).findFirst().orElse(null);
    }

    private static AttributeValue value(TermPredicate bound) {
        return bound.predicate().operands().getFirst();
    }

    private static boolean isOrdered(TermPredicate low, TermPredicate high, KeyAttribute key) {
        String type = key.type().name();
        return value(low).typeName().equals(type)
                && value(high).typeName().equals(type)
                && ItemKeys.sortKey(key, value(low)).compareTo(ItemKeys.sortKey(key, value(high)))
                        <= 0;
    }

    /// Converts a term to a key predicate, if a key range can express it.
    static @Nullable Predicate predicate(Condition term, KeyAttribute key) {
        return switch (term) {
            case Condition.Comparison(Comparator comparator, Operand left, Operand right)
                    when comparator != Comparator.NOT_EQUAL -> {
                if (isKey(left, key) && right instanceof Constant(AttributeValue value)) {
                    yield new Predicate.Compare(comparator, value);
                }
                yield isKey(right, key) && left instanceof Constant(AttributeValue value)
                        ? new Predicate.Compare(comparator.mirrored(), value)
                        : null;
            }
            case Condition.Between(Operand operand, Constant low, Constant high)
                    when isKey(operand, key) ->
                    new Predicate.Between(low.value(), high.value());
            case Condition.Test(Operand.FunctionCall call)
                    when call.function() == Function.BEGINS_WITH
                            && isKey(call.arguments().getFirst(), key)
                            && call.arguments().get(1) instanceof Constant(AttributeValue prefix) ->
                    new Predicate.BeginsWith(prefix);
            default -> null;
        };
    }

    private static boolean isKey(Operand operand, KeyAttribute key) {
        return operand instanceof PathOperand(Path path)
                && !path.isNested()
                && path.head().equals(key.name());
    }
}
