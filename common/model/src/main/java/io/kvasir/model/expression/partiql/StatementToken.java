package io.kvasir.model.expression.partiql;

/// One token of a statement.
///
/// @param text the source text; for strings and quoted names, without the quotes
/// @param start its start offset in the statement
/// @param end its end offset
record StatementToken(Kind kind, String text, int start, int end) {
    enum Kind {
        /// A keyword, or a name without quotes.
        WORD,
        /// `"…"`
        QUOTED_NAME,
        /// `'…'`
        STRING,
        NUMBER,
        /// `?`
        PARAMETER,
        /// Punctuation and operators.
        SIGN,
        END
    }

    boolean isKeyword(String keyword) {
        return kind == Kind.WORD && text.equalsIgnoreCase(keyword);
    }

    boolean isSign(String sign) {
        return kind == Kind.SIGN && text.equals(sign);
    }
}
