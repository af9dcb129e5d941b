package io.kvasir.router.access;

import io.kvasir.access.audit.AuditEvent;
import io.kvasir.access.policy.ConditionKey;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.expression.BoundCondition;
import io.kvasir.model.expression.ExpressionKind;
import io.kvasir.model.expression.KeyCondition;
import io.kvasir.model.expression.Path;
import io.kvasir.model.expression.SearchCondition;
import io.kvasir.model.expression.partiql.AttributeNames;
import io.kvasir.model.expression.partiql.Statement;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.ItemOrder;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.TableName;
import io.kvasir.proto.ExpressionCache;
import io.kvasir.routing.prepare.Preparation;
import io.kvasir.routing.request.ByIndex;
import io.kvasir.routing.request.PageOptions;
import io.kvasir.routing.request.Query;
import io.kvasir.routing.request.ReturnValues;
import io.kvasir.routing.request.Scan;
import io.kvasir.routing.request.SearchVectors;
import io.kvasir.routing.request.Substitutions;
import io.kvasir.routing.request.WriteOptions;
import java.util.Base64;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// The derivation of IAM's condition keys from item requests. `dynamodb:Attributes` has every
/// top-level attribute that a request names, in any expression. An invalid expression causes an
/// `InvalidArgumentException`.
final class ItemPermissions {
    private final ExpressionCache expressions = new ExpressionCache();

    Permission get(
            Permission permission,
            Table table,
            List<Item> keys,
            String projection,
            Substitutions given) {
        Set<String> names = names(keys);
        addProjection(projection, given, names);
        return onItems(permission, table, keys)
                .with(ConditionKey.ATTRIBUTES, names)
                .with(ConditionKey.SELECT, selection(!projection.isEmpty(), false));
    }

    /// The leading key of a query on an index is the index's partition key.
    Permission query(Permission permission, Table table, Query query) {
        ItemOrder order = ItemOrder.of(table, query.index().map(ByIndex::index));
        KeyCondition keys =
                expressions
                        .keyCondition(query.keyCondition())
                        .bind(Preparation.substitutions(query.page().substitutions()))
                        .keyCondition();
        return page(
                onValues(permission, Stream.of(keys.partitionKey(order).getFirst())),
                query.index(),
                query.page(),
                keys.predicates().keySet());
    }

    Permission scan(Permission permission, Scan scan) {
        return page(permission, scan.index(), scan.page(), Set.of());
    }

    /// The leading key of a search is the index's partition key. Scores reveal the vector
    /// attribute, so it counts as read.
    Permission search(Permission permission, Table table, SearchVectors search) {
        Index index = ItemOrder.ofVectors(table, search.index()).index().orElseThrow();
        Optional<BoundCondition> condition =
                Optional.of(search.condition())
                        .filter(text -> !text.isEmpty())
                        .map(text ->
                                expressions
                                        .condition(ExpressionKind.SEARCH_CONDITION, text)
                                        .bind(Preparation.substitutions(search.substitutions())));
        Set<String> names = new LinkedHashSet<>(Set.of(index.vector().orElseThrow().attribute()));
        condition.ifPresent(bound -> addHeads(bound.paths(), names));
        addProjection(search.projection(), search.substitutions(), names);
        return onValues(permission, SearchCondition.partitionKey(index, condition).stream())
                .with(ConditionKey.ATTRIBUTES, names)
                .with(ConditionKey.SELECT, selection(!search.projection().isEmpty(), true));
    }

    private Permission page(
            Permission permission,
            Optional<ByIndex> index,
            PageOptions page,
            Set<String> keyNames) {
        Set<String> names = new LinkedHashSet<>(keyNames);
        addCondition(ExpressionKind.FILTER, page.filter(), page.substitutions(), names);
        addProjection(page.projection(), page.substitutions(), names);
        String selection =
                page.countOnly()
                        ? "COUNT"
                        : selection(
                                !page.projection().isEmpty(),
                                index.filter(by -> !by.wholeItems()).isPresent());
        return permission.with(ConditionKey.ATTRIBUTES, names).with(ConditionKey.SELECT, selection);
    }

    /// A write that returns the item when its condition fails needs a second permission, as if it
    /// had `ReturnValues` ALL_OLD.
    ///
    /// @param items whole items or keys
    /// @param update an update expression; empty for none
    List<Permission> write(
            Permission permission,
            Table table,
            List<Item> items,
            String update,
            WriteOptions options) {
        Set<String> names = names(items);
        if (!update.isEmpty()) {
            addHeads(
                    expressions
                            .in(options.substitutions().grammar())
                            .update(update)
                            .bind(Preparation.substitutions(options.substitutions()))
                            .paths(),
                    names);
        }
        addCondition(ExpressionKind.CONDITION, options.condition(), options.substitutions(), names);
        Permission write =
                onItems(permission, table, items)
                        .with(ConditionKey.ATTRIBUTES, names)
                        .with(ConditionKey.RETURN_VALUES, options.returnValues().name());
        return options.returnItemOnConditionFailure()
                ? List.of(
                        write, write.with(ConditionKey.RETURN_VALUES, ReturnValues.ALL_OLD.name()))
                : List.of(write);
    }

