package io.kvasir.routing.request;

import io.kvasir.model.item.Item;
import io.kvasir.model.table.TableName;
import io.kvasir.model.table.managed.BulkBatch;
import java.util.List;
import java.util.Optional;

/// A request to update an item, creating it if absent.
///
/// @param key exactly the key attributes
/// @param update an update expression; if empty, the request only creates an absent item
/// @param batch present if a bulk update sends the request, which is then safe to repeat
public record UpdateItem(
        TableName table, Item key, String update, WriteOptions options, Optional<BulkBatch> batch)
        implements WriteRequest<WriteReply> {
    /// A client's request.
    public UpdateItem(TableName table, Item key, String update, WriteOptions options) {
        this(table, key, update, options, Optional.empty());
    }

    @Override
    public List<TableName> tables() {
        return List.of(table);
    }
}
