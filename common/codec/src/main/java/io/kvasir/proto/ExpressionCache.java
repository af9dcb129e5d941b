package io.kvasir.proto;

import io.kvasir.model.expression.ConditionExpression;
import io.kvasir.model.expression.ExpressionKind;
import io.kvasir.model.expression.Grammar;
import io.kvasir.model.expression.KeyConditionExpression;
import io.kvasir.model.expression.ProjectionExpression;
import io.kvasir.model.expression.UpdateExpression;

/// A thread-safe cache of parsed expressions, by kind and text: applications send a few texts many
/// times. Parse errors are not cached.
public final class ExpressionCache {
    private static final int TEXTS_MAX = 1024;

    private final TextCache<ConditionExpression> conditions;
    private final TextCache<ConditionExpression> filters;
    private final TextCache<ConditionExpression> searches;
    private final TextCache<KeyConditionExpression> keyConditions;
    private final TextCache<ProjectionExpression> projections;
    private final TextCache<UpdateExpression> updates;

    private final ExpressionCache translated;

    /// Creates a cache of expression parameters.
    public ExpressionCache() {
        this(Grammar.PARAMETER);
    }

    private ExpressionCache(Grammar grammar) {
        this.conditions = conditions(ExpressionKind.CONDITION, grammar);
        this.filters = conditions(ExpressionKind.FILTER, grammar);
        this.searches = conditions(ExpressionKind.SEARCH_CONDITION, grammar);
        this.keyConditions = new TextCache<>(TEXTS_MAX, KeyConditionExpression::parse);
        this.projections =
                new TextCache<>(TEXTS_MAX, text -> ProjectionExpression.parse(text, grammar));
        this.updates = new TextCache<>(TEXTS_MAX, text -> UpdateExpression.parse(text, grammar));
        this.translated =
                grammar == Grammar.TRANSLATED ? this : new ExpressionCache(Grammar.TRANSLATED);
    }

    private static TextCache<ConditionExpression> conditions(ExpressionKind kind, Grammar grammar) {
        return new TextCache<>(TEXTS_MAX, text -> ConditionExpression.parse(kind, text, grammar));
    }

    /// Returns the part of this cache that accepts the given grammar.
    public ExpressionCache in(Grammar wanted) {
        return wanted == Grammar.TRANSLATED ? translated : this;
    }

    /// @param kind CONDITION, FILTER or SEARCH_CONDITION
    /// @throws io.kvasir.model.error.InvalidArgumentException if the expression is invalid
    public ConditionExpression condition(ExpressionKind kind, String text) {
        TextCache<ConditionExpression> cache =
                switch (kind) {
                    case FILTER -> filters;
                    case SEARCH_CONDITION -> searches;
                    default -> conditions;
                };
        return cache.get(text);
    }

    /// @throws io.kvasir.model.error.InvalidArgumentException if the expression is invalid
    public KeyConditionExpression keyCondition(String text) {
        return keyConditions.get(text);
    }

    /// @throws io.kvasir.model.error.InvalidArgumentException if the expression is invalid
    public ProjectionExpression projection(String text) {
        return projections.get(text);
    }

    /// @throws io.kvasir.model.error.InvalidArgumentException if the expression is invalid
    public UpdateExpression update(String text) {
        return updates.get(text);
    }
}
