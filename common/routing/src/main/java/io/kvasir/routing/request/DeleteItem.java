package io.kvasir.routing.request;

import io.kvasir.model.item.Item;
import io.kvasir.model.table.TableName;
import java.util.List;

/// A request to delete an item. It succeeds if the item does not exist.
///
/// @param key exactly the key attributes
public record DeleteItem(TableName table, Item key, WriteOptions options)
        implements WriteRequest<WriteReply> {
    @Override
    public List<TableName> tables() {
        return List.of(table);
    }
}
