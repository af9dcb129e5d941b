package io.kvasir.jobs.transfer;

import com.google.protobuf.ByteString;
import io.kvasir.archive.format.KeySelection;
import io.kvasir.model.expression.BoundCondition;
import io.kvasir.model.expression.ConditionExpression;
import io.kvasir.model.expression.ExpressionKind;
import io.kvasir.model.expression.KeyConditionExpression;
import io.kvasir.model.expression.Projection;
import io.kvasir.model.expression.ProjectionExpression;
import io.kvasir.model.expression.Substitutions;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.table.ItemOrder;
import io.kvasir.model.table.Table;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.ExportFilter;
import java.util.List;
import java.util.Optional;

/// The items and attributes that an export's filter selects.
///
/// @param keys the global keys that the key condition admits; empty without one
public record ExportSelection(
        Optional<KeyRange> keys, Optional<BoundCondition> filter, Optional<Projection> projection) {
    /// Validates the expressions as `Query` does, or as `Scan` does if there is no key condition.
    ///
    /// @throws InvalidArgumentException if they are invalid for the table
    public static ExportSelection of(ExportFilter wire, Table table) {
        Substitutions placeholders =
                Substitutions.of(
                        wire.getNamesCount() == 0 ? null : wire.getNamesMap(),
                        wire.getValuesCount() == 0
                                ? null
                                : ItemCodec.fromWire(wire.getValuesMap()));
        var condition =
                given(wire.getKeyCondition())
                        .map(text -> KeyConditionExpression.parse(text).bind(placeholders));
        var filter =
                given(wire.getFilter())
                        .map(text ->
                                ConditionExpression.parse(ExpressionKind.FILTER, text)
                                        .bind(placeholders));
        var projection =
                given(wire.getProjection())
                        .map(text -> ProjectionExpression.parse(text).bind(placeholders));
        placeholders.requireAllUsed();
        Optional<KeyRange> keys = condition.map(bound -> bound.keyCondition().range(table));
        keys.flatMap(_ -> filter).ifPresent(bound -> bound.requireNoKeys(ItemOrder.of(table)));
        filter.ifPresent(bound -> bound.requireScalarKeys(table));
        projection.ifPresent(bound -> bound.requireScalarKeys(table));
        return new ExportSelection(keys, filter, projection);
    }

    private static Optional<String> given(String expression) {
        return Optional.of(expression).filter(text -> !text.isEmpty());
    }

    /// Narrows a selection to the item collection of the key condition, so that few objects are
    /// read.
    public KeySelection narrow(KeySelection range) {
        return keys.map(KeyRange::start)
                .map(start ->
                        new KeySelection(
                                range.after(),
                                range.before(),
                                List.of(
                                        ItemCodec.toWire(start)
                                                .substring(
                                                        GlobalKey.KEYSPACE_BYTES,
                                                        GlobalKey.KEYSPACE_BYTES
                                                                + GlobalKey.HASH_BYTES))))
                .orElse(range);
    }

    /// @param key as in the archive
    public boolean includes(ByteString key, Item item) {
        return keys.map(range ->
                        range.contains(
                                range.start()
                                        .first(GlobalKey.KEYSPACE_BYTES)
                                        .concat(ItemCodec.fromWire(key))))
                        .orElse(true)
                && filter.map(bound -> bound.test(item)).orElse(true);
    }

    Item project(Item item) {
        return projection.map(bound -> bound.project(item)).orElse(item);
    }
}
