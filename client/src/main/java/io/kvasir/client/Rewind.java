package io.kvasir.client;

import io.kvasir.proto.v1.RestoreSource;
import io.kvasir.proto.v1.StartBulkDeleteRequest;
import io.kvasir.proto.v1.StartRewindRequest;
import java.time.Instant;
import java.util.UUID;

/// An immutable request to make items of a live table what they were earlier. It needs a selection
/// and either [#to] or [#toBackup]. Start it with [BulkOperations#rewind].
///
/// ```java
/// Expression acme = Expression.equalTo("tenant", AttributeValue.of("acme"));
/// client.bulk().rewind(Rewind.matching("Orders", acme).to(beforeTheDeploy));
/// ```
public final class Rewind {

    private final StartRewindRequest wire;

    private Rewind(StartRewindRequest.Builder wire) {
        this.wire = wire.build();
    }

    /// Selects the items of a query: a partition key, optionally with a range of sort keys and a
    /// filter.
    ///
    /// @throws IllegalArgumentException if the query has an index, a limit, a cursor or a
    ///   projection, or only counts
    public static Rewind of(Query query) {
        if (query.index().isPresent()) {
            throw new IllegalArgumentException("a rewind cannot select through an index");
        }
        return selecting(BulkDelete.of(query));
    }

    /// Selects the items of a whole table whose earlier or current state matches a filter.
    public static Rewind matching(String table, Expression filter) {
        return selecting(BulkDelete.matching(table, filter));
    }

    /// Selects all items of a table.
    public static Rewind allItems(String table) {
        return selecting(BulkDelete.allItems(table));
    }

    private static Rewind selecting(BulkDelete selection) {
        StartBulkDeleteRequest items = selection.toWire();
        StartRewindRequest.Builder wire =
                StartRewindRequest.newBuilder()
                        .setTable(items.getTable())
                        .setAllItems(items.getAllItems())
                        .putAllExpressionAttributeNames(items.getExpressionAttributeNamesMap())
                        .putAllExpressionAttributeValues(items.getExpressionAttributeValuesMap());
        if (items.hasKeyConditionExpression()) {
            wire.setKeyConditionExpression(items.getKeyConditionExpression());
        }
        return new Rewind(
                items.hasFilterExpression()
                        ? wire.setFilterExpression(items.getFilterExpression())
                        : wire);
    }

    /// Rewinds to a time that the table's point-in-time recovery covers.
    public Rewind to(Instant time) {
        return new Rewind(
                wire.toBuilder()
                        .setSource(RestoreSource.newBuilder().setTimeMs(time.toEpochMilli())));
    }

    /// Rewinds to a backup of a table with the same key schema.
    public Rewind toBackup(String id) {
        return new Rewind(wire.toBuilder().setSource(RestoreSource.newBuilder().setBackupId(id)));
    }

    /// Only counts the items that would be changed, and gives examples.
    public Rewind dryRun() {
        return new Rewind(wire.toBuilder().setDryRun(true));
    }

    /// Limits the write units per second, in the table without its indexes; 0 for no limit.
    public Rewind maxWriteUnits(long perSecond) {
        return new Rewind(wire.toBuilder().setMaxWriteUnits(perSecond));
    }

    /// Makes a repeated request return the first one's operation. By default each call has a new
    /// token.
    public Rewind token(String token) {
        return new Rewind(wire.toBuilder().setClientRequestToken(token));
    }

    StartRewindRequest toWire() {
        return wire.getClientRequestToken().isEmpty()
                ? token(UUID.randomUUID().toString()).wire
                : wire;
    }
}
