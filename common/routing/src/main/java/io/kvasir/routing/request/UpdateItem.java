package io.kvasir.routing.request;

import io.kvasir.model.item.Item;
import io.kvasir.model.table.TableName;
import java.util.List;

/// A request to update an item, creating it if absent.
///
/// @param key exactly the key attributes
/// @param update an update expression; if empty, the request only creates an absent item
public record UpdateItem(TableName table, Item key, String update, WriteOptions options)
        implements WriteRequest<WriteReply> {
    @Override
    public List<TableName> tables() {
        return List.of(table);
    }
}
