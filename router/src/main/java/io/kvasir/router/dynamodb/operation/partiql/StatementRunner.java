package io.kvasir.router.dynamodb.operation.partiql;

import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.expression.partiql.Statement;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.ItemValidator;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.partiql.StatementWrites;
import io.kvasir.router.dynamodb.error.DynamoDbError;
import io.kvasir.router.dynamodb.error.DynamoDbErrorType;
import io.kvasir.router.dynamodb.error.DynamoDbException;
import io.kvasir.router.dynamodb.error.ErrorMapping;
import io.kvasir.router.dynamodb.json.AttributeInput;
import io.kvasir.router.dynamodb.json.Structure;
import io.kvasir.router.dynamodb.operation.Call;
import io.kvasir.router.dynamodb.operation.Core;
import io.kvasir.router.dynamodb.operation.Requests;
import io.kvasir.router.dynamodb.shape.Shape;
import io.kvasir.router.dynamodb.shape.Shapes;
import io.kvasir.router.dynamodb.validation.ValueCheck;
import io.kvasir.router.dynamodb.validation.Wording;
import io.kvasir.routing.Caller;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.request.EncodedItem;
import io.kvasir.routing.request.TransactWrite.Action;
import io.kvasir.routing.request.WriteReply;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// Parsing and execution shared by the PartiQL operations.
final class StatementRunner {
    private static final int STATEMENT_CHARS_MAX = 8192;
    static final Shape TEXT = Shape.text().lengths(1, STATEMENT_CHARS_MAX);
    static final Shape PARAMETERS = Shape.listOf(Shapes.ATTRIBUTE, 1, -1);
    static final String DUPLICATE = "Duplicate primary key exists in table";

    private StatementRunner() {}

    /// @param request has the members `Statement` and `Parameters`
    static Statement parse(Structure request) {
        List<AttributeValue> parameters = parameters(request);
        return checked(() -> parse(request, parameters));
    }

    /// @throws InvalidArgumentException if the statement is malformed
    static Statement parse(Structure request, List<AttributeValue> parameters) {
        return Statement.parse(request.text("Statement", ""), parameters);
    }

    static List<AttributeValue> parameters(Structure request) {
        List<AttributeValue> values = new ArrayList<>();
        for (AttributeInput input : request.attributeList("Parameters")) {
            ValueCheck.value(input, Wording.OLDER);
            values.add(
                    checked(() -> {
                        ItemValidator.requireValue(input.value());
                        return input.value();
                    }));
        }
        return values;
    }

    /// The table that the statement names.
    static Table table(Core core, Call call, Statement statement) {
        String stored = core.namespace(call).stored(statement.table());
        TableName name = name(stored);
        core.requireScope(call, stored);
        try {
            return call.guard().authorize(statement, name, () -> core.serving(call, name));
        } catch (RequestFailedException e) {
            throw ErrorMapping.exception(e.failure());
        }
    }

    private static TableName name(String nameOrArn) {
        if (nameOrArn.startsWith("arn:")) {
            return checked(() -> Core.name(nameOrArn));
        }
        try {
            return new TableName(nameOrArn);
        } catch (InvalidArgumentException e) {
            throw DynamoDbException.validation(
                    "Table name should be within the length [3, 255] and only contain 'a-z', 'A-Z',"
                            + " '0-9', '-', '_', '.'.");
        }
    }

    private static boolean wantsItemOnFailure(Structure request) {
        return request.text("ReturnValuesOnConditionCheckFailure", "NONE").equals("ALL_OLD");
    }

    /// Rejects EXISTS, which is valid only in transactions.
    static void requireNoExists(Statement statement) {
        if (statement instanceof Statement.Exists) {
            throw DynamoDbException.validation("EXISTS() is only supported in ExecuteTransaction");
        }
    }

    /// Translates a statement other than SELECT into a write action.
    static Action action(Statement statement, Table table, Structure request) {
        if (statement instanceof Statement.Insert insert) {
            Requests.requireItemSize(EncodedItem.of(insert.item()));
        }
        return checked(() -> StatementWrites.action(statement, table, wantsItemOnFailure(request)));
    }

    static CompletableFuture<WriteReply> write(DataPlane items, Action action, Caller by) {
        return switch (action) {
            case Action.Put put -> items.put(put.request(), by);
            case Action.Update update -> items.update(update.request(), by);
            case Action.Delete delete -> items.delete(delete.request(), by);
            case Action.Check _ ->
                    throw new IllegalArgumentException("a check is part of a transaction");
        };
    }

    /// Translates the failed condition of an INSERT into DuplicateItemException.
    static DynamoDbError failure(Action action, DynamoDbError error) {
        boolean isDuplicate =
                action instanceof Action.Put
                        && error.type() == DynamoDbErrorType.CONDITIONAL_CHECK_FAILED;
        return isDuplicate ? DynamoDbError.of(DynamoDbErrorType.DUPLICATE_ITEM, DUPLICATE) : error;
    }

    /// @throws DynamoDbException ValidationException if `task` throws InvalidArgumentException
    static <T> T checked(Supplier<T> task) {
        try {
            return task.get();
        } catch (InvalidArgumentException e) {
            throw DynamoDbException.validation(String.valueOf(e.getMessage()));
        }
    }
}
