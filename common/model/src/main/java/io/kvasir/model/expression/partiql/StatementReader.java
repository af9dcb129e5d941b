package io.kvasir.model.expression.partiql;

import io.kvasir.model.Limits;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.expression.Path;
import io.kvasir.model.expression.PathStep;
import io.kvasir.model.expression.partiql.StatementToken.Kind;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Decimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.SequencedMap;
import java.util.function.Supplier;

/// The token cursor of the PartiQL parsers, which also parses names, paths and literals.
final class StatementReader {
    /// Deeper nesting is rejected, so that no input overflows the stack.
    private static final int NESTING_LEVELS_MAX = 250;

    private final StatementErrors errors;
    private final List<StatementToken> tokens;
    private final List<AttributeValue> parameters;

    /// The path within the current literal, for errors about numbers.
    private final List<String> trail = new ArrayList<>();

    /// The signs, keywords and kinds of token that have been tried at the current token.
    private final List<String> expected = new ArrayList<>();

    private int at;
    private int nesting;
    private int parametersUsed;

    StatementReader(StatementErrors errors, List<AttributeValue> parameters) {
        this.errors = errors;
        this.tokens = StatementLexer.tokens(errors);
        this.parameters = parameters;
    }

    StatementToken peek() {
        return tokens.get(at);
    }

    StatementToken second() {
        return tokens.get(Math.min(at + 1, tokens.size() - 1));
    }

    StatementToken next() {
        StatementToken token = tokens.get(at);
        if (token.kind() != Kind.END) {
            at++;
            expected.clear();
        }
        return token;
    }

    boolean take(String sign) {
        if (!peek().isSign(sign)) {
            tried(sign);
            return false;
        }
        next();
        return true;
    }

    boolean takeKeyword(String keyword) {
        if (!peek().isKeyword(keyword)) {
            tried(keyword);
            return false;
        }
        next();
        return true;
    }

    /// Notes what would have been valid at the current token, for the error if nothing else is.
    void tried(String alternative) {
        expected.add(alternative);
    }

    /// A syntax error at the current token.
    ///
    /// @param detail the end of DynamoDB's message
    InvalidArgumentException malformed(String detail) {
        return errors.malformed(peek(), detail, advice());
    }

    private String advice() {
        return new Remedies(errors.text(), tokens, at, expected).advice();
    }

    /// Runs a check that knows nothing of tokens, and attributes its error to one.
    <T> T checkedAt(StatementToken token, Supplier<T> check) {
        try {
            return check.get();
        } catch (InvalidArgumentException e) {
            throw errors.at(token, String.valueOf(e.getMessage()));
        }
    }

    void expect(String sign, String nameOfSign) {
        if (!take(sign)) {
            throw malformed("Expected " + nameOfSign);
        }
    }

    void expectKeyword(String keyword) {
        if (!takeKeyword(keyword)) {
            throw malformed("Expected " + keyword);
        }
    }

    void enter() {
        if (++nesting > NESTING_LEVELS_MAX) {
            throw errors.malformed(
                    peek(),
                    "Nested more than " + NESTING_LEVELS_MAX + " levels",
                    "nest at most " + NESTING_LEVELS_MAX + " levels");
        }
    }

    void leave() {
        nesting--;
    }

    /// Parses what follows an opening parenthesis, and the closing one.
    <T> T enclosed(Supplier<T> content) {
        enter();
        T parsed = content.get();
        expect(")", "RIGHT_PAREN");
        leave();
        return parsed;
    }

    InvalidArgumentException unexpected() {
        StatementToken token = peek();
        if (Keywords.isOperator(token)) {
            return malformed("Unexpected operator");
        }
        return malformed(Keywords.isReserved(token) ? "Unexpected keyword" : "Unexpected term");
    }

    /// Call this after an operator that needs a right operand.
    void requireRightHandSide() {
        if (isAtEnd()) {
            throw errors.malformed(
                    peek(),
                    "Missing right-hand side expression of infix operator",
                    "add an operand after " + tokens.get(at - 1).text());
        }
    }

    private boolean isAtEnd() {
        return peek().kind() == Kind.END || peek().isSign(";");
    }

    boolean isAtName() {
        StatementToken token = peek();
        return token.kind() == Kind.QUOTED_NAME
                || (token.kind() == Kind.WORD && !Keywords.isReserved(token));
    }

    boolean isAtCall() {
        return peek().kind() == Kind.WORD && second().isSign("(");
    }

    /// The name of the function that is called after any opening parentheses; empty for none.
    String callInParentheses() {
        int name = at;
        while (tokens.get(name).isSign("(")) {
            name++;
        }
        return tokens.get(name).kind() == Kind.WORD && tokens.get(name + 1).isSign("(")
                ? tokens.get(name).text()
                : "";
    }

