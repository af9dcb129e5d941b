package io.kvasir.model.expression;

import io.kvasir.model.error.InvalidArgumentException;
import java.util.ArrayList;
import java.util.List;

/// An immutable parsed condition or filter. Its placeholders are unresolved, so it can be cached by
/// text.
public final class ConditionExpression {
    private final ExpressionKind kind;
    private final Condition condition;

    private ConditionExpression(ExpressionKind kind, Condition condition) {
        this.kind = kind;
        this.condition = condition;
    }

    /// @throws InvalidArgumentException with DynamoDB's message
    public static ConditionExpression parse(String text) {
        return parse(ExpressionKind.CONDITION, text);
    }

    /// @param kind CONDITION, FILTER or SEARCH_CONDITION
    /// @throws InvalidArgumentException with DynamoDB's message
    public static ConditionExpression parse(ExpressionKind kind, String text) {
        return parse(kind, text, Grammar.PARAMETER);
    }

    public static ConditionExpression parse(ExpressionKind kind, String text, Grammar grammar) {
        return new ConditionExpression(kind, ConditionParser.parse(kind, text, grammar));
    }

    /// @throws InvalidArgumentException if a placeholder is undefined or an operand is invalid
    public BoundCondition bind(Substitutions substitutions) {
        Binder binder = new Binder(kind, substitutions);
        Condition bound = bind(condition, binder);
        return new BoundCondition(bound, binder.paths());
    }

    static Condition bind(Condition condition, Binder binder) {
        Condition bound =
                switch (condition) {
                    case Condition.Comparison(var comparator, Operand left, Operand right) ->
                            new Condition.Comparison(
                                    comparator, binder.bind(left), binder.bind(right));
                    case Condition.Between(Operand value, Operand low, Operand high) ->
                            new Condition.Between(
                                    binder.bind(value), binder.bind(low), binder.bind(high));
                    case Condition.In(Operand value, List<Operand> candidates) ->
                            new Condition.In(binder.bind(value), binder.bind(candidates));
                    case Condition.Test(var call) -> new Condition.Test(binder.bind(call));
                    case Condition.And(List<Condition> terms) ->
                            new Condition.And(bind(terms, binder));
                    case Condition.Or(List<Condition> terms) ->
                            new Condition.Or(bind(terms, binder));
                    case Condition.Not(Condition term) -> new Condition.Not(bind(term, binder));
                };
        binder.checks().check(bound);
        return bound;
    }

    private static List<Condition> bind(List<Condition> terms, Binder binder) {
        List<Condition> bound = new ArrayList<>(terms.size());
        for (Condition term : terms) {
            bound.add(bind(term, binder));
        }
        return bound;
    }

    /// Returns the syntax tree, including placeholders.
    public Condition condition() {
        return condition;
    }

    /// Returns the canonical expression text.
    @Override
    public String toString() {
        return condition.toString();
    }
}
