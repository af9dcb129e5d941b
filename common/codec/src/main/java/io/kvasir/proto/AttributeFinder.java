package io.kvasir.proto;

import com.google.protobuf.InvalidProtocolBufferException;
import io.kvasir.model.Bytes;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Decimal;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A lookup of attributes in an encoded item, without decoding the others.
public final class AttributeFinder {
    private AttributeFinder() {}

    /// Returns a number attribute.
    ///
    /// @param item an encoded kvasir.v1.Item
    /// @param name in UTF-8
    /// @return empty if the attribute is missing or not a number
    /// @throws InvalidArgumentException if the item is malformed
    public static Optional<Decimal> number(Bytes item, Bytes name) {
        return Optional.ofNullable(
                last(item, name, in -> in.type() == ValueType.N ? in.number() : null));
    }

    /// Returns an attribute's encoded value. Equal values have equal bytes, unless they contain
    /// maps or sets in different orders.
    ///
    /// @param item an encoded kvasir.v1.Item
    /// @param name in UTF-8
    /// @return an encoded kvasir.v1.AttributeValue; null if the attribute is missing
    /// @throws InvalidArgumentException if the item is malformed
    public static @Nullable Bytes value(Bytes item, Bytes name) {
        return last(item, name, ItemReader::encodedValue);
    }

    /// Returns an attribute's value, or null if it is missing.
    ///
    /// @param item an encoded kvasir.v1.Item
    /// @throws InvalidArgumentException if the item is malformed
    public static @Nullable AttributeValue find(Bytes item, String name) {
        return find(item, Bytes.utf8(name));
    }

    static @Nullable AttributeValue find(Bytes item, Bytes name) {
        return last(item, name, ItemReader::value);
    }

    /// Decodes a result of [#value].
    public static AttributeValue decode(Bytes value) {
        try {
            return ItemReader.ofValue(value.array()).value();
        } catch (InvalidProtocolBufferException | InvalidArgumentException irregular) {
            try {
                return ItemCodec.fromWire(
                        io.kvasir.proto.v1.AttributeValue.parseFrom(value.array()));
            } catch (InvalidProtocolBufferException e) {
                throw new InvalidArgumentException("Not an attribute value: " + e.getMessage());
            }
        }
    }

    private static <T> @Nullable T last(
            Bytes item, Bytes name, ItemReader.Pass<@Nullable T> decode) {
        return ItemReader.<@Nullable T>read(item, in -> in.seek(name) ? decode.over(in) : null);
    }
}
