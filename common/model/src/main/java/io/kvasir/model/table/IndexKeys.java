package io.kvasir.model.table;

import io.kvasir.model.Bytes;
import io.kvasir.model.Limits;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import io.kvasir.model.key.KeyspaceId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The codec for keys of global index entries, which live in the global key space like items. An
/// entry's sort key is the index's sort attributes, each terminated, followed by the item's key,
/// which makes it unique. The layout must never change.
public final class IndexKeys {
    private static final int ITEM_KEY_OFFSET = GlobalKey.KEYSPACE_BYTES + GlobalKey.HASH_BYTES;

    private IndexKeys() {}

    /// Returns the key of an item's entry in the index.
    ///
    /// @param item the item's attributes by name
    /// @param itemKey the item's global key
    /// @return empty if the item is not indexed, because an index key attribute or the vector is
    ///   missing or invalid
    public static Optional<Bytes> entry(
            Index index, Function<String, @Nullable AttributeValue> item, Bytes itemKey) {
        List<Bytes> partition = values(index.partitionKey(), item);
        List<Bytes> sort = values(index.sortKey(), item);
        if (partition.size() < index.partitionKey().size()
                || sort.size() < index.sortKey().size()
                || length(partition) > Limits.PARTITION_KEY_BYTES_MAX
                || length(sort) > Limits.SORT_KEY_BYTES_MAX
                || (index.isVector() && VectorValues.vector(index, item).isEmpty())) {
            return Optional.empty();
        }
        // A vector index without a partition key is distributed like its table.
        Bytes key =
                collection(
                        index,
                        partition.isEmpty()
                                ? List.of(GlobalKey.partitionKeyOf(itemKey))
                                : partition);
        for (Bytes value : sort) {
            key = key.concat(GlobalKey.closed(value));
        }
        return Optional.of(
                key.concat(
                        Bytes.ofOwned(
                                Arrays.copyOfRange(
                                        itemKey.array(), ITEM_KEY_OFFSET, itemKey.length()))));
    }

    /// @return fewer values than attributes if any is missing or is not a valid key
    private static List<Bytes> values(
            List<KeyAttribute> attributes, Function<String, @Nullable AttributeValue> item) {
        List<Bytes> values = new ArrayList<>();
        for (KeyAttribute attribute : attributes) {
            AttributeValue value = item.apply(attribute.name());
            if (value != null && value.typeName().equals(attribute.type().name())) {
                Bytes ordered = GlobalKey.ordered(attribute.name(), attribute.type(), value);
                if (!ordered.isEmpty()) {
                    values.add(ordered);
                }
            }
        }
        return values;
    }

    private static int length(List<Bytes> values) {
        int length = 0;
        for (Bytes value : values) {
            length += value.length();
        }
        return length;
    }

    /// Returns the key prefix of all entries with this partition key.
    ///
    /// @param partition the order-preserving bytes of each attribute
    public static Bytes collection(Index index, List<Bytes> partition) {
        return GlobalKey.itemCollection(index.keyspace(), partitionKey(partition));
    }

    private static Bytes partitionKey(List<Bytes> values) {
        return values.size() == 1
                ? values.getFirst()
                : values.stream().map(GlobalKey::closed).reduce(Bytes.EMPTY, Bytes::concat);
    }

    /// Returns the global key of the item that an entry refers to.
    public static Bytes itemKey(Index index, KeyspaceId table, Bytes entry) {
        int at = GlobalKey.sortKeyOffset(entry);
        for (int i = 0; i < index.sortKey().size(); i++) {
            at = GlobalKey.closedEnd(entry, at);
        }
        return GlobalKey.of(
                table,
                GlobalKey.opened(entry, at),
                Bytes.ofOwned(
                        Arrays.copyOfRange(
                                entry.array(), GlobalKey.closedEnd(entry, at), entry.length())));
    }

    /// Decodes an entry's key into the index's and the table's key attributes.
    ///
    /// @throws InvalidArgumentException if the entry is not of this index
    public static Item keyOf(Table table, Index index, Bytes entry) {
        Item key = ItemKeys.keyOf(table, itemKey(index, table.keyspace(), entry));
        key = withPartitionKey(key, index, entry);
        int at = GlobalKey.sortKeyOffset(entry);
        for (KeyAttribute attribute : index.sortKey()) {
            key =
                    key.with(
                            attribute.name(),
                            GlobalKey.value(attribute.type(), GlobalKey.opened(entry, at)));
            at = GlobalKey.closedEnd(entry, at);
        }
        return key;
    }

    /// Adds the index's partition key attributes to an item.
    ///
    /// @param entry an entry's key, or the key prefix of its collection
    public static Item withPartitionKey(Item item, Index index, Bytes entry) {
        Item key = item;
        Bytes partition = GlobalKey.partitionKeyOf(entry);
        int at = 0;
        for (KeyAttribute attribute : index.partitionKey()) {
            boolean alone = index.partitionKey().size() == 1;
            Bytes value = alone ? partition : GlobalKey.opened(partition, at);
            at = alone ? at : GlobalKey.closedEnd(partition, at);
            key = key.with(attribute.name(), GlobalKey.value(attribute.type(), value));
        }
        return key;
    }
}
