package io.kvasir.proto;

import io.kvasir.model.expression.ConditionExpression;
import io.kvasir.model.expression.ExpressionKind;
import io.kvasir.model.expression.KeyConditionExpression;
import io.kvasir.model.expression.ProjectionExpression;
import io.kvasir.model.expression.UpdateExpression;

/// A thread-safe cache of parsed expressions, by kind and text: applications send a few texts many
/// times. Parse errors are not cached.
public final class ExpressionCache {
    private static final int TEXTS_MAX = 1024;

    private final TextCache<ConditionExpression> conditions = new TextCache<>(TEXTS_MAX);
    private final TextCache<ConditionExpression> filters = new TextCache<>(TEXTS_MAX);
    private final TextCache<ConditionExpression> searches = new TextCache<>(TEXTS_MAX);
    private final TextCache<KeyConditionExpression> keyConditions = new TextCache<>(TEXTS_MAX);
    private final TextCache<ProjectionExpression> projections = new TextCache<>(TEXTS_MAX);
    private final TextCache<UpdateExpression> updates = new TextCache<>(TEXTS_MAX);

    /// @param kind CONDITION, FILTER or SEARCH_CONDITION
    /// @throws io.kvasir.model.error.InvalidArgumentException if the expression is invalid
    public ConditionExpression condition(ExpressionKind kind, String text) {
        TextCache<ConditionExpression> cache =
                switch (kind) {
                    case FILTER -> filters;
                    case SEARCH_CONDITION -> searches;
                    default -> conditions;
                };
        return cache.get(text, source -> ConditionExpression.parse(kind, source));
    }

    /// @throws io.kvasir.model.error.InvalidArgumentException if the expression is invalid
    public KeyConditionExpression keyCondition(String text) {
        return keyConditions.get(text, KeyConditionExpression::parse);
    }

    /// @throws io.kvasir.model.error.InvalidArgumentException if the expression is invalid
    public ProjectionExpression projection(String text) {
        return projections.get(text, ProjectionExpression::parse);
    }

    /// @throws io.kvasir.model.error.InvalidArgumentException if the expression is invalid
    public UpdateExpression update(String text) {
        return updates.get(text, UpdateExpression::parse);
    }
}
