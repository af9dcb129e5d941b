package io.kvasir.router.dynamodb.json;

import io.kvasir.model.Bytes;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import io.kvasir.proto.ItemCodec;
import io.kvasir.routing.request.EncodedItem;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/// A parsed map of attribute values: an item, a key, or an expression's values. It is held in the
/// encoding of stored items, and decoded only on demand. Of an invalid value, only the type is
/// meaningful.
public final class AttributeMap {
    private final Bytes bytes;
    private final boolean hasEmptyName;
    private final @Nullable String faultAt;
    private final @Nullable ValueFault fault;
    private @Nullable Item item;
    private @Nullable EncodedItem encoded;

    AttributeMap(
            Bytes bytes,
            boolean hasEmptyName,
            @Nullable String faultAt,
            @Nullable ValueFault fault) {
        this.bytes = bytes;
        this.hasEmptyName = hasEmptyName;
        this.faultAt = faultAt;
        this.fault = fault;
    }

    public boolean hasEmptyName() {
        return hasEmptyName;
    }

    /// The name of the first invalid value.
    public @Nullable String faultAt() {
        return faultAt;
    }

    public @Nullable ValueFault fault() {
        return fault;
    }

    public SequencedMap<String, AttributeValue> values() {
        return item().attributes();
    }

    public Item item() {
        if (item == null) {
            item = ItemCodec.decode(bytes);
        }
        return item;
    }

    /// Returns the item for a put, which does not need it decoded.
    public EncodedItem encoded() {
        if (encoded == null) {
            encoded = EncodedItem.received(bytes);
        }
        return encoded;
    }
}
