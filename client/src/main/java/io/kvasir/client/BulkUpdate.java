package io.kvasir.client;

import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.v1.StartBulkDeleteRequest;
import io.kvasir.proto.v1.StartBulkUpdateRequest;

/// An immutable request to update many items on the server, each exactly once. It selects them as a
/// [BulkDelete] does, and creates none. Start it with [BulkOperations#update].
///
/// ```java
/// BulkUpdate backfill =
///         BulkUpdate.matching(
///                 "Orders",
///                 Expression.notExists("currency"),
///                 Expression.of("SET currency = :c").value(":c", AttributeValue.of("EUR")));
/// ```
public final class BulkUpdate {
    /// The parameters that both requests have.
    private final BulkDelete selection;

    private final Expression update;

    private BulkUpdate(BulkDelete selection, Expression update) {
        this.selection = selection;
        this.update = update;
    }

    /// Selects the items of a query: a partition key of the table or of an index, optionally with a
    /// range of sort keys and a filter.
    ///
    /// @param update an update expression
    /// @throws IllegalArgumentException if the query has a limit, a cursor or a projection, or only
    ///   counts
    public static BulkUpdate of(Query query, Expression update) {
        return new BulkUpdate(BulkDelete.of(query), update);
    }

    /// Selects the items of a whole table that match a filter. The server rejects an empty one.
    public static BulkUpdate matching(String table, Expression filter, Expression update) {
        return new BulkUpdate(BulkDelete.matching(table, filter), update);
    }

    /// Selects all items of a table.
    public static BulkUpdate allItems(String table, Expression update) {
        return new BulkUpdate(BulkDelete.allItems(table), update);
    }

    /// Selects only among the items of a secondary index, which must project what the filter names.
    public BulkUpdate index(String name) {
        return new BulkUpdate(selection.index(name), update);
    }

    /// Only counts the selected items.
    public BulkUpdate dryRun() {
        return new BulkUpdate(selection.dryRun(), update);
    }

    /// Limits the write units per second, in the table and its indexes together, and separately the
    /// read units; 0 for no limit.
    public BulkUpdate maxWriteUnits(long perSecond) {
        return new BulkUpdate(selection.maxWriteUnits(perSecond), update);
    }

    /// Makes a repeated request return the first one's operation. By default each call has a new
    /// token, and so updates the items again.
    public BulkUpdate token(String token) {
        return new BulkUpdate(selection.token(token), update);
    }

    /// @throws IllegalArgumentException if the update and the selection define a placeholder
    ///   differently
    StartBulkUpdateRequest toWire() {
        StartBulkDeleteRequest selected = selection.toWire();
        Expression all =
                update.joined(
                        new Expression(
                                "",
                                selected.getExpressionAttributeNamesMap(),
                                ItemCodec.fromWire(selected.getExpressionAttributeValuesMap())),
                        "");
        StartBulkUpdateRequest.Builder wire =
                StartBulkUpdateRequest.newBuilder()
                        .setTable(selected.getTable())
                        .setIndexName(selected.getIndexName())
                        .setAllItems(selected.getAllItems())
                        .setUpdateExpression(update.text())
                        .putAllExpressionAttributeNames(all.names())
                        .putAllExpressionAttributeValues(ItemCodec.toWire(all.values()))
                        .setDryRun(selected.getDryRun())
                        .setMaxWriteUnits(selected.getMaxWriteUnits())
                        .setClientRequestToken(selected.getClientRequestToken());
        if (selected.hasKeyConditionExpression()) {
            wire.setKeyConditionExpression(selected.getKeyConditionExpression());
        }
        if (selected.hasFilterExpression()) {
            wire.setFilterExpression(selected.getFilterExpression());
        }
        return wire.build();
    }
}
