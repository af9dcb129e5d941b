package io.kvasir.jobs.bulk;

import com.google.common.collect.Maps;
import io.kvasir.jobs.transfer.ExportSelection;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.Item;
import io.kvasir.model.item.ItemValidator;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import io.kvasir.model.table.Table;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.ExportFilter;
import io.kvasir.proto.v1.StartBulkDeleteRequest;
import io.kvasir.routing.request.DataRequest;
import io.kvasir.routing.request.Page;
import io.kvasir.routing.request.PageOptions;
import io.kvasir.routing.request.Query;
import io.kvasir.routing.request.ReadOptions;
import io.kvasir.routing.request.Scan;
import io.kvasir.routing.request.Substitutions;
import io.kvasir.routing.request.WriteOptions;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The item requests that a bulk delete stands for, which are both authorized and sent.
public record DeleteSelection(StartBulkDeleteRequest request, Table table) {
    private static final Pattern PLACEHOLDER = Pattern.compile("[#:]\\w+");

    /// @throws InvalidArgumentException unless the request selects items explicitly, with valid
    ///   expressions
    public DeleteSelection {
        if ((request.hasKeyConditionExpression() && request.getKeyConditionExpression().isBlank())
                || (request.hasFilterExpression() && request.getFilterExpression().isBlank())) {
            throw new InvalidArgumentException(
                    "key_condition_expression and filter_expression must not be empty if they are set");
        }
        if (request.getAllItems()
                == (request.hasKeyConditionExpression() || request.hasFilterExpression())) {
            throw new InvalidArgumentException(
                    "a bulk delete needs key_condition_expression, filter_expression, both, or all_items alone");
        }
        ItemCodec.fromWire(request.getExpressionAttributeValuesMap())
                .values()
                .forEach(ItemValidator::requireValue);
        var _ =
                ExportSelection.of(
                        ExportFilter.newBuilder()
                                .setKeyCondition(request.getKeyConditionExpression())
                                .setFilter(request.getFilterExpression())
                                .putAllNames(request.getExpressionAttributeNamesMap())
                                .putAllValues(request.getExpressionAttributeValuesMap())
                                .build(),
                        table);
    }

    /// Returns the `Query` or `Scan` for a page of the selected keys.
    public DataRequest<Page> keys(Optional<Item> after, int limit) {
        Map<String, String> names = new LinkedHashMap<>(request.getExpressionAttributeNamesMap());
        StringJoiner projection = new StringJoiner(",");
        for (KeyAttribute key :
                Stream.concat(
                                Stream.of(table.keySchema().partitionKey()),
                                table.keySchema().sortKey().stream())
                        .toList()) {
            int unused = 0;
            while (names.putIfAbsent("#k" + unused, key.name()) != null) {
                unused++;
            }
            projection.add("#k" + unused);
        }
        PageOptions page =
                new PageOptions(
                        request.getFilterExpression(),
                        projection.toString(),
                        new Substitutions(
                                names,
                                ItemCodec.fromWire(request.getExpressionAttributeValuesMap())),
                        limit,
                        after,
                        false,
                        ReadOptions.STRONG);
        return request.hasKeyConditionExpression()
                ? new Query(table.name(), request.getKeyConditionExpression(), false, page)
                : new Scan(table.name(), page);
    }

    /// The options of each delete: the filter is its condition.
    WriteOptions ifStillSelected() {
        Set<String> used =
                PLACEHOLDER
                        .matcher(request.getFilterExpression())
                        .results()
                        .map(MatchResult::group)
                        .collect(Collectors.toSet());
        return WriteOptions.DEFAULT.withCondition(
                request.getFilterExpression(),
                new Substitutions(
                        Maps.filterKeys(request.getExpressionAttributeNamesMap(), used::contains),
                        ItemCodec.fromWire(
                                Maps.filterKeys(
                                        request.getExpressionAttributeValuesMap(),
                                        used::contains))));
    }
}
