package io.kvasir.model.table;

import io.kvasir.model.Bytes;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeyRange;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/// An access path to a table's items: its primary key or a secondary index. The keys that its
/// ranges and pages use are global keys of items, entries of [IndexKeys], or pointers of
/// [LocalIndexKeys].
public record ItemOrder(Table table, Optional<Index> index) {
    private static final int END_BYTES = GlobalKey.closed(Bytes.EMPTY).length();

    /// Returns the order of the primary key.
    public static ItemOrder of(Table table) {
        return new ItemOrder(table, Optional.empty());
    }

    /// @throws InvalidArgumentException if the table has no such index, it is still backfilling, or
    ///   it is a vector index
    public static ItemOrder of(Table table, Optional<String> index) {
        return new ItemOrder(table, index.map(name -> serving(table, name)));
    }

    /// Returns the entries of a vector index.
    ///
    /// @throws InvalidArgumentException if the table has no such index, or it is still backfilling
    public static ItemOrder ofVectors(Table table, String name) {
        Index index =
                table.index(name)
                        .filter(found -> found.isVector() && found.state() != Index.State.DELETING)
                        .orElseThrow(() ->
                                new InvalidArgumentException(
                                        "The table does not have the specified index: " + name));
        if (index.state() == Index.State.CREATING) {
            throw new InvalidArgumentException("Cannot search backfilling vector index: " + name);
        }
        return new ItemOrder(table, Optional.of(index));
    }

    private static Index serving(Table table, String name) {
        Optional<Index> found =
                table.index(name).filter(index -> index.state() != Index.State.DELETING);
        if (found.isEmpty()) {
            throw new InvalidArgumentException(
                    "The table does not have the specified index: " + name);
        }
        if (found.get().isVector()) {
            throw new InvalidArgumentException(
                    "Query or Scan operation not supported on this index type: "
                            + name
                            + " is a vector index, which only SearchVectors reads");
        }
        if (found.get().state() == Index.State.CREATING) {
            throw new InvalidArgumentException(
                    "Cannot read from backfilling global secondary index: " + name);
        }
        return found.get();
    }

    /// Whether keys are pointers of a local index.
    public boolean isLocal() {
        return index.isPresent() && !index.get().isGlobal();
    }

    /// Returns at least one attribute, except for a vector index.
    public List<KeyAttribute> partitionKey() {
        return index.isPresent()
                ? index.get().partitionKey()
                : List.of(table.keySchema().partitionKey());
    }

    public List<KeyAttribute> sortKey() {
        if (index.isPresent()) {
            return index.get().sortKey();
        }
        Optional<KeyAttribute> key = table.keySchema().sortKey();
        return key.isPresent() ? List.of(key.get()) : List.of();
    }

    /// Returns the names of the attributes that the items are ordered by.
    public List<String> keyNames() {
        List<String> names = new ArrayList<>(2);
        partitionKey().forEach(key -> names.add(key.name()));
        sortKey().forEach(key -> names.add(key.name()));
        return names;
    }

    /// Returns the attribute names of a pagination key: [#keyNames()] and the table's key.
    public Set<String> pageKeyNames() {
        Set<String> names = new LinkedHashSet<>(of(table).keyNames());
        names.addAll(keyNames());
        return names;
    }

    /// Returns the names of the attributes that the index projects; empty if the order has whole
    /// items.
    public Optional<Set<String>> projectedNames() {
        return index.map(Index::projection)
                .filter(projection -> projection.kind() != IndexProjection.Kind.ALL)
                .map(projection -> {
                    Set<String> names = pageKeyNames();
                    names.addAll(projection.attributes());
                    index.flatMap(Index::vector)
                            .ifPresent(vector -> names.addAll(vector.attributes()));
                    return names;
                });
    }

    /// Whether the index projects all of these attributes. Always true without an index.
    public boolean projects(Collection<String> attributes) {
        return projectedNames().map(names -> names.containsAll(attributes)).orElse(true);
    }

    private List<Bytes> ordered(List<AttributeValue> partition) {
        List<Bytes> values = new ArrayList<>(partition.size());
        int bytes = 0;
        for (int i = 0; i < partition.size(); i++) {
            values.add(ItemKeys.partitionKey(partitionKey().get(i), partition.get(i)));
            bytes += values.get(i).length();
        }
        ItemKeys.requirePartitionKey(bytes);
        return values;
    }

    /// Encodes the values of a partition key as one comparable byte string.
    ///
    /// @throws InvalidArgumentException if one is empty, or they are too long together
    public Bytes partitionBytes(List<AttributeValue> partition) {
        return ordered(partition).stream()
                .map(GlobalKey::closed)
                .reduce(Bytes.EMPTY, Bytes::concat);
    }

    /// Returns the key prefix of the items with this partition key.
    ///
    /// @throws InvalidArgumentException if a value is empty, or they are too long together
    public Bytes collection(List<AttributeValue> partition) {
        List<Bytes> values = ordered(partition);
        if (index.isPresent() && index.get().isGlobal()) {
            return IndexKeys.collection(index.get(), values);
        }
        Bytes collection = GlobalKey.itemCollection(table.keyspace(), values.getFirst());
        return index.isPresent() ? LocalIndexKeys.prefix(index.get(), collection) : collection;
    }

    /// Extends a key prefix by the value of the next sort attribute.
    ///
    /// @param before the prefix so far
    /// @throws InvalidArgumentException if the value is empty or too long
    public Bytes next(Bytes before, KeyAttribute attribute, AttributeValue value) {
        Bytes ordered = ItemKeys.sortKey(attribute, value);
        return before.concat(index.isPresent() ? GlobalKey.closed(ordered) : ordered);
    }

    /// Like [#next], for all values that begin with `value`.
    public Bytes nextBeginning(Bytes before, KeyAttribute attribute, AttributeValue value) {
        Bytes next = next(before, attribute, value);
        return index.isPresent() ? next.first(next.length() - END_BYTES) : next;
    }

    /// Returns the first key after all keys that match a result of [#next].
    public Bytes behind(Bytes next) {
        return index.isPresent()
                ? Objects.requireNonNull(
                        next.prefixEnd(), "an index key must end with a terminator")
                : next.successor();
    }

    /// Returns the key range of one scan segment.
    ///
    /// @throws InvalidArgumentException if there is no such segment
    public KeyRange segment(int segment, int totalSegments) {
        return GlobalKey.segmentRange(
                index.map(Index::keyspace).orElse(table.keyspace()), segment, totalSegments);
    }

    /// Encodes a pagination key.
    ///
    /// @throws InvalidArgumentException if the attributes do not match the key schema
    public Bytes key(Item attributes) {
        if (index.isEmpty()) {
            return ItemKeys.ofKey(table, attributes);
        }
        if (!attributes.attributes().keySet().equals(pageKeyNames())) {
            throw ItemKeys.noMatch();
        }
        Bytes itemKey = ItemKeys.ofItem(table, attributes);
        Optional<Bytes> key =
                index.get().isGlobal()
                        ? IndexKeys.entry(index.get(), attributes::get, itemKey)
                        : LocalIndexKeys.pointer(
                                index.get(),
                                attributes.get(index.get().sortKey().getFirst().name()),
                                itemKey);
        return key.orElseThrow(ItemKeys::noMatch);
    }

    /// Decodes a key into its attributes.
    public Item attributes(Bytes key) {
        if (index.isEmpty()) {
            return ItemKeys.keyOf(table, key);
        }
        return index.get().isGlobal()
                ? IndexKeys.keyOf(table, index.get(), key)
                : LocalIndexKeys.keyOf(table, index.get(), key);
    }
}
