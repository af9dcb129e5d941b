package io.kvasir.router.dynamodb.operation;

import io.grpc.Deadline;
import io.kvasir.model.Limits;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.ErrorText;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.Errors;
import io.kvasir.proto.ExpressionCache;
import io.kvasir.router.dynamodb.error.DynamoDbErrorType;
import io.kvasir.router.dynamodb.error.DynamoDbException;
import io.kvasir.router.dynamodb.error.ErrorMapping;
import io.kvasir.router.dynamodb.json.Structure;
import io.kvasir.router.dynamodb.validation.ExpressionCheck;
import io.kvasir.routing.Caller;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.TableAdmin;
import io.kvasir.streams.ChangeStreams;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// An adapter from operations to the routing core. It applies the request timeout and translates
/// failures into DynamoDB errors.
public final class Core {
    private static final Logger LOG = LoggerFactory.getLogger(Core.class);
    private static final String NOT_FOUND = "Requested resource not found";
    private static final int LOOKUPS_IN_FLIGHT_MAX = 16;

    private final DataPlane items;
    private final TableAdmin tables;
    private final ChangeStreams streams;
    private final Duration timeout;
    private final Emulation emulation;
    private final TableEncryption encryption;
    private final ArnScope scope;
    private final ExpressionCheck expressions = new ExpressionCheck(new ExpressionCache());

    public Core(
            DataPlane items,
            TableAdmin tables,
            ChangeStreams streams,
            Duration timeout,
            Emulation emulation,
            BooleanSupplier encryptedVolumes,
            ArnScope scope) {
        this.items = items;
        this.tables = tables;
        this.streams = streams;
        this.timeout = timeout;
        this.emulation = emulation;
        this.encryption = TableEncryption.of(emulation, encryptedVolumes);
        this.scope = scope;
    }

    public DataPlane items() {
        return items;
    }

    public TableAdmin tables() {
        return tables;
    }

    public ChangeStreams streams() {
        return streams;
    }

    public Emulation emulation() {
        return emulation;
    }

    public TableEncryption encryption() {
        return encryption;
    }

    /// Rejects a request whose ARNs do not belong to the region that will execute it.
    public void requireScope(Call call, Structure request, String region) {
        scope.require(request, region, call, tables);
    }

    /// Rejects an ARN that does not belong to this region.
    public void requireScope(Call call, String arn) {
        scope.require(arn, scope.here().region(), call, tables);
    }

    public Namespace namespace(Call call) {
        return emulation.isolates()
                ? Namespace.of(call.principal(), call.region().get())
                : Namespace.SHARED;
    }

    /// Returns a page of the tables in the caller's namespace.
    public TableAdmin.TablePage list(Call call, Optional<TableName> after, int limit) {
        Namespace namespace = namespace(call);
        return namespace.own(await(call, by -> tables.list(after.or(namespace::start), limit, by)));
    }

    /// Reads listed tables from the control plane, because the cached map can lack changes that
    /// were acknowledged. The stream is lazy, keeps the order, and skips tables deleted meanwhile.
    public Stream<Table> current(Call call, Stream<TableName> names) {
        return names.gather(
                        Gatherers.mapConcurrent(LOOKUPS_IN_FLIGHT_MAX, name -> current(call, name)))
                .flatMap(Optional::stream);
    }

    private Optional<Table> current(Call call, TableName name) {
        try {
            return Optional.of(DataPlane.await(tables.current(name, caller(call))));
        } catch (RequestFailedException e) {
            if (e.code() == ErrorCode.TABLE_NOT_FOUND) {
                return Optional.empty();
            }
            throw failed(call, e);
        }
    }

    public ExpressionCheck expressions() {
        return expressions;
    }

    /// @throws DynamoDbException if the request fails
    public <T> T await(Call call, Function<Caller, CompletableFuture<T>> request) {
        try {
            T result = DataPlane.await(request.apply(caller(call)));
            call.cacheAge().record(result);
            return result;
        } catch (RequestFailedException e) {
            throw failed(call, e);
        }
    }

    /// The variant of `await` for requests that block.
    public <T> T run(Call call, Function<Caller, T> request) {
        try {
            return request.apply(caller(call));
        } catch (RequestFailedException e) {
            throw failed(call, e);
        } catch (InvalidArgumentException e) {
            throw ErrorMapping.exception(Errors.of(e));
        }
    }

