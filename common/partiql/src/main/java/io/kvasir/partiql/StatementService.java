package io.kvasir.partiql;

import io.kvasir.model.Limits;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.expression.partiql.KeyedCondition;
import io.kvasir.model.expression.partiql.Statement;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.Errors;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.v1.BatchExecuteStatementRequest;
import io.kvasir.proto.v1.BatchExecuteStatementResponse;
import io.kvasir.proto.v1.ExecuteStatementRequest;
import io.kvasir.proto.v1.ExecuteStatementResponse;
import io.kvasir.proto.v1.ExecuteTransactionRequest;
import io.kvasir.proto.v1.ExecuteTransactionResponse;
import io.kvasir.proto.v1.FoundItem;
import io.kvasir.proto.v1.StatementResult;
import io.kvasir.proto.v1.TransactGetResponse;
import io.kvasir.routing.Caller;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.Guard;
import io.kvasir.routing.request.EncodedItem;
import io.kvasir.routing.request.GetReply;
import io.kvasir.routing.request.ReadOptions;
import io.kvasir.routing.request.ReplyInfo;
import io.kvasir.routing.request.TransactGet;
import io.kvasir.routing.request.TransactWrite;
import io.kvasir.routing.request.TransactWrite.Action;
import io.kvasir.routing.request.WriteReply;
import io.kvasir.routing.wire.DataReplies;
import io.kvasir.routing.wire.DataRequests;
import io.kvasir.routing.wire.Statements;
import io.kvasir.routing.wire.TransactionReplies;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/// The PartiQL methods of `kvasir.v1.Data`. Each call runs on a virtual thread of `threads`,
/// because it may wait for several responses.
public final class StatementService implements Statements {
    private static final int BATCH_STATEMENTS_MAX = 25;
    private static final int STATEMENT_CHARS_MAX = 8192;
    private static final String DUPLICATE = "Duplicate primary key exists in table";

    private final DataPlane items;
    private final Tables tables;
    private final Executor threads;

    /// A lookup of tables that serve requests.
    @FunctionalInterface
    public interface Tables {
        CompletableFuture<Table> serving(TableName name, Caller caller);
    }

    public StatementService(DataPlane items, Tables tables, Executor threads) {
        this.items = items;
        this.tables = tables;
        this.threads = threads;
    }

    @Override
    public CompletableFuture<ExecuteStatementResponse> execute(
            ExecuteStatementRequest request, Caller caller) {
        return CompletableFuture.supplyAsync(() -> executed(request, caller), threads);
    }

    @Override
    public CompletableFuture<BatchExecuteStatementResponse> executeBatch(
            BatchExecuteStatementRequest request, Caller caller) {
        return CompletableFuture.supplyAsync(() -> batch(request, caller), threads);
    }

    @Override
    public CompletableFuture<ExecuteTransactionResponse> executeTransaction(
            ExecuteTransactionRequest request, Caller caller) {
        return CompletableFuture.supplyAsync(() -> transaction(request, caller), threads);
    }

    private ExecuteStatementResponse executed(ExecuteStatementRequest request, Caller caller) {
        Statement statement = parsed(request.getStatement());
        requireNoExists(statement);
        Table table = table(statement, caller);
        if (statement instanceof Statement.Select select) {
            return selected(request, select, table, caller);
        }
        if (!request.getNextToken().isEmpty()) {
            throw new InvalidArgumentException("next_token is only allowed with SELECT statements");
        }
        Action action = action(request.getStatement(), statement, table);
        WriteReply written;
        try {
            written = DataPlane.await(write(action, caller));
        } catch (RequestFailedException e) {
            throw named(action, e.failure()).toException();
        }
        ExecuteStatementResponse.Builder reply =
                ExecuteStatementResponse.newBuilder().setInfo(DataReplies.info(written.info()));
        attributes(written).ifPresent(item -> reply.addItems(ItemCodec.toWire(item.item())));
        return reply.build();
    }

    private ExecuteStatementResponse selected(
            ExecuteStatementRequest request, Statement.Select select, Table table, Caller caller) {
        if (request.getLimit() < 0) {
            throw new InvalidArgumentException("limit does not fit in 31 bits");
        }
        SelectRun run = new SelectRun(select, table);
        int fingerprint =
                run.fingerprint(
                        request.getStatement().getText(), parameters(request.getStatement()));
        SelectCursor from =
                request.getNextToken().isEmpty()
                        ? SelectCursor.START
                        : SelectCursor.ofToken(request.getNextToken(), fingerprint);
        SelectReply found =
                run.read(
                        items,
                        from,
                        request.getLimit(),
                        DataRequests.read(request.getOptions()),
                        caller);
        ExecuteStatementResponse.Builder reply = ExecuteStatementResponse.newBuilder();
        found.items().forEach(item -> reply.addItems(DataReplies.plainItem(item)));
        found.next().ifPresent(next -> reply.setNextToken(next.token(fingerprint)));
        reply.setInfo(DataReplies.info(found.info()));
        return reply.build();
    }

