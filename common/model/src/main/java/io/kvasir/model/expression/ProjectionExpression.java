package io.kvasir.model.expression;

import io.kvasir.model.error.InvalidArgumentException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// An immutable parsed projection with unresolved placeholders.
public final class ProjectionExpression {
    private final List<Path> paths;

    private ProjectionExpression(List<Path> paths) {
        this.paths = paths;
    }

    /// @throws InvalidArgumentException with DynamoDB's message
    public static ProjectionExpression parse(String text) {
        return parse(text, Grammar.PARAMETER);
    }

    public static ProjectionExpression parse(String text, Grammar grammar) {
        return new ProjectionExpression(List.copyOf(ProjectionParser.parse(text, grammar)));
    }

    /// @throws InvalidArgumentException if a placeholder is undefined or two paths overlap
    public Projection bind(Substitutions substitutions) {
        Binder binder = new Binder(ExpressionKind.PROJECTION, substitutions);
        List<Path> bound = new ArrayList<>(paths.size());
        for (Path path : paths) {
            bound.add(binder.bind(path));
        }
        return Projection.of(bound);
    }

    /// Returns the canonical expression text.
    @Override
    public String toString() {
        return paths.stream().map(Path::toString).collect(Collectors.joining(", "));
    }
}
