package io.kvasir.router.dynamodb.operation.partiql;

import io.kvasir.model.Limits;
import io.kvasir.model.capacity.CapacityUnits;
import io.kvasir.model.capacity.ReadMode;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.expression.partiql.Returning;
import io.kvasir.model.expression.partiql.Statement;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.table.ItemKeys;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableUnits;
import io.kvasir.partiql.KeyedSelect;
import io.kvasir.router.dynamodb.error.DynamoDbError;
import io.kvasir.router.dynamodb.error.DynamoDbError.CancellationReason;
import io.kvasir.router.dynamodb.error.DynamoDbErrorType;
import io.kvasir.router.dynamodb.error.DynamoDbException;
import io.kvasir.router.dynamodb.error.ErrorMapping;
import io.kvasir.router.dynamodb.error.ThrottleMapping;
import io.kvasir.router.dynamodb.json.JsonReply;
import io.kvasir.router.dynamodb.json.Structure;
import io.kvasir.router.dynamodb.operation.ApiOperation;
import io.kvasir.router.dynamodb.operation.Call;
import io.kvasir.router.dynamodb.operation.ConsumedCapacity;
import io.kvasir.router.dynamodb.operation.ConsumedCapacity.Use;
import io.kvasir.router.dynamodb.operation.Core;
import io.kvasir.router.dynamodb.operation.Requests;
import io.kvasir.router.dynamodb.operation.transaction.KeyErrors;
import io.kvasir.router.dynamodb.shape.Shape;
import io.kvasir.router.dynamodb.shape.Shapes;
import io.kvasir.routing.request.EncodedItem;
import io.kvasir.routing.request.ReadOptions;
import io.kvasir.routing.request.TransactGet;
import io.kvasir.routing.request.TransactGetReply.Found;
import io.kvasir.routing.request.TransactWrite;
import io.kvasir.routing.request.TransactWrite.Action;
import io.kvasir.routing.request.TransactionOutcome;
import io.kvasir.routing.request.TransactionOutcome.ActionResult;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/// The handler of ExecuteTransaction: either snapshot reads, or atomic writes and checks.
record ExecuteTransactionHandler(Core core) implements ApiOperation.Handler<byte[]> {
    static final Shape.Structure INPUT =
            Shape.structure("ExecuteTransactionInput")
                    .require(
                            "TransactStatements",
                            Shape.listOf(
                                    Shape.structure("ParameterizedStatement")
                                            .require("Statement", StatementRunner.TEXT)
                                            .with("Parameters", StatementRunner.PARAMETERS)
                                            .with(
                                                    "ReturnValuesOnConditionCheckFailure",
                                                    Shapes.ON_CONDITION_FAILURE),
                                    1,
                                    Limits.TRANSACTION_ACTIONS_MAX))
                    .with(
                            "ClientRequestToken",
                            Shape.text().lengths(1, Limits.CLIENT_REQUEST_TOKEN_BYTES_MAX))
                    .with("ReturnConsumedCapacity", Shapes.CONSUMED_CAPACITY);

    @Override
    public byte[] handle(Structure request, Call call) {
        List<Structure> given = request.structures("TransactStatements");
        List<Statement> statements = statements(given);
        long reads = statements.stream().filter(Statement.Select.class::isInstance).count();
        if (reads == statements.size()) {
            return read(call, request, selects(call, statements));
        }
        if (reads > 0) {
            throw DynamoDbException.validation(
                    "The entire transaction must consist of either read statements or write"
                            + " statements, you cannot mix both in one transaction");
        }
        return write(call, request, given, statements);
    }

    /// Errors in parameters are reported as they are; errors in a statement include its index.
    private static List<Statement> statements(List<Structure> given) {
        List<List<AttributeValue>> parameters =
                given.stream().map(StatementRunner::parameters).toList();
        List<Statement> statements = new ArrayList<>();
        for (int i = 0; i < given.size(); i++) {
            try {
                statements.add(StatementRunner.parse(given.get(i), parameters.get(i)));
            } catch (InvalidArgumentException e) {
                throw invalid(i, String.valueOf(e.getMessage()));
            }
        }
        return statements;
    }

