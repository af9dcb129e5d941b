package io.kvasir.router.dynamodb.validation;

import io.kvasir.model.expression.KeyCondition;
import io.kvasir.routing.request.Substitutions;
import java.util.Optional;

/// The validated expressions of a request. An empty string means that the expression is absent.
///
/// @param keys the parsed key condition
/// @param filter the filter of a page, or the condition of a vector search
public record ValidatedExpressions(
        String update,
        String condition,
        String keyCondition,
        Optional<KeyCondition> keys,
        String filter,
        String projection,
        Substitutions substitutions) {
    static final ValidatedExpressions NONE =
            new ValidatedExpressions("", "", "", Optional.empty(), "", "", Substitutions.NONE);
}
