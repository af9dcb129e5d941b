package io.kvasir.client;

import io.grpc.MethodDescriptor;
import io.kvasir.client.transport.Retries.Kind;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.table.IndexChange;
import io.kvasir.model.table.StreamChange;
import io.kvasir.model.table.StreamSettings;
import io.kvasir.model.table.TableChange;
import io.kvasir.model.table.TableName;
import io.kvasir.model.table.TableSize;
import io.kvasir.proto.TableSettingsCodec;
import io.kvasir.proto.v1.ClusterGrpc;
import io.kvasir.proto.v1.DataGrpc;
import io.kvasir.proto.v1.DescribeClusterRequest;
import io.kvasir.proto.v1.DescribeClusterResponse;
import io.kvasir.proto.v1.TablesGrpc;
import io.kvasir.proto.v1.WriteItemResponse;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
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
    private final AsyncCalls calls;
    private final Requests requests;
    private final @Nullable ClientCache cache;

    KvasirAsyncClient(AsyncCalls calls, Requests requests, @Nullable ClientCache cache) {
        this.calls = calls;
        this.requests = requests;
        this.cache = cache;
    }

    /// See [KvasirClient#get].
    public CompletableFuture<GetResult> get(GetItem request) {
        if (cache != null && ClientCache.serves(request.read())) {
            GetResult hit = cache.hit(request);
            if (hit != null) {
                return CompletableFuture.completedFuture(hit);
            }
            var miss = cache.miss(request, calls.deadline(request.read().timeout()));
            if (miss != null) {
                return calls.run(miss.call(), miss.result());
            }
        }
        return calls.send(
                DataGrpc.getGetItemMethod(),
                () -> requests.of(request),
                Kind.READ,
                request.read().timeout(),
                reply -> Replies.of(reply, request.read().session()));
    }

    /// See [KvasirClient#put].
    public CompletableFuture<WriteResult> put(PutItem request) {
        return write(
                DataGrpc.getPutItemMethod(),
                () -> requests.of(request),
                request.table(),
                request.write());
    }

    /// See [KvasirClient#update].
    public CompletableFuture<WriteResult> update(UpdateItem request) {
        return write(
                DataGrpc.getUpdateItemMethod(),
                () -> requests.of(request),
                request.table(),
                request.write());
    }

    /// See [KvasirClient#delete].
    public CompletableFuture<WriteResult> delete(DeleteItem request) {
        return write(
                DataGrpc.getDeleteItemMethod(),
                () -> requests.of(request),
                request.table(),
                request.write());
    }

    /// Reads one page of a query.
    public CompletableFuture<PageResult> query(Query request) {
        if (cache != null && ClientCache.serves(request.read())) {
            PageResult hit = cache.hit(request);
            if (hit != null) {
                return CompletableFuture.completedFuture(hit);
            }
            var miss = cache.miss(request, calls.deadline(request.read().timeout()));
            if (miss != null) {
                return calls.run(miss.call(), miss.result());
            }
        }
        return calls.send(
                DataGrpc.getQueryMethod(),
                () -> requests.of(request),
                Kind.READ,
                request.read().timeout(),
                reply -> Replies.of(reply, request.read().session()));
    }

    /// Reads one page of a scan.
    public CompletableFuture<PageResult> scan(Scan request) {
        return calls.send(
                DataGrpc.getScanMethod(),
                () -> requests.of(request),
                Kind.READ,
                request.read().timeout(),
                reply -> Replies.of(reply, request.read().session()));
    }

    /// Finds the items of a vector index that are nearest to a vector.
    public CompletableFuture<SearchResult> search(SearchVectors request) {
        return calls.send(
                DataGrpc.getSearchVectorsMethod(),
                () -> requests.of(request),
                Kind.READ,
                request.read().timeout(),
                reply -> Replies.of(reply, request.read().session()));
    }

    /// Reads items by key, retrying unprocessed keys until the deadline.
    public CompletableFuture<BatchGetResult> batchGet(BatchGet request) {
        if (cache != null && ClientCache.serves(request)) {
            var rest = cache.lookUp(request, calls.deadline(request.read().timeout()));
            return calls.run(rest.call(), rest.result());
        }
        return calls.run(
                () ->
                        new BatchGetCall(
                                        calls.retries(),
                                        request,
                                        calls.deadline(request.read().timeout()))
                                .start(),
                Function.identity());
    }

    /// Puts and deletes items, retrying unprocessed writes until the deadline.
    public CompletableFuture<BatchWriteResult> batchWrite(BatchWrite request) {
        return calls.run(
                () ->
                        new BatchWriteCall(
                                        calls.retries(),
                                        requests,
                                        request,
                                        calls.deadline(request.timeout()))
                                .start(),
                Function.identity());
    }

    /// Writes atomically across any tables. A [TransactionCanceledException] has a reason for each
    /// action.
    public CompletableFuture<TransactResult> transactWrite(TransactWrite request) {
        return calls.send(
                DataGrpc.getTransactWriteMethod(),
                () -> TransactionMessages.of(request, requests.token(request.clientRequestToken())),
                calls.writeKind(request.clientRequestToken()),
                request.timeout(),
                TransactionMessages::of,
                failure -> VersionCheck.explain(failure, request));
    }

    /// Reads items from one consistent snapshot.
    public CompletableFuture<TransactResult> transactGet(TransactGet request) {
        return calls.send(
                DataGrpc.getTransactGetMethod(),
                () -> TransactionMessages.of(request),
                Kind.READ,
                request.timeout(),
                TransactionMessages::of);
    }

    /// Runs one PartiQL statement; a SELECT returns one page.
    public CompletableFuture<StatementPage> execute(ExecuteStatement request) {
        return calls.send(
                DataGrpc.getExecuteStatementMethod(),
                () -> TransactionMessages.of(request),
                request.statement().isRead() ? Kind.READ : Kind.WRITE,
                request.read().timeout(),
                reply -> TransactionMessages.of(reply, request.read().session()));
    }

    /// Runs single-item statements independently, either all reads or all writes, and returns a
    /// result for each.
    public CompletableFuture<List<StatementResult>> executeBatch(
            List<Statement> statements, ReadSettings read) {
        return calls.send(
                DataGrpc.getBatchExecuteStatementMethod(),
                () -> TransactionMessages.of(statements, read),
                statements.stream().allMatch(Statement::isRead) ? Kind.READ : Kind.WRITE,
                read.timeout(),
                TransactionMessages::of);
    }

    /// Runs statements atomically: either only reads, or only writes and checks.
    ///
    /// @param clientRequestToken the idempotency token; if empty, the client generates one unless
    ///   it was built without tokens
    public CompletableFuture<TransactResult> executeTransaction(
            List<Statement> statements, Optional<String> clientRequestToken) {
        return calls.send(
                DataGrpc.getExecuteTransactionMethod(),
                () -> TransactionMessages.of(statements, requests.token(clientRequestToken)),
                calls.writeKind(clientRequestToken),
                Optional.empty(),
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
        return calls.admin(
                TablesGrpc.getCreateTableMethod(),
                () -> Requests.createTable(name, schema, indexes, stream),
                Replies::of);
    }

    /// See [KvasirClient#describeTable].
    public CompletableFuture<TableDescription> describeTable(String name) {
        return calls.admin(
                TablesGrpc.getDescribeTableMethod(),
                () -> Requests.describeTable(name),
                Replies::of);
    }

    /// See [KvasirClient#tableSize].
    public CompletableFuture<Optional<TableSize>> tableSize(String table) {
        return calls.admin(
                TablesGrpc.getDescribeTableMethod(),
                () -> Requests.tableSize(table),
                Replies::size);
    }

    /// See [KvasirClient#deleteTable].
    public CompletableFuture<TableDescription> deleteTable(String name) {
        return calls.admin(
                TablesGrpc.getDeleteTableMethod(), () -> Requests.deleteTable(name), Replies::of);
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
        return calls.admin(
                TablesGrpc.getDescribeTableMethod(),
                () -> Requests.describeTable(table),
                Replies::expiry);
    }

    /// See [KvasirClient#updateTable].
    public CompletableFuture<TableDescription> updateTable(String table, TableChange change) {
        return calls.admin(
                TablesGrpc.getUpdateTableMethod(),
                () -> TableSettingsCodec.toWire(new TableName(table), change),
                Replies::of);
    }

    /// See [KvasirClient#updateExpiry(String, Optional, boolean)].
    public CompletableFuture<Expiry> updateExpiry(
            String table, Optional<String> attribute, boolean returnsExpired) {
        return calls.admin(
                TablesGrpc.getUpdateTableMethod(),
                () -> Requests.updateExpiry(table, attribute, returnsExpired),
                Replies::expiry);
    }

    /// Lists one page of table names.
    ///
    /// @param after the name to start after; empty to start at the first
    /// @param limit 1 to 100
    public CompletableFuture<TablePage> listTables(Optional<String> after, int limit) {
        return calls.admin(
                TablesGrpc.getListTablesMethod(),
                () -> Requests.listTables(after, limit),
                Replies::of);
    }

    /// Describes the cluster's nodes and partitions, in the types of the gRPC protocol.
    public CompletableFuture<DescribeClusterResponse> describeCluster() {
        return calls.admin(
                ClusterGrpc.getDescribeClusterMethod(),
                DescribeClusterRequest::getDefaultInstance,
                Function.identity());
    }

    /// Sends one request with the default timeout.
    <Q, R> CompletableFuture<R> send(MethodDescriptor<Q, R> method, Q request, Kind kind) {
        return calls.send(method, () -> request, kind, Optional.empty(), Function.identity());
    }

    private <Q> CompletableFuture<WriteResult> write(
            MethodDescriptor<Q, WriteItemResponse> method,
            Supplier<Q> request,
            String table,
            WriteSettings write) {
        return calls.send(
                method,
                request,
                calls.writeKind(write.clientRequestToken()),
                write.timeout(),
                reply -> Replies.of(reply, write.session()),
                failure -> VersionCheck.explain(failure, table, write));
    }
}