    String name() {
        if (!isAtName()) {
            tried(Remedies.NAME);
            throw unexpected();
        }
        if (peek().text().isEmpty()) {
            throw errors.malformed(
                    peek(),
                    "Unexpected term",
                    "a name cannot be empty; write the empty string as ''");
        }
        return next().text();
    }

    /// Parses the name of a table or index.
    String tableName() {
        if (peek().kind() == Kind.QUOTED_NAME && peek().text().isEmpty()) {
            throw errors.at(
                    peek(),
                    "Path component cannot be an empty string",
                    "put the name between the quotes");
        }
        return name();
    }

    /// A name after the table's name would be an alias.
    ///
    /// @param clauses what may follow instead
    void rejectAlias(String... clauses) {
        if (peek().isKeyword("AS") || isAtName()) {
            expected.clear();
            Collections.addAll(expected, clauses);
            throw errors.at(peek(), "Aliasing is not supported", advice());
        }
    }

    Path path() {
        StatementToken first = peek();
        List<PathStep> steps = new ArrayList<>(2);
        steps.add(new PathStep.Attribute(name()));
        while (true) {
            if (peek().isSign(".")) {
                next();
                if (Keywords.isReservedInPaths(peek())) {
                    throw errors.malformed(
                            peek(), "Invalid path dot component", Remedies.quoting(peek()));
                }
                steps.add(new PathStep.Attribute(name()));
            } else if (peek().isSign("[") && second().kind() == Kind.NUMBER) {
                next();
                steps.add(index(next()));
                expect("]", "RIGHT_BRACKET");
            } else if (peek().isSign("[") && second().kind() == Kind.STRING) {
                next();
                steps.add(new PathStep.Attribute(next().text()));
                expect("]", "RIGHT_BRACKET");
            } else {
                break;
            }
        }
        if (steps.size() > Limits.NESTING_LEVELS_MAX) {
            throw errors.at(
                    first,
                    "The document path has too many nesting levels; nesting levels: "
                            + steps.size(),
                    "a path has at most " + Limits.NESTING_LEVELS_MAX + " steps");
        }
        return new Path(steps);
    }

    private PathStep index(StatementToken token) {
        String digits = token.text();
        try {
            return new PathStep.Index(Integer.parseInt(digits));
        } catch (NumberFormatException e) {
            throw errors.at(
                    token,
                    "List index is not within the allowable range; index: [" + digits + "]",
                    "a list index is a whole number from 0 to " + Integer.MAX_VALUE);
        }
    }

    /// Whether the current token starts a literal or parameter.
    boolean isAtValue() {
        tried(Remedies.VALUE);
        StatementToken token = peek();
        return switch (token.kind()) {
            case STRING, NUMBER, PARAMETER -> true;
            case SIGN ->
                    token.isSign("[")
                            || token.isSign("{")
                            || token.isSign("<<")
                            || ((token.isSign("-") || token.isSign("+"))
                                    && second().kind() == Kind.NUMBER);
            case WORD ->
                    token.isKeyword("TRUE") || token.isKeyword("FALSE") || token.isKeyword("NULL");
            case QUOTED_NAME, END -> false;
        };
    }

    AttributeValue value() {
        if (isAtCall() && !isAtValue()) {
            throw errors.at(
                    peek(),
                    "Unsupported data type: %s under key %s at %s"
                            .formatted(
                                    peek().text().toLowerCase(Locale.ROOT),
                                    place(),
                                    errors.position(peek())),
                    "a value cannot call a function; write its result, or ?");
        }
        if (!isAtValue() && !peek().isSign("(")) {
            throw malformed(Keywords.isReserved(peek()) ? "Unexpected keyword" : "Unexpected term");
        }
        StatementToken token = next();
        return switch (token.kind()) {
            case STRING -> AttributeValue.of(token.text());
            case NUMBER -> number(token, token.text());
            case PARAMETER -> parameter(token);
            case WORD ->
                    token.isKeyword("NULL")
                            ? new AttributeValue.NullValue()
                            : AttributeValue.of(token.isKeyword("TRUE"));
            case SIGN -> {
                enter();
                AttributeValue value = compound(token);
                leave();
                yield value;
            }
            case QUOTED_NAME, END -> throw new IllegalStateException("no value: " + token.kind());
        };
    }

