package io.kvasir.router.dynamodb;

import io.grpc.Deadline;
import io.kvasir.model.Bytes;
import io.kvasir.model.capacity.CapacityUnits;
import io.kvasir.model.capacity.ReadMode;
import io.kvasir.model.error.CancellationReason;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailedException;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.expression.BoundCondition;
import io.kvasir.model.expression.BoundUpdate;
import io.kvasir.model.expression.ConditionExpression;
import io.kvasir.model.expression.ExpressionKind;
import io.kvasir.model.expression.Grammar;
import io.kvasir.model.expression.KeyConditionExpression;
import io.kvasir.model.expression.Projection;
import io.kvasir.model.expression.ProjectionExpression;
import io.kvasir.model.expression.Substitutions;
import io.kvasir.model.expression.UpdateExpression;
import io.kvasir.model.expression.UpdateResult;
import io.kvasir.model.item.Item;
import io.kvasir.model.item.ItemSize;
import io.kvasir.model.item.ItemValidator;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.table.ChangeStream;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.IndexChange;
import io.kvasir.model.table.ItemKeys;
import io.kvasir.model.table.ItemOrder;
import io.kvasir.model.table.StreamSettings;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableChange;
import io.kvasir.model.table.TableName;
import io.kvasir.model.table.TableSettings;
import io.kvasir.model.table.TableUnits;
import io.kvasir.model.table.TtlStatus;
import io.kvasir.model.table.managed.StrongReplica;
import io.kvasir.proto.Errors;
import io.kvasir.proto.ExpressionCache;
import io.kvasir.routing.Caller;
import io.kvasir.routing.DataPlane;
import io.kvasir.routing.TableAdmin;
import io.kvasir.routing.execute.page.RangeScan;
import io.kvasir.routing.prepare.PagePreparation;
import io.kvasir.routing.prepare.Preparation;
import io.kvasir.routing.request.BatchGet;
import io.kvasir.routing.request.BatchGetReply;
import io.kvasir.routing.request.BatchWrite;
import io.kvasir.routing.request.BatchWriteReply;
import io.kvasir.routing.request.ByIndex;
import io.kvasir.routing.request.Consistency;
import io.kvasir.routing.request.DataRequest;
import io.kvasir.routing.request.DeleteItem;
import io.kvasir.routing.request.EncodedItem;
import io.kvasir.routing.request.GetItem;
import io.kvasir.routing.request.GetReply;
import io.kvasir.routing.request.Page;
import io.kvasir.routing.request.PageOptions;
import io.kvasir.routing.request.PutItem;
import io.kvasir.routing.request.Query;
import io.kvasir.routing.request.ReadOptions;
import io.kvasir.routing.request.ReplyInfo;
import io.kvasir.routing.request.Scan;
import io.kvasir.routing.request.SearchReply;
import io.kvasir.routing.request.SearchVectors;
import io.kvasir.routing.request.TransactGet;
import io.kvasir.routing.request.TransactGetReply;
import io.kvasir.routing.request.TransactWrite;
import io.kvasir.routing.request.TransactionOutcome;
import io.kvasir.routing.request.TransactionOutcome.ActionResult;
import io.kvasir.routing.request.UpdateItem;
import io.kvasir.routing.request.WriteOptions;
import io.kvasir.routing.request.WriteReply;
import io.kvasir.routing.session.SessionToken;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// An in-memory fake of the cluster: maps under one lock, behind the interfaces that the endpoint
/// calls. It evaluates expressions with the real model.
final class MemoryCluster implements DataPlane, TableAdmin {
    private static final PagePreparation PAGES =
            new PagePreparation(new Preparation(new ExpressionCache()));

    /// Makes the next item request fail.
    private Optional<RequestFailure> nextFailure = Optional.empty();

    private final NavigableMap<TableName, Table> tables = new TreeMap<>();
    private final NavigableMap<Bytes, Item> items = new TreeMap<>();
    private final MemoryStreams streams = new MemoryStreams();
    private int made;

