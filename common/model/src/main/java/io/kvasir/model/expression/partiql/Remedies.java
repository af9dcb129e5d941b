package io.kvasir.model.expression.partiql;

import io.kvasir.model.error.ErrorText;
import io.kvasir.model.expression.partiql.StatementToken.Kind;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Advice for a syntax error. It recognizes the usual mistakes, most of them habits from SQL, and
/// otherwise lists what the grammar allows.
///
/// @param at the index of the token that the parser rejected
/// @param expected what the parser tried there: signs, keywords, and descriptions such as [#NAME]
record Remedies(String text, List<StatementToken> tokens, int at, List<String> expected) {
    static final String NAME = "a name";
    static final String VALUE = "a value";
    static final String END = "the end of the statement";
    static final String INSERT = "write INSERT INTO \"Table\" VALUE {'key': 'text', 'number': 1}";

    private static final Pattern NAME_PART = Pattern.compile("[\\w.$-]+");

    /// Advice for a character that starts no token.
    static String forCharacter(int character) {
        return switch (character) {
            case '‘', '’', '“', '”', '„', '‚', '«', '»', '´', '`' ->
                    "use straight quotes: 'text' for a string, and \"Name\" for a table or attribute";
            case '#' -> "statements have no #name placeholders; write the name in double quotes";
            case '&', '|', '!' -> "join conditions with AND and OR, and negate them with NOT";
            case '/', '%' -> "the only arithmetic is + and - in SET";
            default ->
                    "the character U+%04X is only allowed in quotes; remove it, or quote the name or string"
                            .formatted(character);
        };
    }

    String advice() {
        return sqlHabit()
                .or(this::unquotedName)
                .or(this::wrongQuotes)
                .or(this::punctuation)
                .or(this::reservedWord)
                .orElseGet(this::alternatives);
    }

    /// The keyword of an SQL clause is not reserved, so the parser may have taken it for a name.
    private Optional<String> sqlHabit() {
        boolean followsModifier =
                token(-2).isKeyword("SELECT")
                        && (token(-1).isKeyword("DISTINCT") || token(-1).isKeyword("TOP"));
        StatementToken word = followsModifier ? token(-1) : token(0);
        return word.kind() != Kind.WORD || token(1).isSign("=")
                ? Optional.empty()
                : Optional.ofNullable(forSqlWord(word.text().toUpperCase(Locale.ROOT)));
    }

    private static @Nullable String forSqlWord(String word) {
        return switch (word) {
            case "LIMIT", "TOP", "OFFSET", "FETCH" ->
                    word
                            + " is not supported; remove it. Results come in pages, whose size is"
                            + " the request's limit (kvasir sql --limit)";
            case "GROUP", "HAVING", "DISTINCT" ->
                    (word.equals("GROUP") ? "GROUP BY" : word)
                            + " is not supported; select the items and group them in the application";
            case "JOIN", "INNER", "LEFT", "RIGHT", "CROSS", "UNION" ->
                    "joins and unions are not supported; read each table with its own statement";
            case "LIKE" ->
                    "LIKE is not supported; use begins_with(name, 'text') or contains(name, 'text')";
            case "AS" -> "aliases are not supported; remove AS and the name after it";
            case "CREATE", "ALTER", "DROP", "TRUNCATE", "SHOW", "DESCRIBE" ->
                    "statements only read and write items; manage tables with kvasir table";
            default -> null;
        };
    }

    /// A name such as `Pages-restored` or `2024_sales` is several tokens without space between.
    private Optional<String> unquotedName() {
        if (!isNamePart(0)) {
            return Optional.empty();
        }
        int first = 0;
        int last = 0;
        while (isNamePart(first - 1) && token(first - 1).end() == token(first).start()) {
            first--;
        }
        while (isNamePart(last + 1) && token(last).end() == token(last + 1).start()) {
            last++;
        }
        String name = text.substring(token(first).start(), token(last).end());
        boolean needsQuotes =
                token(first).kind() == Kind.WORD ? token(0).isSign("-") : expected.contains(NAME);
        return first < last && needsQuotes
                ? Optional.of(
                        "a name that contains - or starts with a digit needs double quotes; write \""
                                + ErrorText.value(name)
                                + "\"")
                : Optional.empty();
    }

    private boolean isNamePart(int offset) {
        StatementToken token = token(offset);
        return NAME_PART.matcher(text).region(token.start(), token.end()).matches();
    }

    private Optional<String> wrongQuotes() {
        Kind kind = token(0).kind();
        if (kind == Kind.STRING && expected.contains(NAME)) {
            return Optional.of("single quotes make a string; put a name in double quotes");
        }
        boolean isName =
                kind == Kind.QUOTED_NAME || (kind == Kind.WORD && !Keywords.isReserved(token(0)));
        return isName && expected.contains(VALUE) && !expected.contains(NAME)
                ? Optional.of("expected a value; put a string in single quotes")
                : Optional.empty();
    }

    private Optional<String> punctuation() {
        StatementToken token = token(0);
        if (token(-1).isSign(";")) {
            return Optional.of("a request has one statement; send this one separately");
        }
        if (token.isSign("=") && token(-1).isSign("=")) {
            return Optional.of("compare with a single =");
        }
        if (token.isSign(":") && expected.contains(VALUE)) {
            return Optional.of("statements have no :name placeholders; write the value, or ?");
        }
        boolean startsTerm =
                switch (token.kind()) {
                    case WORD -> !Keywords.isReserved(token);
                    case QUOTED_NAME, STRING, NUMBER, PARAMETER -> true;
                    case SIGN -> token.isSign("{") || token.isSign("<<");
                    case END -> false;
                };
        if (startsTerm && expected.contains(",")) {
            return Optional.of("a comma may be missing before it; " + alternatives());
        }
        boolean endsList = !startsTerm && !token(1).isSign("=") && !token(1).isSign(",");
        return token(-1).isSign(",") && endsList && !token(1).isKeyword("FROM")
                ? Optional.of("remove the comma before it, or add " + listed())
                : Optional.empty();
    }

    private Optional<String> reservedWord() {
        return expected.contains(NAME) && Keywords.isReserved(token(0))
                ? Optional.of(alternatives() + "; " + quoting(token(0)))
                : Optional.empty();
    }

    static String quoting(StatementToken reserved) {
        return "to use the reserved word %s as a name, write \"%s\""
                .formatted(reserved.text().toUpperCase(Locale.ROOT), reserved.text());
    }

    private String alternatives() {
        return "expected " + listed();
    }

    private String listed() {
        List<String> all =
                expected.stream()
                        .distinct()
                        .map(each -> Character.isLetter(each.charAt(0)) ? each : "`" + each + "`")
                        .toList();
        return all.size() < 2
                ? String.join("", all)
                : String.join(", ", all.subList(0, all.size() - 1)) + " or " + all.getLast();
    }

    /// Returns the token at a distance from the rejected one, or the end if there is none.
    private StatementToken token(int offset) {
        int index = at + offset;
        return index >= 0 && index < tokens.size() ? tokens.get(index) : tokens.getLast();
    }
}
