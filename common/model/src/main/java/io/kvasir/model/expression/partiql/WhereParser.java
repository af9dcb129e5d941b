package io.kvasir.model.expression.partiql;

import io.kvasir.model.Limits;
import io.kvasir.model.expression.Condition;
import io.kvasir.model.expression.Condition.Comparator;
import io.kvasir.model.expression.Function;
import io.kvasir.model.expression.Operand;
import io.kvasir.model.expression.Operand.Constant;
import io.kvasir.model.expression.Operand.FunctionCall;
import io.kvasir.model.expression.Operand.PathOperand;
import io.kvasir.model.expression.Operand.Truth;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.AttributeValue.BoolValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The parser of WHERE conditions. From lowest precedence: OR, AND, NOT, comparisons.
final class WhereParser {
    private static final String COMPARISON = "a comparison (=, <>, <, <=, >, >=, BETWEEN, IN, IS)";

    private final StatementReader reader;
    private final StatementErrors errors;
    private final Consumer<Condition> check;

    /// @param check applied to each comparison and function call
    WhereParser(StatementReader reader, StatementErrors errors, Consumer<Condition> check) {
        this.errors = errors;
        this.reader = reader;
        this.check = check;
    }

    Condition condition() {
        return asCondition(expression());
    }

    private Condition asCondition(Operand operand) {
        if (operand instanceof Truth(Condition condition)) {
            return condition;
        }
        reader.tried(COMPARISON);
        throw reader.unexpected();
    }

    /// Parses a value or a condition: parentheses can enclose either.
    private Operand expression() {
        reader.enter();
        Operand parsed = joined("OR", this::conjunction, Condition.Or::new);
        reader.leave();
        return parsed;
    }

    private Operand conjunction() {
        return joined("AND", this::term, Condition.And::new);
    }

    private Operand joined(
            String keyword,
            Supplier<Operand> term,
            java.util.function.Function<List<Condition>, Condition> join) {
        Operand first = term.get();
        if (!reader.peek().isKeyword(keyword)) {
            if (first instanceof Truth) {
                reader.tried(keyword);
            }
            return first;
        }
        List<Condition> terms = new ArrayList<>(List.of(asCondition(first)));
        while (reader.takeKeyword(keyword)) {
            reader.requireRightHandSide();
            terms.add(asCondition(term.get()));
        }
        return new Truth(join.apply(terms));
    }

    private Operand term() {
        if (reader.takeKeyword("NOT")) {
            reader.enter();
            Condition term = asCondition(term());
            reader.leave();
            return new Truth(new Condition.Not(term));
        }
        Operand left = operand();
        StatementToken operator = reader.peek();
        boolean isCompared =
                comparator() != null
                        || Stream.of("IS", "NOT", "BETWEEN", "IN")
                                .anyMatch(reader.peek()::isKeyword);
        return isCompared ? new Truth(simplified(checked(operator, comparison(left)))) : left;
    }

    /// Rewrites a comparison to the form in which the planner recognizes key conditions.
    private static Condition simplified(Condition condition) {
        return switch (condition) {
            case Condition.In(Operand value, List<Operand> candidates)
                    when candidates.size() == 1 ->
                    new Condition.Comparison(Comparator.EQUAL, value, candidates.getFirst());
            case Condition.Comparison(Comparator comparator, Constant value, Truth test) ->
                    simplified(new Condition.Comparison(comparator.mirrored(), test, value));
            case Condition.Comparison(
                            Comparator comparator,
                            Truth(Condition test),
                            Constant(BoolValue(boolean wanted))) ->
                    negated((comparator == Comparator.EQUAL) != wanted, test);
            default -> condition;
        };
    }

    private Condition checked(StatementToken token, Condition condition) {
        return reader.checkedAt(
                token,
                () -> {
                    check.accept(condition);
                    return condition;
                });
    }

    private Condition comparison(Operand left) {
        if (reader.takeKeyword("IS")) {
            return is(left);
        }
        boolean isNegated = reader.takeKeyword("NOT");
        if (reader.takeKeyword("BETWEEN")) {
            Operand low = operand();
            reader.expectKeyword("AND");
            Operand high = operand();
            return negated(isNegated, new Condition.Between(left, low, high));
        }
        if (reader.takeKeyword("IN")) {
            return negated(isNegated, new Condition.In(left, candidates()));
        }
        @Nullable Comparator comparator = isNegated ? null : comparator();
        if (comparator == null) {
            throw reader.unexpected();
        }
        reader.next();
        reader.requireRightHandSide();
        Operand right = operand();
        return new Condition.Comparison(comparator, left, right);
    }

