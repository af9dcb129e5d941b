package io.kvasir.router.dynamodb.operation.partiql;

import io.kvasir.model.Bytes;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.expression.partiql.Statement;
import io.kvasir.model.table.ItemKeys;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableUnits;
import io.kvasir.partiql.KeyedSelect;
import io.kvasir.router.dynamodb.error.DynamoDbError;
import io.kvasir.router.dynamodb.error.DynamoDbException;
import io.kvasir.router.dynamodb.error.ErrorMapping;
import io.kvasir.router.dynamodb.json.JsonReply;
import io.kvasir.router.dynamodb.json.Structure;
import io.kvasir.router.dynamodb.operation.ApiOperation;
import io.kvasir.router.dynamodb.operation.Call;
import io.kvasir.router.dynamodb.operation.ConsumedCapacity;
import io.kvasir.router.dynamodb.operation.Core;
import io.kvasir.router.dynamodb.operation.Requests;
import io.kvasir.router.dynamodb.shape.Shape;
import io.kvasir.router.dynamodb.shape.Shapes;
import io.kvasir.routing.Caller;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.Guard;
import io.kvasir.routing.request.EncodedItem;
import io.kvasir.routing.request.GetReply;
import io.kvasir.routing.request.TransactWrite.Action;
import io.kvasir.routing.request.WriteReply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/// The handler of BatchExecuteStatement: concurrent statements with independent outcomes.
record BatchExecuteStatementHandler(Core core) implements ApiOperation.Handler<byte[]> {
    private static final int STATEMENTS_MAX = 25;
    static final Shape.Structure INPUT =
            Shape.structure("BatchExecuteStatementInput")
                    .require(
                            "Statements",
                            Shape.listOf(
                                    Shape.structure("BatchStatementRequest")
                                            .require("Statement", StatementRunner.TEXT)
                                            .with("Parameters", StatementRunner.PARAMETERS)
                                            .with("ConsistentRead", Shape.flag())
                                            .with(
                                                    "ReturnValuesOnConditionCheckFailure",
                                                    Shapes.ON_CONDITION_FAILURE),
                                    1,
                                    STATEMENTS_MAX))
                    .with("ReturnConsumedCapacity", Shapes.CONSUMED_CAPACITY);

    /// @param table the table name; empty if the statement could not be parsed
    private record Outcome(
            String table,
            Optional<EncodedItem> item,
            Optional<DynamoDbError> error,
            TableUnits units) {
        static Outcome failed(String table, DynamoDbError error) {
            return new Outcome(table, Optional.empty(), Optional.of(error), TableUnits.NONE);
        }
    }

    /// A parsed statement or its parse error.
    private record Read(
            Structure given, Optional<Statement> statement, Optional<DynamoDbError> error) {
        static Read of(Structure given) {
            try {
                Statement statement = StatementRunner.parse(given);
                StatementRunner.requireNoExists(statement);
                return new Read(given, Optional.of(statement), Optional.empty());
            } catch (DynamoDbException e) {
                return new Read(given, Optional.empty(), Optional.of(e.error()));
            }
        }
    }

    /// A prepared or rejected statement.
    ///
    /// @param key the key of the target item; empty if the statement is rejected
    private record Ready(Optional<Bytes> key, Function<Caller, Supplier<Outcome>> start) {
        static Ready rejected(String table, DynamoDbError error) {
            return new Ready(Optional.empty(), by -> () -> Outcome.failed(table, error));
        }
    }

    @Override
    public byte[] handle(Structure request, Call call) {
        List<Read> statements = request.structures("Statements").stream().map(Read::of).toList();
        requireOneKind(statements);
        List<Outcome> outcomes =
                core.await(
                        call, by -> CompletableFuture.completedFuture(run(call, statements, by)));
        ConsumedCapacity capacity = ConsumedCapacity.wanted(request);
        return JsonReply.object(reply -> {
            reply.startList("Responses");
            for (Outcome outcome : outcomes) {
                write(reply, outcome);
            }
            reply.endList();
            capacity.writeAll(reply, units(outcomes));
        });
    }

    private static void requireOneKind(List<Read> statements) {
        long kinds =
                statements.stream()
                        .flatMap(read -> read.statement().stream())
                        .map(Statement.Select.class::isInstance)
                        .distinct()
                        .count();
        if (kinds > 1) {
            throw DynamoDbException.validation(
                    "Read and write requests together in the same batch is not supported.");
        }
    }

    /// Prepares all statements, then starts all, then awaits each.
    private List<Outcome> run(Call call, List<Read> statements, Caller by) {
        List<Call> parts = statements.stream().map(_ -> call.part()).toList();
        List<Ready> ready =
                IntStream.range(0, parts.size())
                        .mapToObj(i -> ready(parts.get(i), statements.get(i)))
                        .toList();
        requireDistinct(ready);
        List<Supplier<Outcome>> started = new ArrayList<>();
        for (int i = 0; i < parts.size(); i++) {
            started.add(ready.get(i).start().apply(by.withGuard(parts.get(i).guard())));
        }
        List<Outcome> outcomes = started.stream().map(Supplier::get).toList();
        for (int i = 0; i < parts.size(); i++) {
            parts.get(i)
                    .guard()
                    .end(
                            outcomes.get(i)
                                    .error()
                                    .map(error -> error.type().exceptionName())
                                    .orElse(Guard.DONE));
        }
        return outcomes;
    }

