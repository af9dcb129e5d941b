package io.kvasir.model.expression;

import io.kvasir.model.Limits;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.expression.Token.Kind;
import io.kvasir.model.item.ItemSize;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The token cursor that all expression parsers share. It parses document paths, and defers the
/// first semantic error of each kind until the whole text has proved well-formed.
final class TokenReader {
    /// Deeper nesting of parentheses and NOTs is rejected, so that no input overflows the stack.
    private static final int NESTING_LEVELS_MAX = 500;

    private static final BigInteger LIST_INDEX_MAX = BigInteger.valueOf(Integer.MAX_VALUE);

    /// Enough for 10,000 legacy updates or values.
    private static final int TRANSLATED_BYTES_MAX = 256 * 1024;

    private final ExpressionKind kind;
    private final Grammar grammar;
    private final String text;
    private final List<Token> tokens;
    private int at;
    private int nesting;
    private int operators;
    private boolean redundantParentheses;
    private @Nullable String unknownFunction;
    private @Nullable String misplacedFunction;
    private @Nullable String nameFault;

    /// @throws InvalidArgumentException if the text is blank or too long
    TokenReader(ExpressionKind kind, String text, Grammar grammar) {
        this.kind = kind;
        this.grammar = grammar;
        this.text = text;
        int bytes = ItemSize.utf8Length(text);
        if (isTranslated() && bytes > TRANSLATED_BYTES_MAX) {
            throw new InvalidArgumentException(
                    "The request has too many attributes or values: the equivalent %s has %d bytes; the limit is %d"
                            .formatted(kind.parameterName(), bytes, TRANSLATED_BYTES_MAX));
        }
        if (!isTranslated() && bytes > Limits.EXPRESSION_BYTES_MAX) {
            String size = kind == ExpressionKind.UPDATE ? "" : " expression size: " + bytes;
            throw kind.error("Expression size has exceeded the maximum allowed size;" + size);
        }
        this.tokens = Lexer.tokens(text);
        if (tokens.size() == 1) {
            throw kind.error("The expression can not be empty;");
        }
    }

    boolean isTranslated() {
        return grammar == Grammar.TRANSLATED;
    }

    Token peek() {
        return tokens.get(at);
    }

    Kind peekKind() {
        return tokens.get(at).kind();
    }

    Kind secondKind() {
        return tokens.get(Math.min(at + 1, tokens.size() - 1)).kind();
    }

    Token next() {
        Token token = tokens.get(at);
        if (token.kind() != Kind.END) {
            at++;
        }
        return token;
    }

    /// Consumes the current token if it is of this kind.
    boolean take(Kind wanted) {
        if (peekKind() != wanted) {
            return false;
        }
        next();
        return true;
    }

    boolean takeKeyword(String keyword) {
        if (!peek().isKeyword(keyword)) {
            return false;
        }
        next();
        return true;
    }

    Token expect(Kind wanted) {
        if (peekKind() != wanted) {
            throw syntaxError();
        }
        return next();
    }

    void expectKeyword(String keyword) {
        if (!takeKeyword(keyword)) {
            throw syntaxError();
        }
    }

    /// Returns an error for the unexpected current token, shown with its neighbours.
    InvalidArgumentException syntaxError() {
        Token token = peek();
        int from = at > 0 ? tokens.get(at - 1).start() : token.start();
        Token after = tokens.get(Math.min(at + 1, tokens.size() - 1));
        int to;
        if (token.kind() == Kind.END) {
            to = at > 0 ? tokens.get(at - 1).end() : token.end();
        } else {
            to = after.kind() == Kind.END ? token.end() : after.end();
        }
        return kind.error(
                "Syntax error; token: \""
                        + token.text()
                        + "\", near: \""
                        + text.substring(from, to)
                        + "\"");
    }

    void enter() {
        if (++nesting > NESTING_LEVELS_MAX) {
            throw kind.error("The expression is nested too deeply; nesting levels: " + nesting);
        }
    }

    void leave() {
        nesting--;
    }

    void countOperator() {
        operators++;
    }

