package io.kvasir.router.dynamodb.json;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.kvasir.model.item.Decimal;
import io.kvasir.proto.BackingArray;
import io.kvasir.proto.ItemReader;
import io.kvasir.proto.ValueType;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// A transcoder from a stored item's bytes to DynamoDB JSON, without intermediate objects.
///
/// The elements of a set are stored as sent, but returned in DynamoDB's order: strings and binaries
/// by bytes, numbers by value.
final class EncodedJson {
    /// The text before a value, such as `{"S":`.
    private static final Map<ValueType, byte[]> OPENINGS = new EnumMap<>(ValueType.class);

    static {
        for (ValueType type : ValueType.values()) {
            OPENINGS.put(type, ("{\"" + type + "\":").getBytes(StandardCharsets.US_ASCII));
        }
    }

    private EncodedJson() {}

    /// @param item a serialized kvasir.v1.Item
    /// @throws InvalidProtocolBufferException if the bytes are not an item
    static void write(ByteString item, JsonOutput json) throws InvalidProtocolBufferException {
        entries(BackingArray.reader(item), json);
    }

    private static void entries(ItemReader in, JsonOutput json)
            throws InvalidProtocolBufferException {
        json.open('{');
        while (in.next()) {
            json.string(in.array(), in.nameOffset(), in.nameOffset() + in.nameLength());
            json.colon();
            value(in, json);
        }
        json.close('}');
    }

    private static void value(ItemReader in, JsonOutput json)
            throws InvalidProtocolBufferException {
        json.open(Objects.requireNonNull(OPENINGS.get(in.type())));
        int end = in.offset() + in.length();
        switch (in.type()) {
            case S -> json.string(in.array(), in.offset(), end);
            case N -> {
                // The stored form may have an exponent.
                if (in.hasExponent()) {
                    json.string(in.number().toString());
                } else {
                    json.string(in.array(), in.offset(), end);
                }
            }
            case B -> json.base64(in.array(), in.offset(), end);
            case BOOL, NULL -> json.literal(Boolean.toString(in.bool()));
            case L -> list(in.elements(), json);
            case M -> entries(in.elements(), json);
            case SS, BS -> set(in.elements(), json);
            case NS -> numberSet(in.elements(), json);
        }
        json.close('}');
    }

    private static void list(ItemReader in, JsonOutput json) throws InvalidProtocolBufferException {
        json.open('[');
        while (in.next()) {
            value(in, json);
        }
        json.close(']');
    }

    private static void set(ItemReader in, JsonOutput json) throws InvalidProtocolBufferException {
        List<byte[]> elements = new ArrayList<>();
        while (in.next()) {
            elements.add(in.content());
        }
        elements.sort(Arrays::compareUnsigned);
        json.open('[');
        for (byte[] element : elements) {
            if (in.type() == ValueType.S) {
                json.string(element, 0, element.length);
            } else {
                json.base64(element, 0, element.length);
            }
        }
        json.close(']');
    }

    private static void numberSet(ItemReader in, JsonOutput json)
            throws InvalidProtocolBufferException {
        List<Decimal> numbers = new ArrayList<>();
        while (in.next()) {
            numbers.add(in.number());
        }
        numbers.sort(null);
        json.open('[');
        numbers.forEach(number -> json.string(number.toString()));
        json.close(']');
    }
}
