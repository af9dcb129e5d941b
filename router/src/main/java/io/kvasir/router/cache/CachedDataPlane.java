package io.kvasir.router.cache;

import io.kvasir.cache.ReplyCache;
import io.kvasir.model.item.Item;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.routing.Caller;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.request.BatchGet;
import io.kvasir.routing.request.BatchWrite;
import io.kvasir.routing.request.DataRequest;
import io.kvasir.routing.request.DeleteItem;
import io.kvasir.routing.request.GetItem;
import io.kvasir.routing.request.PutItem;
import io.kvasir.routing.request.Query;
import io.kvasir.routing.request.ReadRequest;
import io.kvasir.routing.request.TransactWrite;
import io.kvasir.routing.request.UpdateItem;
import io.kvasir.routing.request.WriteRequest;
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
    @SuppressWarnings("unchecked") // Each case returns the reply type of its request.
    public <R> CompletableFuture<R> execute(DataRequest<R> request, Caller caller) {
        return (CompletableFuture<R>)
                switch (request) {
                    case GetItem get -> reads.get(get, caller);
                    case Query query -> reads.query(query, caller);
                    case BatchGet batch -> reads.batchGet(batch, caller);
                    case ReadRequest<R> uncached -> data.execute(uncached, caller);
                    case WriteRequest<R> write ->
                            data.execute(write, caller).whenComplete((_, _) -> invalidate(write));
                };
    }

    private void invalidate(WriteRequest<?> write) {
        switch (write) {
            case PutItem put -> invalidate(put.table(), put.item()::item);
            case UpdateItem update -> invalidate(update.table(), update::key);
            case DeleteItem delete -> invalidate(delete.table(), delete::key);
            case BatchWrite batch -> batch.entries().forEach(this::invalidate);
            case TransactWrite transaction -> transaction.actions().forEach(this::invalidate);
        }
    }

    private void invalidate(BatchWrite.Entry entry) {
        switch (entry.write()) {
            case BatchWrite.Write.Put put -> invalidate(entry.table(), put.item()::item);
            case BatchWrite.Write.Delete delete -> invalidate(entry.table(), delete::key);
        }
    }

    private void invalidate(TransactWrite.Action action) {
        switch (action) {
            case TransactWrite.Action.Put put -> invalidate(put.request());
            case TransactWrite.Action.Update update -> invalidate(update.request());
            case TransactWrite.Action.Delete delete -> invalidate(delete.request());
            case TransactWrite.Action.Check _ -> {}
        }
    }

    private void invalidate(TableName table, Supplier<Item> item) {
        cache.invalidate(table.value(), item);
    }
}
