package io.kvasir.cli.sql;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/// PartiQL text, split at the semicolons outside quotes and comments. The text may be incomplete or
/// invalid: only the router parses statements.
///
/// @param statements the terminated statements, without leading comments and the semicolon
/// @param rest the text after the last semicolon
public record SqlText(List<String> statements, String rest) {
    /// A string, quoted name, comment, word or other character. The first three may be
    /// unterminated.
    private static final Pattern TOKEN =
            Pattern.compile(
                    "'[^']*+'?|\"[^\"]*+\"?|--[^\n]*+|/\\*.*?(?:\\*/|\\z)"
                            + "|[\\w$]++(?:-(?!-)[\\w$]*+)*+|\\S",
                    Pattern.DOTALL);

    static SqlText split(String text) {
        List<String> statements = new ArrayList<>();
        int start = -1;
        int end = 0;
        for (MatchResult token : tokens(text)) {
            if (token.group().equals(";")) {
                if (start >= 0) {
                    statements.add(text.substring(start, token.start()));
                }
                start = -1;
                end = token.end();
            } else if (start < 0) {
                start = token.start();
            }
        }
        return new SqlText(List.copyOf(statements), text.substring(end));
    }

    public static boolean isSelect(String statement) {
        List<MatchResult> tokens = tokens(statement);
        return !tokens.isEmpty() && tokens.getFirst().group().equalsIgnoreCase("SELECT");
    }

    /// Counts the `?` outside quotes and comments.
    public static int placeholders(String statement) {
        return (int) tokens(statement).stream().filter(token -> token.group().equals("?")).count();
    }

    /// Returns the tokens other than complete comments.
    static List<MatchResult> tokens(String text) {
        return TOKEN.matcher(text).results().filter(token -> !isComment(token.group())).toList();
    }

    private static boolean isComment(String token) {
        return token.startsWith("--") || (token.startsWith("/*") && token.indexOf("*/", 2) >= 0);
    }

    /// The statement that lacks its semicolon, without leading comments; empty if there is none.
    String unterminated() {
        List<MatchResult> tokens = tokens(rest);
        return tokens.isEmpty() ? "" : rest.substring(tokens.getFirst().start());
    }
}
