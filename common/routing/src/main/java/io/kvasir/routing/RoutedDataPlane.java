package io.kvasir.routing;

import io.grpc.Deadline;
import io.kvasir.model.capacity.CapacityUnits;
import io.kvasir.model.capacity.ReadMode;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.ItemOrder;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.model.table.TableUnits;
import io.kvasir.model.vector.VectorDefinition;
import io.kvasir.proto.Errors;
import io.kvasir.proto.IndexCodec;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.VectorCodec;
import io.kvasir.proto.internal.v1.StoredItem;
import io.kvasir.proto.internal.v1.VectorSearch;
import io.kvasir.proto.internal.v1.WriteResult;
import io.kvasir.routing.control.TableCatalog;
import io.kvasir.routing.execute.Execution;
import io.kvasir.routing.execute.KeyWrite;
import io.kvasir.routing.execute.KeyWriteOutcome;
import io.kvasir.routing.execute.ReadOutcome;
import io.kvasir.routing.execute.index.BarrierRounds;
import io.kvasir.routing.execute.index.IndexBarrier;
import io.kvasir.routing.execute.page.RangePage;
import io.kvasir.routing.execute.page.RangeReads;
import io.kvasir.routing.execute.page.RangeScan;
import io.kvasir.routing.prepare.PagePreparation;
import io.kvasir.routing.prepare.Preparation;
import io.kvasir.routing.request.BatchGet;
import io.kvasir.routing.request.BatchWrite;
import io.kvasir.routing.request.ByIndex;
import io.kvasir.routing.request.Consistency;
import io.kvasir.routing.request.DataRequest;
import io.kvasir.routing.request.DeleteItem;
import io.kvasir.routing.request.EncodedItem;
import io.kvasir.routing.request.GetItem;
import io.kvasir.routing.request.GetReply;
import io.kvasir.routing.request.Page;
import io.kvasir.routing.request.PutItem;
import io.kvasir.routing.request.Query;
import io.kvasir.routing.request.ReadOptions;
import io.kvasir.routing.request.ReplyInfo;
import io.kvasir.routing.request.Scan;
import io.kvasir.routing.request.SearchReply;
import io.kvasir.routing.request.SearchVectors;
import io.kvasir.routing.request.TransactGet;
import io.kvasir.routing.request.TransactWrite;
import io.kvasir.routing.request.UpdateItem;
import io.kvasir.routing.request.WriteReply;
import io.kvasir.routing.session.SessionToken;
import io.kvasir.routing.transaction.run.Transactions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// A `DataPlane` that routes requests to the partitions that hold their keys.
final class RoutedDataPlane implements DataPlane {
    private final TableCatalog catalog;
    private final Preparation preparation;
    private final PagePreparation pages;
    private final Execution execution;
    private final RangeReads ranges;
    private final BarrierRounds barriers;
    private final Batches batches;
    private final TableTransactions transactions;
    private final boolean strongIndexReads;

    RoutedDataPlane(
            TableCatalog catalog,
            Preparation preparation,
            Execution execution,
            BarrierRounds barriers,
            Transactions transactions,
            boolean strongIndexReads) {
        this.catalog = catalog;
        this.preparation = preparation;
        this.pages = new PagePreparation(preparation);
        this.execution = execution;
        this.ranges = new RangeReads(execution);
        this.barriers = barriers;
        this.batches = new Batches(catalog, preparation, execution);
        this.transactions = new TableTransactions(catalog, preparation, transactions);
        this.strongIndexReads = strongIndexReads;
    }

    @Override
    @SuppressWarnings("unchecked") // Each case returns the reply type of its request.
    public <R> CompletableFuture<R> execute(DataRequest<R> request, Caller caller) {
        try {
            return (CompletableFuture<R>) route(request, caller);
        } catch (RuntimeException e) {
            return failed(e);
        }
    }

    private CompletableFuture<?> route(DataRequest<?> request, Caller caller) {
        return switch (request) {
            case GetItem get -> withTable(get.table(), caller, table -> get(table, get, caller));
            case PutItem put ->
                    withTable(
                            put.table(),
                            caller,
                            table -> write(preparation.put(table, put), caller));
            case UpdateItem update ->
                    withTable(
                            update.table(),
                            caller,
                            table -> write(preparation.update(table, update), caller));
            case DeleteItem delete ->
                    withTable(
                            delete.table(),
                            caller,
                            table -> write(preparation.delete(table, delete), caller));
            case Query query ->
                    withTable(query.table(), caller, table -> query(table, query, caller));
            case Scan scan -> withTable(scan.table(), caller, table -> scan(table, scan, caller));
            case SearchVectors search ->
                    withTable(search.table(), caller, table -> search(table, search, caller));
            case BatchGet batch -> translated(batches.get(batch, caller));
            case BatchWrite batch -> translated(batches.write(batch, caller.deadline()));
            case TransactGet transaction -> translated(transactions.get(transaction, caller));
            case TransactWrite transaction -> translated(transactions.write(transaction, caller));
        };
    }