    private static DynamoDbException invalid(int statement, String message) {
        return DynamoDbException.validation(
                "Validation failed in TransactStatements[" + statement + "]: " + message);
    }

    private List<KeyedSelect> selects(Call call, List<Statement> statements) {
        List<KeyedSelect> selects = new ArrayList<>();
        KeyErrors errors = new KeyErrors();
        for (int i = 0; i < statements.size(); i++) {
            Statement.Select select = (Statement.Select) statements.get(i);
            if (select.index().isPresent()) {
                throw invalid(i, "Reads on indices are not supported within transactions.");
            }
            Table table = table(call, select, errors);
            if (table != null) {
                KeyedSelect keyed = keyed(i, select, table);
                errors.check(() -> ItemKeys.ofKey(table, keyed.request().key()));
                selects.add(keyed);
            }
        }
        errors.finish();
        return selects;
    }

    private byte[] read(Call call, Structure request, List<KeyedSelect> selects) {
        TransactGet get = new TransactGet(selects.stream().map(KeyedSelect::request).toList());
        List<Found> found;
        try {
            found = core.await(call, by -> core.items().transactGet(get, by)).items();
        } catch (DynamoDbException e) {
            throw e.error().type() == DynamoDbErrorType.TRANSACTION_CONFLICT
                    ? Requests.readConflict(selects.size())
                    : ThrottleMapping.ofTransaction(
                            e, selects.stream().map(each -> each.request().table()).toList());
        }
        SequencedMap<String, TableUnits> units = new LinkedHashMap<>();
        List<Optional<EncodedItem>> items = new ArrayList<>();
        for (int i = 0; i < selects.size(); i++) {
            units.merge(
                    selects.get(i).request().table().value(),
                    new TableUnits(
                            CapacityUnits.ofRead(found.get(i).sizeBytes(), ReadMode.TRANSACTIONAL)),
                    TableUnits::plus);
            items.add(selects.get(i).result(found.get(i).item()));
        }
        return reply(request, items, units, Use.READ);
    }

    /// Returns null for a missing table, which becomes the statement's cancellation reason.
    private @Nullable Table table(Call call, Statement statement, KeyErrors errors) {
        try {
            return StatementRunner.table(core, call, statement);
        } catch (DynamoDbException e) {
            if (e.error().type() != DynamoDbErrorType.RESOURCE_NOT_FOUND) {
                throw e;
            }
            errors.fail(ErrorCode.TABLE_NOT_FOUND, e.error().message());
            return null;
        }
    }

    private static KeyedSelect keyed(int i, Statement.Select select, Table table) {
        try {
            return new KeyedSelect(select, table, ReadOptions.STRONG);
        } catch (InvalidArgumentException e) {
            throw invalid(
                    i,
                    "Select statements within ExecuteTransaction must specify the primary key in"
                            + " the where clause.");
        }
    }

    private byte[] write(
            Call call, Structure request, List<Structure> given, List<Statement> statements) {
        List<Action> actions = new ArrayList<>();
        KeyErrors errors = new KeyErrors();
        for (int i = 0; i < statements.size(); i++) {
            Statement statement = statements.get(i);
            Structure members = given.get(i);
            Table table = table(call, statement, errors);
            if (table != null) {
                requireNoReturning(i, statement);
                requireCondition(i, statement, table);
                errors.check(() -> actions.add(action(statement, table, members)));
            }
        }
        errors.finish();
        TransactWrite write = new TransactWrite(actions, request.text("ClientRequestToken", ""));
        return switch (core.await(call, by -> core.items().transactWrite(write, by))) {
            case TransactionOutcome.Committed committed ->
                    written(request, actions, committed.actions());
            case TransactionOutcome.Canceled canceled -> throw canceled(canceled, actions);
            case TransactionOutcome.Failed failed ->
                    throw ThrottleMapping.ofTransaction(
                            ErrorMapping.exception(failed.failure()),
                            actions.stream().map(Action::table).toList());
        };
    }

