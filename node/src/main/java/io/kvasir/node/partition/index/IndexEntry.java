package io.kvasir.node.partition.index;

import io.kvasir.model.Bytes;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.ItemSize;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import io.kvasir.model.table.Index;
import io.kvasir.model.table.IndexKeys;
import io.kvasir.model.table.IndexProjection;
import io.kvasir.model.table.LocalIndexKeys;
import io.kvasir.model.table.VectorValues;
import io.kvasir.model.vector.PackedVector;
import io.kvasir.node.partition.TableRules;
import io.kvasir.node.partition.format.StoredItem;
import io.kvasir.proto.AttributeFinder;
import io.kvasir.proto.EncodedSize;
import io.kvasir.proto.ItemComparison;
import io.kvasir.proto.StoredForm;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The projection of one item into a secondary index. Only the index's keys and vector are decoded.
/// The other attributes are compared, measured and copied as they are stored.
///
/// @param key the entry's global key, or the pointer of a local index
/// @param attributes the projected attributes, as a serialized `kvasir.v1.Item` or a [VectorEntry]
/// @param sizeBytes the size by DynamoDB's rules
/// @param ttl see [IndexedTtl#of]
public record IndexEntry(Bytes key, Bytes attributes, int sizeBytes, Bytes ttl) {
    /// Creates an entry that has only projected attributes.
    public IndexEntry(Bytes key, Bytes attributes, int sizeBytes) {
        this(key, attributes, sizeBytes, Bytes.EMPTY);
    }

    /// @param rules the rules of the item's table
    /// @param itemKey the item's global key
    /// @return empty if the item is not in the index
    public static Optional<IndexEntry> of(
            TableRules rules, Index index, Bytes itemKey, StoredItem item) {
        Function<String, @Nullable AttributeValue> attributes = decoder(item);
        return key(index, itemKey, attributes)
                .map(key -> {
                    boolean isAll = index.projection().kind() == IndexProjection.Kind.ALL;
                    Bytes projected =
                            isAll
                                    ? item.attributes()
                                    : StoredForm.only(
                                            item.attributes(), projectedNames(rules, index));
                    if (index.isVector()) {
                        float[] vector = VectorValues.vector(index, attributes).orElseThrow();
                        return ofVector(index, key, vector, projected);
                    }
                    return new IndexEntry(
                            key, projected, isAll ? item.sizeBytes() : EncodedSize.of(projected));
                });
    }

    private static IndexEntry ofVector(Index index, Bytes key, float[] vector, Bytes projected) {
        String attribute = index.vector().orElseThrow().attribute();
        Bytes others = StoredForm.without(projected, attribute);
        return new IndexEntry(
                key,
                VectorEntry.of(PackedVector.of(vector), others).stored(),
                EncodedSize.of(others)
                        + ItemSize.utf8Length(attribute)
                        + vector.length * Float.BYTES);
    }

    /// Returns the item's key in an index, or empty if it is not in the index.
    public static Optional<Bytes> key(Index index, Bytes itemKey, StoredItem item) {
        return key(index, itemKey, decoder(item));
    }

    private static Optional<Bytes> key(
            Index index, Bytes itemKey, Function<String, @Nullable AttributeValue> attributes) {
        return index.isGlobal()
                ? IndexKeys.entry(index, attributes, itemKey)
                : LocalIndexKeys.pointer(
                        index, attributes.apply(index.sortKey().getFirst().name()), itemKey);
    }

    /// Decodes each attribute at most once, because the key and the entry both need a vector.
    private static Function<String, @Nullable AttributeValue> decoder(StoredItem item) {
        Map<String, AttributeValue> decoded = new HashMap<>();
        return name ->
                decoded.computeIfAbsent(name, _ -> AttributeFinder.find(item.attributes(), name));
    }

    /// Returns the size of an item's entry in a local index, without building the entry.
    public static int localSizeBytes(TableRules rules, Index index, StoredItem item) {
        return index.projection().kind() == IndexProjection.Kind.ALL
                ? item.sizeBytes()
                : EncodedSize.of(item.attributes(), projectedNames(rules, index));
    }

    /// Whether two versions of an item have the same projection in an index.
    public static boolean isSameIn(
            TableRules rules, Index index, StoredItem item, StoredItem other) {
        return index.projection().kind() == IndexProjection.Kind.ALL
                ? item.sizeBytes() == other.sizeBytes()
                        && ItemComparison.areEqual(item.attributes(), other.attributes())
                : projectedNames(rules, index).stream()
                        .map(Bytes::utf8)
                        .allMatch(name ->
                                ItemComparison.isSameIn(
                                        item.attributes(), other.attributes(), name));
    }

    /// Whether an index projects an attribute.
    static boolean projects(TableRules rules, Index index, String attribute) {
        return index.projection().kind() == IndexProjection.Kind.ALL
                || projectedNames(rules, index).contains(attribute);
    }

    IndexEntry withTtl(Bytes other) {
        return new IndexEntry(key, attributes, sizeBytes, other);
    }

    /// Returns the names of the projected attributes of an index whose projection is not `ALL`.
    private static SequencedSet<String> projectedNames(TableRules rules, Index index) {
        SequencedSet<String> names = new LinkedHashSet<>(rules.keyAttributes());
        index.partitionKey().stream().map(KeyAttribute::name).forEach(names::add);
        index.sortKey().stream().map(KeyAttribute::name).forEach(names::add);
        names.addAll(index.projection().attributes());
        index.vector().ifPresent(vector -> names.addAll(vector.attributes()));
        return names;
    }

    /// Whether a reader would see no difference between the two entries.
    boolean isSame(IndexEntry other) {
        if (!key.equals(other.key) || sizeBytes != other.sizeBytes) {
            return false;
        }
        if (!VectorEntry.is(attributes)) {
            return ItemComparison.areEqual(attributes, other.attributes);
        }
        VectorEntry one = new VectorEntry(attributes);
        VectorEntry two = new VectorEntry(other.attributes);
        return one.vector().equals(two.vector())
                && ItemComparison.areEqual(one.attributes(), two.attributes());
    }

    long bytes() {
        return (long) key.length() + attributes.length() + ttl.length();
    }
}
