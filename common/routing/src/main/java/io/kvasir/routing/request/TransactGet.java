package io.kvasir.routing.request;

import io.kvasir.model.table.TableName;
import java.util.List;

/// A request for a consistent snapshot of items. The options of the single requests are ignored.
public record TransactGet(List<GetItem> items) implements ReadRequest<TransactGetReply> {
    public TransactGet {
        items = List.copyOf(items);
    }

    @Override
    public List<TableName> tables() {
        return DataRequest.tablesOf(items, GetItem::table);
    }
}
