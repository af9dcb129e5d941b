package io.kvasir.client;

import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.v1.StartBulkDeleteRequest;
import java.util.UUID;

/// An immutable request to delete many items on the server. Start it with [BulkOperations#delete].
public final class BulkDelete {
    private final StartBulkDeleteRequest wire;

    private BulkDelete(StartBulkDeleteRequest.Builder wire) {
        this.wire = wire.build();
    }

    /// Selects the items of a query: a partition key of the table or of an index, optionally with a
    /// range of sort keys and a filter.
    ///
    /// @throws IllegalArgumentException if the query has a limit, a cursor or a projection, or only
    ///   counts
    public static BulkDelete of(Query query) {
        PageSettings page = query.page();
        if (page.limit() != 0
                || page.start().isPresent()
                || page.countOnly()
                || !page.projection().isEmpty()) {
            throw new IllegalArgumentException(
                    "the query of a bulk operation can have only a key condition, an index and a filter");
        }
        StartBulkDeleteRequest.Builder wire =
                request(query.table(), query.keyCondition().joined(page.filter(), ""))
                        .setKeyConditionExpression(query.keyCondition().text())
                        .setIndexName(query.index().orElse(""));
        return new BulkDelete(
                page.filter().isEmpty() ? wire : wire.setFilterExpression(page.filter().text()));
    }

    /// Selects the items of a whole table that match a filter. The server rejects an empty one.
    public static BulkDelete matching(String table, Expression filter) {
        return new BulkDelete(request(table, filter).setFilterExpression(filter.text()));
    }

    /// Selects all items of a table.
    public static BulkDelete allItems(String table) {
        return new BulkDelete(request(table, Expression.NONE).setAllItems(true));
    }

    /// Selects only among the items of a secondary index, which must project what the filter names.
    public BulkDelete index(String name) {
        return new BulkDelete(wire.toBuilder().setIndexName(name));
    }

    /// Only counts the selected items.
    public BulkDelete dryRun() {
        return new BulkDelete(wire.toBuilder().setDryRun(true));
    }

    /// Limits the write units per second, in the table and its indexes together, and separately the
    /// read units; 0 for no limit.
    public BulkDelete maxWriteUnits(long perSecond) {
        return new BulkDelete(wire.toBuilder().setMaxWriteUnits(perSecond));
    }

    /// Makes a repeated request return the first one's operation. By default each call has a new
    /// token.
    public BulkDelete token(String token) {
        return new BulkDelete(wire.toBuilder().setClientRequestToken(token));
    }

    StartBulkDeleteRequest toWire() {
        return wire.getClientRequestToken().isEmpty()
                ? token(UUID.randomUUID().toString()).wire
                : wire;
    }

    private static StartBulkDeleteRequest.Builder request(String table, Expression placeholders) {
        return StartBulkDeleteRequest.newBuilder()
                .setTable(table)
                .putAllExpressionAttributeNames(placeholders.names())
                .putAllExpressionAttributeValues(ItemCodec.toWire(placeholders.values()));
    }
}
