package io.kvasir.client;

import io.grpc.Deadline;
import io.grpc.MethodDescriptor;
import io.kvasir.client.transport.Retries;
import io.kvasir.client.transport.Retries.Kind;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.table.IndexChange;
import io.kvasir.model.table.StreamChange;
import io.kvasir.model.table.StreamSettings;
import io.kvasir.model.table.TableChange;
import io.kvasir.model.table.TableName;
import io.kvasir.model.table.TableSize;
import io.kvasir.proto.Errors;
import io.kvasir.proto.TableSettingsCodec;
import io.kvasir.proto.v1.ClusterGrpc;
import io.kvasir.proto.v1.DataGrpc;
import io.kvasir.proto.v1.DescribeClusterRequest;
import io.kvasir.proto.v1.DescribeClusterResponse;
import io.kvasir.proto.v1.TablesGrpc;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The asynchronous API of a client, from [KvasirClient#async()]. Each future completes with a
/// result or a [KvasirException], at the latest shortly after the deadline. Futures complete on
/// virtual threads, so dependent stages may block; that of a cache hit is already complete.
/// Cancelling a future stops further retries, but not a request that was already sent.
///
/// ```java
/// client.async()
///         .get(GetItem.from("Songs", key))
///         .thenAccept(result -> System.out.println(result.item()));
/// ```
public final class KvasirAsyncClient {
    private final Retries retries;
    private final Requests requests;
    private final ClientConfig config;
    private final Executor callbacks;
    private final @Nullable ClientCache cache;

    KvasirAsyncClient(
            Retries retries,
            Requests requests,
            ClientConfig config,
            Executor callbacks,
            @Nullable ClientCache cache) {
        this.retries = retries;
        this.requests = requests;
        this.config = config;
        this.callbacks = callbacks;
        this.cache = cache;
    }

    /// See [KvasirClient#get].
    public CompletableFuture<GetResult> get(GetItem request) {
        if (cache != null && ClientCache.serves(request.read())) {
            GetResult hit = cache.hit(request);
            if (hit != null) {
                return CompletableFuture.completedFuture(hit);
            }
            var miss = cache.miss(request, deadline(request.read().timeout()));
            if (miss != null) {
                return answer(miss.call(), miss.result());
            }
        }
        return answer(
                () ->
                        retries.call(
                                DataGrpc.getGetItemMethod(),
                                requests.of(request),
                                Kind.READ,
                                deadline(request.read().timeout())),
                reply -> Replies.of(reply, request.read().session()));
    }

    /// See [KvasirClient#put].
    public CompletableFuture<WriteResult> put(PutItem request) {
        return answer(
                () ->
                        retries.call(
                                DataGrpc.getPutItemMethod(),
                                requests.of(request),
                                kind(request.write()),
                                deadline(request.write().timeout())),
                reply -> Replies.of(reply, request.write().session()),
                failure -> VersionCheck.explain(failure, request.table(), request.write()));
    }

    /// See [KvasirClient#update].
    public CompletableFuture<WriteResult> update(UpdateItem request) {
        return answer(
                () ->
                        retries.call(
                                DataGrpc.getUpdateItemMethod(),
                                requests.of(request),
                                kind(request.write()),
                                deadline(request.write().timeout())),
                reply -> Replies.of(reply, request.write().session()),
                failure -> VersionCheck.explain(failure, request.table(), request.write()));
    }

    /// See [KvasirClient#delete].
    public CompletableFuture<WriteResult> delete(DeleteItem request) {
        return answer(
                () ->
                        retries.call(
                                DataGrpc.getDeleteItemMethod(),
                                requests.of(request),
                                kind(request.write()),
                                deadline(request.write().timeout())),
                reply -> Replies.of(reply, request.write().session()),
                failure -> VersionCheck.explain(failure, request.table(), request.write()));
    }

    /// Reads one page of a query.
    public CompletableFuture<PageResult> query(Query request) {
        if (cache != null && ClientCache.serves(request.read())) {
            PageResult hit = cache.hit(request);
            if (hit != null) {
                return CompletableFuture.completedFuture(hit);
            }
            var miss = cache.miss(request, deadline(request.read().timeout()));
            if (miss != null) {
                return answer(miss.call(), miss.result());
            }
        }
        return answer(
                () ->
                        retries.call(
                                DataGrpc.getQueryMethod(),
                                requests.of(request),
                                Kind.READ,
                                deadline(request.read().timeout())),
                reply -> Replies.of(reply, request.read().session()));
    }

    /// Reads one page of a scan.
    public CompletableFuture<PageResult> scan(Scan request) {
        return answer(
                () ->
                        retries.call(
                                DataGrpc.getScanMethod(),
                                requests.of(request),
                                Kind.READ,
                                deadline(request.read().timeout())),
                reply -> Replies.of(reply, request.read().session()));
    }

    /// Reads items by key, retrying unprocessed keys until the deadline.
    public CompletableFuture<BatchGetResult> batchGet(BatchGet request) {
        if (cache != null && ClientCache.serves(request)) {
            var rest = cache.lookUp(request, deadline(request.read().timeout()));
            return answer(rest.call(), rest.result());
        }
        return answer(
                () ->
                        new BatchGetCall(retries, request, deadline(request.read().timeout()))
                                .start(),
                Function.identity());
    }

    /// Puts and deletes items, retrying unprocessed writes until the deadline.
    public CompletableFuture<BatchWriteResult> batchWrite(BatchWrite request) {
        return answer(
                () ->
                        new BatchWriteCall(retries, requests, request, deadline(request.timeout()))
                                .start(),
                Function.identity());
    }

    /// Writes atomically across any tables. A [TransactionCanceledException] has a reason for each
    /// action.
    public CompletableFuture<TransactResult> transactWrite(TransactWrite request) {
        return answer(
                () ->
                        retries.call(
                                DataGrpc.getTransactWriteMethod(),
                                TransactionMessages.of(
                                        request, requests.token(request.clientRequestToken())),
                                kind(request.clientRequestToken()),
                                deadline(request.timeout())),
                TransactionMessages::of,
                failure -> VersionCheck.explain(failure, request));
    }

    /// Reads items from one consistent snapshot.
    public CompletableFuture<TransactResult> transactGet(TransactGet request) {
        return answer(
                () ->
                        retries.call(
                                DataGrpc.getTransactGetMethod(),
                                TransactionMessages.of(request),
                                Kind.READ,
                                deadline(request.timeout())),
                TransactionMessages::of);
    }

    /// Runs one PartiQL statement; a SELECT returns one page.
    public CompletableFuture<StatementPage> execute(ExecuteStatement request) {
        return answer(
                () ->
                        retries.call(
                                DataGrpc.getExecuteStatementMethod(),
                                TransactionMessages.of(request),
                                request.statement().isRead() ? Kind.READ : Kind.WRITE,
                                deadline(request.read().timeout())),
                reply -> TransactionMessages.of(reply, request.read().session()));
    }

    /// Runs single-item statements independently, either all reads or all writes, and returns a
    /// result for each.
    public CompletableFuture<List<StatementResult>> executeBatch(
            List<Statement> statements, ReadSettings read) {
        return answer(
                () ->
                        retries.call(
                                DataGrpc.getBatchExecuteStatementMethod(),
                                TransactionMessages.of(statements, read),
                                statements.stream().allMatch(Statement::isRead)
                                        ? Kind.READ
                                        : Kind.WRITE,
                                deadline(read.timeout())),
                TransactionMessages::of);
    }

    /// Runs statements atomically: either only reads, or only writes and checks.
    ///
    /// @param clientRequestToken the idempotency token; if empty, the client generates one unless
    ///   it was built without tokens
    public CompletableFuture<TransactResult> executeTransaction(
            List<Statement> statements, Optional<String> clientRequestToken) {
        return answer(
                () ->
                        retries.call(
                                DataGrpc.getExecuteTransactionMethod(),
                                TransactionMessages.of(
                                        statements, requests.token(clientRequestToken)),
                                kind(clientRequestToken),
                                deadline(Optional.empty())),
                TransactionMessages::of);
    }

    /// Creates a table. Unlike the blocking client, this does not wait until the table is active.
    public CompletableFuture<TableDescription> createTable(String name, KeySchema schema) {
        return createTable(name, schema, List.of());
    }

    /// Creates a table with secondary indexes, without waiting until it is active.
    public CompletableFuture<TableDescription> createTable(
            String name, KeySchema schema, List<TableIndex> indexes) {
        return createTable(name, schema, indexes, Optional.empty());
    }

    /// Creates a table with indexes and a change stream, without waiting until it is active.
    public CompletableFuture<TableDescription> createTable(
            String name,
            KeySchema schema,
            List<TableIndex> indexes,
            Optional<StreamSettings> stream) {
        return answer(
                () ->
                        retries.call(
                                TablesGrpc.getCreateTableMethod(),
                                Requests.createTable(name, schema, indexes, stream),
                                Kind.WRITE,
                                deadline(Optional.empty())),
                Replies::of);
    }

    /// See [KvasirClient#describeTable].
    public CompletableFuture<TableDescription> describeTable(String name) {
        return answer(
                () ->
                        retries.call(
                                TablesGrpc.getDescribeTableMethod(),
                                Requests.describeTable(name),
                                Kind.READ,
                                deadline(Optional.empty())),
                Replies::of);
    }

    /// See [KvasirClient#tableSize].
    public CompletableFuture<Optional<TableSize>> tableSize(String table) {
        return answer(
                () ->
                        retries.call(
                                TablesGrpc.getDescribeTableMethod(),
                                Requests.tableSize(table),
                                Kind.READ,
                                deadline(Optional.empty())),
                Replies::size);
    }

    /// See [KvasirClient#deleteTable].
    public CompletableFuture<TableDescription> deleteTable(String name) {
        return answer(
                () ->
                        retries.call(
                                TablesGrpc.getDeleteTableMethod(),
                                Requests.deleteTable(name),
                                Kind.WRITE,
                                deadline(Optional.empty())),
                Replies::of);
    }

    /// See [KvasirClient#createIndex].
    public CompletableFuture<TableDescription> createIndex(String table, TableIndex index) {
        return updateTable(
                table,
                TableChange.NONE.with(
                        List.of(new IndexChange.Create(Indexes.of(index, List.of())))));
    }

    /// See [KvasirClient#deleteIndex].
    public CompletableFuture<TableDescription> deleteIndex(String table, String index) {
        return updateTable(table, TableChange.NONE.with(List.of(new IndexChange.Delete(index))));
    }

    /// See [KvasirClient#updateStream].
    public CompletableFuture<TableDescription> updateStream(String table, StreamChange change) {
        return updateTable(table, TableChange.NONE.with(change));
    }

    /// See [KvasirClient#describeExpiry].
    public CompletableFuture<Expiry> describeExpiry(String table) {
        return answer(
                () ->
                        retries.call(
                                TablesGrpc.getDescribeTableMethod(),
                                Requests.describeTable(table),
                                Kind.READ,
                                deadline(Optional.empty())),
                Replies::expiry);
    }

    /// See [KvasirClient#updateTable].
    public CompletableFuture<TableDescription> updateTable(String table, TableChange change) {
        return answer(
                () ->
                        retries.call(
                                TablesGrpc.getUpdateTableMethod(),
                                TableSettingsCodec.toWire(new TableName(table), change),
                                Kind.WRITE,
                                deadline(Optional.empty())),
                Replies::of);
    }

    /// See [KvasirClient#updateExpiry(String, Optional, boolean)].
    public CompletableFuture<Expiry> updateExpiry(
            String table, Optional<String> attribute, boolean returnsExpired) {
        return answer(
                () ->
                        retries.call(
                                TablesGrpc.getUpdateTableMethod(),
                                Requests.updateExpiry(table, attribute, returnsExpired),
                                Kind.WRITE,
                                deadline(Optional.empty())),
                Replies::expiry);
    }

    /// Lists one page of table names.
    ///
    /// @param after the name to start after; empty to start at the first
    /// @param limit 1 to 100
    public CompletableFuture<TablePage> listTables(Optional<String> after, int limit) {
        return answer(
                () ->
                        retries.call(
                                TablesGrpc.getListTablesMethod(),
                                Requests.listTables(after, limit),
                                Kind.READ,
                                deadline(Optional.empty())),
                Replies::of);
    }

    /// Describes the cluster's nodes and partitions, in the types of the gRPC protocol.
    public CompletableFuture<DescribeClusterResponse> describeCluster() {
        return answer(
                () ->
                        retries.call(
                                ClusterGrpc.getDescribeClusterMethod(),
                                DescribeClusterRequest.getDefaultInstance(),
                                Kind.READ,
                                deadline(Optional.empty())),
                Function.identity());
    }

    /// Sends one administrative request.
    <Q, R> CompletableFuture<R> admin(MethodDescriptor<Q, R> method, Q request, Kind kind) {
        return answer(
                () -> retries.call(method, request, kind, deadline(Optional.empty())),
                Function.identity());
    }

    private Kind kind(WriteSettings write) {
        return kind(write.clientRequestToken());
    }

    private Kind kind(Optional<String> clientRequestToken) {
        if (clientRequestToken.isPresent()) {
            return Kind.WRITE_WITH_OWN_TOKEN;
        }
        return config.tokens() ? Kind.REPEATABLE_WRITE : Kind.WRITE;
    }

    private Deadline deadline(Optional<Duration> timeout) {
        return Deadline.after(timeout.orElse(config.timeout()).toNanos(), TimeUnit.NANOSECONDS);
    }

    private <R, T> CompletableFuture<T> answer(
            Supplier<CompletableFuture<R>> call, Function<R, T> result) {
        return answer(call, result, KvasirException::of);
    }

    private <R, T> CompletableFuture<T> answer(
            Supplier<CompletableFuture<R>> call,
            Function<R, T> result,
            Function<RequestFailure, KvasirException> exception) {
        CompletableFuture<R> reply;
        try {
            reply = call.get();
        } catch (InvalidArgumentException invalid) {
            return CompletableFuture.failedFuture(KvasirException.of(Errors.of(invalid)));
        }
        CompletableFuture<T> answered =
                reply.handleAsync(
                        (value, thrown) -> {
                            if (thrown == null) {
                                return result.apply(value);
                            }
                            throw asKvasir(thrown, exception);
                        },
                        callbacks);
        var unused =
                answered.whenComplete((value, thrown) -> {
                    if (answered.isCancelled()) {
                        reply.cancel(false);
                    }
                });
        return answered;
    }

    private static RuntimeException asKvasir(
            Throwable thrown, Function<RequestFailure, KvasirException> exception) {
        Throwable cause = Errors.cause(thrown);
        if (cause instanceof RequestFailedException failed) {
            return exception.apply(failed.failure());
        }
        return cause instanceof RuntimeException unchecked
                ? unchecked
                : new CompletionException(cause);
    }
}