    private CompletableFuture<GetReply> get(Table table, GetItem request, Caller caller) {
        return execution
                .read(
                        List.of(preparation.get(table, request).with(caller.allowance())),
                        caller.deadline())
                .thenApply(outcomes -> reply(outcomes.getFirst(), request.options()));
    }

    private CompletableFuture<Page> query(Table table, Query request, Caller caller) {
        ItemOrder order = order(table, request.index());
        boolean skipBarrier = request.index().filter(ByIndex::skipBarrier).isPresent();
        return page(
                order,
                pages.query(order, request).map(scan -> scan.with(caller.allowance())),
                request.page().read(),
                skipBarrier,
                caller.deadline());
    }

    private CompletableFuture<Page> scan(Table table, Scan request, Caller caller) {
        ItemOrder order = order(table, request.index());
        return page(
                order,
                pages.scan(order, request).map(scan -> scan.with(caller.allowance())),
                request.page().read(),
                false,
                caller.deadline());
    }

    private CompletableFuture<SearchReply> search(
            Table table, SearchVectors request, Caller caller) {
        ItemOrder order = ItemOrder.ofVectors(table, request.index());
        RangeScan scan = pages.search(order, request).with(caller.allowance());
        Deadline deadline = caller.deadline();
        VectorDefinition vector = order.index().flatMap(Index::vector).orElseThrow();
        VectorSearch search =
                VectorSearch.newBuilder()
                        .setVector(ItemCodec.toWire(request.vector().bytes()))
                        .setDistance(VectorCodec.toWire(vector.distance()))
                        .setTopK(request.topK())
                        .setAttribute(vector.attribute())
                        .build();
        return read(
                        order,
                        strongIndexReads ? scan.strong() : scan,
                        deadline,
                        served -> ranges.search(served, search, deadline))
                .thenApply(slices -> slices.reply(mode(request.options())));
    }

    private static ItemOrder order(Table table, Optional<ByIndex> index) {
        return ItemOrder.of(table, index.map(ByIndex::index));
    }

    static ReadMode mode(ReadOptions options) {
        return options.consistency() == Consistency.STRONG ? ReadMode.STRONG : ReadMode.EVENTUAL;
    }

    private CompletableFuture<WriteReply> write(KeyWrite write, Caller caller) {
        return execution
                .write(List.of(write), caller.allowance(), caller.deadline())
                .thenApply(outcomes -> reply(outcomes.getFirst()));
    }

    private CompletableFuture<Page> page(
            ItemOrder order,
            Optional<RangeScan> scan,
            ReadOptions options,
            boolean skipBarrier,
            Deadline deadline) {
        if (scan.isEmpty()) {
            double units = CapacityUnits.ofPage(0, mode(options));
            return CompletableFuture.completedFuture(
                    new Page(
                            List.of(),
                            0,
                            0,
                            0,
                            Optional.empty(),
                            new ReplyInfo(SessionToken.NONE, 0, units)));
        }
        if (skipBarrier && options.consistency() == Consistency.STRONG) {
            return ranges.read(scan.get(), deadline).thenApply(page -> reply(order, page, options));
        }
        // Consumed capacity follows the requested consistency, not the one that is served.
        RangeScan served =
                strongIndexReads && order.index().isPresent() ? scan.get().strong() : scan.get();
        return read(order, served, deadline, passed -> ranges.read(passed, deadline))
                .thenApply(page -> reply(order, page, options));
    }

    /// A global index is updated asynchronously. Strong and session reads first pass its read
    /// barrier, and then read the index strongly.
    private <T> CompletableFuture<T> read(
            ItemOrder order,
            RangeScan scan,
            Deadline deadline,
            Function<RangeScan, CompletableFuture<T>> read) {
        Optional<Index> global = order.index().filter(Index::isGlobal);
        SessionToken session = scan.options().session();
        boolean strong = scan.options().consistency() == Consistency.STRONG;
        if (global.isEmpty() || (!strong && session.isEmpty())) {
            return read.apply(scan);
        }
        IndexBarrier barrier =
                new IndexBarrier(
                        global.get().name(),
                        global.get().keyspace(),
                        GlobalKey.keyspaceRange(order.table().keyspace()),
                        strong ? Optional.empty() : execution.touched(session));
        // A stalled index must not hold the memory that was reserved for the response.
        scan.options().allowance().release(0);
        return barriers.pass(barrier, deadline).thenCompose(passed -> read.apply(scan.strong()));
    }

