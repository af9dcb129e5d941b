package io.kvasir.router.cache;

import io.kvasir.model.item.Item;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.routing.Caller;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.cache.ReplyCache;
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
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/// A `DataPlane` that serves eventual reads of tagged tables from a `ReplyCache`. Writes invalidate
/// their items before their callers see the outcome, so a client of one router reads its own
/// writes.
public final class CachedDataPlane implements DataPlane {
    private final DataPlane data;
    private final ReplyCache cache;
    private final CachedReads reads;

    /// @param tables looks up a table in the router's map
    /// @param withExpired whether `data` returns expired items until they are deleted
    /// @param hitAges receives the age of each hit, in milliseconds
    public CachedDataPlane(
            DataPlane data,
            ReplyCache cache,
            Function<TableName, Optional<Table>> tables,
            boolean withExpired,
            LongConsumer hitAges) {
        this.data = data;
        this.cache = cache;
        this.reads = new CachedReads(data, cache, tables, withExpired, hitAges);
    }

    @Override
    public CompletableFuture<GetReply> get(GetItem request, Caller caller) {
        return reads.get(request, caller);
    }

    @Override
    public CompletableFuture<Page> query(Query request, Caller caller) {
        return reads.query(request, caller);
    }

    @Override
    public CompletableFuture<BatchGetReply> batchGet(BatchGet request, Caller caller) {
        return reads.batchGet(request, caller);
    }

    @Override
    public CompletableFuture<Page> scan(Scan request, Caller caller) {
        return data.scan(request, caller);
    }

    @Override
    public CompletableFuture<TransactGetReply> transactGet(TransactGet request, Caller caller) {
        return data.transactGet(request, caller);
    }

    @Override
    public CompletableFuture<WriteReply> put(PutItem request, Caller caller) {
        return data.put(request, caller)
                .whenComplete((_, _) -> invalidate(request.table(), request.item()::item));
    }

    @Override
    public CompletableFuture<WriteReply> update(UpdateItem request, Caller caller) {
        return data.update(request, caller)
                .whenComplete((_, _) -> invalidate(request.table(), request::key));
    }

    @Override
    public CompletableFuture<WriteReply> delete(DeleteItem request, Caller caller) {
        return data.delete(request, caller)
                .whenComplete((_, _) -> invalidate(request.table(), request::key));
    }

    @Override
    public CompletableFuture<BatchWriteReply> batchWrite(BatchWrite request, Caller caller) {
        return data.batchWrite(request, caller)
                .whenComplete((_, _) -> request.entries().forEach(this::invalidate));
    }

    @Override
    public CompletableFuture<TransactionOutcome> transactWrite(
            TransactWrite request, Caller caller) {
        return data.transactWrite(request, caller)
                .whenComplete((_, _) -> request.actions().forEach(this::invalidate));
    }

    private void invalidate(BatchWrite.Entry entry) {
        switch (entry.write()) {
            case BatchWrite.Write.Put put -> invalidate(entry.table(), put.item()::item);
            case BatchWrite.Write.Delete delete -> invalidate(entry.table(), delete::key);
        }
    }

    private void invalidate(TransactWrite.Action action) {
        switch (action) {
            case TransactWrite.Action.Put put ->
                    invalidate(action.table(), put.request().item()::item);
            case TransactWrite.Action.Update update ->
                    invalidate(action.table(), update.request()::key);
            case TransactWrite.Action.Delete delete ->
                    invalidate(action.table(), delete.request()::key);
            case TransactWrite.Action.Check _ -> {}
        }
    }

    private void invalidate(TableName table, Supplier<Item> item) {
        cache.invalidate(table.value(), item);
    }
}
