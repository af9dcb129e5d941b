package io.kvasir.router.dynamodb.operation;

import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.table.Table;
import io.kvasir.router.dynamodb.json.JsonReply;
import io.kvasir.router.dynamodb.json.Structure;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The `ItemCollectionMetrics` of a response: the estimated size of each item collection that was
/// written. Only tables with local secondary indexes have them.
public final class CollectionMetrics {
    private static final long GIGABYTE = 1L << 30;

    /// Sizes in bytes, by table and partition key.
    private final SequencedMap<String, SequencedMap<Item, Long>> tables = new LinkedHashMap<>();

    public static boolean areWanted(Structure request) {
        return request.text("ReturnItemCollectionMetrics", "NONE").equals("SIZE");
    }

    /// @param name the table name as the request gave it
    /// @param item the attributes of an item of the collection; only its key is needed
    public void add(
            String name, Table table, Function<String, @Nullable AttributeValue> item, long bytes) {
        String key = table.keySchema().partitionKey().name();
        tables.computeIfAbsent(name, _ -> new LinkedHashMap<>())
                .put(Item.of(key, Objects.requireNonNull(item.apply(key))), bytes);
    }

    /// Writes the metrics of a single-item write.
    void writeOne(JsonReply reply) throws IOException {
        for (SequencedMap<Item, Long> collections : tables.values()) {
            reply.startObject("ItemCollectionMetrics");
            members(reply, collections.firstEntry());
            reply.endObject();
        }
    }

    /// Writes the metrics of a multi-table request.
    public void writeAll(JsonReply reply) throws IOException {
        if (tables.isEmpty()) {
            return;
        }
        reply.startObject("ItemCollectionMetrics");
        for (Map.Entry<String, SequencedMap<Item, Long>> table : tables.entrySet()) {
            reply.startList(table.getKey());
            for (Map.Entry<Item, Long> collection : table.getValue().entrySet()) {
                reply.startObject();
                members(reply, collection);
                reply.endObject();
            }
            reply.endList();
        }
        reply.endObject();
    }

    /// The estimate is a range of whole gigabytes.
    private static void members(JsonReply reply, Map.Entry<Item, Long> collection)
            throws IOException {
        reply.item("ItemCollectionKey", collection.getKey());
        long from = collection.getValue() / GIGABYTE;
        reply.startList("SizeEstimateRangeGB");
        reply.element((double) from);
        reply.element((double) (from + 1));
        reply.endList();
    }
}