    /// @throws InvalidArgumentException if the statement names no single item, or changes its key
    private Action action(Statement statement, Table table, Structure members) {
        try {
            switch (statement) {
                case Statement.Update update -> update.keyed(table.keySchema());
                case Statement.Delete delete -> delete.keyed(table.keySchema());
                case Statement.Insert _, Statement.Exists _, Statement.Select _ -> {}
            }
        } catch (InvalidArgumentException e) {
            throw new InvalidArgumentException(
                    "The provided key element does not match the schema");
        }
        Action action = StatementRunner.action(statement, table, members);
        action.globalKey(table);
        if (action instanceof Action.Update update) {
            core.expressions().requireKeysUntouched(update.request(), table);
        }
        return action;
    }

    /// A transaction response cannot carry the values that a write returns.
    private static void requireNoReturning(int i, Statement statement) {
        Returning returning =
                switch (statement) {
                    case Statement.Update update -> update.returning();
                    case Statement.Delete delete -> delete.returning();
                    default -> Returning.NONE;
                };
        if (returning != Returning.NONE) {
            throw invalid(i, "RETURNING clause is not supported in ExecuteTransaction.");
        }
    }

    /// Rejects an EXISTS that has a key but no further condition.
    private static void requireCondition(int i, Statement statement, Table table) {
        if (statement instanceof Statement.Exists exists
                && StatementRunner.checked(() -> exists.keyed(table.keySchema()))
                        .rest()
                        .isEmpty()) {
            throw invalid(i, "EXISTS() must contain a single item read with additional condition");
        }
    }

    /// @param sizes empty for an idempotent replay, which is billed as a read
    private static byte[] written(
            Structure request, List<Action> actions, List<ActionResult> sizes) {
        SequencedMap<String, TableUnits> units = new LinkedHashMap<>();
        for (int i = 0; i < actions.size(); i++) {
            ActionResult each = i < sizes.size() ? sizes.get(i) : ActionResult.NONE;
            units.merge(actions.get(i).table().value(), each.units(), TableUnits::plus);
        }
        return reply(request, List.of(), units, sizes.isEmpty() ? Use.READ : Use.WRITE);
    }

    private static byte[] reply(
            Structure request,
            List<Optional<EncodedItem>> items,
            SequencedMap<String, TableUnits> units,
            Use use) {
        ConsumedCapacity capacity = ConsumedCapacity.wanted(request);
        return JsonReply.object(reply -> {
            reply.startList("Responses");
            for (Optional<EncodedItem> item : items) {
                reply.startObject();
                if (item.isPresent()) {
                    reply.item("Item", item.get());
                }
                reply.endObject();
            }
            reply.endList();
            capacity.writeAll(reply, units, use);
        });
    }

    /// Reports an INSERT of an existing item as DuplicateItem.
    private static DynamoDbException canceled(
            TransactionOutcome.Canceled canceled, List<Action> actions) {
        DynamoDbError error = ErrorMapping.canceled(canceled).error();
        List<CancellationReason> reasons = new ArrayList<>();
        for (int i = 0; i < error.reasons().size(); i++) {
            CancellationReason reason = error.reasons().get(i);
            boolean isDuplicate =
                    actions.get(i) instanceof Action.Put
                            && reason.code().equals("ConditionalCheckFailed");
            reasons.add(
                    isDuplicate
                            ? new CancellationReason(
                                    "DuplicateItem", StatementRunner.DUPLICATE, reason.item())
                            : reason);
        }
        return ErrorMapping.canceled(reasons);
    }
}
