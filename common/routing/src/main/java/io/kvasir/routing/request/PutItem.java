package io.kvasir.routing.request;

import io.kvasir.model.table.TableName;
import java.util.List;

/// A request to create or replace a whole item.
public record PutItem(TableName table, EncodedItem item, WriteOptions options)
        implements WriteRequest<WriteReply> {
    @Override
    public List<TableName> tables() {
        return List.of(table);
    }
}
