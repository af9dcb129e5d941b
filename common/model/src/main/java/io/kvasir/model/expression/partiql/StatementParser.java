package io.kvasir.model.expression.partiql;

import io.kvasir.model.Limits;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.expression.Condition;
import io.kvasir.model.expression.Function;
import io.kvasir.model.expression.Operand;
import io.kvasir.model.expression.Operand.Arithmetic;
import io.kvasir.model.expression.Operand.Constant;
import io.kvasir.model.expression.Operand.FunctionCall;
import io.kvasir.model.expression.Operand.PathOperand;
import io.kvasir.model.expression.Path;
import io.kvasir.model.expression.UpdateAction;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// The clause-by-clause parser of PartiQL statements.
final class StatementParser {
    private static final String TABLE_ONLY =
            "an index cannot be written; name only the table, in double quotes if it has a dot";

    private final StatementErrors errors;
    private final StatementReader reader;
    private final WhereParser whereParser;
    private int operators;

    StatementParser(
            String text,
            StatementErrors.Wording wording,
            List<AttributeValue> parameters,
            Consumer<Condition> check) {
        this.errors = new StatementErrors(text, wording);
        this.reader = new StatementReader(errors, parameters);
        this.whereParser = new WhereParser(reader, errors, check);
    }

    Statement statement() {
        Statement statement;
        reader.tried("SELECT");
        if (reader.peek().isKeyword("SELECT")) {
            statement = select();
        } else if (reader.takeKeyword("INSERT")) {
            statement = insert();
        } else if (reader.takeKeyword("UPDATE")) {
            statement = update();
        } else if (reader.takeKeyword("DELETE")) {
            statement = delete();
        } else if (reader.takeKeyword("FROM")) {
            statement = updateFrom();
        } else if (reader.peek().isKeyword("EXISTS") && reader.second().isSign("(")) {
            statement = exists();
        } else {
            throw noManipulation();
        }
        reader.finish();
        return statement;
    }

    private InvalidArgumentException noManipulation() {
        if (reader.isAtName() && reader.second().isKeyword("IS")) {
            StatementToken first = reader.peek();
            whereParser.condition();
            return errors.at(
                    first, "Unsupported operation: IsType", "a condition belongs after WHERE");
        }
        return reader.malformed("Expected data manipulation");
    }

    private Statement.Exists exists() {
        StatementToken keyword = reader.next();
        reader.next();
        Statement.Select select = select();
        if (select.index().isPresent()) {
            throw errors.at(
                    keyword,
                    "Reads on indices are not supported within transactions.",
                    "a transaction cannot read an index; name only the table");
        }
        reader.expect(")", "RIGHT_PAREN");
        return new Statement.Exists(select);
    }

    private Statement.Select select() {
        reader.expectKeyword("SELECT");
        List<Column> columns = new ArrayList<>();
        if (!reader.take("*")) {
            do {
                columns.add(column());
            } while (reader.take(","));
        }
        reader.expectKeyword("FROM");
        String table = reader.tableName();
        Optional<String> index = indexName();
        reader.rejectAlias("WHERE", "ORDER BY", Remedies.END);
        Optional<Condition> where = where();
        List<Statement.Order> orders = new ArrayList<>();
        if (reader.takeKeyword("ORDER")) {
            reader.expectKeyword("BY");
            do {
                String attribute = reader.name();
                boolean descending = reader.takeKeyword("DESC");
                if (!descending) {
                    reader.takeKeyword("ASC");
                }
                orders.add(new Statement.Order(attribute, descending));
            } while (reader.take(","));
        }
        return new Statement.Select(table, index, columns, where, orders);
    }

    /// Parses the index name that may follow a table name.
    private Optional<String> indexName() {
        Optional<String> index =
                reader.peek().isSign(".") && reader.take(".")
                        ? Optional.of(reader.tableName())
                        : Optional.empty();
        if (reader.peek().isSign(".")) {
            throw errors.at(
                    reader.peek(),
                    "A path may contain at most 2 components in the FROM clause",
                    "write \"Table\".\"Index\"; a name with a dot needs double quotes");
        }
        return index;
    }

