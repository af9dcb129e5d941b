package io.kvasir.proto;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import io.kvasir.model.Bytes;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.Item;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// An equality test for encoded items. Equal items may have different bytes, because clients send
/// attributes in any order. Comparing one attribute is enough for most unequal items.
public final class ItemComparison {
    private ItemComparison() {}

    /// @param item an encoded kvasir.v1.Item
    /// @param other another one
    /// @throws InvalidArgumentException if an item is malformed
    public static boolean areEqual(Bytes item, Bytes other) {
        if (item.equals(other)) {
            return true;
        }
        Bytes name = firstChanged(item, other);
        return (name == null || isSameIn(item, other, name)) && parsed(item).equals(parsed(other));
    }

    /// Whether one attribute is equal in both items.
    ///
    /// @param name in UTF-8
    /// @throws InvalidArgumentException if an item is malformed
    public static boolean isSameIn(Bytes item, Bytes other, Bytes name) {
        Bytes value = AttributeFinder.value(item, name);
        Bytes present = AttributeFinder.value(other, name);
        return Objects.equals(value, present)
                || (value != null
                        && present != null
                        && AttributeFinder.decode(value).equals(AttributeFinder.decode(present)));
    }

    /// Returns the name of the first entry whose bytes differ, or null if it cannot be determined.
    private static @Nullable Bytes firstChanged(Bytes item, Bytes other) {
        ItemReader left = ItemReader.of(item);
        ItemReader right = ItemReader.of(other);
        try {
            while (left.next() && right.next()) {
                if (!left.hasSameBytes(right)) {
                    return Bytes.utf8(left.name());
                }
            }
            return null;
        } catch (InvalidProtocolBufferException irregular) {
            return null;
        }
    }

    private static Item parsed(Bytes attributes) {
        return ItemCodec.fromBytes(UnsafeByteOperations.unsafeWrap(attributes.array()));
    }
}
