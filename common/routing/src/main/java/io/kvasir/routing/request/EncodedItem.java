package io.kvasir.routing.request;

import com.google.protobuf.ByteString;
import io.kvasir.model.Bytes;
import io.kvasir.model.Limits;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.item.ItemSize;
import io.kvasir.model.item.ItemValidator;
import io.kvasir.proto.AttributeFinder;
import io.kvasir.proto.BackingArray;
import io.kvasir.proto.CanonicalForm;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.OpaqueItems;
import org.jspecify.annotations.Nullable;

/// An item as stored bytes, as attributes, or both. Each form is derived lazily from the other, so
/// items that only pass through are never parsed. Immutable and thread-safe.
public final class EncodedItem {
    private volatile @Nullable ByteString bytes;
    private volatile @Nullable Item item;

    /// The size of an item whose names and nesting are known to be valid; otherwise -1.
    private final int validSizeBytes;

    private EncodedItem(@Nullable ByteString bytes, @Nullable Item item, int validSizeBytes) {
        this.validSizeBytes = validSizeBytes;
        this.bytes = bytes;
        this.item = item;
    }

    public static EncodedItem of(Item item) {
        return new EncodedItem(null, item, -1);
    }

    /// @param bytes a kvasir.v1.Item
    public static EncodedItem of(ByteString bytes) {
        return new EncodedItem(bytes, null, -1);
    }

    /// Returns a client's item in canonical form. It is decoded only if its bytes are unusual.
    ///
    /// @throws InvalidArgumentException if it is malformed or has an invalid value
    public static EncodedItem received(Bytes bytes) {
        int sizeBytes = CanonicalForm.sizeOf(bytes);
        return sizeBytes < 0
                ? of(ItemCodec.decode(bytes))
                : new EncodedItem(ItemCodec.toWire(bytes), null, sizeBytes);
    }

    /// Like [#received(Bytes)], for an item of the public protocol.
    public static EncodedItem received(io.kvasir.proto.v1.Item wire) {
        return OpaqueItems.isOpaque(wire)
                ? received(Bytes.ofOwned(wire.toByteArray()))
                : of(ItemCodec.fromWire(wire));
    }

    /// Returns one attribute, or null if it is missing, without decoding the others.
    public @Nullable AttributeValue get(String name) {
        Item decoded = item;
        return decoded == null
                ? AttributeFinder.find(BackingArray.of(bytes()), name)
                : decoded.get(name);
    }

    /// The size by DynamoDB's rules.
    public long sizeBytes() {
        return validSizeBytes < 0 ? ItemSize.of(item()) : validSizeBytes;
    }

    /// Like [ItemValidator#requireItem].
    public long requireValid() {
        return validSizeBytes < 0 || validSizeBytes > Limits.ITEM_BYTES_MAX
                ? ItemValidator.requireItem(item())
                : validSizeBytes;
    }

    /// The bytes of a kvasir.v1.Item.
    public ByteString bytes() {
        ByteString present = bytes;
        if (present == null) {
            present = ItemCodec.toBytes(item());
            bytes = present;
        }
        return present;
    }

    /// @throws InvalidArgumentException if the bytes are not an item
    public Item item() {
        Item present = item;
        if (present == null) {
            ByteString source = bytes;
            present = source == null ? Item.EMPTY : ItemCodec.fromBytes(source);
            item = present;
        }
        return present;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof EncodedItem that && item().equals(that.item());
    }

    @Override
    public int hashCode() {
        return item().hashCode();
    }

    @Override
    public String toString() {
        return item().toString();
    }
}