    /// Parses the table of an UPDATE or DELETE.
    private String writtenTable(String... clauses) {
        String table = reader.tableName();
        StatementToken dot = reader.peek();
        if (indexName().isPresent()) {
            throw errors.at(dot, "This operation is not supported on an index", TABLE_ONLY);
        }
        reader.rejectAlias(clauses);
        return table;
    }

    private Column column() {
        if (reader.take("(")) {
            return reader.enclosed(this::column);
        }
        if (reader.isAtCall()) {
            StatementToken function = reader.peek();
            Optional<String> hint = aggregateHint(function);
            throw errors.at(
                    function,
                    "Unexpected path component at "
                            + errors.position(function)
                            + hint.map(": "::concat).orElse(""),
                    hint.orElse("SELECT cannot call functions; select the attribute itself"));
        }
        return new Column(reader.path());
    }

    /// Extends DynamoDB's message, which does not explain why `SELECT count(*)` fails.
    private static Optional<String> aggregateHint(StatementToken function) {
        if (function.isKeyword("COUNT")) {
            return Optional.of(
                    "aggregate functions are not supported; to count items, use Query or Scan"
                            + " with Select=COUNT, or kvasir table count");
        }
        if (Stream.of("SUM", "AVG", "MIN", "MAX").anyMatch(function::isKeyword)) {
            return Optional.of(
                    "aggregate functions are not supported; select the attribute and aggregate"
                            + " it in the application");
        }
        return Optional.empty();
    }

    private Statement.Insert insert() {
        reader.expectKeyword("INTO");
        StatementToken name = reader.peek();
        String table = reader.tableName();
        if (reader.peek().isSign(".")) {
            throw errors.at(
                    reader.peek(),
                    "FROM clause may only contain a single table name in data manipulation"
                            + " statements at "
                            + errors.position(name),
                    TABLE_ONLY);
        }
        if (!reader.takeKeyword("VALUE")) {
            String detail = "Unexpected token after expression";
            throw reader.peek().isKeyword("VALUES") || reader.peek().isSign("(")
                    ? errors.malformed(
                            reader.peek(),
                            detail,
                            "INSERT takes one item as a map; " + Remedies.INSERT)
                    : reader.malformed(detail);
        }
        StatementToken opening = reader.peek();
        var attributes = reader.item();
        return new Statement.Insert(table, reader.checkedAt(opening, () -> new Item(attributes)));
    }

    private Statement.Update update() {
        String table = writtenTable("SET", "REMOVE");
        List<UpdateAction> actions = actions();
        return new Statement.Update(table, actions, where(), returning());
    }

    /// Parses the alternative form of an update, with its condition before its actions.
    private Statement.Update updateFrom() {
        String table = writtenTable("WHERE");
        Optional<Condition> where = where();
        return new Statement.Update(table, actions(), where, returning());
    }

    private List<UpdateAction> actions() {
        List<UpdateAction> actions = new ArrayList<>();
        while (true) {
            if (reader.takeKeyword("SET")) {
                do {
                    actions.add(set());
                } while (reader.take(","));
            } else if (reader.takeKeyword("REMOVE")) {
                do {
                    actions.add(new UpdateAction.Remove(reader.path()));
                } while (reader.take(","));
            } else {
                break;
            }
        }
        if (actions.isEmpty()) {
            throw reader.malformed("Expected SET or REMOVE");
        }
        return actions;
    }

    private UpdateAction set() {
        Path path = reader.path();
        reader.expect("=", "EQUAL");
        return assignment(path);
    }

    private UpdateAction assignment(Path path) {
        String function = reader.callInParentheses().toLowerCase(Locale.ROOT);
        if (function.equals("set_add") || function.equals("set_delete")) {
            if (reader.take("(")) {
                return reader.enclosed(() -> assignment(path));
            }
            Operand change = setOperand(path);
            return function.equals("set_add")
                    ? new UpdateAction.Add(path, change)
                    : new UpdateAction.Delete(path, change);
        }
        return new UpdateAction.Set(path, sum());
    }