    private BatchExecuteStatementResponse batch(
            BatchExecuteStatementRequest request, Caller caller) {
        requireCount(request.getStatementsCount(), BATCH_STATEMENTS_MAX);
        List<Statement> statements = parsed(request.getStatementsList());
        statements.forEach(StatementService::requireNoExists);
        if (statements.stream().map(Statement.Select.class::isInstance).distinct().count() > 1) {
            throw new InvalidArgumentException(
                    "Read and write statements cannot be mixed in the same batch");
        }
        ReadOptions options = DataRequests.read(request.getOptions());
        List<Supplier<Result>> started = new ArrayList<>();
        for (int i = 0; i < statements.size(); i++) {
            Guard part = caller.guard().part();
            Supplier<Result> running =
                    start(
                            request.getStatements(i),
                            statements.get(i),
                            options,
                            caller.withGuard(part));
            started.add(() -> {
                Result result = running.get();
                part.end(result.outcome());
                return result;
            });
        }
        BatchExecuteStatementResponse.Builder reply = BatchExecuteStatementResponse.newBuilder();
        ReplyInfo info = ReplyInfo.NONE;
        for (Supplier<Result> each : started) {
            Result result = each.get();
            info = info.and(result.info());
            reply.addResults(result.wire());
        }
        return reply.setInfo(DataReplies.info(info)).build();
    }

    private record Result(StatementResult wire, ReplyInfo info, String outcome) {
        static Result of(Optional<EncodedItem> item, ReplyInfo info) {
            StatementResult.Builder wire = StatementResult.newBuilder();
            item.ifPresent(found -> wire.setItem(DataReplies.plainItem(found)));
            return new Result(wire.build(), info, Guard.DONE);
        }

        static Result failed(RequestFailure failure) {
            return new Result(
                    StatementResult.newBuilder().setError(Errors.toWire(failure)).build(),
                    ReplyInfo.NONE,
                    failure.code().name());
        }
    }

    private Supplier<Result> start(
            io.kvasir.proto.v1.Statement wire,
            Statement statement,
            ReadOptions options,
            Caller caller) {
        try {
            Table table = table(statement, caller);
            if (statement instanceof Statement.Select select) {
                KeyedSelect keyed = keyed(select, table, options);
                CompletableFuture<GetReply> reading = items.get(keyed.request(), caller);
                return ended(reading, got -> Result.of(keyed.result(got.item()), got.info()));
            }
            Action action = action(wire, statement, table);
            CompletableFuture<WriteReply> writing = write(action, caller);
            return ended(
                    writing,
                    written -> Result.of(attributes(written), written.info()),
                    failure -> named(action, failure));
        } catch (RequestFailedException | InvalidArgumentException e) {
            Result failed = Result.failed(Errors.of(e));
            return () -> failed;
        }
    }

    private static <R> Supplier<Result> ended(
            CompletableFuture<R> reply, Function<R, Result> result) {
        return ended(reply, result, failure -> failure);
    }

    private static <R> Supplier<Result> ended(
            CompletableFuture<R> reply,
            Function<R, Result> result,
            UnaryOperator<RequestFailure> naming) {
        return () -> {
            try {
                return result.apply(DataPlane.await(reply));
            } catch (RequestFailedException e) {
                return Result.failed(naming.apply(e.failure()));
            }
        };
    }

    private ExecuteTransactionResponse transaction(
            ExecuteTransactionRequest request, Caller caller) {
        requireCount(request.getStatementsCount(), Limits.TRANSACTION_ACTIONS_MAX);
        List<Statement> statements = parsed(request.getStatementsList());
        long reads = statements.stream().filter(Statement.Select.class::isInstance).count();
        if (reads > 0 && reads < statements.size()) {
            throw new InvalidArgumentException(
                    "The entire transaction must consist of either read statements or write"
                            + " statements, you cannot mix both in one transaction");
        }
        return reads > 0
                ? readTransaction(statements, caller)
                : writeTransaction(request, statements, caller);
    }

