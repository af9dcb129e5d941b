package io.kvasir.proto;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import io.kvasir.model.Bytes;
import io.kvasir.model.Limits;
import io.kvasir.model.collection.FrozenMap;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Decimal;
import io.kvasir.model.item.Item;
import io.kvasir.model.item.ItemValidator;
import io.kvasir.model.item.UnpairedSurrogates;
import io.kvasir.proto.v1.BinarySet;
import io.kvasir.proto.v1.ListValue;
import io.kvasir.proto.v1.MapValue;
import io.kvasir.proto.v1.StringSet;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;

/// The protobuf codec for items and attribute values. `toWire` encodes client requests, and rejects
/// text that UTF-8 cannot encode. Input from the wire or JSON is checked when it is parsed.
public final class ItemCodec {
    private ItemCodec() {}

    /// @throws InvalidArgumentException if a name or string has an unpaired surrogate
    public static io.kvasir.proto.v1.Item toWire(Item item) {
        var wire = io.kvasir.proto.v1.Item.newBuilder();
        item.attributes().forEach((name, value) -> wire.putAttributes(name, encoded(value, 1)));
        UnpairedSurrogates.reject(item.attributes());
        return wire.build();
    }

    /// Encodes an item for the `bytes` fields of the internal protocol.
    public static ByteString toBytes(Item item) {
        return toWire(ItemWriter.encode(item));
    }

    /// @throws InvalidArgumentException if a value is unset, a number is invalid, or a set is empty
    ///   or has duplicates
    public static Item fromWire(io.kvasir.proto.v1.Item wire) {
        List<ByteString> entries = OpaqueItems.entries(wire);
        if (entries.isEmpty()) {
            return new Item(fromWire(wire.getAttributesMap()));
        }
        var attributes = new FrozenMap.Builder<AttributeValue>(entries.size());
        try {
            ItemReader.require(wire.getAttributesCount() == 0, "it is only partly opaque");
            for (int i = 0; i < entries.size(); i++) {
                ItemReader entry = BackingArray.reader(entries.get(i)).atOnlyEntry();
                attributes.put(entry.name(), entry.value());
            }
            return new Item(attributes.build());
        } catch (InvalidProtocolBufferException | InvalidArgumentException irregular) {
            return parse(Bytes.ofOwned(wire.toByteArray()));
        }
    }

    /// @throws InvalidArgumentException if the item is malformed
    public static Item fromBytes(ByteString bytes) {
        return decode(BackingArray.of(bytes));
    }

    /// @throws InvalidArgumentException if the item is malformed
    public static Item decode(Bytes item) {
        try {
            return new Item(ItemReader.of(item).entries());
        } catch (InvalidProtocolBufferException | InvalidArgumentException irregular) {
            return parse(item);
        }
    }

    /// Decodes an item that [ItemReader] rejects, with the generated parser.
    static Item parse(Bytes item) {
        try {
            return fromWire(io.kvasir.proto.v1.Item.parseFrom(item.array()));
        } catch (InvalidProtocolBufferException e) {
            throw String.valueOf(e.getMessage()).contains("levels of nesting")
                    ? ItemValidator.nestedTooDeep()
                    : new InvalidArgumentException("Not an item: " + e.getMessage());
        }
    }

    /// @throws InvalidArgumentException if a name or string has an unpaired surrogate, or the value
    ///   is nested too deeply: a receiver could parse neither it nor the rest of its message
    public static io.kvasir.proto.v1.AttributeValue toWire(AttributeValue value) {
        var wire = encoded(value, 1);
        UnpairedSurrogates.reject("the value", value);
        return wire;
    }