    /// The router's map, which is current unless a test has frozen it.
    private NavigableMap<TableName, Table> cache = tables;

    /// The caller of the last item request or table creation.
    private Caller caller = Caller.anonymous("", Deadline.after(0, TimeUnit.SECONDS));

    MemoryStreams streams() {
        return streams;
    }

    /// Puts the table's latest stream into a state that this cluster otherwise skips.
    synchronized void setStreamState(TableName name, ChangeStream.State state) {
        Table table = table(name);
        tables.put(name, MemoryStreams.replaced(table, table.stream().orElseThrow().in(state)));
    }

    synchronized void setStrongReplicas(TableName name, List<StrongReplica> replicas) {
        Table table = table(name);
        tables.put(name, table.with(table.managed().withStrongReplicas(replicas)));
    }

    /// Makes the cached map miss all later changes of tables.
    synchronized void freezeCache() {
        cache = new TreeMap<>(tables);
    }

    synchronized Caller caller() {
        return caller;
    }

    synchronized void failNext(RequestFailure failure) {
        nextFailure = Optional.of(failure);
    }

    private synchronized <T> CompletableFuture<T> respond(Supplier<T> request) {
        try {
            return CompletableFuture.completedFuture(request.get());
        } catch (InvalidArgumentException e) {
            return CompletableFuture.failedFuture(Errors.of(e).toException());
        } catch (RequestFailedException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private Table table(TableName name) {
        if (nextFailure.isPresent()) {
            RequestFailure failure = nextFailure.get();
            nextFailure = Optional.empty();
            throw failure.toException();
        }
        Table table = tables.get(name);
        if (table == null) {
            throw new RequestFailedException(ErrorCode.TABLE_NOT_FOUND, "no table " + name);
        }
        return table;
    }

    @Override
    @SuppressWarnings("unchecked") // Each case returns the reply type of its request.
    public <R> CompletableFuture<R> execute(DataRequest<R> request, Caller caller) {
        return (CompletableFuture<R>)
                switch (request) {
                    case GetItem get -> get(get, caller);
                    case PutItem put -> put(put, caller);
                    case UpdateItem update -> update(update, caller);
                    case DeleteItem delete -> delete(delete, caller);
                    case Query query -> query(query, caller);
                    case Scan scan -> scan(scan, caller);
                    case SearchVectors search -> search(search);
                    case BatchGet batch -> batchGet(batch, caller);
                    case BatchWrite batch -> batchWrite(batch, caller);
                    case TransactGet transaction -> transactGet(transaction, caller);
                    case TransactWrite transaction -> transactWrite(transaction, caller);
                };
    }

    /// Searches need storage nodes, so this only looks for the index.
    private CompletableFuture<SearchReply> search(SearchVectors request) {
        return respond(() -> {
            var _ = ItemOrder.ofVectors(table(request.table()), request.index());
            return new SearchReply(List.of(), 0, 0, ReplyInfo.NONE);
        });
    }

    @Override
    public CompletableFuture<GetReply> get(GetItem request, Caller by) {
        return respond(() -> {
            caller = by;
            Table table = table(request.table());
            Substitutions placeholders = placeholders(request.substitutions());
            Optional<Projection> projection = projection(request.projection(), placeholders);
            placeholders.requireAllUsed();
            Optional<Item> item =
                    Optional.ofNullable(items.get(ItemKeys.ofKey(table, request.key())));
            double units =
                    CapacityUnits.ofRead(
                            item.map(ItemSize::of).orElse(0L), mode(request.options()));
            return new GetReply(item.map(found -> projected(found, projection)), info(units));
        });
    }

    @Override
    public CompletableFuture<WriteReply> put(PutItem request, Caller caller) {
        return respond(() -> {
            Table table = table(request.table());
            Item item = request.item().item();
            ItemValidator.requireItem(item);
            Bytes key = ItemKeys.ofItem(table, item);
            Optional<Item> old = checked(key, request.options());
            items.put(key, item);
            streams.changed(table, old, Optional.of(item));
            return written(request.options(), old, Optional.of(item), Optional.empty());
        });
    }

    @Override
    public CompletableFuture<WriteReply> update(UpdateItem request, Caller caller) {
        return respond(() -> {
            Table table = table(request.table());
            Substitutions placeholders = placeholders(request.options().substitutions());
            Optional<BoundUpdate> update =
                    request.update().isEmpty()
                            ? Optional.empty()
                            : Optional.of(
                                    UpdateExpression.parse(
                                                    request.update(),
                                                    request.options().substitutions().grammar())
                                            .bind(placeholders));
            update.ifPresent(bound -> bound.requireKeysUntouched(table));
            Bytes key = ItemKeys.ofKey(table, request.key());
            Optional<Item> old = checked(key, request.options());
            Item before = old.orElse(request.key());
            Optional<UpdateResult> result = update.map(bound -> bound.apply(before));
            if (old.isEmpty() && !update.map(BoundUpdate::makesItem).orElse(true)) {
                return written(request.options(), old, Optional.empty(), Optional.empty());
            }
            Item after = result.map(UpdateResult::item).orElse(before);
            items.put(key, after);
            streams.changed(table, old, Optional.of(after));
            return written(request.options(), old, Optional.of(after), result);
        });
    }

    @Override
    public CompletableFuture<WriteReply> delete(DeleteItem request, Caller caller) {
        return respond(() -> {
            Table table = table(request.table());
            Bytes key = ItemKeys.ofKey(table, request.key());
            Optional<Item> old = checked(key, request.options());
            items.remove(key);
            streams.changed(table, old, Optional.empty());
            return written(request.options(), old, Optional.empty(), Optional.empty());
        });
    }

    private Optional<Item> checked(Bytes key, WriteOptions options) {
        Optional<Item> present = Optional.ofNullable(items.get(key));
        if (!options.condition().isEmpty()) {
            BoundCondition condition =
                    ConditionExpression.parse(
                                    ExpressionKind.CONDITION,
                                    options.condition(),
                                    options.substitutions().grammar())
                            .bind(placeholders(options.substitutions()));
            if (!condition.test(present.orElse(Item.EMPTY))) {
                Optional<Item> shown =
                        options.returnItemOnConditionFailure() ? present : Optional.empty();
                throw new RequestFailure(
                                ErrorCode.CONDITION_FAILED, "condition", shown, Duration.ZERO)
                        .toException();
            }
        }
        return present;
    }

    private static WriteReply written(
            WriteOptions options,
            Optional<Item> old,
            Optional<Item> now,
            Optional<UpdateResult> result) {
        Optional<Item> attributes =
                switch (options.returnValues()) {
                    case NONE -> Optional.empty();
                    case ALL_OLD -> old;
                    case ALL_NEW -> now;
                    case UPDATED_NEW -> result.map(UpdateResult::updatedNew);
                    case UPDATED_OLD -> result.flatMap(update -> old.map(update::updatedOld));
                };
        double units =
                CapacityUnits.ofWrite(
                        old.map(ItemSize::of).orElse(0L), now.map(ItemSize::of).orElse(0L), false);
        return new WriteReply(attributes.map(EncodedItem::of), info(units));
    }

    @Override
    public CompletableFuture<Page> query(Query request, Caller caller) {
        return respond(() -> {
            ItemOrder order = order(request.table(), request.index());
            Optional<RangeScan> prepared = PAGES.query(order, request);
            KeyRange range =
                    KeyConditionExpression.parse(request.keyCondition())
                            .bind(placeholders(request.page().substitutions()))
                            .keyCondition()
                            .range(order);
            return page(order, range, request.backward(), request.page(), prepared);
        });
    }

    @Override
    public CompletableFuture<Page> scan(Scan request, Caller caller) {
        return respond(() -> {
            ItemOrder order = order(request.table(), request.index());
            KeyRange range = order.segment(request.segment(), request.totalSegments());
            return page(order, range, false, request.page(), PAGES.scan(order, request));
        });
    }

    private ItemOrder order(TableName name, Optional<ByIndex> index) {
        return ItemOrder.of(table(name), index.map(ByIndex::index));
    }

    private Page page(
            ItemOrder order,
            KeyRange range,
            boolean backward,
            PageOptions options,
            Optional<RangeScan> prepared) {
        Substitutions placeholders = placeholders(options.substitutions());
        Optional<BoundCondition> filter =
                options.filter().isEmpty()
                        ? Optional.empty()
                        : Optional.of(
                                ConditionExpression.parse(
                                                ExpressionKind.FILTER,
                                                options.filter(),
                                                Grammar.TRANSLATED)
                                        .bind(placeholders));
        Optional<Projection> projection =
                prepared.flatMap(RangeScan::projection)
                        .map(requested ->
                                ProjectionExpression.parse(
                                                requested.getExpression(), Grammar.TRANSLATED)
                                        .bind(
                                                requested.getNamesCount() == 0
                                                        ? Substitutions.none()
                                                        : Substitutions.of(
                                                                requested.getNamesMap(), null)));
        NavigableMap<Bytes, Item> all = MemoryIndex.of(order, items);
        NavigableMap<Bytes, Item> rest =
                range.end() == null
                        ? all.tailMap(range.start(), true)
                        : all.subMap(range.start(), true, range.end(), false);
        rest = backward ? rest.descendingMap() : rest;
        if (options.exclusiveStartKey().isPresent()) {
            rest = rest.tailMap(order.key(options.exclusiveStartKey().get()), false);
        }
        List<EncodedItem> found = new ArrayList<>();
        int scanned = 0;
        int count = 0;
        long bytes = 0;
        Optional<Item> last = Optional.empty();
        for (Map.Entry<Bytes, Item> entry : rest.entrySet()) {
            scanned++;
            bytes += ItemSize.of(entry.getValue());
            if (filter.isEmpty() || filter.get().test(entry.getValue())) {
                count++;
                if (!options.countOnly()) {
                    found.add(projected(entry.getValue(), projection));
                }
            }
            if (scanned == options.limit() || bytes >= options.bytesMax()) {
                last = Optional.of(order.attributes(entry.getKey()));
                break;
            }
        }
        double units = CapacityUnits.ofPage(bytes, mode(options.read()));
        return new Page(found, count, scanned, bytes, last, info(units));
    }

    @Override
    public CompletableFuture<BatchGetReply> batchGet(BatchGet request, Caller caller) {
        return respond(() -> {
            List<BatchGetReply.ItemsOfTable> found = new ArrayList<>();
            double units = 0;
            for (BatchGet.KeysOfTable keys : request.parts()) {
                List<EncodedItem> ofTable = new ArrayList<>();
                double unitsOfTable = 0;
                for (Item key : keys.keys()) {
                    GetReply got =
                            DataPlane.await(
                                    get(
                                            new GetItem(
                                                    keys.table(),
                                                    key,
                                                    keys.options(),
                                                    keys.projection(),
                                                    keys.substitutions()),
                                            caller));
                    got.item().ifPresent(ofTable::add);
                    unitsOfTable += got.info().capacityUnits();
                }
                units += unitsOfTable;
                found.add(new BatchGetReply.ItemsOfTable(keys.table(), ofTable, unitsOfTable));
            }
            return new BatchGetReply(found, List.of(), info(units));
        });
    }

    @Override
    public CompletableFuture<BatchWriteReply> batchWrite(BatchWrite request, Caller caller) {
        return respond(() -> {
            SequencedMap<TableName, TableUnits> units = new LinkedHashMap<>();
            for (BatchWrite.Entry entry : request.entries()) {
                WriteReply written =
                        DataPlane.await(
                                switch (entry.write()) {
                                    case BatchWrite.Write.Put put ->
                                            put(
                                                    new PutItem(
                                                            entry.table(),
                                                            put.item(),
                                                            WriteOptions.DEFAULT),
                                                    caller);
                                    case BatchWrite.Write.Delete delete ->
                                            delete(
                                                    new DeleteItem(
                                                            entry.table(),
                                                            delete.key(),
                                                            WriteOptions.DEFAULT),
                                                    caller);
                                });
                units.merge(entry.table(), written.units(), TableUnits::plus);
            }
            return new BatchWriteReply(
                    List.of(),
                    units,
                    Collections.nCopies(request.entries().size(), OptionalLong.empty()),
                    info(0));
        });
    }

    @Override
    public CompletableFuture<Table> create(
            TableName name,
            KeySchema schema,
            List<Index> indexes,
            TableSettings settings,
            Optional<StreamSettings> stream,
            Caller by) {
        return respond(() -> {
            caller = by;
            if (tables.containsKey(name)) {
                throw new RequestFailedException(
                        ErrorCode.TABLE_ALREADY_EXISTS, "there is a table " + name);
            }
            made++;
            Table table =
                    new Table(
                                    name,
                                    "00000000-0000-4000-8000-" + String.format("%012d", made),
                                    KeyspaceId.ofCounter(made),
                                    schema,
                                    Table.State.ACTIVE,
                                    Instant.ofEpochMilli(1_700_000_000_123L + made))
                            .with(settings);
            List<IndexChange> made =
                    indexes.stream().<IndexChange>map(IndexChange.Create::new).toList();
            Table streaming =
                    stream.map(wanted -> MemoryStreams.begun(table, wanted)).orElse(table);
            tables.put(name, MemoryIndex.changed(streaming, made));
            return tables.get(name);
        });
    }

    @Override
    public CompletableFuture<Table> update(TableName name, TableChange change, Caller caller) {
        return respond(() -> {
            Table table = table(name);
            Table changed =
                    table.with(change.appliedTo(table.settings()))
                            .with(
                                    change.timeToLiveAttribute()
                                            .map(attribute ->
                                                    attribute.isEmpty()
                                                            ? TtlStatus.DISABLED
                                                            : TtlStatus.ENABLED)
                                            .orElse(table.expiry()));
            Table streaming =
                    change.stream()
                            .map(wanted -> MemoryStreams.changed(changed, wanted))
                            .orElse(changed);
            Table tagged =
                    change.streamTags().map(tags -> tags.appliedTo(streaming)).orElse(streaming);
            Table indexed =
                    MemoryIndex.changed(
                            change.resourcePolicy()
                                    .map(policy -> policy.appliedTo(tagged))
                                    .orElse(tagged),
                            change.indexes());
            tables.put(
                    name,
                    MemoryIndex.withThroughput(indexed, change.throughput())
                            .changedFrom(table, Instant.now()));
            return tables.get(name);
        });
    }

    @Override
    public CompletableFuture<Table> serving(TableName name, Caller caller) {
        return describe(name, caller);
    }

    @Override
    public CompletableFuture<Table> describe(TableName name, Caller caller) {
        return respond(() -> table(name));
    }

    @Override
    public CompletableFuture<Table> delete(TableName name, Caller caller) {
        return respond(() -> {
            Table table = table(name);
            tables.remove(name);
            KeyRange range = GlobalKey.keyspaceRange(table.keyspace());
            items.keySet().removeIf(range::contains);
            return table;
        });
    }

    @Override
    public CompletableFuture<TablePage> list(Optional<TableName> after, int limit, Caller caller) {
        return respond(() -> {
            List<TableName> names =
                    new ArrayList<>(
                            after.map(name -> tables.tailMap(name, false)).orElse(tables).keySet());
            boolean more = names.size() > limit;
            List<TableName> page = more ? names.subList(0, limit) : names;
            return new TablePage(
                    List.copyOf(page), more ? Optional.of(page.getLast()) : Optional.empty());
        });
    }

    @Override
    public synchronized Collection<Table> cached() {
        return List.copyOf(cache.values());
    }

    @Override
    public synchronized Optional<Table> cached(TableName name) {
        return Optional.ofNullable(cache.get(name));
    }

    private static EncodedItem projected(Item item, Optional<Projection> projection) {
        return EncodedItem.of(projection.map(paths -> paths.project(item)).orElse(item));
    }

    private static Optional<Projection> projection(String text, Substitutions placeholders) {
        return text.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        ProjectionExpression.parse(text, Grammar.TRANSLATED).bind(placeholders));
    }

    private static Substitutions placeholders(io.kvasir.routing.request.Substitutions given) {
        return Substitutions.of(
                given.names().isEmpty() ? null : given.names(),
                given.values().isEmpty() ? null : given.values());
    }

    private static ReadMode mode(ReadOptions options) {
        return options.consistency() == Consistency.STRONG ? ReadMode.STRONG : ReadMode.EVENTUAL;
    }

    private static ReplyInfo info(double units) {
        return new ReplyInfo(SessionToken.NONE, 0, units);
    }

    @Override
    public CompletableFuture<TransactionOutcome> transactWrite(
            TransactWrite request, Caller caller) {
        return respond(() -> {
            List<CancellationReason> reasons =
                    request.actions().stream().map(this::reason).toList();
            if (reasons.stream().anyMatch(reason -> reason.code().isPresent())) {
                return new TransactionOutcome.Canceled(reasons);
            }
            for (TransactWrite.Action action : request.actions()) {
                switch (action) {
                    case TransactWrite.Action.Put put ->
                            DataPlane.await(put(put.request(), caller));
                    case TransactWrite.Action.Update update ->
                            DataPlane.await(update(update.request(), caller));
                    case TransactWrite.Action.Delete delete ->
                            DataPlane.await(delete(delete.request(), caller));
                    case TransactWrite.Action.Check _ -> {}
                }
            }
            // Sizes are not tested here, but a reply without any would denote an idempotent replay.
            return new TransactionOutcome.Committed(
                    Collections.nCopies(request.actions().size(), ActionResult.NONE));
        });
    }

    private CancellationReason reason(TransactWrite.Action action) {
        Table table = table(action.table());
        try {
            switch (action) {
                case TransactWrite.Action.Put put ->
                        checked(
                                ItemKeys.ofItem(table, put.request().item().item()),
                                put.request().options());
                case TransactWrite.Action.Update update ->
                        checked(
                                ItemKeys.ofKey(table, update.request().key()),
                                update.request().options());
                case TransactWrite.Action.Delete delete ->
                        checked(
                                ItemKeys.ofKey(table, delete.request().key()),
                                delete.request().options());
                case TransactWrite.Action.Check check ->
                        checked(ItemKeys.ofKey(table, check.key()), check.options());
            }
            return new CancellationReason(Optional.empty(), "", Optional.empty());
        } catch (RequestFailedException e) {
            return new CancellationReason(
                    Optional.of(e.code()), "The conditional request failed", e.failure().item());
        }
    }

    @Override
    public CompletableFuture<TransactGetReply> transactGet(TransactGet request, Caller caller) {
        return respond(() ->
                new TransactGetReply(
                        request.items().stream()
                                .map(get -> DataPlane.await(get(get, caller)).item())
                                .map(item ->
                                        new TransactGetReply.Found(
                                                item,
                                                item.map(found -> (int) ItemSize.of(found.item()))
                                                        .orElse(0)))
                                .toList()));
    }
}
