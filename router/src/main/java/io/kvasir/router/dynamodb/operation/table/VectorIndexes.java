package io.kvasir.router.dynamodb.operation.table;

import io.kvasir.model.Limits;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import io.kvasir.model.key.KeyspaceId;
import io.kvasir.model.table.Capacity;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.IndexChange;
import io.kvasir.model.table.Table;
import io.kvasir.model.vector.DistanceFunction;
import io.kvasir.model.vector.VectorDefinition;
import io.kvasir.router.dynamodb.error.DynamoDbErrorType;
import io.kvasir.router.dynamodb.error.DynamoDbException;
import io.kvasir.router.dynamodb.json.JsonReply;
import io.kvasir.router.dynamodb.json.Structure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The parser and writer of vector index definitions.
final class VectorIndexes {
    static final String MEMBER = "VectorIndexes";
    static final String UPDATES = "VectorIndexUpdates";
    private static final String HASH = "HASH";
    private static final String FILTER = "INLINE_FILTER";

    private VectorIndexes() {}

    /// Parses the indexes of a new table.
    static List<Index> ofNew(Structure request) {
        List<Structure> wanted = request.structures(MEMBER);
        if (wanted.size() > Limits.VECTOR_INDEXES_MAX) {
            throw invalid(
                    "VectorIndex count exceeds the per-table limit of "
                            + Limits.VECTOR_INDEXES_MAX);
        }
        if (!wanted.isEmpty() && !request.text("BillingMode", "").equals("PAY_PER_REQUEST")) {
            throw invalid("Vector indexes are only supported for PAY_PER_REQUEST tables");
        }
        return wanted.stream().map(index -> parse(index, declared(request))).toList();
    }

    /// Parses `VectorIndexUpdates`.
    static List<IndexChange> changes(Structure request, Table table) {
        List<IndexChange> changes = new ArrayList<>();
        for (Structure update : request.structures(UPDATES)) {
            @Nullable Structure create = update.structure("Create");
            @Nullable Structure delete = update.structure("Delete");
            if (create != null && delete == null) {
                changes.add(new IndexChange.Create(parse(create, declared(request))));
            } else if (delete != null && create == null) {
                Index index =
                        table.index(delete.text("IndexName", ""))
                                .filter(Index::isVector)
                                .orElseThrow(() ->
                                        DynamoDbException.of(
                                                DynamoDbErrorType.RESOURCE_NOT_FOUND,
                                                "Requested resource not found"));
                changes.add(new IndexChange.Delete(index.name()));
            } else {
                throw invalid("A VectorIndexUpdate must have exactly one of Create and Delete");
            }
        }
        return changes;
    }

    /// Returns the source table's index that an element of `VectorIndexOverride` describes.
    static Index matching(Structure wanted, Table source) {
        String name = wanted.text("IndexName", "");
        return source.index(name)
                .filter(Index::isVector)
                .filter(index ->
                        definition(index)
                                .equals(definition(parse(wanted, index.typedAttributes()))))
                .orElseThrow(() ->
                        invalid(
                                "Index "
                                        + name
                                        + " does not match a vector index of the source table"));
    }

    /// Returns the parts of a definition, without the order of their attributes.
    private static List<Object> definition(Index index) {
        VectorDefinition vector = index.vector().orElseThrow();
        return List.of(
                vector.attribute(),
                vector.dimensions(),
                vector.distance(),
                index.partitionKey(),
                Set.copyOf(vector.filters()),
                index.projection().kind(),
                Set.copyOf(index.projection().attributes()));
    }

    private static List<KeyAttribute> declared(Structure request) {
        List<Structure> definitions = request.structures("AttributeDefinitions");
        return KeySchemaCheck.names(definitions).stream()
                .map(name -> KeySchemaCheck.attribute(definitions, name))
                .toList();
    }

    private static Index parse(Structure index, List<KeyAttribute> declared) {
        List<KeyAttribute> hash = schema(index, HASH, declared);
        if (hash.size() > 1) {
            throw invalid("SearchSchema has " + hash.size() + " HASH elements; the limit is 1");
        }
        long dimensions = Objects.requireNonNull(index.whole("Dimensions"));
        if (dimensions > Limits.VECTOR_DIMENSIONS_MAX) {
            throw invalid(
                    "Number of dimensions must be between 1 and "
                            + Limits.VECTOR_DIMENSIONS_MAX
                            + " inclusive.");
        }
        try {
            return new Index(
                            index.text("IndexName", ""),
                            Index.Scope.GLOBAL,
                            0,
                            new KeyspaceId(0),
                            hash,
                            List.of(),
                            IndexDefinitions.projection(index),
                            Capacity.OnDemand.UNLIMITED,
                            Index.State.CREATING)
                    .with(
                            new VectorDefinition(
                                    Objects.requireNonNull(index.structure("VectorAttribute"))
                                            .text("AttributeName", ""),
                                    (int) dimensions,
                                    DistanceFunction.valueOf(index.text("DistanceFunction", "")),
                                    schema(index, FILTER, declared)));
        } catch (InvalidArgumentException e) {
            throw invalid(String.valueOf(e.getMessage()));
        }
    }

    private static List<KeyAttribute> schema(
            Structure index, String type, List<KeyAttribute> declared) {
        List<KeyAttribute> attributes = new ArrayList<>();
        for (Structure element : index.structures("SearchSchema")) {
            String name = element.text("AttributeName", "");
            if (element.text("SearchSchemaElementType", "").equals(type)) {
                attributes.add(
                        declared.stream()
                                .filter(attribute -> attribute.name().equals(name))
                                .findFirst()
                                .orElseThrow(() ->
                                        invalid(
                                                "One element in SearchSchema is not defined in attribute definitions")));
            }
        }
        return attributes;
    }

    /// Writes the members that only a vector index has.
    static void write(JsonReply reply, Index index) throws IOException {
        VectorDefinition vector = index.vector().orElseThrow();
        reply.startObject("VectorAttribute");
        reply.text("AttributeName", vector.attribute());
        reply.endObject();
        reply.whole("Dimensions", vector.dimensions());
        reply.text("DistanceFunction", vector.distance().name());
        if (index.typedAttributes().isEmpty()) {
            return;
        }
        reply.startList("SearchSchema");
        for (KeyAttribute attribute : index.typedAttributes()) {
            reply.startObject();
            reply.text("AttributeName", attribute.name());
            reply.text(
                    "SearchSchemaElementType",
                    index.partitionKey().contains(attribute) ? HASH : FILTER);
            reply.endObject();
        }
        reply.endList();
    }

    private static DynamoDbException invalid(String message) {
        return DynamoDbException.validation(AttributeValue.INVALID + message);
    }
}
