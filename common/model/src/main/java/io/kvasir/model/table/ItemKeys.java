package io.kvasir.model.table;

import io.kvasir.model.Bytes;
import io.kvasir.model.Limits;
import io.kvasir.model.error.FailureCause;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import io.kvasir.model.key.KeyType;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Conversions between a table's key attributes and global keys.
public final class ItemKeys {
    private static final String NO_MATCH = "The provided key element does not match the schema";

    private ItemKeys() {}

    /// Returns an item's global key.
    ///
    /// @throws InvalidArgumentException if a key attribute is missing, mistyped, empty or too long
    public static Bytes ofItem(Table table, Item item) {
        return ofItem(table, item::get);
    }

    /// Like [#ofItem(Table, Item)], for attributes that are looked up by name.
    public static Bytes ofItem(Table table, Function<String, @Nullable AttributeValue> item) {
        KeySchema schema = table.keySchema();
        Bytes partitionKey = partitionKey(schema, required(item, schema.partitionKey()));
        Bytes sortKey = Bytes.EMPTY;
        if (schema.sortKey().isPresent()) {
            KeyAttribute attribute = schema.sortKey().get();
            sortKey = sortKey(attribute, required(item, attribute));
        }
        return GlobalKey.of(table.keyspace(), partitionKey, sortKey);
    }

    /// Returns the global key for exactly the key attributes.
    ///
    /// @throws InvalidArgumentException like [#ofItem], and if there are other attributes
    public static Bytes ofKey(Table table, Item key) {
        int expected = table.keySchema().sortKey().isPresent() ? 2 : 1;
        if (key.attributes().size() != expected) {
            throw noMatch();
        }
        requireType(key, table.keySchema().partitionKey());
        if (expected == 2) {
            requireType(key, table.keySchema().sortKey().orElseThrow());
        }
        return ofItem(table, key);
    }

    /// Returns the order-preserving bytes of a partition key value.
    ///
    /// @throws InvalidArgumentException if it is mistyped, empty or too long
    public static Bytes partitionKey(KeySchema schema, AttributeValue value) {
        Bytes bytes = partitionKey(schema.partitionKey(), value);
        requirePartitionKey(bytes.length());
        return bytes;
    }

    static Bytes partitionKey(KeyAttribute attribute, AttributeValue value) {
        return ordered(attribute, value);
    }

    /// @param bytes the total size of the key's attributes
    static void requirePartitionKey(int bytes) {
        if (bytes > Limits.PARTITION_KEY_BYTES_MAX) {
            // DynamoDB's message lacks the space too.
            throw new InvalidArgumentException(
                    AttributeValue.INVALID
                            + "Size of hashkey has exceeded the maximum size limit of"
                            + Limits.PARTITION_KEY_BYTES_MAX
                            + " bytes");
        }
    }

    /// Returns the order-preserving bytes of a sort key value.
    ///
    /// @throws InvalidArgumentException if it is mistyped, empty or too long
    public static Bytes sortKey(KeyAttribute attribute, AttributeValue value) {
        Bytes bytes = ordered(attribute, value);
        if (bytes.length() > Limits.SORT_KEY_BYTES_MAX) {
            throw new InvalidArgumentException(
                    AttributeValue.INVALID
                            + "Aggregated size of all range keys has exceeded the size limit of "
                            + Limits.SORT_KEY_BYTES_MAX
                            + " bytes");
        }
        return bytes;
    }

    private static Bytes ordered(KeyAttribute attribute, AttributeValue value) {
        Bytes bytes = GlobalKey.ordered(attribute.name(), attribute.type(), value);
        if (bytes.isEmpty()) {
            throw new InvalidArgumentException(
                    FailureCause.EMPTY_KEY,
                    "One or more parameter values are not valid. The AttributeValue for a key attribute cannot contain an empty "
                            + (attribute.type() == KeyType.S ? "string" : "binary")
                            + " value. Key: "
                            + attribute.name());
        }
        return bytes;
    }

    /// Decodes a global key into the table's key attributes.
    public static Item keyOf(Table table, Bytes globalKey) {
        KeySchema schema = table.keySchema();
        KeyAttribute partition = schema.partitionKey();
        Item key =
                Item.of(
                        partition.name(),
                        GlobalKey.value(partition.type(), GlobalKey.partitionKeyOf(globalKey)));
        if (schema.sortKey().isEmpty()) {
            return key;
        }
        KeyAttribute sort = schema.sortKey().get();
        return key.with(sort.name(), GlobalKey.value(sort.type(), GlobalKey.sortKeyOf(globalKey)));
    }

    private static AttributeValue required(
            Function<String, @Nullable AttributeValue> item, KeyAttribute attribute) {
        @Nullable AttributeValue value = item.apply(attribute.name());
        if (value == null) {
            throw new InvalidArgumentException(
                    AttributeValue.INVALID
                            + "Missing the key "
                            + attribute.name()
                            + " in the item");
        }
        return value;
    }

    private static void requireType(Item key, KeyAttribute attribute) {
        @Nullable AttributeValue value = key.get(attribute.name());
        if (value == null || !value.typeName().equals(attribute.type().name())) {
            throw noMatch();
        }
    }

    static InvalidArgumentException noMatch() {
        return new InvalidArgumentException(NO_MATCH);
    }
}
