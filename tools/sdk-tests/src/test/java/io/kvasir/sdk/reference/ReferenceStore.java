package io.kvasir.sdk.reference;

import io.kvasir.model.Bytes;
import io.kvasir.model.error.ErrorCode;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.sdk.reference.Request.Returned;
import io.kvasir.sdk.reference.Request.SortCondition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A naive, single-threaded DynamoDB implementation that keeps all tables in sorted maps.
public final class ReferenceStore {
    /// A partition key and a sort key (constant if the table has none), ordered as in DynamoDB.
    private record Key(AttributeValue partition, AttributeValue sort) {}

    private record TableState(
            KeySchema schema, List<ReferenceIndex> indexes, NavigableMap<Key, Item> items) {}

    private static final AttributeValue NO_SORT_KEY = new AttributeValue.NullValue();
    private static final Comparator<Key> BY_KEY =
            Comparator.comparing(Key::partition, ReferenceStore::compareKeys)
                    .thenComparing(Key::sort, ReferenceStore::compareKeys);

    private static final String DUPLICATES = "Provided list of item keys contains duplicates";

    private final Map<String, TableState> tables = new LinkedHashMap<>();

    public void createTable(String name, KeySchema schema) {
        createTable(name, schema, List.of());
    }

    public void createTable(String name, KeySchema schema, List<ReferenceIndex> indexes) {
        tables.put(name, new TableState(schema, indexes, new TreeMap<>(BY_KEY)));
    }

    /// Performs the operation and responds as DynamoDB would.
    public Response perform(Request operation) {
        try {
            return switch (operation) {
                case Request.Get get -> new Response.One(get(get.table(), get.key()));
                case Request.Write write -> write(write);
                case Request.Query query -> query(query);
                case Request.IndexQuery query -> query(query);
                case Request.Scan scan -> new Response.Many(scan(scan));
                case Request.BatchGet batch -> new Response.Many(batchGet(batch));
                case Request.BatchWrite batch -> batchWrite(batch);
                case Request.TransactGet get ->
                        new Response.Each(
                                get.keys().stream().map(key -> get(get.table(), key)).toList());
                case Request.TransactWrite transaction -> transact(transaction);
            };
        } catch (ReferenceFailure failure) {
            return new Response.Rejected(
                    failure.code(), String.valueOf(failure.getMessage()), failure.item());
        }
    }

    private TableState table(String name) {
        TableState table = tables.get(name);
        if (table == null) {
            throw new ReferenceFailure(ErrorCode.TABLE_NOT_FOUND, "", Optional.empty());
        }
        return table;
    }

    private Optional<Item> get(String tableName, Item key) {
        TableState table = table(tableName);
        return Optional.ofNullable(table.items().get(bareKey(table.schema(), key)));
    }

    private Response write(Request.Write write) {
        rejectOverlaps(write);
        TableState table = table(write.table());
        Key key = keyOf(table.schema(), write);
        rejectKeyChange(table.schema(), write);
        rejectMisfits(table, write);
        Item old = table.items().get(key);
        boolean itemOnFailure = itemOnFailure(write);
        Item before = old == null ? Item.EMPTY : old;
        if (write.condition().isPresent() && !write.condition().get().holds(before)) {
            throw new ReferenceFailure(
                    ErrorCode.CONDITION_FAILED,
                    "",
                    itemOnFailure ? Optional.ofNullable(old) : Optional.empty());
        }
        Item updated = updated(write, old);
        if (updated != null) {
            ReferenceIndex.requireResultFits(table.indexes(), updated);
        }
        if (updated == null) {
            table.items().remove(key);
        } else {
            table.items().put(key, updated);
        }
        return new Response.One(returned(write, old, updated));
    }

    /// Returns the item after the write, or null if none exists.
    private static @Nullable Item updated(Request.Write write, @Nullable Item old) {
        return switch (write) {
            case Request.Put put -> put.item();
            case Request.Delete _ -> null;
            // On a missing item, removing any path is a valid no-op.
            case Request.Modify modify when old == null && modify.update().onlyTakesAway() -> null;
            case Request.Modify modify -> modify.update().apply(old == null ? modify.key() : old);
            case Request.Check _ -> old;
        };
    }

    private static void rejectKeyChange(KeySchema schema, Request.Write write) {
        if (write instanceof Request.Modify modify
                && modify.update().actions().stream()
                        .anyMatch(action -> schema.isKeyAttribute(action.path().root()))) {
            throw ReferenceFailure.validation("");
        }
    }

    /// Validates the index key values that appear literally in the request.
    private static void rejectMisfits(TableState table, Request.Write write) {
        switch (write) {
            case Request.Put put -> ReferenceIndex.requireFit(table.indexes(), put.item()::get);
            case Request.Modify modify ->
                    ReferenceIndex.requireFit(table.indexes(), modify.update()::literal);
            case Request.Delete _, Request.Check _ -> {}
        }
    }

