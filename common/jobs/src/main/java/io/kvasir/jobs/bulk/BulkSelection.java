package io.kvasir.jobs.bulk;

import com.google.common.collect.Maps;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.expression.BoundCondition;
import io.kvasir.model.expression.BoundUpdate;
import io.kvasir.model.expression.ConditionExpression;
import io.kvasir.model.expression.ExpressionKind;
import io.kvasir.model.expression.KeyCondition;
import io.kvasir.model.expression.KeyConditionExpression;
import io.kvasir.model.expression.UpdateExpression;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.table.IndexValues;
import io.kvasir.model.table.ItemOrder;
import io.kvasir.model.table.Table;
import io.kvasir.proto.ItemCodec;
import io.kvasir.routing.prepare.IndexReads;
import io.kvasir.routing.prepare.Preparation;
import io.kvasir.routing.request.ByIndex;
import io.kvasir.routing.request.DataRequest;
import io.kvasir.routing.request.Page;
import io.kvasir.routing.request.PageOptions;
import io.kvasir.routing.request.Query;
import io.kvasir.routing.request.ReadOptions;
import io.kvasir.routing.request.Scan;
import io.kvasir.routing.request.Substitutions;
import io.kvasir.routing.request.WriteOptions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The item requests that a bulk update or delete stands for, which are both authorized and sent.
public final class BulkSelection {
    private static final Pattern PLACEHOLDER = Pattern.compile("[#:]\\w+");

    private final SelectingRequest request;
    private final Table table;
    private final ItemOrder order;
    private final Optional<KeyCondition> keys;

    /// The request's names, and one for each key attribute of the table and the index.
    private final Map<String, String> names;

    private final Map<String, String> keyPlaceholders = new LinkedHashMap<>();
    private final Map<String, AttributeValue> values;

    /// @throws InvalidArgumentException unless the request selects items explicitly, with valid
    ///   expressions and an index that is not backfilling
    public BulkSelection(SelectingRequest request, Table table) {
        requireExplicit(request);
        this.request = request;
        this.table = table;
        this.order = ItemOrder.of(table, request.index());
        this.names = new LinkedHashMap<>(request.names());
        this.values = ItemCodec.fromWire(request.values());
        this.keys = validate();
        for (String attribute : order.pageKeyNames()) {
            int unused = 0;
            while (names.putIfAbsent("#k" + unused, attribute) != null) {
                unused++;
            }
            keyPlaceholders.put(attribute, "#k" + unused);
        }
        String condition = condition();
        if (!condition.isEmpty()) {
            // Each part is valid, but together they can exceed a limit.
            var _ = ConditionExpression.parse(ExpressionKind.CONDITION, condition);
        }
    }

    private static void requireExplicit(SelectingRequest request) {
        List<String> given =
                Stream.concat(request.keyCondition().stream(), request.filter().stream()).toList();
        if (given.stream().anyMatch(String::isBlank)) {
            throw new InvalidArgumentException(
                    "key_condition_expression and filter_expression must not be empty if they are set");
        }
        if (request.allItems() != given.isEmpty()) {
            throw new InvalidArgumentException(
                    "the request needs key_condition_expression, filter_expression, both, or all_items alone");
        }
        if (request.update().filter(String::isBlank).isPresent()) {
            throw new InvalidArgumentException("update_expression must not be empty");
        }
    }

