package io.kvasir.router.dynamodb.operation.table;

import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import io.kvasir.model.table.Capacity;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.IndexChange;
import io.kvasir.model.table.ItemOrder;
import io.kvasir.model.table.Table;
import io.kvasir.model.table.ThroughputChange;
import io.kvasir.router.dynamodb.error.DynamoDbErrorType;
import io.kvasir.router.dynamodb.error.DynamoDbException;
import io.kvasir.router.dynamodb.json.Structure;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/// A parser that turns `GlobalSecondaryIndexUpdates` into index changes, with DynamoDB's errors.
final class IndexUpdates {
    static final String MEMBER = "GlobalSecondaryIndexUpdates";
    private static final List<String> ACTIONS = List.of("Create", "Update", "Delete");

    private final Structure request;
    private final Table table;
    private final boolean onDemand;

    /// @param capacity the table's capacity after the request
    IndexUpdates(Structure request, Table table, Capacity capacity) {
        this.request = request;
        this.table = table;
        this.onDemand = capacity instanceof Capacity.OnDemand;
    }

    /// Runs the checks that do not need the table.
    static void check(Structure request) {
        Set<String> names = new HashSet<>();
        long made = 0;
        for (Structure update : request.structures(MEMBER)) {
            List<String> actions = ACTIONS.stream().filter(update::has).toList();
            if (actions.isEmpty()) {
                throw invalid(
                        "One of GlobalSecondaryIndexUpdate.Update,"
                                + " GlobalSecondaryIndexUpdate.Create,"
                                + " GlobalSecondaryIndexUpdate.Delete must not be null");
            }
            if (actions.size() > 1) {
                throw invalid(
                        "Only one global secondary index action is allowed per"
                                + " GlobalSecondaryIndexUpdate object");
            }
            String name = action(update, actions.getFirst()).text("IndexName", "");
            if (!names.add(name)) {
                throw invalid(
                        "Only one global secondary index update per index is allowed"
                                + " simultaneously. Index: "
                                + name);
            }
            made += actions.getFirst().equals("Update") ? 0 : 1;
        }
        if (made > 1) {
            throw DynamoDbException.of(
                    DynamoDbErrorType.LIMIT_EXCEEDED,
                    "Subscriber limit exceeded: Only 1 online index can be created or deleted"
                            + " simultaneously per table");
        }
    }

    private static Structure action(Structure update, String name) {
        return Objects.requireNonNull(update.structure(name));
    }

    List<IndexChange> changes() {
        List<IndexChange> changes = new ArrayList<>();
        for (Structure update : request.structures(MEMBER)) {
            if (update.has("Create")) {
                changes.add(create(action(update, "Create")));
            } else if (update.has("Delete")) {
                Index index = required(action(update, "Delete"), "delete");
                changes.add(new IndexChange.Delete(index.name()));
            } else {
                Structure action = action(update, "Update");
                Index index = required(action, "update");
                IndexThroughputs.ofUpdated(action, onDemand, index.capacity())
                        .ifPresent(capacity ->
                                changes.add(new IndexChange.Update(index.name(), capacity)));
            }
        }
        changes.addAll(VectorIndexes.changes(request, table));
        changes.addAll(ofBillingMode(changes));
        return changes;
    }

    /// Returns the changes of the warm throughput of existing indexes.
    List<ThroughputChange> throughputChanges() {
        List<ThroughputChange> changes = new ArrayList<>();
        for (Structure update : request.structures(MEMBER)) {
            if (update.has("Update")) {
                Structure action = action(update, "Update");
                Index index = required(action, "update");
                WarmThroughputs.ofUpdated(
                                action, index.history().warm(index.throughput(), index.capacity()))
                        .ifPresent(changes::add);
            }
        }
        return changes;
    }

    /// Returns the changes that keep each index in its table's billing mode.
    private List<IndexChange> ofBillingMode(List<IndexChange> changes) {
        List<IndexChange> implied = new ArrayList<>();
        for (Index index : table.indexes()) {
            boolean fits =
                    !index.isGlobal()
                            || index.isVector()
                            || index.state() == Index.State.DELETING
                            || index.capacity() instanceof Capacity.OnDemand == onDemand
                            || changes.stream()
                                    .anyMatch(change -> change.name().equals(index.name()));
            if (!fits && !onDemand) {
                throw invalid("ProvisionedThroughput must be specified for index: " + index.name());
            }
            if (!fits) {
                implied.add(new IndexChange.Update(index.name(), Capacity.OnDemand.UNLIMITED));
            }
        }
        return implied;
    }

    private IndexChange create(Structure index) {
        String name = index.text("IndexName", "");
        if (table.index(name).isPresent()) {
            throw DynamoDbException.validation(
                    "Attempting to create an index which already exists");
        }
        if (!request.has("AttributeDefinitions")) {
            throw invalid("AttributeDefinitions is not specified for index: " + name);
        }
        KeySchemaCheck.checkGlobal(
                index.structures("KeySchema"),
                KeySchemaCheck.names(request.structures("AttributeDefinitions")));
        Index made =
                IndexDefinitions.index(
                        request,
                        index,
                        Index.Scope.GLOBAL,
                        IndexDefinitions.projection(index),
                        IndexThroughputs.ofAdded(index, onDemand));
        requireSameTypes(made);
        return new IndexChange.Create(made);
    }

    private void requireSameTypes(Index made) {
        ItemOrder wanted = new ItemOrder(table, Optional.of(made));
        List<ItemOrder> orders = new ArrayList<>(List.of(ItemOrder.of(table)));
        table.indexes().forEach(index -> orders.add(new ItemOrder(table, Optional.of(index))));
        for (ItemOrder order : orders) {
            for (KeyAttribute known : keys(order)) {
                boolean differs =
                        keys(wanted).stream()
                                .anyMatch(key ->
                                        key.name().equals(known.name())
                                                && key.type() != known.type());
                if (differs) {
                    throw invalid(
                            "Attributes cannot be redefined. Please check that your attribute has"
                                    + " the same type as previously defined. Existing schema: "
                                    + shown(order)
                                    + " New schema: "
                                    + shown(wanted));
                }
            }
        }
    }

    private static List<KeyAttribute> keys(ItemOrder order) {
        List<KeyAttribute> keys = new ArrayList<>(order.partitionKey());
        keys.addAll(order.sortKey());
        return keys;
    }

    private static String shown(ItemOrder order) {
        List<String> elements = new ArrayList<>();
        order.partitionKey().forEach(key -> elements.add(shown(key, "HASH")));
        order.sortKey().forEach(key -> elements.add(shown(key, "RANGE")));
        return "Schema:" + elements;
    }

    private static String shown(KeyAttribute key, String type) {
        return "SchemaElement: key{" + key.name() + ":" + key.type() + ":" + type + "}";
    }

    private Index required(Structure action, String verb) {
        String name = action.text("IndexName", "");
        Index index =
                table.index(name)
                        .orElseThrow(() ->
                                DynamoDbException.of(
                                        DynamoDbErrorType.RESOURCE_NOT_FOUND,
                                        "Requested resource not found"));
        if (!index.isGlobal() || index.isVector()) {
            throw DynamoDbException.validation(
                    "Cannot " + verb + " an index that is not a GlobalSecondaryIndex: " + name);
        }
        return index;
    }

    private static DynamoDbException invalid(String message) {
        return DynamoDbException.validation(AttributeValue.INVALID + message);
    }
}