    private Operand sum() {
        Operand sum = operand();
        while (reader.peek().isSign("+") || reader.peek().isSign("-")) {
            // Each operator deepens the tree, which is evaluated recursively.
            if (++operators > Limits.EXPRESSION_OPERATORS_MAX) {
                throw errors.at(
                        reader.peek(),
                        "The statement contains too many operators; the limit for + and - is "
                                + Limits.EXPRESSION_OPERATORS_MAX);
            }
            Arithmetic.Operator operator =
                    reader.next().isSign("+")
                            ? Arithmetic.Operator.PLUS
                            : Arithmetic.Operator.MINUS;
            sum = new Arithmetic(operator, sum, operand());
        }
        return sum;
    }

    /// Parses `set_add(path, set)` or `set_delete(path, set)` and returns the set. The path must be
    /// the assignment's target.
    private Operand setOperand(Path path) {
        StatementToken function = reader.next();
        String name = function.text().toUpperCase(Locale.ROOT);
        reader.next();
        StatementToken first = reader.peek();
        List<Operand> arguments = new ArrayList<>();
        do {
            arguments.add(operand());
        } while (reader.take(","));
        reader.expect(")", "RIGHT_PAREN");
        String usage =
                "write SET a = %s(a, <<'element'>>), with the same attribute twice"
                        .formatted(name.toLowerCase(Locale.ROOT));
        if (arguments.size() != 2) {
            throw errors.at(
                    function,
                    name + " must have exactly two arguments at " + errors.position(function),
                    usage);
        }
        if (!arguments.getFirst().equals(new PathOperand(path))) {
            throw errors.at(
                    first,
                    "The first argument to "
                            + name
                            + " must equal the assignment value at "
                            + errors.position(function),
                    usage);
        }
        if (arguments.getLast() instanceof Constant(AttributeValue set) && isSet(set)) {
            return arguments.getLast();
        }
        throw errors.at(
                function,
                "The second argument to "
                        + name
                        + " must be a value with type SET at "
                        + errors.position(first),
                "the second argument must be a set; " + usage);
    }

    private static boolean isSet(AttributeValue value) {
        return value instanceof AttributeValue.StringSet
                || value instanceof AttributeValue.NumberSet
                || value instanceof AttributeValue.BinarySet;
    }

    private Operand operand() {
        if (reader.take("(")) {
            return reader.enclosed(this::sum);
        }
        if (reader.isAtValue()) {
            return new Constant(reader.value());
        }
        if (!reader.isAtCall()) {
            return new PathOperand(reader.path());
        }
        StatementToken token = reader.peek();
        Function function =
                switch (token.text().toLowerCase(Locale.ROOT)) {
                    case "list_append" -> Function.LIST_APPEND;
                    case "if_not_exists" -> Function.IF_NOT_EXISTS;
                    default ->
                            throw errors.at(
                                    token,
                                    "Unrecognized function: "
                                            + token.text().toLowerCase(Locale.ROOT)
                                            + " at "
                                            + errors.position(token),
                                    "the functions of SET are list_append, if_not_exists, set_add and set_delete");
                };
        reader.enter();
        reader.next();
        reader.next();
        Operand first = sum();
        reader.expect(",", "COMMA");
        Operand second = sum();
        reader.expect(")", "RIGHT_PAREN");
        reader.leave();
        return new FunctionCall(function, List.of(first, second));
    }

    private Statement.Delete delete() {
        reader.expectKeyword("FROM");
        if (!reader.isAtName()) {
            reader.tried(Remedies.NAME);
            throw reader.malformed("Expected identifier for simple path");
        }
        String table = writtenTable("WHERE");
        return new Statement.Delete(table, where(), returning());
    }

    private Optional<Condition> where() {
        return reader.takeKeyword("WHERE")
                ? Optional.of(whereParser.condition())
                : Optional.empty();
    }

    private Returning returning() {
        if (!reader.takeKeyword("RETURNING")) {
            return Returning.NONE;
        }
        boolean isAll = reader.takeKeyword("ALL");
        if (!isAll) {
            reader.expectKeyword("MODIFIED");
        }
        boolean isOld = reader.takeKeyword("OLD");
        if (!isOld) {
            reader.expectKeyword("NEW");
        }
        reader.expect("*", "STAR");
        if (isAll) {
            return isOld ? Returning.ALL_OLD : Returning.ALL_NEW;
        }
        return isOld ? Returning.MODIFIED_OLD : Returning.MODIFIED_NEW;
    }
}