    /// A condition check that can return its item is also a read of all attributes.
    List<Permission> check(Permission permission, Table table, Item key, WriteOptions options) {
        String selection = selection(!options.returnItemOnConditionFailure(), false);
        return write(
                permission.with(ConditionKey.SELECT, selection), table, List.of(key), "", options);
    }

    /// Returns the permission of a request that has only keys, and no expressions or options. A
    /// permission that does not concern items is returned unchanged.
    ///
    /// @param keys empty for any key
    static Permission plain(Permission permission, List<String> keys) {
        Permission keyed = keys.isEmpty() ? permission.onAllKeys() : permission.onKeys(keys);
        Permission write = keyed.with(ConditionKey.RETURN_VALUES, ReturnValues.NONE.name());
        String whole = selection(false, !permission.resource().path().isEmpty());
        return switch (permission.action().replace("dynamodb:", "")) {
            case "GetItem", "BatchGetItem", "Query", "Scan" ->
                    keyed.with(ConditionKey.SELECT, whole);
            case "PartiQLSelect" ->
                    keyed.with(ConditionKey.SELECT, whole)
                            .with(ConditionKey.FULL_TABLE_SCAN, Boolean.toString(keys.isEmpty()));
            case "BulkPutItems" -> write;
            case "ConditionCheckItem" -> write.with(ConditionKey.SELECT, selection(true, false));
            default -> permission.auditKind() == AuditEvent.Kind.WRITE ? write : permission;
        };
    }

    static Permission ofStatement(Statement statement, TableName name) {
        Resource table = Resource.of(name);
        return switch (statement) {
            case Statement.Select select ->
                    Permission.dynamoDb("PartiQLSelect", table.index(select.index()));
            case Statement.Exists _ -> Permission.dynamoDb("PartiQLSelect", table);
            case Statement.Insert _ -> Permission.dynamoDb("PartiQLInsert", table);
            case Statement.Update _ -> Permission.dynamoDb("PartiQLUpdate", table);
            case Statement.Delete _ -> Permission.dynamoDb("PartiQLDelete", table);
        };
    }

    static Permission select(Permission permission, Table table, Statement.Select select) {
        Set<String> names = new LinkedHashSet<>();
        select.columns().forEach(column -> names.add(column.path().head()));
        select.where().map(AttributeNames::of).ifPresent(names::addAll);
        select.orders().forEach(order -> names.add(order.attribute()));
        List<AttributeValue> keys = partitionKeys(table, select);
        return onValues(permission, keys.stream())
                .with(ConditionKey.FULL_TABLE_SCAN, Boolean.toString(keys.isEmpty()))
                .with(ConditionKey.ATTRIBUTES, names)
                .with(
                        ConditionKey.SELECT,
                        selection(!select.columns().isEmpty(), select.index().isPresent()));
    }

    /// Returns none for a scan, and for an invalid statement, whose execution reports the error.
    private static List<AttributeValue> partitionKeys(Table table, Statement.Select select) {
        try {
            ItemOrder order = ItemOrder.of(table, select.index());
            return select.plan(order).reads().stream()
                    .map(read -> read.keys().partitionKey(order).getFirst())
                    .toList();
        } catch (InvalidArgumentException _) {
            return List.of();
        }
    }

    private static String selection(boolean isSpecific, boolean isIndexProjection) {
        if (isSpecific) {
            return "SPECIFIC_ATTRIBUTES";
        }
        return isIndexProjection ? "ALL_PROJECTED_ATTRIBUTES" : "ALL_ATTRIBUTES";
    }

    private static Permission onItems(Permission permission, Table table, List<Item> items) {
        String key = table.keySchema().partitionKey().name();
        return onValues(
                permission,
                items.stream()
                        .map(item ->
                                item.attributes()
                                        .getOrDefault(key, new AttributeValue.NullValue())));
    }

    /// A missing or invalid key counts as any key.
    private static Permission onValues(Permission permission, Stream<AttributeValue> values) {
        List<String> keys = values.map(ItemPermissions::text).toList();
        return keys.isEmpty() || keys.contains("")
                ? permission.onAllKeys()
                : permission.onKeys(keys);
    }

    private static String text(AttributeValue key) {
        return switch (key) {
            case AttributeValue.StringValue string -> string.value();
            case AttributeValue.NumberValue number -> number.value().toString();
            case AttributeValue.BinaryValue binary ->
                    Base64.getEncoder().encodeToString(binary.value().array());
            default -> "";
        };
    }

    private static Set<String> names(List<Item> items) {
        Set<String> names = new LinkedHashSet<>();
        items.forEach(item -> names.addAll(item.attributes().keySet()));
        return names;
    }

    private void addCondition(
            ExpressionKind kind, String text, Substitutions given, Set<String> names) {
        if (!text.isEmpty()) {
            addHeads(
                    expressions
                            .in(given.grammar())
                            .condition(kind, text)
                            .bind(Preparation.substitutions(given))
                            .paths(),
                    names);
        }
    }

    private void addProjection(String text, Substitutions given, Set<String> names) {
        if (!text.isEmpty()) {
            addHeads(
                    expressions
                            .in(given.grammar())
                            .projection(text)
                            .bind(Preparation.substitutions(given))
                            .paths(),
                    names);
        }
    }

    private static void addHeads(List<Path> paths, Set<String> names) {
        paths.forEach(path -> names.add(path.head()));
    }
}
