package io.kvasir.model.expression.partiql;

import io.kvasir.model.error.ErrorText;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.expression.partiql.StatementToken.Kind;

/// The factory of one statement's errors. Each error has two wordings: DynamoDB's, which programs
/// may match, and one for people, with the token, its position and the remedy.
///
/// @param text the statement
record StatementErrors(String text, Wording wording) {
    private static final int TOKEN_CHARS_MAX = 40;

    enum Wording {
        DYNAMODB,
        EXPLAINED
    }

    /// @param message DynamoDB's
    InvalidArgumentException at(StatementToken token, String message, String remedy) {
        if (wording == Wording.DYNAMODB) {
            return new InvalidArgumentException(message);
        }
        return new InvalidArgumentException(
                "Invalid statement at %s (line %d, column %d): %s"
                        .formatted(
                                token.kind() == Kind.END ? "its end" : "`" + shown(token) + "`",
                                line(token),
                                text.codePointCount(lineStart(token), token.start()) + 1,
                                remedy));
    }

    /// An error that DynamoDB's own message explains.
    InvalidArgumentException at(StatementToken token, String message) {
        return at(token, message, message);
    }

    /// A syntax error.
    ///
    /// @param detail the end of DynamoDB's message
    InvalidArgumentException malformed(StatementToken token, String detail, String remedy) {
        return at(token, "Statement wasn't well formed, can't be processed: " + detail, remedy);
    }

    /// Formats a token's position as in DynamoDB's errors: line, column and length.
    String position(StatementToken token) {
        int column = token.start() - lineStart(token) + 1;
        return line(token) + ":" + column + ":" + (token.end() - token.start());
    }

    private long line(StatementToken token) {
        return 1 + text.chars().limit(token.start()).filter(each -> each == '\n').count();
    }

    private int lineStart(StatementToken token) {
        return text.lastIndexOf('\n', token.start() - 1) + 1;
    }

    private String shown(StatementToken token) {
        String source = text.substring(token.start(), token.end());
        return ErrorText.line(
                source.codePointCount(0, source.length()) > TOKEN_CHARS_MAX
                        ? source.substring(0, source.offsetByCodePoints(0, TOKEN_CHARS_MAX)) + "…"
                        : source);
    }
}