    private static void requireDistinct(List<Ready> statements) {
        Set<Bytes> seen = new HashSet<>();
        for (Ready each : statements) {
            if (each.key().isPresent() && !seen.add(each.key().get())) {
                throw DynamoDbException.validation(
                        "Provided list of item keys contains duplicates");
            }
        }
    }

    private Ready ready(Call call, Read read) {
        if (read.statement().isEmpty()) {
            return Ready.rejected("", read.error().orElseThrow());
        }
        Statement statement = read.statement().get();
        try {
            Table table = StatementRunner.table(core, call, statement);
            return statement instanceof Statement.Select select
                    ? read(call, select, table, read.given())
                    : write(statement, table, read.given());
        } catch (DynamoDbException e) {
            return Ready.rejected(statement.table(), e.error());
        }
    }

    private Ready read(Call call, Statement.Select select, Table table, Structure given) {
        KeyedSelect keyed = keyed(select, table, given);
        Bytes key = StatementRunner.checked(() -> ItemKeys.ofKey(table, keyed.request().key()));
        return new Ready(
                Optional.of(key),
                by -> {
                    CompletableFuture<GetReply> reading =
                            core.items()
                                    .get(keyed.request(), by)
                                    .whenComplete((got, _) -> call.cacheAge().record(got));
                    return () -> outcome(table.name().value(), keyed, reading);
                });
    }

    private static Outcome outcome(
            String table, KeyedSelect select, CompletableFuture<GetReply> reading) {
        try {
            GetReply got = DataPlane.await(reading);
            return new Outcome(
                    table,
                    select.result(got.item()),
                    Optional.empty(),
                    new TableUnits(got.info().capacityUnits()));
        } catch (RequestFailedException e) {
            return Outcome.failed(table, ErrorMapping.error(e.failure()));
        }
    }

    private static KeyedSelect keyed(Statement.Select select, Table table, Structure given) {
        if (select.index().isPresent() && table.index(select.index().get()).isEmpty()) {
            throw DynamoDbException.validation("The table does not have the specified index");
        }
        try {
            return new KeyedSelect(select, table, Requests.read(given));
        } catch (InvalidArgumentException e) {
            throw DynamoDbException.validation(
                    "Select statements within BatchExecuteStatement must specify the primary key in"
                            + " the where clause.");
        }
    }

    private Ready write(Statement statement, Table table, Structure given) {
        Action action = StatementRunner.action(statement, table, given);
        Bytes key = StatementRunner.checked(() -> action.globalKey(table));
        return new Ready(
                Optional.of(key),
                by -> {
                    CompletableFuture<WriteReply> writing =
                            StatementRunner.write(core.items(), action, by);
                    return () -> outcome(table.name().value(), action, writing);
                });
    }

    private static Outcome outcome(
            String table, Action action, CompletableFuture<WriteReply> writing) {
        try {
            WriteReply written = DataPlane.await(writing);
            Optional<EncodedItem> attributes =
                    written.attributes().filter(item -> !item.bytes().isEmpty());
            return new Outcome(table, attributes, Optional.empty(), written.units());
        } catch (RequestFailedException e) {
            return Outcome.failed(
                    table, StatementRunner.failure(action, ErrorMapping.error(e.failure())));
        }
    }

    private static SequencedMap<String, TableUnits> units(List<Outcome> outcomes) {
        SequencedMap<String, TableUnits> units = new LinkedHashMap<>();
        for (Outcome outcome : outcomes) {
            if (outcome.error().isEmpty()) {
                units.merge(outcome.table(), outcome.units(), TableUnits::plus);
            }
        }
        return units;
    }

    private static void write(JsonReply reply, Outcome outcome) throws IOException {
        reply.startObject();
        if (outcome.error().isPresent()) {
            DynamoDbError error = outcome.error().get();
            reply.startObject("Error");
            reply.text("Code", code(error));
            reply.text("Message", error.message());
            if (error.item().isPresent()) {
                reply.item("Item", error.item().get());
            }
            reply.endObject();
        }
        if (!outcome.table().isEmpty()) {
            reply.text("TableName", outcome.table());
        }
        if (outcome.item().isPresent()) {
            reply.item("Item", outcome.item().get());
        }
        reply.endObject();
    }

    private static String code(DynamoDbError error) {
        return switch (error.type()) {
            case CONDITIONAL_CHECK_FAILED -> "ConditionalCheckFailed";
            case DUPLICATE_ITEM -> "DuplicateItem";
            case VALIDATION -> "ValidationError";
            case RESOURCE_NOT_FOUND -> "ResourceNotFound";
            case PROVISIONED_THROUGHPUT_EXCEEDED -> "ProvisionedThroughputExceeded";
            case THROTTLING -> "ThrottlingError";
            case REQUEST_LIMIT_EXCEEDED -> "RequestLimitExceeded";
            case ITEM_COLLECTION_SIZE_LIMIT_EXCEEDED -> "ItemCollectionSizeLimitExceeded";
            case TRANSACTION_CONFLICT -> "TransactionConflict";
            case ACCESS_DENIED -> "AccessDenied";
            default -> "InternalServerError";
        };
    }
}
