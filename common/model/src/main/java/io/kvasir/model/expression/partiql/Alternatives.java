package io.kvasir.model.expression.partiql;

import io.kvasir.model.expression.Condition;
import io.kvasir.model.expression.Condition.Comparator;
import io.kvasir.model.expression.Operand;
import io.kvasir.model.expression.Operand.Constant;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The expansion of a condition into disjunctive normal form: an item matches if it meets all terms
/// of one alternative. Only an `OR` or `IN` on a key attribute is expanded; others remain terms.
final class Alternatives {
    /// Each alternative becomes a read, and their number can grow exponentially.
    static final int COUNT_MAX = 300;

    private final List<KeyAttribute> keys;

    private Alternatives(List<KeyAttribute> keys) {
        this.keys = keys;
    }

    /// @return null if there are more than `COUNT_MAX`
    static @Nullable List<List<Condition>> of(Condition condition, List<KeyAttribute> keys) {
        return new Alternatives(keys).split(condition);
    }

    private @Nullable List<List<Condition>> split(Condition condition) {
        return switch (condition) {
            case Condition.And(List<Condition> terms) -> product(terms);
            case Condition.Or(List<Condition> terms) when constrainsKeys(condition) -> sum(terms);
            case Condition.In(Operand operand, List<Operand> candidates)
                    when constrainsKeys(condition)
                            && candidates.stream().allMatch(Constant.class::isInstance) ->
                    candidates.stream()
                            .map(candidate ->
                                    new Condition.Comparison(Comparator.EQUAL, operand, candidate))
                            .map(List::<Condition>of)
                            .toList();
            default -> List.of(List.of(condition));
        };
    }

    private boolean constrainsKeys(Condition condition) {
        var names = AttributeNames.of(condition);
        return keys.stream().map(KeyAttribute::name).anyMatch(names::contains);
    }

    private @Nullable List<List<Condition>> sum(List<Condition> terms) {
        List<List<Condition>> sum = new ArrayList<>();
        for (Condition term : terms) {
            @Nullable List<List<Condition>> alternatives = split(term);
            if (alternatives == null || sum.size() + alternatives.size() > COUNT_MAX) {
                return null;
            }
            sum.addAll(alternatives);
        }
        return sum;
    }

    private @Nullable List<List<Condition>> product(List<Condition> terms) {
        List<Condition> common = new ArrayList<>();
        List<List<Condition>> product = List.of(List.of());
        for (Condition term : terms) {
            @Nullable List<List<Condition>> alternatives = split(term);
            if (alternatives == null || product.size() * alternatives.size() > COUNT_MAX) {
                return null;
            }
            if (alternatives.size() == 1) {
                common.addAll(alternatives.getFirst());
            } else {
                product = product(product, alternatives);
            }
        }
        return product(product, List.of(common));
    }

    private static List<List<Condition>> product(
            List<List<Condition>> left, List<List<Condition>> right) {
        List<List<Condition>> product = new ArrayList<>(left.size() * right.size());
        for (List<Condition> one : left) {
            for (List<Condition> other : right) {
                List<Condition> both = new ArrayList<>(one);
                both.addAll(other);
                product.add(both);
            }
        }
        return product;
    }
}
