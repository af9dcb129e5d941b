package io.kvasir.node.service;

import io.kvasir.model.expression.BoundCondition;
import io.kvasir.model.expression.BoundUpdate;
import io.kvasir.model.expression.ExpressionKind;
import io.kvasir.model.expression.Grammar;
import io.kvasir.model.expression.Projection;
import io.kvasir.model.expression.Substitutions;
import io.kvasir.proto.ExpressionCache;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.Expression;

/// A cache of parsed expressions that binds them to a request's values.
///
/// All methods throw `InvalidArgumentException` with DynamoDB's message for a malformed expression.
public final class ExpressionBinder {
    /// The router has applied the limits of expression parameters.
    private final ExpressionCache parsed = new ExpressionCache().in(Grammar.TRANSLATED);

    BoundCondition condition(Expression wire) {
        return parsed.condition(ExpressionKind.CONDITION, wire.getText()).bind(substitutions(wire));
    }

    BoundCondition filter(Expression wire) {
        return parsed.condition(ExpressionKind.FILTER, wire.getText()).bind(substitutions(wire));
    }

    BoundUpdate update(Expression wire) {
        return parsed.update(wire.getText()).bind(substitutions(wire));
    }

    Projection projection(io.kvasir.proto.internal.v1.Projection wire) {
        Substitutions substitutions =
                Substitutions.of(wire.getNamesCount() == 0 ? null : wire.getNamesMap(), null);
        return parsed.projection(wire.getExpression()).bind(substitutions);
    }

    private static Substitutions substitutions(Expression wire) {
        return Substitutions.of(
                wire.getNamesCount() == 0 ? null : wire.getNamesMap(),
                wire.getValuesCount() == 0 ? null : ItemCodec.fromWire(wire.getValuesMap()));
    }
}