    private static Condition negated(boolean isNegated, Condition condition) {
        return isNegated ? new Condition.Not(condition) : condition;
    }

    /// Parses `IS [NOT] MISSING`, which tests existence, or `IS [NOT]` with NULL or another type.
    private Condition is(Operand left) {
        boolean isNegated = reader.takeKeyword("NOT");
        if (reader.takeKeyword("MISSING")) {
            return new Condition.Test(
                    new FunctionCall(
                            isNegated ? Function.ATTRIBUTE_EXISTS : Function.ATTRIBUTE_NOT_EXISTS,
                            List.of(left)));
        }
        return negated(isNegated, isType(left));
    }

    private Condition isType(Operand left) {
        StatementToken token = reader.peek();
        @Nullable List<String> types =
                token.isKeyword("NULL") ? List.of("NULL") : Keywords.attributeTypes(token);
        if (types == null) {
            throw errors.malformed(
                    token,
                    "Expected type name",
                    "expected MISSING, NULL or a type such as STRING; compare values with =");
        }
        reader.next();
        if (token.isKeyword("DOUBLE")) {
            reader.takeKeyword("PRECISION");
        } else if (token.isKeyword("CHARACTER")) {
            reader.takeKeyword("VARYING");
        }
        List<Condition> tests = new ArrayList<>();
        for (String type : types) {
            tests.add(
                    new Condition.Test(
                            new FunctionCall(
                                    Function.ATTRIBUTE_TYPE,
                                    List.of(left, new Constant(AttributeValue.of(type))))));
        }
        return tests.size() == 1 ? tests.getFirst() : new Condition.Or(tests);
    }

    private @Nullable Comparator comparator() {
        return switch (reader.peek().kind() == StatementToken.Kind.SIGN
                ? reader.peek().text()
                : "") {
            case "=" -> Comparator.EQUAL;
            case "<>", "!=" -> Comparator.NOT_EQUAL;
            case "<" -> Comparator.LESS;
            case "<=" -> Comparator.LESS_OR_EQUAL;
            case ">" -> Comparator.GREATER;
            case ">=" -> Comparator.GREATER_OR_EQUAL;
            default -> null;
        };
    }

    private List<Operand> candidates() {
        StatementToken opening = reader.peek();
        List<Operand> candidates = new ArrayList<>();
        boolean isBracket = reader.take("[");
        if (!isBracket) {
            reader.expect("(", "LEFT_PAREN");
        }
        do {
            candidates.add(operand());
        } while (reader.take(","));
        reader.expect(isBracket ? "]" : ")", isBracket ? "RIGHT_BRACKET" : "RIGHT_PAREN");
        if (candidates.size() > Limits.IN_OPERANDS_MAX) {
            throw errors.at(
                    opening,
                    "The IN operator is provided with too many operands; number of operands: "
                            + candidates.size(),
                    "IN has %d values; use at most %d"
                            .formatted(candidates.size(), Limits.IN_OPERANDS_MAX));
        }
        return candidates;
    }

    private Operand operand() {
        if (reader.isAtValue()) {
            return new Constant(reader.value());
        }
        if (reader.take("(")) {
            Operand inner = expression();
            reader.expect(")", "RIGHT_PAREN");
            return inner;
        }
        if (reader.isAtCall()) {
            StatementToken name = reader.peek();
            FunctionCall call = call();
            Condition test = checked(name, new Condition.Test(call));
            return call.function() == Function.SIZE ? call : new Truth(test);
        }
        return new PathOperand(reader.path());
    }

    private FunctionCall call() {
        reader.enter();
        Function function = function(reader.next());
        reader.next();
        List<Operand> arguments = new ArrayList<>();
        if (!reader.peek().isSign(")")) {
            do {
                arguments.add(operand());
            } while (reader.take(","));
        }
        reader.expect(")", "RIGHT_PAREN");
        reader.leave();
        return new FunctionCall(function, arguments);
    }

    private Function function(StatementToken token) {
        String name = token.text().toLowerCase(Locale.ROOT);
        return switch (name) {
            case "attribute_exists" -> Function.ATTRIBUTE_EXISTS;
            case "attribute_not_exists" -> Function.ATTRIBUTE_NOT_EXISTS;
            case "attribute_type" -> Function.ATTRIBUTE_TYPE;
            case "begins_with" -> Function.BEGINS_WITH;
            case "contains" -> Function.CONTAINS;
            case "size" -> Function.SIZE;
            default ->
                    throw errors.at(
                            token,
                            "Unrecognized function: " + name + " at " + errors.position(token),
                            "the functions of WHERE are attribute_exists, attribute_not_exists, attribute_type, begins_with, contains and size");
        };
    }
}
