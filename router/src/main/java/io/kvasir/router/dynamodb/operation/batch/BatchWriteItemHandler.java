package io.kvasir.router.dynamodb.operation.batch;

import io.kvasir.model.Bytes;
import io.kvasir.model.Limits;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.error.RequestFailure;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import io.kvasir.model.table.ItemKeys;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableUnits;
import io.kvasir.router.dynamodb.error.DynamoDbException;
import io.kvasir.router.dynamodb.error.ErrorMapping;
import io.kvasir.router.dynamodb.json.AttributeMap;
import io.kvasir.router.dynamodb.json.JsonReply;
import io.kvasir.router.dynamodb.json.Structure;
import io.kvasir.router.dynamodb.operation.ApiOperation;
import io.kvasir.router.dynamodb.operation.Call;
import io.kvasir.router.dynamodb.operation.CollectionMetrics;
import io.kvasir.router.dynamodb.operation.ConsumedCapacity;
import io.kvasir.router.dynamodb.operation.Core;
import io.kvasir.router.dynamodb.operation.Requests;
import io.kvasir.router.dynamodb.shape.Shape;
import io.kvasir.router.dynamodb.shape.Shapes;
import io.kvasir.router.dynamodb.validation.ValueCheck;
import io.kvasir.router.dynamodb.validation.Wording;
import io.kvasir.routing.request.BatchWrite;
import io.kvasir.routing.request.BatchWriteReply;
import io.kvasir.routing.request.EncodedItem;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The handler of BatchWriteItem.
record BatchWriteItemHandler(Core core) implements ApiOperation.Handler<byte[]> {
    private static final String NO_MATCH = "The provided key element does not match the schema";
    static final Shape.Structure INPUT =
            Shape.structure("BatchWriteItemInput")
                    .with("ReturnConsumedCapacity", Shapes.CONSUMED_CAPACITY)
                    .with("ReturnItemCollectionMetrics", Shapes.COLLECTION_METRICS)
                    .require(
                            "RequestItems",
                            new Shape.Entries(
                                    Shapes.TABLE_OF_BATCH,
                                    Shape.listOf(
                                            Shape.structure("WriteRequest")
                                                    .with(
                                                            "DeleteRequest",
                                                            Shape.structure("DeleteRequest")
                                                                    .require(
                                                                            "Key",
                                                                            Shapes.ATTRIBUTES))
                                                    .with(
                                                            "PutRequest",
                                                            Shape.structure("PutRequest")
                                                                    .require(
                                                                            "Item",
                                                                            Shapes.ATTRIBUTES))),
                                    -1,
                                    1,
                                    Limits.BATCH_WRITE_OPERATIONS_MAX));

    static void requireTables(Structure request) {
        if (request.has("RequestItems") && request.entries("RequestItems").isEmpty()) {
            throw DynamoDbException.validation(
                    "The requestItems parameter is required for BatchWriteItem");
        }
    }

    @Override
    public byte[] handle(Structure request, Call call) {
        SequencedMap<String, List<Structure>> tables = request.entries("RequestItems");
        int writes = 0;
        for (List<Structure> requests : tables.values()) {
            requests.forEach(BatchWriteItemHandler::check);
            writes += requests.size();
        }
        if (writes > Limits.BATCH_WRITE_OPERATIONS_MAX) {
            throw DynamoDbException.validation(
                    "Too many items requested for the BatchWriteItem call");
        }
        List<String> names = new ArrayList<>();
        List<BatchWrite.Entry> entries = new ArrayList<>();
        for (Map.Entry<String, List<Structure>> table : tables.entrySet()) {
            Table target = core.serving(call, Core.name(table.getKey()));
            Set<Bytes> seen = new HashSet<>();
            for (Structure write : table.getValue()) {
                names.add(table.getKey());
                entries.add(entry(target, write, seen));
            }
        }
        BatchWrite batch =
                new BatchWrite(
                        entries,
                        ConsumedCapacity.wanted(request) != ConsumedCapacity.NONE,
                        CollectionMetrics.areWanted(request));
        BatchWriteReply written = core.await(call, by -> core.items().batchWrite(batch, by));
        if (written.unprocessed().size() == entries.size()) {
            throw ErrorMapping.exception(worst(written.unprocessed()));
        }
        return reply(request, names, written, collections(names, entries, written));
    }

    private CollectionMetrics collections(
            List<String> names, List<BatchWrite.Entry> entries, BatchWriteReply written) {
        CollectionMetrics collections = new CollectionMetrics();
        for (int i = 0; i < entries.size(); i++) {
            BatchWrite.Entry entry = entries.get(i);
            String name = names.get(i);
            EncodedItem item =
                    switch (entry.write()) {
                        case BatchWrite.Write.Put put -> put.item();
                        case BatchWrite.Write.Delete delete -> EncodedItem.of(delete.key());
                    };
            written.collectionBytes()
                    .get(i)
                    .ifPresent(bytes ->
                            core.tables()
                                    .cached(entry.table())
                                    .ifPresent(table ->
                                            collections.add(name, table, item::get, bytes)));
        }
        return collections;
    }

