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

/// Finds one attribute in the bytes of an item without making values of the others.
public final class AttributeFinder {
    private AttributeFinder() {}

    /// The number that an item has under a name.
    ///
    /// @param item bytes of a kvasir.v1.Item
    /// @param name in UTF-8
    /// @return empty where it has none, or something else than a number
    /// @throws InvalidArgumentException where the bytes are no item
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

    /// The value that an item has under a name, as its bytes: equal where the values are, unless a
    /// map or a set stands there in another order.
    ///
    /// @param item bytes of a kvasir.v1.Item
    /// @param name in UTF-8
    /// @return bytes of a kvasir.v1.AttributeValue; null where it has none
    /// @throws InvalidArgumentException where the bytes are no item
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
                // Of a name that stands there twice the last counts, as everywhere.
                found = value;
                end = valueEnd;
            }
        }
        if (fields.isOdd) {
            return parsed(item, name);
        }
        return found < 0 ? null : Bytes.ofOwned(Arrays.copyOfRange(bytes, found, end));
    }

    /// The same of bytes that hold something else than items do as they are written here.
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

    /// The value that an item has under a name; null where it has none.
    ///
    /// @param item bytes of a kvasir.v1.Item
    /// @throws InvalidArgumentException where the bytes are no item
    public static io.kvasir.model.item.@Nullable AttributeValue find(Bytes item, String name) {
        Bytes value = value(item, Bytes.utf8(name));
        return value == null ? null : decode(value);
    }

    /// What `value` found.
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
