package io.kvasir.routing.request;

import io.kvasir.model.item.Item;
import io.kvasir.model.table.TableName;
import java.util.List;

/// A request for one item by its key.
///
/// @param key exactly the key attributes
/// @param projection an expression; empty for the whole item
public record GetItem(
        TableName table,
        Item key,
        ReadOptions options,
        String projection,
        Substitutions substitutions)
        implements ReadRequest<GetReply> {
    public GetItem(TableName table, Item key, ReadOptions options) {
        this(table, key, options, "", Substitutions.NONE);
    }

    @Override
    public List<TableName> tables() {
        return List.of(table);
    }
}