    /// Validates the expressions as `UpdateItem` and `Query` do, and returns the key condition.
    private Optional<KeyCondition> validate() {
        var placeholders = Preparation.substitutions(new Substitutions(names, values));
        Optional<BoundUpdate> update =
                request.update().map(text -> UpdateExpression.parse(text).bind(placeholders));
        var keyCondition =
                request.keyCondition()
                        .map(text -> KeyConditionExpression.parse(text).bind(placeholders));
        Optional<BoundCondition> filter =
                request.filter()
                        .map(text ->
                                ConditionExpression.parse(ExpressionKind.FILTER, text)
                                        .bind(placeholders));
        placeholders.requireAllUsed();
        update.ifPresent(bound -> {
            bound.requireKeysUntouched(table);
            IndexValues.require(IndexValues.Source.EXPRESSION, table.indexes(), bound::literal);
        });
        Optional<KeyCondition> condition =
                keyCondition.map(KeyConditionExpression.Bound::keyCondition);
        if (condition.isPresent()) {
            var _ = condition.get().range(order);
            filter.ifPresent(bound -> bound.requireNoKeys(order));
        }
        filter.ifPresent(bound -> {
            // Also for a scan, in which an attribute that the index lacks would appear absent.
            IndexReads.requireFilterable(order, bound.paths());
            bound.requireScalarKeys(table);
        });
        return condition;
    }

    ItemOrder order() {
        return order;
    }

    /// Returns the `Query` or `Scan` for a page of the selected keys. It is strong, so a global
    /// index first catches up with the table.
    public DataRequest<Page> keys(Optional<Item> after, int limit) {
        String filter = request.filter().orElse("");
        String projection =
                tableKeyNames().stream().map(keyPlaceholders::get).collect(Collectors.joining(","));
        PageOptions page =
                new PageOptions(
                        filter,
                        projection,
                        usedIn(request.keyCondition().orElse(""), filter, projection),
                        limit,
                        after,
                        false,
                        ReadOptions.STRONG);
        Optional<ByIndex> index = request.index().map(name -> new ByIndex(name, false));
        return request.keyCondition().isPresent()
                ? new Query(table.name(), index, request.keyCondition().get(), false, page)
                : new Scan(table.name(), index, 0, 1, page);
    }

    /// The key that stands for all selected ones in a permission. Its values are null, except that
    /// of a partition key which all of them have.
    public Item anyKey() {
        LinkedHashMap<String, AttributeValue> key = new LinkedHashMap<>();
        tableKeyNames().forEach(name -> key.put(name, new AttributeValue.NullValue()));
        if (keys.isPresent()
                && order.partitionKey().equals(List.of(table.keySchema().partitionKey()))) {
            key.put(
                    table.keySchema().partitionKey().name(),
                    keys.get().partitionKey(order).getFirst());
        }
        return new Item(key);
    }

    /// The options of each write. Its condition is that the item is still selected.
    public WriteOptions ifStillSelected() {
        String condition = condition();
        return WriteOptions.DEFAULT.withCondition(
                condition, usedIn(condition, request.update().orElse("")));
    }

    /// An item's own key cannot change, so only a key condition on an index is checked again.
    private String condition() {
        List<String> required = new ArrayList<>();
        if (request.index().isPresent()) {
            request.keyCondition().ifPresent(required::add);
        }
        if (request.index().isPresent() || request.update().isPresent()) {
            // The item must exist, and be in the index.
            order.keyNames()
                    .forEach(name ->
                            required.add("attribute_exists(" + keyPlaceholders.get(name) + ")"));
        }
        request.filter()
                .ifPresent(filter -> required.add(required.isEmpty() ? filter : enclosed(filter)));
        return String.join(" AND ", required);
    }

    /// Redundant parentheses are an error, so a condition that has its own gets no further ones.
    private static String enclosed(String condition) {
        String text = condition.strip();
        int depth = 0;
        for (int i = 0; i < text.length() - 1; i++) {
            depth += text.charAt(i) == '(' ? 1 : text.charAt(i) == ')' ? -1 : 0;
            if (depth == 0) {
                return "(" + text + ")";
            }
        }
        return text;
    }

    private List<String> tableKeyNames() {
        return ItemOrder.of(table).keyNames();
    }

    private Substitutions usedIn(String... expressions) {
        Set<String> used =
                PLACEHOLDER
                        .matcher(String.join(" ", expressions))
                        .results()
                        .map(MatchResult::group)
                        .collect(Collectors.toSet());
        return new Substitutions(
                Maps.filterKeys(names, used::contains), Maps.filterKeys(values, used::contains));
    }
}