    /// @param digits with a sign, if it has one
    private AttributeValue number(StatementToken token, String digits) {
        if (!NumberLiteral.isReadable(digits)) {
            throw errors.malformed(token, "", "a number's magnitude is from 1e-130 to below 1e126");
        }
        try {
            return AttributeValue.of(Decimal.parse(digits));
        } catch (InvalidArgumentException e) {
            throw errors.at(token, e.getMessage() + " under " + place());
        }
    }

    private String place() {
        return "root" + String.join("", trail);
    }

    private AttributeValue parameter(StatementToken token) {
        if (parametersUsed >= parameters.size()) {
            throw errors.at(
                    token,
                    "Number of parameters in request and statement don't match.",
                    "parameter %d has no value; pass one (kvasir sql --param), or write it in place of ?"
                            .formatted(parametersUsed + 1));
        }
        return parameters.get(parametersUsed++);
    }

    private AttributeValue compound(StatementToken opening) {
        if (opening.isSign("(")) {
            return enclosed(this::value);
        }
        if (opening.isSign("[")) {
            return new AttributeValue.ListValue(list());
        }
        if (opening.isSign("<<")) {
            return set(opening);
        }
        if (opening.isSign("{")) {
            return new AttributeValue.MapValue(entries(true));
        }
        StatementToken digits = next();
        return number(digits, opening.text() + digits.text());
    }

    private List<AttributeValue> list() {
        List<AttributeValue> values = new ArrayList<>();
        if (take("]")) {
            return values;
        }
        do {
            trail.add("[" + values.size() + "]");
            values.add(value());
            trail.removeLast();
        } while (take(","));
        expect("]", "RIGHT_BRACKET");
        return values;
    }

    private AttributeValue set(StatementToken opening) {
        if (take(">>")) {
            throw errors.at(
                    opening,
                    "Empty bags are not supported",
                    "a set cannot be empty; add an element, or leave the attribute out");
        }
        List<AttributeValue> values = new ArrayList<>();
        do {
            values.add(value());
        } while (take(","));
        expect(">>", "RIGHT_DOUBLE_ANGLE_BRACKET");
        return checkedAt(opening, () -> set(values));
    }

    /// Parses the item of an INSERT. Each of its attributes is the root of a path.
    SequencedMap<String, AttributeValue> item() {
        if (take("(")) {
            return enclosed(this::item);
        }
        if (!take("{")) {
            throw errors.malformed(
                    peek(), "Expected a tuple after VALUE", "an item is a map; " + Remedies.INSERT);
        }
        return entries(false);
    }

    private SequencedMap<String, AttributeValue> entries(boolean nested) {
        LinkedHashMap<String, AttributeValue> entries = new LinkedHashMap<>();
        if (take("}")) {
            return entries;
        }
        do {
            if (peek().kind() != Kind.STRING) {
                throw errors.malformed(
                        peek(),
                        "Expected a string as the name of an attribute",
                        peek().isSign("}")
                                ? "remove the comma before it"
                                : "expected an attribute's name in single quotes, as in {'name': 1}");
            }
            StatementToken key = next();
            String name = key.text();
            expect(":", "COLON");
            trail.add(nested ? "." + name : "");
            if (entries.put(name, value()) != null) {
                throw errors.at(
                        key,
                        "The attribute '" + name + "' is given more than once",
                        "the map has this attribute already; remove one of them");
            }
            trail.removeLast();
        } while (take(","));
        expect("}", "RIGHT_CURLY");
        return entries;
    }

    private static AttributeValue set(List<AttributeValue> elements) {
        List<String> strings = new ArrayList<>();
        List<Decimal> numbers = new ArrayList<>();
        List<io.kvasir.model.Bytes> binaries = new ArrayList<>();
        for (AttributeValue element : elements) {
            switch (element) {
                case AttributeValue.StringValue(String text) -> strings.add(text);
                case AttributeValue.NumberValue(Decimal number) -> numbers.add(number);
                case AttributeValue.BinaryValue(var bytes) -> binaries.add(bytes);
                default ->
                        throw new InvalidArgumentException(
                                "Set elements must be strings, numbers or binary values, not "
                                        + element.typeName());
            }
        }
        if (numbers.size() == elements.size()) {
            return AttributeValue.setOfNumbers(numbers);
        }
        if (binaries.size() == elements.size()) {
            return AttributeValue.setOfBinaries(binaries);
        }
        if (strings.size() == elements.size()) {
            return AttributeValue.setOfStrings(strings);
        }
        throw new InvalidArgumentException("All elements of a set must have the same type");
    }

    void finish() {
        if (peek().isSign(";")) {
            next();
        }
        if (peek().kind() != Kind.END) {
            tried(Remedies.END);
            throw malformed("Unexpected token after expression");
        }
    }
}
