package io.kvasir.node.partition.format;

import io.kvasir.model.Bytes;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.ItemRecord;
import java.util.Optional;

/// The state in which a write leaves a key.
///
/// @param attributes a serialized `kvasir.v1.Item`; empty if the item is deleted
/// @param sizeBytes the size by DynamoDB's rules
public record KeyState(Stamp stamp, Optional<Bytes> attributes, int sizeBytes) {
    public static KeyState of(StoredItem item) {
        return new KeyState(item.stamp(), Optional.of(item.attributes()), item.sizeBytes());
    }

    public static KeyState deleted(Stamp stamp) {
        return new KeyState(stamp, Optional.empty(), 0);
    }

    public static KeyState fromWire(ItemRecord wire) {
        return new KeyState(
                new Stamp(
                        wire.getVersion(), wire.getOrigin(), wire.getExpired() && !wire.hasItem()),
                wire.hasItem() ? Optional.of(ItemCodec.fromWire(wire.getItem())) : Optional.empty(),
                wire.getSizeBytes());
    }

    public ItemRecord toWire(Bytes globalKey) {
        ItemRecord.Builder wire =
                ItemRecord.newBuilder()
                        .setKey(ItemCodec.toWire(globalKey))
                        .setSizeBytes(sizeBytes)
                        .setVersion(stamp.version())
                        .setOrigin(stamp.origin())
                        .setExpired(stamp.expired());
        attributes.ifPresent(item -> wire.setItem(ItemCodec.toWire(item)));
        return wire.build();
    }
}