    /// Prefers a failure whose outcome is unknown.
    private static RequestFailure worst(List<BatchWriteReply.Unprocessed> unprocessed) {
        return unprocessed.stream()
                .map(BatchWriteReply.Unprocessed::failure)
                .filter(failure -> failure.code().effect() == ErrorCode.Effect.UNKNOWN)
                .findFirst()
                .orElseGet(() -> unprocessed.getFirst().failure());
    }

    private static void check(Structure write) {
        @Nullable Structure put = write.structure("PutRequest");
        @Nullable Structure delete = write.structure("DeleteRequest");
        if ((put == null) == (delete == null)) {
            throw DynamoDbException.validation(
                    "Supplied AttributeValue has more than one datatypes set, must contain exactly"
                            + " one of the supported datatypes");
        }
        if (put != null) {
            AttributeMap item = Objects.requireNonNull(put.attributes("Item"));
            ValueCheck.item(item, Wording.OLDER);
            Requests.requireItemSize(item.encoded());
        }
        if (delete != null) {
            ValueCheck.values(delete.attributes("Key"), Wording.OLDER);
        }
    }

    private static BatchWrite.Entry entry(Table table, Structure write, Set<Bytes> seen) {
        @Nullable Structure put = write.structure("PutRequest");
        Bytes key;
        BatchWrite.Write change;
        try {
            if (put != null) {
                EncodedItem item = Objects.requireNonNull(put.attributes("Item")).encoded();
                requireKeys(table, item);
                key = ItemKeys.ofItem(table, item::get);
                change = new BatchWrite.Write.Put(item);
            } else {
                Structure delete = Objects.requireNonNull(write.structure("DeleteRequest"));
                Item deleted = Objects.requireNonNull(delete.attributes("Key")).item();
                key = ItemKeys.ofKey(table, deleted);
                change = new BatchWrite.Write.Delete(deleted);
            }
        } catch (InvalidArgumentException e) {
            throw DynamoDbException.validation(String.valueOf(e.getMessage()));
        }
        if (!seen.add(key)) {
            throw DynamoDbException.validation("Provided list of item keys contains duplicates");
        }
        return new BatchWrite.Entry(table.name(), change, "");
    }

    /// In a batch, an item with a missing or mistyped key attribute gets the error of an invalid
    /// key.
    private static void requireKeys(Table table, EncodedItem item) {
        List<KeyAttribute> keys = new ArrayList<>();
        keys.add(table.keySchema().partitionKey());
        table.keySchema().sortKey().ifPresent(keys::add);
        for (KeyAttribute key : keys) {
            @Nullable AttributeValue value = item.get(key.name());
            if (value == null || !value.typeName().equals(key.type().name())) {
                throw DynamoDbException.validation(NO_MATCH);
            }
        }
    }

    private static byte[] reply(
            Structure request,
            List<String> names,
            BatchWriteReply written,
            CollectionMetrics collections) {
        ConsumedCapacity capacity = ConsumedCapacity.wanted(request);
        SequencedMap<String, List<BatchWriteReply.Unprocessed>> rest = new LinkedHashMap<>();
        for (BatchWriteReply.Unprocessed unprocessed : written.unprocessed()) {
            rest.computeIfAbsent(names.get(unprocessed.index()), name -> new ArrayList<>())
                    .add(unprocessed);
        }
        SequencedMap<String, TableUnits> units = new LinkedHashMap<>();
        for (String name : names) {
            units.put(
                    name, written.capacityByTable().getOrDefault(Core.name(name), TableUnits.NONE));
        }
        return JsonReply.object(reply -> {
            reply.startObject("UnprocessedItems");
            for (var table : rest.entrySet()) {
                reply.startList(table.getKey());
                for (BatchWriteReply.Unprocessed unprocessed : table.getValue()) {
                    write(reply, unprocessed.entry().write());
                }
                reply.endList();
            }
            reply.endObject();
            collections.writeAll(reply);
            capacity.writeAll(reply, units);
        });
    }

    private static void write(JsonReply reply, BatchWrite.Write write) throws IOException {
        reply.startObject();
        switch (write) {
            case BatchWrite.Write.Put put -> {
                reply.startObject("PutRequest");
                reply.item("Item", put.item());
            }
            case BatchWrite.Write.Delete delete -> {
                reply.startObject("DeleteRequest");
                reply.item("Key", delete.key());
            }
        }
        reply.endObject();
        reply.endObject();
    }
}
