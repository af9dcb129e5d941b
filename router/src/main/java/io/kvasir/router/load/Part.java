package io.kvasir.router.load;

import io.kvasir.model.capacity.CapacityUnits;
import io.kvasir.model.capacity.ReadMode;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.table.ItemOrder;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.model.table.TableUnits;
import io.kvasir.proto.ExpressionCache;
import io.kvasir.routing.prepare.Preparation;
import io.kvasir.routing.request.BatchGet;
import io.kvasir.routing.request.BatchGetReply;
import io.kvasir.routing.request.BatchWrite;
import io.kvasir.routing.request.BatchWriteReply;
import io.kvasir.routing.request.ByIndex;
import io.kvasir.routing.request.DataRequest;
import io.kvasir.routing.request.DeleteItem;
import io.kvasir.routing.request.GetItem;
import io.kvasir.routing.request.GetReply;
import io.kvasir.routing.request.Page;
import io.kvasir.routing.request.PutItem;
import io.kvasir.routing.request.Query;
import io.kvasir.routing.request.Scan;
import io.kvasir.routing.request.SearchReply;
import io.kvasir.routing.request.SearchVectors;
import io.kvasir.routing.request.TransactGet;
import io.kvasir.routing.request.TransactGetReply;
import io.kvasir.routing.request.TransactWrite;
import io.kvasir.routing.request.TransactionOutcome;
import io.kvasir.routing.request.UpdateItem;
import io.kvasir.routing.request.WriteReply;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// What a request does with one item, or with one range of items.
///
/// @param index empty for the table itself
/// @param key finds the partition key, which can mean parsing an item, so it is called only if
///   somebody watches keys; throws `InvalidArgumentException` for an invalid request
record Part(
        TableName table,
        String index,
        double units,
        Function<Table, Optional<AttributeValue>> key) {
    private static final ExpressionCache EXPRESSIONS = new ExpressionCache();

    /// @param reply null if the request has failed
    static List<Part> of(DataRequest<?> request, @Nullable Object reply) {
        return switch (request) {
            case GetItem get -> List.of(item(get.table(), units(reply), get::key));
            case PutItem put -> List.of(item(put.table(), units(reply), put.item()::item));
            case UpdateItem update -> List.of(item(update.table(), units(reply), update::key));
            case DeleteItem delete -> List.of(item(delete.table(), units(reply), delete::key));
            case Query query ->
                    List.of(
                            new Part(
                                    query.table(),
                                    name(query.index()),
                                    units(reply),
                                    table -> key(query, table)));
            case Scan scan -> List.of(keyless(scan.table(), name(scan.index()), reply));
            case SearchVectors search -> List.of(keyless(search.table(), search.index(), reply));
            case BatchGet batch -> batchGet(batch, reply);
            case BatchWrite batch -> batchWrite(batch, reply);
            case TransactGet transaction -> transactGet(transaction, reply);
            case TransactWrite transaction -> transactWrite(transaction, reply);
        };
    }

    private static double units(@Nullable Object reply) {
        return switch (reply) {
            case GetReply get -> get.info().capacityUnits();
            case WriteReply write -> write.units().total();
            case Page page -> page.info().capacityUnits();
            case SearchReply search -> search.info().capacityUnits();
            case null, default -> 0;
        };
    }

    private static Part item(TableName name, double units, Supplier<Item> item) {
        return new Part(
                name,
                "",
                units,
                table ->
                        Optional.ofNullable(
                                item.get().get(table.keySchema().partitionKey().name())));
    }

    private static Part keyless(TableName table, String index, @Nullable Object reply) {
        return new Part(table, index, units(reply), _ -> Optional.empty());
    }

    private static String name(Optional<ByIndex> index) {
        return index.map(ByIndex::index).orElse("");
    }

    private static Optional<AttributeValue> key(Query query, Table table) {
        return Optional.of(
                EXPRESSIONS
                        .in(query.page().substitutions().grammar())
                        .keyCondition(query.keyCondition())
                        .bind(Preparation.substitutions(query.page().substitutions()))
                        .keyCondition()
                        .partitionKey(ItemOrder.of(table, query.index().map(ByIndex::index)))
                        .getFirst());
    }

    private static List<Part> batchGet(BatchGet batch, @Nullable Object reply) {
        List<Part> parts = new ArrayList<>();
        for (BatchGet.KeysOfTable keys : batch.parts()) {
            double units =
                    reply instanceof BatchGetReply read
                            ? read.tables().stream()
                                    .filter(each -> each.table().equals(keys.table()))
                                    .mapToDouble(BatchGetReply.ItemsOfTable::capacityUnits)
                                    .sum()
                            : 0;
            keys.keys()
                    .forEach(key ->
                            parts.add(item(keys.table(), units / keys.keys().size(), () -> key)));
        }
        return parts;
    }

    private static List<Part> batchWrite(BatchWrite batch, @Nullable Object reply) {
        List<Part> parts = new ArrayList<>();
        for (BatchWrite.Entry entry : batch.entries()) {
            double units =
                    reply instanceof BatchWriteReply written
                            ? written.capacityByTable()
                                            .getOrDefault(entry.table(), TableUnits.NONE)
                                            .total()
                                    / batch.entries().stream()
                                            .filter(each -> each.table().equals(entry.table()))
                                            .count()
                            : 0;
            parts.add(
                    switch (entry.write()) {
                        case BatchWrite.Write.Put put ->
                                item(entry.table(), units, put.item()::item);
                        case BatchWrite.Write.Delete delete ->
                                item(entry.table(), units, delete::key);
                    });
        }
        return parts;
    }

    private static List<Part> transactGet(TransactGet transaction, @Nullable Object reply) {
        List<Part> parts = new ArrayList<>();
        for (GetItem get : transaction.items()) {
            double units =
                    reply instanceof TransactGetReply read
                            ? CapacityUnits.ofRead(
                                    read.items().get(parts.size()).sizeBytes(),
                                    ReadMode.TRANSACTIONAL)
                            : 0;
            parts.add(item(get.table(), units, get::key));
        }
        return parts;
    }

    private static List<Part> transactWrite(TransactWrite transaction, @Nullable Object reply) {
        List<Part> parts = new ArrayList<>();
        for (TransactWrite.Action action : transaction.actions()) {
            double units =
                    reply instanceof TransactionOutcome.Committed done
                                    && parts.size() < done.actions().size()
                            ? done.actions().get(parts.size()).units().total()
                            : 0;
            parts.add(
                    item(
                            action.table(),
                            units,
                            () ->
                                    switch (action) {
                                        case TransactWrite.Action.Put put ->
                                                put.request().item().item();
                                        case TransactWrite.Action.Update update ->
                                                update.request().key();
                                        case TransactWrite.Action.Delete delete ->
                                                delete.request().key();
                                        case TransactWrite.Action.Check check -> check.key();
                                    }));
        }
        return parts;
    }
}