    void foundRedundantParentheses() {
        redundantParentheses = true;
    }

    /// Looks up a function. If this kind of expression lacks it, defers an error and returns an
    /// arbitrary function.
    Function function(String name) {
        @Nullable Function function = Function.named(name);
        if (function == null) {
            if (unknownFunction == null) {
                unknownFunction = "Invalid function name; function: " + name;
            }
            return Function.SIZE;
        }
        boolean isUpdate = kind == ExpressionKind.UPDATE;
        if (function.isForUpdates() != isUpdate && unknownFunction == null) {
            unknownFunction =
                    "The function is not allowed in "
                            + (isUpdate ? "an update" : "a condition")
                            + " expression; function: "
                            + name;
        }
        return function;
    }

    void foundMisplaced(Function function) {
        if (misplacedFunction == null) {
            misplacedFunction =
                    "The function is not allowed to be used this way in an expression; function: "
                            + function.functionName();
        }
    }

    /// Parses a document path that starts at the current token.
    Path path() {
        List<PathStep> steps = new ArrayList<>(2);
        steps.add(name());
        return pathTail(steps);
    }

    /// Parses any further steps after `path`.
    Path pathTail(Path path) {
        return pathTail(new ArrayList<>(path.steps()));
    }

    private Path pathTail(List<PathStep> steps) {
        while (true) {
            if (take(Kind.DOT)) {
                steps.add(name());
            } else if (take(Kind.OPEN_INDEX)) {
                steps.add(index(expect(Kind.NUMBER).text()));
                expect(Kind.CLOSE_INDEX);
            } else {
                return new Path(steps);
            }
        }
    }

    private PathStep name() {
        Token token = peek();
        if (token.kind() == Kind.NAME) {
            return new PathStep.Placeholder(next().text());
        }
        if (token.kind() != Kind.IDENTIFIER || isKeyword(token)) {
            throw syntaxError();
        }
        next();
        if (nameFault == null && ReservedWords.contains(token.text())) {
            nameFault = "Attribute name is a reserved keyword; reserved keyword: " + token.text();
        }
        return new PathStep.Attribute(token.text());
    }

    /// Whether the token is a keyword of the grammar, and so cannot start a path.
    boolean isKeyword(Token token) {
        return switch (kind) {
            case CONDITION, FILTER, KEY_CONDITION, SEARCH_CONDITION ->
                    token.isKeyword("AND")
                            || token.isKeyword("OR")
                            || token.isKeyword("NOT")
                            || token.isKeyword("BETWEEN")
                            || token.isKeyword("IN");
            case UPDATE ->
                    token.isKeyword("SET")
                            || token.isKeyword("REMOVE")
                            || token.isKeyword("ADD")
                            || token.isKeyword("DELETE");
            case PROJECTION -> false;
        };
    }

    private PathStep index(String digits) {
        BigInteger index = new BigInteger(digits);
        if (index.compareTo(LIST_INDEX_MAX) > 0) {
            if (nameFault == null) {
                nameFault = "List index is not within the allowable range; index: [" + digits + "]";
            }
            return new PathStep.Index(Integer.MAX_VALUE);
        }
        return new PathStep.Index(index.intValue());
    }

    /// Requires the end of the input, and throws the first deferred error.
    void finish() {
        if (peekKind() != Kind.END) {
            throw syntaxError();
        }
        if (redundantParentheses) {
            throw kind.error("The expression has redundant parentheses;");
        }
        boolean nameFirst = kind == ExpressionKind.UPDATE;
        @Nullable String[] inOrder =
                nameFirst
                        ? new @Nullable String[] {nameFault, unknownFunction, misplacedFunction}
                        : new @Nullable String[] {unknownFunction, misplacedFunction, nameFault};
        for (@Nullable String fault : inOrder) {
            if (fault != null) {
                throw kind.error(fault);
            }
        }
        if (!isTranslated() && operators > Limits.EXPRESSION_OPERATORS_MAX) {
            throw kind.error(
                    "The expression contains too many operators; operator count: " + operators);
        }
    }
}
