package io.kvasir.proto;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.UnpairedSurrogates;
import io.kvasir.proto.internal.v1.RawExchangePut;
import io.kvasir.proto.v1.ExchangeRequest;
import io.kvasir.proto.v1.Item;

/// Items of the public protocol that stay encoded inside their generated messages, because building
/// protobuf's maps takes most of the time that a nested document costs.
///
/// An opaque item holds its attributes as unknown fields, and so serializes to the usual bytes. Its
/// getters see no attributes: read it with [ItemCodec#fromWire(Item)].
public final class OpaqueItems {
    /// Smaller requests gain too little from being parsed in two steps.
    private static final int REQUEST_BYTES_MIN = 2048;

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
        try {
            return wrap(encoded);
        } catch (InvalidProtocolBufferException e) {
            throw new InvalidArgumentException("Not an item: " + e.getMessage());
        }
    }

    /// Parses a request, and leaves the item of a put opaque unless it is small.
    public static ExchangeRequest parseRequest(ByteString bytes)
            throws InvalidProtocolBufferException {
        if (bytes.size() >= REQUEST_BYTES_MIN) {
            RawExchangePut raw = RawExchangePut.parser().parseFrom(aliased(bytes));
            if (raw.getPutItemCount() == 1 && raw.getPutItem(0).getItemCount() == 1) {
                RawExchangePut.Builder rest = raw.toBuilder();
                rest.getPutItemBuilder(0).clearItem();
                ExchangeRequest.Builder request =
                        ExchangeRequest.newBuilder().mergeFrom(rest.build().toByteString());
                if (request.hasPutItem()) {
                    request.getPutItemBuilder().setItem(wrap(raw.getPutItem(0).getItem(0)));
                    return request.build();
                }
            }
        }
        return ExchangeRequest.parseFrom(bytes);
    }

    public static boolean isOpaque(Item item) {
        return !item.getUnknownFields()
                .getField(Item.ATTRIBUTES_FIELD_NUMBER)
                .getLengthDelimitedList()
                .isEmpty();
    }

    private static Item wrap(ByteString encoded) throws InvalidProtocolBufferException {
        CodedInputStream in = aliased(encoded);
        UnknownFieldSet attributes =
                UnknownFieldSet.getDefaultInstance().getParserForType().parseFrom(in);
        in.checkLastTagWas(0);
        return Item.newBuilder().setUnknownFields(attributes).build();
    }

    private static CodedInputStream aliased(ByteString bytes) {
        CodedInputStream in = bytes.newCodedInput();
        in.enableAliasing(true);
        return in;
    }
}
