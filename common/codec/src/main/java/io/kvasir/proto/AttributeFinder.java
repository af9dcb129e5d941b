package io.kvasir.proto;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import io.kvasir.model.Bytes;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.Decimal;
import io.kvasir.proto.v1.AttributeValue;
import io.kvasir.proto.v1.Item;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A lookup of one attribute in an encoded item, without decoding the others.
public final class AttributeFinder {
    private AttributeFinder() {}

    /// Returns a number attribute.
    ///
    /// @param item an encoded kvasir.v1.Item
    /// @param name in UTF-8
    /// @return empty if the attribute is missing or not a number
    /// @throws InvalidArgumentException if the item is malformed
    public static Optional<Decimal> number(Bytes item, Bytes name) {
        Bytes value = value(item, name);
        try {
            return value == null
                    ? Optional.empty()
                    : number(CodedInputStream.newInstance(value.array()));
        } catch (IOException e) {
            throw notAnItem(e);
        }
    }

    private static InvalidArgumentException notAnItem(IOException e) {
        return new InvalidArgumentException("Not an item: " + e.getMessage());
    }

    /// Returns an attribute's encoded value. Equal values have equal bytes, unless they contain
    /// maps or sets in different orders.
    ///
    /// @param item an encoded kvasir.v1.Item
    /// @param name in UTF-8
    /// @return an encoded kvasir.v1.AttributeValue; null if the attribute is missing
    /// @throws InvalidArgumentException if the item is malformed
    public static @Nullable Bytes value(Bytes item, Bytes name) {
        byte[] bytes = item.array();
        ItemFields fields = new ItemFields(bytes);
        int found = -1;
        int end = 0;
        while (fields.next(bytes.length)) {
            int entry = fields.end;
            boolean isNamed = name.isEmpty();
            int value = -1;
            int valueEnd = 0;
            while (fields.next(entry)) {
                if (fields.isName()) {
                    isNamed = fields.is(name.array());
                } else {
                    value = fields.at;
                    valueEnd = fields.end;
                }
                fields.at = fields.end;
            }
            if (isNamed && value >= 0) {
                // If a name occurs twice, the last one wins, as in protobuf maps.
                found = value;
                end = valueEnd;
            }
        }
        if (fields.isOdd) {
            return parsed(item, name);
        }
        return found < 0 ? null : Bytes.ofOwned(Arrays.copyOfRange(bytes, found, end));
    }

    /// The slow path, for an item with unexpected fields.
    private static @Nullable Bytes parsed(Bytes item, Bytes name) {
        try {
            AttributeValue value =
                    Item.parseFrom(item.array())
                            .getAttributesMap()
                            .get(new String(name.array(), StandardCharsets.UTF_8));
            return value == null ? null : Bytes.ofOwned(value.toByteArray());
        } catch (IOException e) {
            throw notAnItem(e);
        }
    }

    /// Returns an attribute's value, or null if it is missing.
    ///
    /// @param item an encoded kvasir.v1.Item
    /// @throws InvalidArgumentException if the item is malformed
    public static io.kvasir.model.item.@Nullable AttributeValue find(Bytes item, String name) {
        Bytes value = value(item, Bytes.utf8(name));
        return value == null ? null : decode(value);
    }

    /// Decodes a result of [#value].
    public static io.kvasir.model.item.AttributeValue decode(Bytes value) {
        try {
            return ItemCodec.fromWire(AttributeValue.parseFrom(value.array()));
        } catch (InvalidProtocolBufferException e) {
            throw new InvalidArgumentException("Not an attribute value: " + e.getMessage());
        }
    }

    private static Optional<Decimal> number(CodedInputStream value) throws IOException {
        Optional<Decimal> found = Optional.empty();
        while (!value.isAtEnd()) {
            int tag = value.readTag();
            if (WireFormat.getTagFieldNumber(tag) == AttributeValue.N_FIELD_NUMBER) {
                found = Optional.of(Decimal.parse(value.readStringRequireUtf8()));
            } else {
                var unused = value.skipField(tag);
                found = Optional.empty();
            }
        }
        return found;
    }
}
