package io.kvasir.router.dynamodb.operation.partiql;

import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.expression.partiql.Statement;
import io.kvasir.model.table.Table;
import io.kvasir.partiql.SelectCursor;
import io.kvasir.partiql.SelectReply;
import io.kvasir.partiql.SelectRun;
import io.kvasir.router.dynamodb.error.DynamoDbException;
import io.kvasir.router.dynamodb.json.JsonReply;
import io.kvasir.router.dynamodb.json.Structure;
import io.kvasir.router.dynamodb.operation.ApiOperation;
import io.kvasir.router.dynamodb.operation.Call;
import io.kvasir.router.dynamodb.operation.ConsumedCapacity;
import io.kvasir.router.dynamodb.operation.Core;
import io.kvasir.router.dynamodb.operation.Requests;
import io.kvasir.router.dynamodb.shape.Shape;
import io.kvasir.router.dynamodb.shape.Shapes;
import io.kvasir.routing.request.EncodedItem;
import io.kvasir.routing.request.TransactWrite.Action;
import io.kvasir.routing.request.WriteReply;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// The handler of ExecuteStatement.
record ExecuteStatementHandler(Core core) implements ApiOperation.Handler<byte[]> {
    private static final int TOKEN_CHARS_MAX = 32_768;
    static final Shape.Structure INPUT =
            Shape.structure("ExecuteStatementInput")
                    .require("Statement", StatementRunner.TEXT)
                    .with("Parameters", StatementRunner.PARAMETERS)
                    .with("ConsistentRead", Shape.flag())
                    .with("NextToken", Shape.text().lengths(1, TOKEN_CHARS_MAX))
                    .with("ReturnConsumedCapacity", Shapes.CONSUMED_CAPACITY)
                    .with("Limit", Shape.integer(1, Integer.MAX_VALUE))
                    .with("ReturnValuesOnConditionCheckFailure", Shapes.ON_CONDITION_FAILURE);

    @Override
    public byte[] handle(Structure request, Call call) {
        Statement statement = StatementRunner.parse(request);
        StatementRunner.requireNoExists(statement);
        Table table = StatementRunner.table(core, call, statement);
        return statement instanceof Statement.Select select
                ? select(call, request, select, table)
                : write(call, request, statement, table);
    }

    private byte[] select(Call call, Structure request, Statement.Select select, Table table) {
        SelectRun run = StatementRunner.checked(() -> new SelectRun(select, table));
        IntSupplier fingerprint =
                () ->
                        run.fingerprint(
                                request.text("Statement", ""), StatementRunner.parameters(request));
        @Nullable String token = request.text("NextToken");
        @Nullable Long limit = request.whole("Limit");
        SelectReply found =
                StatementRunner.checked(() -> {
                    SelectCursor from =
                            token == null
                                    ? SelectCursor.START
                                    : SelectCursor.ofToken(token, fingerprint.getAsInt());
                    if (run.isByGlobalIndex() && request.flag("ConsistentRead")) {
                        throw new InvalidArgumentException(
                                "Strongly consistent read is not supported on Global Secondary"
                                        + " Indexes");
                    }
                    return core.await(
                            call,
                            by ->
                                    CompletableFuture.completedFuture(
                                            run.read(
                                                    core.items(),
                                                    from,
                                                    limit == null ? 0 : limit.intValue(),
                                                    Requests.read(request),
                                                    by)));
                });
        ConsumedCapacity capacity = ConsumedCapacity.wanted(request);
        return JsonReply.object(reply -> {
            items(reply, found.items());
            if (found.next().isPresent()) {
                reply.text("NextToken", found.next().get().token(fingerprint.getAsInt()));
            }
            if (found.lastEvaluatedKey().isPresent()) {
                reply.item("LastEvaluatedKey", found.lastEvaluatedKey().get());
            }
            capacity.write(
                    reply,
                    table.name().value(),
                    run.index(),
                    found.info().capacityUnits(),
                    found.fetchUnits());
        });
    }

    private byte[] write(Call call, Structure request, Statement statement, Table table) {
        Action action = StatementRunner.action(statement, table, request);
        WriteReply written = await(call, action);
        Optional<EncodedItem> attributes =
                written.attributes().filter(item -> !item.bytes().isEmpty());
        ConsumedCapacity capacity = ConsumedCapacity.wanted(request);
        return JsonReply.object(reply -> {
            items(reply, attributes.stream().toList());
            capacity.write(reply, table.name().value(), written.units());
        });
    }

    private WriteReply await(Call call, Action action) {
        try {
            return core.await(call, by -> StatementRunner.write(core.items(), action, by));
        } catch (DynamoDbException e) {
            throw new DynamoDbException(StatementRunner.failure(action, e.error()));
        }
    }

    private static void items(JsonReply reply, List<EncodedItem> items) throws IOException {
        reply.startList("Items");
        for (EncodedItem item : items) {
            reply.item(item);
        }
        reply.endList();
    }
}
