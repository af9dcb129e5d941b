package io.kvasir.routing.request;

import io.kvasir.model.table.TableName;
import java.util.List;
import java.util.Optional;

/// A request for one page of an item collection, in sort key order.
///
/// @param index empty to use the table's key
/// @param keyCondition an equality on the partition key, and optionally one condition on the sort
///   key
/// @param backward in descending order
public record Query(
        TableName table,
        Optional<ByIndex> index,
        String keyCondition,
        boolean backward,
        PageOptions page)
        implements ReadRequest<Page> {
    /// By the table's key.
    public Query(TableName table, String keyCondition, boolean backward, PageOptions page) {
        this(table, Optional.empty(), keyCondition, backward, page);
    }

    @Override
    public List<TableName> tables() {
        return List.of(table);
    }
}
