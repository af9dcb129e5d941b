package io.kvasir.routing.request;

import io.kvasir.model.item.Item;
import io.kvasir.model.table.TableName;
import java.util.List;

/// A request for up to 25 independent puts and deletes of distinct items.
///
/// @param exactCapacity as in `WriteOptions`
/// @param collectionBytes as in `WriteOptions`
public record BatchWrite(List<Entry> entries, boolean exactCapacity, boolean collectionBytes)
        implements WriteRequest<BatchWriteReply> {
    public BatchWrite {
        entries = List.copyOf(entries);
    }

    /// Without sizes of item collections.
    public BatchWrite(List<Entry> entries, boolean exactCapacity) {
        this(entries, exactCapacity, false);
    }

    @Override
    public List<TableName> tables() {
        return DataRequest.tablesOf(entries, Entry::table);
    }

    /// @param clientRequestToken as in `WriteOptions`; empty: none
    public record Entry(TableName table, Write write, String clientRequestToken) {}

    public sealed interface Write {
        record Put(EncodedItem item) implements Write {}

        /// @param key exactly the key attributes
        record Delete(Item key) implements Write {}
    }
}