    private static io.kvasir.proto.v1.AttributeValue encoded(AttributeValue value, int level) {
        boolean nests =
                value instanceof AttributeValue.ListValue
                        || value instanceof AttributeValue.MapValue;
        if (nests && level >= Limits.NESTING_LEVELS_MAX) {
            throw ItemValidator.nestedTooDeep();
        }
        var wire = io.kvasir.proto.v1.AttributeValue.newBuilder();
        switch (value) {
            case AttributeValue.StringValue text -> wire.setS(text.value());
            case AttributeValue.NumberValue number -> wire.setN(number.value().toString());
            case AttributeValue.BinaryValue binary -> wire.setB(toWire(binary.value()));
            case AttributeValue.BoolValue bool -> wire.setBool(bool.value());
            case AttributeValue.NullValue none -> wire.setNull(true);
            case AttributeValue.ListValue list -> {
                ListValue.Builder elements = ListValue.newBuilder();
                list.elements()
                        .forEach(element -> elements.addElements(encoded(element, level + 1)));
                wire.setL(elements);
            }
            case AttributeValue.MapValue map -> {
                MapValue.Builder entries = MapValue.newBuilder();
                map.entries()
                        .forEach((name, entry) ->
                                entries.putEntries(name, encoded(entry, level + 1)));
                wire.setM(entries);
            }
            case AttributeValue.StringSet set ->
                    wire.setSs(StringSet.newBuilder().addAllElements(set.elements()));
            case AttributeValue.NumberSet set -> {
                StringSet.Builder elements = StringSet.newBuilder();
                set.elements().forEach(element -> elements.addElements(element.toString()));
                wire.setNs(elements);
            }
            case AttributeValue.BinarySet set -> {
                BinarySet.Builder elements = BinarySet.newBuilder();
                set.elements().forEach(element -> elements.addElements(toWire(element)));
                wire.setBs(elements);
            }
        }
        return wire.build();
    }

    /// @throws InvalidArgumentException if a name or string has an unpaired surrogate
    public static Map<String, io.kvasir.proto.v1.AttributeValue> toWire(
            Map<String, AttributeValue> values) {
        LinkedHashMap<String, io.kvasir.proto.v1.AttributeValue> wire = new LinkedHashMap<>();
        values.forEach((name, value) -> wire.put(name, encoded(value, 1)));
        UnpairedSurrogates.reject(values);
        return wire;
    }

    public static SequencedMap<String, AttributeValue> fromWire(
            Map<String, io.kvasir.proto.v1.AttributeValue> wire) {
        if (wire.isEmpty()) {
            return FrozenMap.empty();
        }
        var values = new FrozenMap.Builder<AttributeValue>(wire.size());
        wire.forEach((name, value) -> values.put(name, fromWire(value)));
        return values.build();
    }

    /// @throws InvalidArgumentException as for a whole item
    public static AttributeValue fromWire(io.kvasir.proto.v1.AttributeValue wire) {
        return switch (wire.getValueCase()) {
            case S -> new AttributeValue.StringValue(wire.getS());
            case N -> new AttributeValue.NumberValue(Decimal.parse(wire.getN()));
            case B -> new AttributeValue.BinaryValue(fromWire(wire.getB()));
            case BOOL -> new AttributeValue.BoolValue(wire.getBool());
            case NULL -> new AttributeValue.NullValue();
            case L -> {
                List<AttributeValue> elements = new ArrayList<>(wire.getL().getElementsCount());
                wire.getL().getElementsList().forEach(element -> elements.add(fromWire(element)));
                yield new AttributeValue.ListValue(elements);
            }
            case M -> new AttributeValue.MapValue(fromWire(wire.getM().getEntriesMap()));
            case SS -> AttributeValue.setOfStrings(wire.getSs().getElementsList());
            case NS ->
                    AttributeValue.setOfNumbers(
                            wire.getNs().getElementsList().stream().map(Decimal::parse).toList());
            case BS ->
                    AttributeValue.setOfBinaries(
                            wire.getBs().getElementsList().stream()
                                    .map(ItemCodec::fromWire)
                                    .toList());
            case VALUE_NOT_SET ->
                    throw new InvalidArgumentException(
                            "Supplied AttributeValue is empty, must contain exactly one of the"
                                    + " supported datatypes");
        };
    }

    public static ByteString toWire(Bytes bytes) {
        return UnsafeByteOperations.unsafeWrap(bytes.array());
    }

    public static Bytes fromWire(ByteString bytes) {
        return Bytes.ofOwned(bytes.toByteArray());
    }
}
