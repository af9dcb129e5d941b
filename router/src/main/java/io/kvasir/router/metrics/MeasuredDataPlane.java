package io.kvasir.router.metrics;

import io.kvasir.router.metrics.TableRequests.Kind;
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
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// A data plane that measures each request for its tables.
record MeasuredDataPlane(DataPlane data, TableRequests metrics) implements DataPlane {
    @Override
    public CompletableFuture<GetReply> get(GetItem request, Caller caller) {
        return metrics.measure(
                Kind.READ, List.of(request.table()), () -> data.get(request, caller));
    }

    @Override
    public CompletableFuture<WriteReply> put(PutItem request, Caller caller) {
        return metrics.measure(
                Kind.WRITE, List.of(request.table()), () -> data.put(request, caller));
    }

    @Override
    public CompletableFuture<WriteReply> update(UpdateItem request, Caller caller) {
        return metrics.measure(
                Kind.WRITE, List.of(request.table()), () -> data.update(request, caller));
    }

    @Override
    public CompletableFuture<WriteReply> delete(DeleteItem request, Caller caller) {
        return metrics.measure(
                Kind.WRITE, List.of(request.table()), () -> data.delete(request, caller));
    }

    @Override
    public CompletableFuture<Page> query(Query request, Caller caller) {
        return metrics.measure(
                Kind.READ, List.of(request.table()), () -> data.query(request, caller));
    }

    @Override
    public CompletableFuture<Page> scan(Scan request, Caller caller) {
        return metrics.measure(
                Kind.READ, List.of(request.table()), () -> data.scan(request, caller));
    }

    @Override
    public CompletableFuture<BatchGetReply> batchGet(BatchGet request, Caller caller) {
        return metrics.measure(
                Kind.READ,
                request.tables().stream().map(BatchGet.KeysOfTable::table).distinct().toList(),
                () -> data.batchGet(request, caller));
    }

    @Override
    public CompletableFuture<BatchWriteReply> batchWrite(BatchWrite request, Caller caller) {
        return metrics.measure(
                Kind.WRITE,
                request.entries().stream().map(BatchWrite.Entry::table).distinct().toList(),
                () -> data.batchWrite(request, caller));
    }

    @Override
    public CompletableFuture<TransactionOutcome> transactWrite(
            TransactWrite request, Caller caller) {
        return metrics.measure(
                Kind.WRITE,
                request.actions().stream().map(TransactWrite.Action::table).distinct().toList(),
                () -> data.transactWrite(request, caller));
    }

    @Override
    public CompletableFuture<TransactGetReply> transactGet(TransactGet request, Caller caller) {
        return metrics.measure(
                Kind.READ,
                request.items().stream().map(GetItem::table).distinct().toList(),
                () -> data.transactGet(request, caller));
    }
}
