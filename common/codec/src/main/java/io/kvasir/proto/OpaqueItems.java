package io.kvasir.proto;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.UnpairedSurrogates;
import io.kvasir.proto.v1.Item;
import java.util.List;

/// Items of the public protocol that stay encoded inside their generated messages, because building
/// protobuf's maps takes most of the time that a nested document costs.
///
/// An opaque item holds its attributes as unknown fields, and so serializes to the usual bytes. Its
/// getters see no attributes: read it with [ItemCodec#fromWire(Item)].
public final class OpaqueItems {
    private OpaqueItems() {}

    /// @throws InvalidArgumentException if a name or string has an unpaired surrogate, or the item
    ///   is nested too deeply
    public static Item of(io.kvasir.model.item.Item item) {
        ByteString encoded = ItemCodec.toBytes(item);
        UnpairedSurrogates.reject(item.attributes());
        return of(encoded);
    }

    /// @throws InvalidArgumentException if the bytes are not a protobuf message
    public static Item of(ByteString encoded) {
        CodedInputStream in = encoded.newCodedInput();
        in.enableAliasing(true);
        try {
            UnknownFieldSet attributes =
                    UnknownFieldSet.getDefaultInstance().getParserForType().parseFrom(in);
            in.checkLastTagWas(0);
            return Item.newBuilder().setUnknownFields(attributes).build();
        } catch (InvalidProtocolBufferException e) {
            throw new InvalidArgumentException("Not an item: " + e.getMessage());
        }
    }

    public static boolean isOpaque(Item item) {
        return !entries(item).isEmpty();
    }

    /// Returns the encoded map entries of an opaque item.
    static List<ByteString> entries(Item item) {
        return item.getUnknownFields()
                .getField(Item.ATTRIBUTES_FIELD_NUMBER)
                .getLengthDelimitedList();
    }
}
