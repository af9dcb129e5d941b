package io.kvasir.model.expression;

import io.kvasir.model.Limits;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import io.kvasir.model.table.Index;
import java.util.List;
import java.util.Optional;

/// A validator for the condition of a vector search. A condition compares attributes of the index's
/// search schema with values, and has one equality for the partition key if the index has one.
public final class SearchCondition {
    private static final ExpressionKind KIND = ExpressionKind.SEARCH_CONDITION;

    private final Index index;
    private Optional<AttributeValue> partitionKey = Optional.empty();
    private int conditions;

    private SearchCondition(Index index) {
        this.index = index;
    }

    /// Returns the partition key value to search; empty if the index has no partition key.
    ///
    /// @throws InvalidArgumentException if the index cannot serve the condition
    public static Optional<AttributeValue> partitionKey(
            Index index, Optional<BoundCondition> condition) {
        SearchCondition search = new SearchCondition(index);
        condition.ifPresent(bound -> search.check(bound.condition(), true));
        if (search.conditions > Limits.SEARCH_CONDITIONS_MAX) {
            throw KIND.error(
                    "it has "
                            + search.conditions
                            + " conditions; the limit is "
                            + Limits.SEARCH_CONDITIONS_MAX);
        }
        if (search.partitionKey.isEmpty() && !index.partitionKey().isEmpty()) {
            throw condition.isEmpty()
                    ? new InvalidArgumentException(
                            "SearchConditionExpression must be provided when SearchSchema has a HASH key")
                    : search.needsOneEquality();
        }
        return search.partitionKey;
    }

    /// @param isRequired whether every match must satisfy this term
    private void check(Condition condition, boolean isRequired) {
        switch (condition) {
            case Condition.And and -> and.terms().forEach(term -> check(term, isRequired));
            case Condition.Or or -> or.terms().forEach(term -> check(term, false));
            case Condition.Not not -> check(not.term(), false);
            case Condition.Comparison(var comparator, Operand left, Operand right) -> {
                boolean isMirrored = left instanceof Operand.Constant;
                Operand subject = isMirrored ? right : left;
                if (comparator != Condition.Comparator.EQUAL
                        && index.partitionKey().contains(attribute(subject))) {
                    throw KIND.error("Invalid comparator used in SearchConditionExpression");
                }
                term(subject, List.of(isMirrored ? left : right), isRequired);
            }
            case Condition.Between(Operand value, Operand low, Operand high) ->
                    term(value, List.of(low, high), false);
            case Condition.In(Operand value, List<Operand> candidates) ->
                    term(value, candidates, false);
            case Condition.Test(Operand.FunctionCall call) -> {
                if (call.function() != Function.ATTRIBUTE_EXISTS
                        && call.function() != Function.ATTRIBUTE_NOT_EXISTS) {
                    throw KIND.error(
                            "the function "
                                    + call.function().functionName()
                                    + " is not allowed; only attribute_exists and attribute_not_exists are");
                }
                term(call.arguments().getFirst(), List.of(), false);
            }
        }
    }

    private void term(Operand subject, List<Operand> operands, boolean isRequiredEquality) {
        conditions++;
        KeyAttribute attribute = attribute(subject);
        List<AttributeValue> values =
                operands.stream().map(operand -> value(attribute, operand)).toList();
        if (index.partitionKey().contains(attribute)) {
            if (!isRequiredEquality || partitionKey.isPresent()) {
                throw needsOneEquality();
            }
            partitionKey = Optional.of(values.getFirst());
        }
    }

    private KeyAttribute attribute(Operand operand) {
        if (!(operand instanceof Operand.PathOperand(Path path)) || path.isNested()) {
            throw notAttributeAndValues();
        }
        return index.typedAttributes().stream()
                .filter(attribute -> attribute.name().equals(path.head()))
                .findFirst()
                .orElseThrow(() ->
                        new InvalidArgumentException(
                                "SearchConditionExpression must not contain any attributes that is not in SearchSchema. Invalid attribute: "
                                        + path.head()));
    }

    private static AttributeValue value(KeyAttribute attribute, Operand operand) {
        if (!(operand instanceof Operand.Constant(AttributeValue value))) {
            throw notAttributeAndValues();
        }
        if (!value.typeName().equals(attribute.type().name())) {
            throw KIND.error(
                    "attribute %s has type %s, but is compared with a value of type %s"
                            .formatted(attribute.name(), attribute.type(), value.typeName()));
        }
        return value;
    }

    private static InvalidArgumentException notAttributeAndValues() {
        return KIND.error("each condition must compare a top-level attribute with values");
    }

    private InvalidArgumentException needsOneEquality() {
        return KIND.error(
                "the HASH attribute "
                        + index.partitionKey().getFirst().name()
                        + " requires exactly one equality, joined to other conditions by AND");
    }
}
