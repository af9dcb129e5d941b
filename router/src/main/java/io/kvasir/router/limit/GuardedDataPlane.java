package io.kvasir.router.limit;

import io.kvasir.model.table.JobTable;
import io.kvasir.model.table.TableName;
import io.kvasir.routing.Caller;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.request.BatchGet;
import io.kvasir.routing.request.BatchGetReply;
import io.kvasir.routing.request.BatchWrite;
import io.kvasir.routing.request.BatchWriteReply;
import io.kvasir.routing.request.DeleteItem;
import io.kvasir.routing.request.GetItem;
import io.kvasir.routing.request.GetReply;
import io.kvasir.routing.request.Page;
import io.kvasir.routing.request.PutItem;
import io.kvasir.routing.request.Query;
import io.kvasir.routing.request.Scan;
import io.kvasir.routing.request.TransactGet;
import io.kvasir.routing.request.TransactGetReply;
import io.kvasir.routing.request.TransactWrite;
import io.kvasir.routing.request.TransactionOutcome;
import io.kvasir.routing.request.UpdateItem;
import io.kvasir.routing.request.WriteReply;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// A data plane that checks each request's tables against the request limit, and rejects writes to
/// the job table.
record GuardedDataPlane(DataPlane data, RequestLimit limit) implements DataPlane {
    @Override
    public CompletableFuture<GetReply> get(GetItem request, Caller caller) {
        return limit.admit(() -> Stream.of(request.table()), () -> data.get(request, caller));
    }

    @Override
    public CompletableFuture<WriteReply> put(PutItem request, Caller caller) {
        return write(request.table(), () -> data.put(request, caller));
    }

    @Override
    public CompletableFuture<WriteReply> update(UpdateItem request, Caller caller) {
        return write(request.table(), () -> data.update(request, caller));
    }

    @Override
    public CompletableFuture<WriteReply> delete(DeleteItem request, Caller caller) {
        return write(request.table(), () -> data.delete(request, caller));
    }

    @Override
    public CompletableFuture<Page> query(Query request, Caller caller) {
        return limit.admit(() -> Stream.of(request.table()), () -> data.query(request, caller));
    }

    @Override
    public CompletableFuture<Page> scan(Scan request, Caller caller) {
        return limit.admit(() -> Stream.of(request.table()), () -> data.scan(request, caller));
    }

    @Override
    public CompletableFuture<BatchGetReply> batchGet(BatchGet request, Caller caller) {
        return limit.admit(
                () -> request.tables().stream().map(BatchGet.KeysOfTable::table),
                () -> data.batchGet(request, caller));
    }

    @Override
    public CompletableFuture<BatchWriteReply> batchWrite(BatchWrite request, Caller caller) {
        return write(
                () -> request.entries().stream().map(BatchWrite.Entry::table),
                () -> data.batchWrite(request, caller));
    }

    @Override
    public CompletableFuture<TransactionOutcome> transactWrite(
            TransactWrite request, Caller caller) {
        return write(
                () -> request.actions().stream().map(TransactWrite.Action::table),
                () -> data.transactWrite(request, caller));
    }

    @Override
    public CompletableFuture<TransactGetReply> transactGet(TransactGet request, Caller caller) {
        return limit.admit(
                () -> request.items().stream().map(GetItem::table),
                () -> data.transactGet(request, caller));
    }

    private <T> CompletableFuture<T> write(
            TableName table, Supplier<CompletableFuture<T>> request) {
        return table.equals(JobTable.NAME)
                ? CompletableFuture.failedFuture(JobTable.readOnly())
                : limit.admit(() -> Stream.of(table), request);
    }

    private <T> CompletableFuture<T> write(
            Supplier<Stream<TableName>> tables, Supplier<CompletableFuture<T>> request) {
        return tables.get().anyMatch(JobTable.NAME::equals)
                ? CompletableFuture.failedFuture(JobTable.readOnly())
                : limit.admit(tables, request);
    }
}
