package io.kvasir.engines.index;

import io.kvasir.client.TableDescription;
import io.kvasir.client.TableIndex;
import io.kvasir.model.Limits;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// A model of a secondary index that computes each item's expected entry from the index description
/// alone.
public final class IndexView {
    private final KeySchema keys;
    private final TableIndex index;
    private final Set<String> shown = new LinkedHashSet<>();

    /// @param keys the table's key schema
    public IndexView(KeySchema keys, TableIndex index) {
        this.keys = keys;
        this.index = index;
        shown.add(keys.partitionKey().name());
        keys.sortKey().ifPresent(key -> shown.add(key.name()));
        index.partitionKey().forEach(key -> shown.add(key.name()));
        index.sortKey().forEach(key -> shown.add(key.name()));
        shown.addAll(index.shows());
    }

    public IndexView(TableDescription table, TableIndex index) {
        this(table.keySchema(), index);
    }

    public TableIndex index() {
        return index;
    }

    /// The item's index entry; empty if the item is not indexed.
    public Optional<Item> of(Item item) {
        if (!hasKeys(item) || violation(item).isPresent()) {
            return Optional.empty();
        }
        return Optional.of(index.showsAll() ? item : only(item, shown));
    }

    private boolean hasKeys(Item item) {
        return index.partitionKey().stream().allMatch(key -> item.get(key.name()) != null)
                && index.sortKey().stream().allMatch(key -> item.get(key.name()) != null);
    }

    /// The reason why one of the item's values is not a valid index key. Missing attributes are
    /// ignored. Only items written before the index was created can have such values.
    public Optional<String> violation(Item item) {
        return violation(item, "partition", index.partitionKey(), Limits.PARTITION_KEY_BYTES_MAX)
                .or(() -> violation(item, "sort", index.sortKey(), Limits.SORT_KEY_BYTES_MAX));
    }

    private static Optional<String> violation(
            Item item, String role, List<KeyAttribute> attributes, int bytesMax) {
        int bytes = 0;
        for (KeyAttribute key : attributes) {
            AttributeValue value = item.get(key.name());
            if (value == null) {
                continue;
            }
            if (!value.typeName().equals(key.type().name())) {
                return Optional.of(
                        "%s is of type %s; the index needs %s"
                                .formatted(key.name(), value.typeName(), key.type()));
            }
            int length = GlobalKey.ordered(key.name(), key.type(), value).length();
            if (length == 0) {
                return Optional.of(key.name() + " is empty");
            }
            bytes += length;
        }
        return bytes <= bytesMax
                ? Optional.empty()
                : Optional.of(
                        "the %s key has %d bytes; it must be at most %d"
                                .formatted(role, bytes, bytesMax));
    }

    /// The table key of an item or index entry.
    public Item key(Item item) {
        Set<String> names = new LinkedHashSet<>();
        names.add(keys.partitionKey().name());
        keys.sortKey().ifPresent(key -> names.add(key.name()));
        return only(item, names);
    }

    /// The table key and the index key of an index entry.
    Item keys(Item entry) {
        Set<String> names = new LinkedHashSet<>(key(entry).attributes().keySet());
        index.partitionKey().forEach(key -> names.add(key.name()));
        index.sortKey().forEach(key -> names.add(key.name()));
        return only(entry, names);
    }

    private static Item only(Item item, Set<String> names) {
        Item part = Item.EMPTY;
        for (var attribute : item.attributes().entrySet()) {
            if (names.contains(attribute.getKey())) {
                part = part.with(attribute.getKey(), attribute.getValue());
            }
        }
        return part;
    }
}
