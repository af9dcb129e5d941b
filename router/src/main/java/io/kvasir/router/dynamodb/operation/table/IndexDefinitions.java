package io.kvasir.router.dynamodb.operation.table;

import io.kvasir.model.Limits;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.table.Capacity;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.IndexProjection;
import io.kvasir.router.dynamodb.error.DynamoDbException;
import io.kvasir.router.dynamodb.json.Structure;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A parser for the secondary indexes of CreateTable, with DynamoDB's errors and order of checks.
final class IndexDefinitions {
    private final Structure request;
    private final List<String> defined;
    private final Set<String> names = new HashSet<>();
    private final List<Index> indexes = new ArrayList<>();

    private IndexDefinitions(Structure request) {
        this.request = request;
        this.defined = KeySchemaCheck.names(request.structures("AttributeDefinitions"));
    }

    /// @return indexes whose numbers, keyspaces and states are not assigned yet
    static List<Index> of(Structure request) {
        IndexDefinitions definitions = new IndexDefinitions(request);
        definitions.checkAllUsed();
        if (request.has("LocalSecondaryIndexes")) {
            definitions.local(request.structures("LocalSecondaryIndexes"));
        }
        if (request.has("GlobalSecondaryIndexes")) {
            definitions.global(request.structures("GlobalSecondaryIndexes"));
        }
        request.structures(VectorIndexes.MEMBER).forEach(definitions::checkName);
        definitions.indexes.addAll(VectorIndexes.ofNew(request));
        return definitions.indexes;
    }

    private void local(List<Structure> wanted) {
        List<Structure> table = request.structures("KeySchema");
        if (wanted.isEmpty()) {
            throw invalid("List of LocalSecondaryIndexes is empty");
        }
        if (table.size() != 2) {
            throw invalid(
                    "Table KeySchema does not have a range key, which is required when specifying a"
                            + " LocalSecondaryIndex");
        }
        for (Structure index : wanted) {
            checkLocalKeys(index, table.getFirst().text("AttributeName", ""));
            IndexProjection projection = projection(index);
            checkName(index);
            indexes.add(
                    index(
                            request,
                            index,
                            Index.Scope.LOCAL,
                            projection,
                            Capacity.OnDemand.UNLIMITED));
        }
        if (wanted.size() > Limits.LOCAL_INDEXES_MAX) {
            throw invalid(
                    "Number of LocalSecondaryIndexes exceeds per-table limit of "
                            + Limits.LOCAL_INDEXES_MAX);
        }
    }

    private void checkLocalKeys(Structure index, String tableHash) {
        List<Structure> keys = index.structures("KeySchema");
        KeySchemaCheck.check(keys, defined);
        String name = index.text("IndexName", "");
        if (keys.size() != 2) {
            throw invalid("Index KeySchema does not have a range key for index: " + name);
        }
        String hash = keys.getFirst().text("AttributeName", "");
        if (!hash.equals(tableHash)) {
            throw invalid(
                    "Index KeySchema does not have the same leading hash key as table KeySchema for"
                            + " index: "
                            + name
                            + ". index hash key: "
                            + hash
                            + ", table hash key: "
                            + tableHash);
        }
    }

    private void global(List<Structure> wanted) {
        if (wanted.isEmpty()) {
            throw invalid("List of GlobalSecondaryIndexes is empty");
        }
        boolean onDemand = request.text("BillingMode", "").equals("PAY_PER_REQUEST");
        for (Structure index : wanted) {
            KeySchemaCheck.checkGlobal(index.structures("KeySchema"), defined);
            IndexProjection projection = projection(index);
            Capacity capacity = IndexThroughputs.ofNew(index, onDemand);
            checkName(index);
            indexes.add(index(request, index, Index.Scope.GLOBAL, projection, capacity));
        }
        if (wanted.size() > Limits.GLOBAL_INDEXES_MAX) {
            throw invalid(
                    "GlobalSecondaryIndex count exceeds the per-table limit of "
                            + Limits.GLOBAL_INDEXES_MAX);
        }
    }

    /// @param request its `AttributeDefinitions` give the types of the index keys
    static Index index(
            Structure request,
            Structure index,
            Index.Scope scope,
            IndexProjection projection,
            Capacity capacity) {
        return new Index(
                        index.text("IndexName", ""),
                        scope,
                        0,
                        new KeyspaceId(0),
                        keys(request, index, "HASH"),
                        keys(request, index, "RANGE"),
                        projection,
                        capacity,
                        Index.State.CREATING)
                .with(WarmThroughputs.ofNew(index, capacity));
    }

    private static List<KeyAttribute> keys(Structure request, Structure index, String type) {
        List<Structure> definitions = request.structures("AttributeDefinitions");
        return index.structures("KeySchema").stream()
                .filter(key -> key.text("KeyType", "").equals(type))
                .map(key -> KeySchemaCheck.attribute(definitions, key.text("AttributeName", "")))
                .toList();
    }

    static IndexProjection projection(Structure index) {
        Structure projection = Objects.requireNonNull(index.structure("Projection"));
        @Nullable String type = projection.text("ProjectionType");
        if (type == null) {
            throw invalid("Unknown ProjectionType: null");
        }
        boolean includes = type.equals("INCLUDE");
        if (projection.has("NonKeyAttributes") != includes) {
            throw invalid(
                    "ProjectionType is "
                            + type
                            + ", but NonKeyAttributes is "
                            + (includes ? "not specified" : "specified"));
        }
        Set<String> attributes = new HashSet<>();
        for (String attribute : projection.texts("NonKeyAttributes")) {
            if (!attributes.add(attribute)) {
                throw invalid("Duplicate element in NonKeyAttributes: " + attribute);
            }
        }
        return new IndexProjection(
                IndexProjection.Kind.valueOf(type), projection.texts("NonKeyAttributes"));
    }

    private void checkName(Structure index) {
        String name = index.text("IndexName", "");
        if (!names.add(name)) {
            throw invalid("Duplicate index name: " + name);
        }
    }

    private void checkAllUsed() {
        List<Structure> wanted = new ArrayList<>(request.structures("LocalSecondaryIndexes"));
        wanted.addAll(request.structures("GlobalSecondaryIndexes"));
        // DynamoDB lists the names in HashSet order.
        Set<String> used = new HashSet<>(KeySchemaCheck.names(request.structures("KeySchema")));
        wanted.forEach(index -> used.addAll(KeySchemaCheck.names(index.structures("KeySchema"))));
        for (Structure index : request.structures(VectorIndexes.MEMBER)) {
            wanted.add(index);
            used.addAll(KeySchemaCheck.names(index.structures("SearchSchema")));
        }
        // Report unused definitions only if all keys are defined. A misspelt key also leaves one
        // unused, but the index's own check has the better error, which names that key.
        if (!wanted.isEmpty() && defined.containsAll(used) && !used.containsAll(defined)) {
            throw invalid(
                    "Some AttributeDefinitions are not used. AttributeDefinitions: "
                            + defined
                            + ", keys used: "
                            + used);
        }
    }

    private static DynamoDbException invalid(String message) {
        return DynamoDbException.validation(
                "One or more parameter values were invalid: " + message);
    }
}
