package io.kvasir.client;

import io.kvasir.model.key.KeySchema.KeyAttribute;
import io.kvasir.model.key.KeyType;
import io.kvasir.model.vector.DistanceFunction;
import io.kvasir.model.vector.VectorDefinition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A global (GSI) or local (LSI) secondary index: a copy of a table's items under another key.
/// Items that lack any attribute of that key are not indexed.
///
/// @param partitionKey up to four attributes; a local index uses the table's
/// @param sortKey up to four attributes; a local index has exactly one
/// @param shows the projected non-key attributes; ignored if `showsAll` is true
/// @param vector present for a vector index: a global index that only [SearchVectors] reads, with
///   at most one partition key attribute and no sort key
public record TableIndex(
        String name,
        Scope scope,
        List<KeyAttribute> partitionKey,
        List<KeyAttribute> sortKey,
        boolean showsAll,
        List<String> shows,
        State state,
        Optional<VectorDefinition> vector) {
    /// The kind of a secondary index.
    public enum Scope {
        /// An index with its own partition key, across the whole table. It is updated
        /// asynchronously.
        GLOBAL,
        /// An index that shares the table's partition key. It can only be created with the table.
        LOCAL
    }

    public enum State {
        /// Existing items are being backfilled; the index is not yet readable.
        CREATING,
        ACTIVE,
        DELETING
    }

    public TableIndex {
        partitionKey = List.copyOf(partitionKey);
        sortKey = List.copyOf(sortKey);
        shows = List.copyOf(shows);
    }

    /// Creates an index that is not a vector index.
    public TableIndex(
            String name,
            Scope scope,
            List<KeyAttribute> partitionKey,
            List<KeyAttribute> sortKey,
            boolean showsAll,
            List<String> shows,
            State state) {
        this(name, scope, partitionKey, sortKey, showsAll, shows, state, Optional.empty());
    }

    /// Defines a vector index that projects all attributes. With [#andPartitionKey], each search
    /// covers only the items with one value of that attribute.
    ///
    /// @param attribute holds each item's vector, as [io.kvasir.model.item.AttributeValue#ofVector]
    ///   makes it
    /// @param dimensions 1 to 4,096
    public static TableIndex vector(
            String name, String attribute, int dimensions, DistanceFunction distance) {
        return new TableIndex(
                name,
                Scope.GLOBAL,
                List.of(),
                List.of(),
                true,
                List.of(),
                State.CREATING,
                Optional.of(new VectorDefinition(attribute, dimensions, distance, List.of())));
    }

    /// Defines a global index that projects all attributes.
    public static TableIndex global(String name, String partitionKey, KeyType type) {
        return new TableIndex(
                name,
                Scope.GLOBAL,
                List.of(new KeyAttribute(partitionKey, type)),
                List.of(),
                true,
                List.of(),
                State.CREATING);
    }

    /// Defines a local index that projects all attributes.
    public static TableIndex local(String name, String sortKey, KeyType type) {
        return new TableIndex(
                name,
                Scope.LOCAL,
                List.of(),
                List.of(new KeyAttribute(sortKey, type)),
                true,
                List.of(),
                State.CREATING);
    }

    /// Appends an attribute to the partition key.
    public TableIndex andPartitionKey(String attribute, KeyType type) {
        return with(plus(partitionKey, attribute, type), sortKey);
    }

    /// Appends an attribute to the sort key.
    public TableIndex andSortKey(String attribute, KeyType type) {
        return with(partitionKey, plus(sortKey, attribute, type));
    }

    /// Appends an attribute that the searches of a vector index can filter by.
    ///
    /// @throws IllegalStateException if this is not a vector index
    public TableIndex andFilter(String attribute, KeyType type) {
        VectorDefinition old =
                vector.orElseThrow(
                        () -> new IllegalStateException(name + " is not a vector index"));
        var filtered =
                new VectorDefinition(
                        old.attribute(),
                        old.dimensions(),
                        old.distance(),
                        plus(old.filters(), attribute, type));
        return new TableIndex(
                name, scope, partitionKey, sortKey, showsAll, shows, state, Optional.of(filtered));
    }

    /// Projects only the keys and these attributes, which saves space.
    public TableIndex showingOnly(String... attributes) {
        return new TableIndex(
                name, scope, partitionKey, sortKey, false, List.of(attributes), state, vector);
    }

    TableIndex with(List<KeyAttribute> partition, List<KeyAttribute> sort) {
        return new TableIndex(name, scope, partition, sort, showsAll, shows, state, vector);
    }

    private static List<KeyAttribute> plus(List<KeyAttribute> keys, String name, KeyType type) {
        List<KeyAttribute> more = new ArrayList<>(keys);
        more.add(new KeyAttribute(name, type));
        return more;
    }
}
