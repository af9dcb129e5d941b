package io.kvasir.model.expression;

import io.kvasir.model.error.InvalidArgumentException;

/// The request parameter that holds an expression. Its name prefixes the expression's errors.
public enum ExpressionKind {
    CONDITION("ConditionExpression"),
    FILTER("FilterExpression"),
    KEY_CONDITION("KeyConditionExpression"),
    PROJECTION("ProjectionExpression"),
    SEARCH_CONDITION("SearchConditionExpression"),
    UPDATE("UpdateExpression");

    private final String parameterName;

    ExpressionKind(String parameterName) {
        this.parameterName = parameterName;
    }

    /// Returns the parameter's name in DynamoDB requests.
    public String parameterName() {
        return parameterName;
    }

    InvalidArgumentException error(String detail) {
        return new InvalidArgumentException("Invalid " + parameterName + ": " + detail);
    }
}
