package io.kvasir.model.expression;

import io.kvasir.model.expression.Token.Kind;
import java.util.ArrayList;
import java.util.List;

/// The parser of projection expressions, which are comma-separated document paths.
final class ProjectionParser {
    private ProjectionParser() {}

    static List<Path> parse(String text, Grammar grammar) {
        TokenReader reader = new TokenReader(ExpressionKind.PROJECTION, text, grammar);
        List<Path> paths = new ArrayList<>();
        do {
            paths.add(reader.path());
        } while (reader.take(Kind.COMMA));
        reader.finish();
        return paths;
    }
}