    private static void rejectOverlaps(Request.Write write) {
        List<Update.Action> actions =
                write instanceof Request.Modify modify ? modify.update().actions() : List.of();
        for (int i = 0; i < actions.size(); i++) {
            for (int j = i + 1; j < actions.size(); j++) {
                Path one = actions.get(i).path();
                Path two = actions.get(j).path();
                if (one.overlaps(two) || one.conflicts(two)) {
                    throw ReferenceFailure.validation("");
                }
            }
        }
    }

    private static boolean itemOnFailure(Request.Write write) {
        return switch (write) {
            case Request.Put put -> put.itemOnFailure();
            case Request.Delete delete -> delete.itemOnFailure();
            case Request.Modify modify -> modify.itemOnFailure();
            case Request.Check _ -> false;
        };
    }

    private static Optional<Item> returned(
            Request.Write write, @Nullable Item old, @Nullable Item updated) {
        Returned returned =
                switch (write) {
                    case Request.Put put -> put.returned();
                    case Request.Delete delete -> delete.returned();
                    case Request.Modify modify -> modify.returned();
                    case Request.Check _ -> Returned.NONE;
                };
        return switch (returned) {
            case NONE -> Optional.empty();
            case ALL_OLD -> Optional.ofNullable(old);
            case ALL_NEW -> Optional.ofNullable(updated);
            case UPDATED_OLD -> touched((Request.Modify) write, old);
            case UPDATED_NEW -> touched((Request.Modify) write, updated);
        };
    }

    /// Projects the item onto the paths that the update names.
    private static Optional<Item> touched(Request.Modify modify, @Nullable Item item) {
        if (item == null) {
            return Optional.empty();
        }
        Item parts = Item.EMPTY;
        for (Update.Action action : modify.update().actions()) {
            AttributeValue value = action.path().in(item);
            if (value != null) {
                parts = graft(parts, action.path(), value);
            }
        }
        return parts.isEmpty() ? Optional.empty() : Optional.of(parts);
    }

    private static Item graft(Item onto, Path path, AttributeValue value) {
        Item grown = onto;
        for (int depth = 0; depth < path.steps().size(); depth++) {
            Path parent = new Path(path.root(), path.steps().subList(0, depth));
            if (parent.in(grown) == null) {
                AttributeValue empty =
                        path.steps().get(depth) instanceof Path.Step.Name
                                ? new AttributeValue.MapValue(new LinkedHashMap<>())
                                : new AttributeValue.ListValue(List.of());
                grown = Update.set(grown, parent, empty);
            }
        }
        return Update.set(grown, path, value);
    }

    private Response query(Request.Query query) {
        TableState table = table(query.table());
        List<Item> matching = new ArrayList<>();
        for (var entry : table.items().entrySet()) {
            if (entry.getKey().partition().equals(query.partitionKey())
                    && (query.sort().isEmpty()
                            || matches(query.sort().get(), entry.getKey().sort()))) {
                matching.add(entry.getValue());
            }
        }
        List<Item> ordered = query.forward() ? matching : matching.reversed();
        boolean limited = query.limit() > 0 && ordered.size() >= query.limit();
        List<Item> page = limited ? ordered.subList(0, query.limit()) : ordered;
        List<Item> kept =
                page.stream()
                        .filter(item ->
                                query.filter().isEmpty() || query.filter().get().holds(item))
                        .toList();
        return new Response.Page(kept, page.size(), limited);
    }

    private Response query(Request.IndexQuery query) {
        ReferenceIndex index = query.index();
        List<Item> matching = new ArrayList<>();
        for (Item item : table(query.table()).items().values()) {
            AttributeValue sort = item.get(index.sort().name());
            if (sort != null
                    && query.partitionKey().equals(item.get(index.partition().name()))
                    && (query.sort().isEmpty() || matches(query.sort().get(), sort))
                    && (query.filter().isEmpty() || query.filter().get().holds(item))) {
                matching.add(item);
            }
        }
        matching.sort(
                Comparator.comparing(
                        item -> item.get(index.sort().name()), ReferenceStore::compareKeys));
        return Response.Runs.of(
                query.forward() ? matching : matching.reversed(), index.sort().name());
    }

    private static boolean matches(SortCondition condition, AttributeValue sort) {
        return switch (condition) {
            case SortCondition.Compare(var comparison, var value) ->
                    comparison.holds(compareKeys(sort, value));
            case SortCondition.Between(var low, var high) ->
                    compareKeys(sort, low) >= 0 && compareKeys(sort, high) <= 0;
            case SortCondition.BeginsWith(var prefix) -> ordered(sort).startsWith(ordered(prefix));
        };
    }

    private List<Item> scan(Request.Scan scan) {
        return table(scan.table()).items().values().stream()
                .filter(item -> scan.filter().isEmpty() || scan.filter().get().holds(item))
                .toList();
    }

    private List<Item> batchGet(Request.BatchGet batch) {
        if (batch.keys().stream().distinct().count() != batch.keys().size()) {
            throw ReferenceFailure.validation(DUPLICATES);
        }
        TableState table = table(batch.table());
        List<Key> keys =
                batch.keys().stream()
                        .map(key -> bareKey(table.schema(), key))
                        .sorted(BY_KEY)
                        .toList();
        rejectDuplicates(keys);
        return keys.stream().map(table.items()::get).filter(java.util.Objects::nonNull).toList();
    }

