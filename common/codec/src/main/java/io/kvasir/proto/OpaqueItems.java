package io.kvasir.proto;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.WireFormat;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.UnpairedSurrogates;
import io.kvasir.proto.v1.ExchangeRequest;
import io.kvasir.proto.v1.Item;
import io.kvasir.proto.v1.PutItemRequest;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Items of the public protocol that stay encoded inside their generated messages, because building
/// protobuf's maps takes most of the time that a nested document costs.
///
/// An opaque item holds its attributes as unknown fields, and so serializes to the usual bytes. Its
/// getters see no attributes: read it with [ItemCodec#fromWire(Item)].
public final class OpaqueItems {
    /// Smaller requests gain too little from being parsed in two steps.
    private static final int REQUEST_BYTES_MIN = 256;

    /// In a smaller request, an unusual item is left to the generated parser and its errors.
    private static final int UNCHECKED_BYTES_MIN = 2048;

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
        Split put =
                bytes.size() < REQUEST_BYTES_MIN
                        ? null
                        : split(bytes, ExchangeRequest.PUT_ITEM_FIELD_NUMBER);
        Split item = put == null ? null : split(put.field(), PutItemRequest.ITEM_FIELD_NUMBER);
        if (put != null
                && item != null
                && (bytes.size() >= UNCHECKED_BYTES_MIN
                        || CanonicalForm.sizeOf(BackingArray.reader(item.field())) >= 0)) {
            ExchangeRequest.Builder request = ExchangeRequest.newBuilder().mergeFrom(put.rest());
            if (request.getRequestCase() == ExchangeRequest.RequestCase.REQUEST_NOT_SET) {
                return request.setPutItem(
                                PutItemRequest.newBuilder()
                                        .mergeFrom(item.rest())
                                        .setItem(wrap(item.field())))
                        .build();
            }
        }
        return ExchangeRequest.parseFrom(bytes);
    }

    /// The content of one field of a message, and the message without that field.
    private record Split(ByteString field, ByteString rest) {}

    /// Returns null unless the message is well-formed and has the field exactly once.
    private static @Nullable Split split(ByteString message, int number) {
        CodedInputStream in = aliased(message);
        Split split = null;
        try {
            while (!in.isAtEnd()) {
                int start = in.getTotalBytesRead();
                int tag = in.readTag();
                if (tag == (number << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED)) {
                    if (split != null) {
                        return null;
                    }
                    split =
                            new Split(
                                    in.readBytes(),
                                    message.substring(0, start)
                                            .concat(message.substring(in.getTotalBytesRead())));
                } else if (!in.skipField(tag)) {
                    return null;
                }
            }
            return split;
        } catch (IOException malformed) {
            return null;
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
