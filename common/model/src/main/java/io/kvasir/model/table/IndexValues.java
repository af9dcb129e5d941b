package io.kvasir.model.table;

import io.kvasir.model.Bytes;
import io.kvasir.model.Limits;
import io.kvasir.model.error.FailureCause;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.key.GlobalKey;
import io.kvasir.model.key.KeySchema.KeyAttribute;
import io.kvasir.model.key.KeyType;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Validation of an item's index key attributes. An item that lacks one is simply not indexed; an
/// invalid value rejects the write. Only active indexes are checked. The error messages are
/// DynamoDB's.
public final class IndexValues {
    private IndexValues() {}

    /// The origin of the values, which selects the error message.
    public enum Source {
        /// The item of a put.
        ITEM,
        /// The values in an update expression.
        EXPRESSION,
        /// The item after an update.
        RESULT
    }

    /// @param item the attributes by name
    /// @throws InvalidArgumentException if one is not a valid index key
    public static void require(
            Source source, List<Index> indexes, Function<String, @Nullable AttributeValue> item) {
        for (int i = 0; i < indexes.size(); i++) {
            Index index = indexes.get(i);
            if (index.state() == Index.State.ACTIVE && !fits(index, item)) {
                reject(source, indexes, item);
            }
            if (index.state() == Index.State.ACTIVE && index.isVector()) {
                VectorValues.require(source, index, item);
            }
        }
    }

    /// The fast path, which every write takes.
    private static boolean fits(Index index, Function<String, @Nullable AttributeValue> item) {
        // The partition key of a local index is the table's.
        return (!index.isGlobal()
                        || fits(index.partitionKey(), Limits.PARTITION_KEY_BYTES_MAX, item))
                && fits(index.sortKey(), Limits.SORT_KEY_BYTES_MAX, item);
    }

    private static boolean fits(
            List<KeyAttribute> keys,
            int bytesMax,
            Function<String, @Nullable AttributeValue> item) {
        int bytes = 0;
        for (KeyAttribute key : keys) {
            @Nullable AttributeValue value = item.apply(key.name());
            if (value != null) {
                int length =
                        value.typeName().equals(key.type().name())
                                ? ordered(key, value).length()
                                : 0;
                bytes += length;
                if (length == 0 || bytes > bytesMax) {
                    return false;
                }
            }
        }
        return true;
    }

    /// Throws for the first violated index, in name order.
    private static void reject(
            Source source, List<Index> indexes, Function<String, @Nullable AttributeValue> item) {
        for (Index index : active(indexes)) {
            check(source, index, index.partitionKey(), Limits.PARTITION_KEY_BYTES_MAX, item);
            check(source, index, index.sortKey(), Limits.SORT_KEY_BYTES_MAX, item);
        }
    }

    /// Checks only that no index key value is empty.
    ///
    /// @throws InvalidArgumentException if one is
    public static void requireSome(
            Source source, List<Index> indexes, Function<String, @Nullable AttributeValue> item) {
        for (Index index : active(indexes)) {
            index.partitionKey().forEach(key -> checkSome(source, index, key, item));
            index.sortKey().forEach(key -> checkSome(source, index, key, item));
        }
    }

    private static List<Index> active(List<Index> indexes) {
        return indexes.isEmpty()
                ? indexes
                : indexes.stream()
                        .filter(index -> index.state() == Index.State.ACTIVE)
                        .sorted(Comparator.comparing(Index::name))
                        .toList();
    }

    private static void check(
            Source source,
            Index index,
            List<KeyAttribute> keys,
            int bytesMax,
            Function<String, @Nullable AttributeValue> item) {
        int bytes = 0;
        for (KeyAttribute key : keys) {
            @Nullable AttributeValue value = item.apply(key.name());
            if (value != null && !value.typeName().equals(key.type().name())) {
                throw new InvalidArgumentException(wrongType(source, index, key, value));
            }
            checkSome(source, index, key, item);
            bytes += value == null ? 0 : ordered(key, value).length();
            if (bytes > bytesMax) {
                throw new InvalidArgumentException(tooLong(source, index, key, bytes, bytesMax));
            }
        }
    }

    private static Bytes ordered(KeyAttribute key, AttributeValue value) {
        return GlobalKey.ordered(key.name(), key.type(), value);
    }

    private static void checkSome(
            Source source,
            Index index,
            KeyAttribute key,
            Function<String, @Nullable AttributeValue> item) {
        @Nullable AttributeValue value = item.apply(key.name());
        if (value != null
                && value.typeName().equals(key.type().name())
                && ordered(key, value).isEmpty()) {
            throw new InvalidArgumentException(FailureCause.EMPTY_KEY, empty(source, index, key));
        }
    }

    static String wrongType(Source source, Index index, KeyAttribute key, AttributeValue value) {
        return source == Source.RESULT
                ? "The update expression attempted to update the secondary index key to unsupported"
                        + " type"
                : AttributeValue.INVALID
                        + "Type mismatch for Index Key "
                        + key.name()
                        + " Expected: "
                        + key.type()
                        + " Actual: "
                        + value.typeName()
                        + " IndexName: "
                        + index.name();
    }

    private static String empty(Source source, Index index, KeyAttribute key) {
        String kind = key.type() == KeyType.S ? "string" : "binary";
        boolean isPut = source == Source.ITEM;
        return "One or more parameter values are not valid. "
                + (isPut
                        ? "A value specified for a secondary index key is not supported. "
                        : "The update expression attempted to update a secondary index key to a"
                                + " value that is not supported. ")
                + "The AttributeValue for a key attribute cannot contain an empty "
                + kind
                + " value."
                + (isPut ? " IndexName: " + index.name() + ", IndexKey: " + key.name() : "");
    }

    private static String tooLong(
            Source source, Index index, KeyAttribute key, int bytes, int bytesMax) {
        return source == Source.ITEM
                ? AttributeValue.INVALID
                        + "Size limit exceeded for Index Key "
                        + key.name()
                        + " Actual Size: "
                        + bytes
                        + " bytes Max Size: "
                        + bytesMax
                        + " bytes IndexName: "
                        + index.name()
                : "The update expression attempted to update the secondary index key beyond allowed"
                        + " size limits";
    }
}