    private GetReply reply(ReadOutcome outcome, ReadOptions options) {
        return switch (outcome) {
            case ReadOutcome.Failed failed -> throw failed.failure().toException();
            case ReadOutcome.Done done -> {
                StoredItem stored = done.item();
                yield new GetReply(
                        stored.getFound()
                                ? Optional.of(EncodedItem.of(stored.getItem()))
                                : Optional.empty(),
                        new ReplyInfo(
                                done.after(SessionToken.NONE),
                                done.stalenessMillis(),
                                CapacityUnits.ofRead(stored.getSizeBytes(), mode(options))));
            }
        };
    }

    private static WriteReply reply(KeyWriteOutcome outcome) {
        return switch (outcome) {
            case KeyWriteOutcome.Failed failed -> throw failed.failure().toException();
            case KeyWriteOutcome.Done done -> {
                WriteResult result = done.result();
                TableUnits units = units(result);
                yield new WriteReply(
                        result.hasAttributes()
                                ? Optional.of(EncodedItem.of(result.getAttributes()))
                                : Optional.empty(),
                        new ReplyInfo(done.session(), 0, units.total()),
                        units,
                        collectionBytes(result));
            }
        };
    }

    static TableUnits units(WriteResult result) {
        return new TableUnits(
                CapacityUnits.ofWrite(result.getOldSizeBytes(), result.getNewSizeBytes(), false),
                result.getIndexUnitsCount() == 0
                        ? List.of()
                        : result.getIndexUnitsList().stream().map(IndexCodec::fromWire).toList());
    }

    static OptionalLong collectionBytes(WriteResult result) {
        return result.hasCollectionBytes()
                ? OptionalLong.of(result.getCollectionBytes())
                : OptionalLong.empty();
    }

    private static Page reply(ItemOrder order, RangePage page, ReadOptions options) {
        List<EncodedItem> items = new ArrayList<>(page.items().size());
        page.items().forEach(bytes -> items.add(EncodedItem.of(bytes)));
        return new Page(
                items,
                page.count(),
                page.scannedCount(),
                page.scannedBytes(),
                page.lastKey().map(order::attributes),
                new ReplyInfo(
                        page.session(),
                        page.stalenessMillis(),
                        CapacityUnits.ofPage(page.scannedBytes(), mode(options))),
                page.fetchedBytes() == 0
                        ? 0
                        : CapacityUnits.ofPage(page.fetchedBytes(), mode(options)));
    }

    private <T> CompletableFuture<T> withTable(
            TableName name, Caller caller, Function<Table, CompletableFuture<T>> unbound) {
        Deadline deadline = caller.deadline();
        Function<Table, CompletableFuture<T>> request =
                caller.tableId().isEmpty()
                        ? unbound
                        : table ->
                                table.id().equals(caller.tableId())
                                        ? unbound.apply(table)
                                        : CompletableFuture.failedFuture(
                                                new RequestFailedException(
                                                        ErrorCode.TABLE_NOT_FOUND,
                                                        "another table now has the name " + name));
        Table known = catalog.cached(name);
        return known != null
                ? run(known, deadline, request)
                : translated(
                        catalog.serving(name, deadline)
                                .thenCompose(table -> run(table, deadline, request)));
    }

    private <T> CompletableFuture<T> run(
            Table table, Deadline deadline, Function<Table, CompletableFuture<T>> request) {
        return request.apply(table)
                .exceptionallyCompose(
                        thrown -> translated(again(table, thrown, deadline, request)));
    }

    /// Retries a request that a node rejected because its table or index was deleted, if a new one
    /// now has the name.
    private <T> CompletableFuture<T> again(
            Table known,
            Throwable thrown,
            Deadline deadline,
            Function<Table, CompletableFuture<T>> request) {
        if (asFailure(thrown).code() != ErrorCode.TABLE_NOT_FOUND) {
            return CompletableFuture.failedFuture(thrown);
        }
        catalog.forget(known.name());
        return catalog.serving(known.name(), deadline)
                .thenCompose(table ->
                        table.equals(known)
                                ? CompletableFuture.failedFuture(thrown)
                                : request.apply(table));
    }

    private static <T> CompletableFuture<T> translated(CompletableFuture<T> reply) {
        return reply.exceptionallyCompose(RoutedDataPlane::failed);
    }

    private static <T> CompletableFuture<T> failed(Throwable thrown) {
        return CompletableFuture.failedFuture(asFailure(thrown));
    }

    private static RequestFailedException asFailure(Throwable thrown) {
        Throwable cause = Errors.cause(thrown);
        return cause instanceof RequestFailedException failed
                ? failed
                : Errors.of(cause).toException();
    }
}