    private ExecuteTransactionResponse readTransaction(List<Statement> statements, Caller caller) {
        List<KeyedSelect> selects = new ArrayList<>();
        for (Statement statement : statements) {
            selects.add(
                    keyed(
                            (Statement.Select) statement,
                            table(statement, caller),
                            ReadOptions.STRONG));
        }
        TransactGet get = new TransactGet(selects.stream().map(KeyedSelect::request).toList());
        var found = DataPlane.await(items.transactGet(get, caller));
        TransactGetResponse units = TransactionReplies.of(found, get);
        ExecuteTransactionResponse.Builder reply =
                ExecuteTransactionResponse.newBuilder().setInfo(units.getInfo());
        for (int i = 0; i < selects.size(); i++) {
            FoundItem.Builder item = FoundItem.newBuilder();
            selects.get(i)
                    .result(found.items().get(i).item())
                    .ifPresent(each -> item.setItem(DataReplies.plainItem(each)));
            reply.addItems(item);
        }
        return reply.build();
    }

    private ExecuteTransactionResponse writeTransaction(
            ExecuteTransactionRequest request, List<Statement> statements, Caller caller) {
        List<Action> actions = new ArrayList<>();
        for (int i = 0; i < statements.size(); i++) {
            Statement statement = statements.get(i);
            actions.add(action(request.getStatements(i), statement, table(statement, caller)));
        }
        TransactWrite write = new TransactWrite(actions, request.getClientRequestToken());
        var outcome = DataPlane.await(items.transactWrite(write, caller));
        var written = TransactionReplies.of(outcome, write);
        ExecuteTransactionResponse.Builder reply =
                ExecuteTransactionResponse.newBuilder()
                        .setInfo(written.getInfo())
                        .addAllItems(written.getItemsList());
        if (actions.stream().noneMatch(Action::returnsValues)) {
            actions.forEach(action -> reply.addItems(FoundItem.getDefaultInstance()));
        }
        return reply.build();
    }

    private static void requireCount(int count, int most) {
        if (count < 1 || count > most) {
            throw new InvalidArgumentException(
                    "the request has " + count + " statements; it must have 1 to " + most);
        }
    }

    private static void requireNoExists(Statement statement) {
        if (statement instanceof Statement.Exists) {
            throw new InvalidArgumentException("EXISTS() is only supported in ExecuteTransaction");
        }
    }

    private static List<Statement> parsed(List<io.kvasir.proto.v1.Statement> all) {
        List<Statement> statements = new ArrayList<>();
        for (io.kvasir.proto.v1.Statement wire : all) {
            try {
                statements.add(parsed(wire));
            } catch (InvalidArgumentException e) {
                throw new InvalidArgumentException(
                        "statement " + (statements.size() + 1) + ": " + e.getMessage());
            }
        }
        return statements;
    }

    private static Statement parsed(io.kvasir.proto.v1.Statement wire) {
        int length = wire.getText().length();
        if (length < 1 || length > STATEMENT_CHARS_MAX) {
            throw new InvalidArgumentException(
                    "the statement has "
                            + length
                            + " characters; it must have 1 to "
                            + STATEMENT_CHARS_MAX);
        }
        return Statement.parseExplained(wire.getText(), parameters(wire));
    }

    private static List<AttributeValue> parameters(io.kvasir.proto.v1.Statement wire) {
        return wire.getParametersList().stream().map(ItemCodec::fromWire).toList();
    }

    private Table table(Statement statement, Caller caller) {
        TableName name = new TableName(statement.table());
        return caller.guard()
                .authorize(statement, name, () -> DataPlane.await(tables.serving(name, caller)));
    }

    private static KeyedSelect keyed(Statement.Select select, Table table, ReadOptions options) {
        return new KeyedSelect(select, table, options);
    }

    private static Action action(
            io.kvasir.proto.v1.Statement wire, Statement statement, Table table) {
        KeyedCondition.requireWholeKey(statement, table.keySchema());
        return StatementWrites.action(statement, table, wire.getReturnItemOnConditionFailure());
    }

    private CompletableFuture<WriteReply> write(Action action, Caller caller) {
        return switch (action) {
            case Action.Put put -> items.put(put.request(), caller);
            case Action.Update update -> items.update(update.request(), caller);
            case Action.Delete delete -> items.delete(delete.request(), caller);
            case Action.Check check ->
                    throw new IllegalArgumentException(
                            "a condition check is only allowed in a transaction");
        };
    }

    private static Optional<EncodedItem> attributes(WriteReply written) {
        return written.attributes().filter(item -> !item.bytes().isEmpty());
    }

    /// Rewords a failed INSERT's condition failure as a duplicate key error.
    private static RequestFailure named(Action action, RequestFailure failure) {
        return action instanceof Action.Put && failure.code() == ErrorCode.CONDITION_FAILED
                ? new RequestFailure(
                        failure.code(), DUPLICATE, failure.item(), failure.retryAfter())
                : failure;
    }
}
