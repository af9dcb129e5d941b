package io.kvasir.model.expression.partiql;

import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.expression.Condition;
import io.kvasir.model.expression.Condition.Comparator;
import io.kvasir.model.expression.Operand;
import io.kvasir.model.expression.Path;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A WHERE clause, separated into the key of one item and the remaining condition.
public record KeyedCondition(Item key, Optional<Condition> rest) {
    private static final String NO_KEY =
            "Where clause does not contain a mandatory equality on all key attributes";

    static KeyedCondition of(Optional<Condition> where, KeySchema schema) {
        LinkedHashMap<String, AttributeValue> key = new LinkedHashMap<>();
        List<Condition> rest = new ArrayList<>();
        for (Condition term : terms(where)) {
            @Nullable String attribute = equated(term);
            if (attribute == null || !schema.isKeyAttribute(attribute)) {
                rest.add(term);
            } else if (!key.computeIfAbsent(attribute, name -> operand(term))
                    .equals(operand(term))) {
                throw new InvalidArgumentException(
                        "Multiple conditions on same key are not supported");
            }
        }
        boolean isWhole =
                key.containsKey(schema.partitionKey().name())
                        && schema.sortKey().map(sort -> key.containsKey(sort.name())).orElse(true);
        if (!isWhole) {
            throw new InvalidArgumentException(NO_KEY);
        }
        return new KeyedCondition(new Item(key), joined(rest));
    }

    /// Rejects a statement on one item whose condition lacks a key attribute, with the remedy that
    /// DynamoDB's message omits.
    public static void requireWholeKey(Statement statement, KeySchema schema) {
        switch (statement) {
            case Statement.Update update -> requireWholeKey(update.where(), schema);
            case Statement.Delete delete -> requireWholeKey(delete.where(), schema);
            case Statement.Exists exists -> requireWholeKey(exists.select().where(), schema);
            case Statement.Insert insert -> {}
            case Statement.Select select -> {}
        }
    }

    private static void requireWholeKey(Optional<Condition> where, KeySchema schema) {
        List<String> names = new ArrayList<>(List.of(schema.partitionKey().name()));
        schema.sortKey().ifPresent(sort -> names.add(sort.name()));
        List<Condition> terms = terms(where);
        for (String name : names) {
            if (terms.stream().noneMatch(term -> name.equals(equated(term)))) {
                throw new InvalidArgumentException(
                        NO_KEY
                                + ": the statement applies to one item; write WHERE \""
                                + String.join("\" = … AND \"", names)
                                + "\" = …");
            }
        }
    }

    /// Returns the conjuncts of the clause.
    static List<Condition> terms(Optional<Condition> where) {
        List<Condition> terms = new ArrayList<>();
        where.ifPresent(condition -> collect(condition, terms));
        return terms;
    }

    private static void collect(Condition condition, List<Condition> terms) {
        if (condition instanceof Condition.And(List<Condition> inner)) {
            inner.forEach(term -> collect(term, terms));
        } else {
            terms.add(condition);
        }
    }

    static Optional<Condition> joined(List<Condition> terms) {
        return switch (terms.size()) {
            case 0 -> Optional.empty();
            case 1 -> Optional.of(terms.getFirst());
            default -> Optional.of(new Condition.And(terms));
        };
    }

    /// Returns the top-level attribute that the term equates with a constant, if it has that form.
    private static @Nullable String equated(Condition term) {
        if (term instanceof Condition.Comparison(Comparator comparator, Operand left, Operand right)
                && comparator == Comparator.EQUAL) {
            if (left instanceof Operand.PathOperand(Path path)
                    && !path.isNested()
                    && right instanceof Operand.Constant) {
                return path.head();
            }
            if (right instanceof Operand.PathOperand(Path path)
                    && !path.isNested()
                    && left instanceof Operand.Constant) {
                return path.head();
            }
        }
        return null;
    }

    private static AttributeValue operand(Condition term) {
        if (term instanceof Condition.Comparison comparison) {
            if (comparison.left() instanceof Operand.Constant(AttributeValue value)) {
                return value;
            }
            if (comparison.right() instanceof Operand.Constant(AttributeValue value)) {
                return value;
            }
        }
        throw new IllegalStateException("no equality: " + term);
    }
}