    private Response batchWrite(Request.BatchWrite batch) {
        TableState table = table(batch.table());
        List<Key> keys = new ArrayList<>();
        batch.puts().forEach(item -> keys.add(itemKey(table.schema(), item)));
        batch.deletes().forEach(key -> keys.add(bareKey(table.schema(), key)));
        rejectDuplicates(keys);
        batch.puts().forEach(item -> ReferenceIndex.requireFit(table.indexes(), item::get));
        batch.puts().forEach(item -> table.items().put(itemKey(table.schema(), item), item));
        batch.deletes().forEach(key -> table.items().remove(bareKey(table.schema(), key)));
        return new Response.One(Optional.empty());
    }

    private static void rejectDuplicates(List<Key> keys) {
        if (keys.stream().distinct().count() != keys.size()) {
            throw ReferenceFailure.validation(DUPLICATES);
        }
    }

    private Response transact(Request.TransactWrite transaction) {
        transaction.writes().forEach(ReferenceStore::rejectOverlaps);
        List<Optional<ErrorCode>> keys =
                transaction.writes().stream().map(this::keyObstacle).toList();
        if (keys.stream().anyMatch(Optional::isPresent)) {
            return new Response.Canceled(keys);
        }
        List<Optional<ErrorCode>> reasons = new ArrayList<>();
        for (Request.Write write : transaction.writes()) {
            reasons.add(obstacle(write));
        }
        if (reasons.stream().anyMatch(Optional::isPresent)) {
            return new Response.Canceled(reasons);
        }
        transaction.writes().forEach(this::write);
        return new Response.One(Optional.empty());
    }

    /// Returns the write's key validation error, which does not depend on stored data.
    private Optional<ErrorCode> keyObstacle(Request.Write write) {
        KeySchema schema = table(write.table()).schema();
        try {
            keyOf(schema, write);
            rejectKeyChange(schema, write);
            return Optional.empty();
        } catch (ReferenceFailure failure) {
            return Optional.of(failure.code());
        }
    }

    /// Returns the error that the write would cause in the current state.
    private Optional<ErrorCode> obstacle(Request.Write write) {
        TableState table = table(write.table());
        Item old = table.items().get(keyOf(table.schema(), write));
        if (write.condition().isPresent()
                && !write.condition().get().holds(old == null ? Item.EMPTY : old)) {
            return Optional.of(ErrorCode.CONDITION_FAILED);
        }
        if (write instanceof Request.Modify || write instanceof Request.Put) {
            try {
                Item updated = updated(write, old);
                if (updated != null) {
                    ReferenceIndex.requireResultFits(table.indexes(), updated);
                }
            } catch (ReferenceFailure failure) {
                return Optional.of(failure.code());
            }
        }
        return Optional.empty();
    }

    private static Key keyOf(KeySchema schema, Request.Write write) {
        return switch (write) {
            case Request.Put put -> itemKey(schema, put.item());
            case Request.Delete delete -> bareKey(schema, delete.key());
            case Request.Modify modify -> bareKey(schema, modify.key());
            case Request.Check check -> bareKey(schema, check.key());
        };
    }

    private static Key bareKey(KeySchema schema, Item key) {
        int expected = schema.sortKey().isPresent() ? 2 : 1;
        if (key.attributes().size() != expected) {
            throw ReferenceFailure.validation("The provided key element does not match the schema");
        }
        return itemKey(schema, key);
    }

    private static Key itemKey(KeySchema schema, Item item) {
        AttributeValue partition = keyValue(item, schema.partitionKey());
        AttributeValue sort =
                schema.sortKey().map(attribute -> keyValue(item, attribute)).orElse(NO_SORT_KEY);
        return new Key(partition, sort);
    }

    private static AttributeValue keyValue(Item item, KeySchema.KeyAttribute attribute) {
        AttributeValue value = item.get(attribute.name());
        boolean empty =
                switch (value) {
                    case AttributeValue.StringValue(String text) -> text.isEmpty();
                    case AttributeValue.BinaryValue(Bytes bytes) -> bytes.isEmpty();
                    case null, default -> false;
                };
        if (value == null || empty || !value.typeName().equals(attribute.type().name())) {
            throw ReferenceFailure.validation("");
        }
        return value;
    }

    private static int compareKeys(AttributeValue left, AttributeValue right) {
        if (left instanceof AttributeValue.NumberValue(var a)
                && right instanceof AttributeValue.NumberValue(var b)) {
            return a.compareTo(b);
        }
        return ordered(left).compareTo(ordered(right));
    }

    private static Bytes ordered(AttributeValue key) {
        return switch (key) {
            case AttributeValue.StringValue(String text) -> Bytes.utf8(text);
            case AttributeValue.BinaryValue(Bytes bytes) -> bytes;
            default -> Bytes.EMPTY;
        };
    }
}