    /// The non-blocking variant of `await`.
    ///
    /// @return a future that fails with a DynamoDbException if the request fails
    public <T> CompletableFuture<T> callAsync(
            Call call, Function<Caller, CompletableFuture<T>> request) {
        return request.apply(caller(call))
                .exceptionallyCompose(thrown ->
                        CompletableFuture.failedFuture(
                                Errors.cause(thrown) instanceof RequestFailedException e
                                        ? failed(call, e)
                                        : thrown));
    }

    /// Returns a table that can serve item requests.
    ///
    /// @throws DynamoDbException ResourceNotFoundException if there is none
    public Table serving(Call call, TableName name) {
        return await(call, by -> tables.serving(name, by));
    }

    /// The non-blocking variant of [#serving].
    public CompletableFuture<Table> servingAsync(Call call, TableName name) {
        return callAsync(call, by -> tables.serving(name, by));
    }

    /// Returns a table in any state from the control plane, or from the cache if the control plane
    /// is unavailable.
    ///
    /// @throws DynamoDbException ResourceNotFoundException, with the name, if there is no such
    ///   table
    public Table described(Call call, TableName name) {
        try {
            return DataPlane.await(tables.describe(name, caller(call)));
        } catch (RequestFailedException e) {
            Optional<Table> cached = tables.cached(name);
            boolean unreachable =
                    e.code() == ErrorCode.UNAVAILABLE || e.code() == ErrorCode.DEADLINE_EXCEEDED;
            if (unreachable && cached.isPresent()) {
                return cached.get();
            }
            throw tableFailure(call, e, name);
        }
    }

    /// Like [#described], but empty if there is no such table.
    public Optional<Table> find(Call call, TableName name) {
        try {
            return Optional.of(described(call, name));
        } catch (DynamoDbException e) {
            if (e.error().type() == DynamoDbErrorType.RESOURCE_NOT_FOUND) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /// @throws DynamoDbException if the request fails; the error for a missing table names it
    public <T> T awaitTable(
            Call call, TableName name, Function<Caller, CompletableFuture<T>> request) {
        try {
            return DataPlane.await(request.apply(caller(call)));
        } catch (RequestFailedException e) {
            throw tableFailure(call, e, name);
        }
    }

    private static DynamoDbException tableFailure(
            Call call, RequestFailedException e, TableName name) {
        return switch (e.code()) {
            case TABLE_NOT_FOUND -> notFound(name.value());
            case TABLE_ALREADY_EXISTS ->
                    DynamoDbException.of(
                            DynamoDbErrorType.RESOURCE_IN_USE, "Table already exists: " + name);
            default -> failed(call, e);
        };
    }

    /// Logs internal errors, because the client receives only the DynamoDB error.
    private static DynamoDbException failed(Call call, RequestFailedException e) {
        if (e.code() == ErrorCode.INTERNAL) {
            LOG.error("{} by '{}' failed", call.operation(), ErrorText.value(call.principal()), e);
        }
        return ErrorMapping.exception(e.failure());
    }

    static DynamoDbException notFound(String table) {
        return DynamoDbException.of(
                DynamoDbErrorType.RESOURCE_NOT_FOUND,
                NOT_FOUND + ": Table: " + table + " not found");
    }

    /// Each step of an operation gets the full timeout.
    private Caller caller(Call call) {
        return new Caller(
                call.principal(),
                call.operation(),
                Deadline.after(timeout.toMillis(), TimeUnit.MILLISECONDS),
                call.guard(),
                call.isGone(),
                "",
                call.allowance());
    }

    /// Parses a table name or ARN that has passed the shape's constraints and [ArnScope].
    ///
    /// @throws DynamoDbException ValidationException if the name is too short, or the ARN is not a
    ///   table's
    public static TableName name(String nameOrArn) {
        String name = nameOrArn;
        if (nameOrArn.startsWith("arn:")) {
            int slash = nameOrArn.indexOf(":table/");
            name = slash < 0 ? "" : nameOrArn.substring(slash + ":table/".length());
        } else if (name.length() < Limits.TABLE_NAME_CHARS_MIN) {
            throw DynamoDbException.validation(
                    "1 validation error detected: Value '"
                            + name
                            + "' at 'tableName' failed to satisfy constraint: Member must have"
                            + " length greater than or equal to "
                            + Limits.TABLE_NAME_CHARS_MIN);
        }
        try {
            return new TableName(name);
        } catch (InvalidArgumentException e) {
            throw DynamoDbException.validation(
                    "Invalid TableArn: "
                            + ErrorText.value(nameOrArn)
                            + " is not the ARN of a table");
        }
    }
}
