package io.kvasir.routing.request;

import io.kvasir.model.Limits;
import io.kvasir.model.item.Item;
import io.kvasir.model.table.TableName;
import java.util.List;

/// A request for up to 100 distinct items from any number of tables.
///
/// @param encodedBytesMax the size limit for all items, with numbers in plain digits; the first
///   item is always returned
public record BatchGet(List<KeysOfTable> parts, long encodedBytesMax)
        implements ReadRequest<BatchGetReply> {
    public BatchGet {
        parts = List.copyOf(parts);
    }

    /// Returns as many items as DynamoDB does, unless hundreds of thousands of long numbers would
    /// exhaust the caller's memory.
    public BatchGet(List<KeysOfTable> parts) {
        this(parts, 2L * Limits.BATCH_BYTES_MAX);
    }

    public int keyCount() {
        int keys = 0;
        for (int i = 0; i < parts.size(); i++) {
            keys += parts.get(i).keys().size();
        }
        return keys;
    }

    @Override
    public List<TableName> tables() {
        return DataRequest.tablesOf(parts, KeysOfTable::table);
    }

    /// @param projection an expression; empty: whole items
    public record KeysOfTable(
            TableName table,
            List<Item> keys,
            ReadOptions options,
            String projection,
            Substitutions substitutions) {
        public KeysOfTable {
            keys = List.copyOf(keys);
        }

        public KeysOfTable(TableName table, List<Item> keys, ReadOptions options) {
            this(table, keys, options, "", Substitutions.NONE);
        }

        public KeysOfTable withKeys(List<Item> others) {
            return new KeysOfTable(table, others, options, projection, substitutions);
        }
    }
}
