package io.kvasir.router.dynamodb.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnsafeByteOperations;
import io.kvasir.model.Bytes;
import io.kvasir.model.Limits;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.expression.Path;
import io.kvasir.model.expression.PathStep;
import io.kvasir.model.expression.UpdateResult;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Decimal;
import io.kvasir.model.item.Item;
import io.kvasir.model.item.ItemSize;
import io.kvasir.model.item.ItemValidator;
import io.kvasir.proto.AttributeFinder;
import io.kvasir.proto.BackingArray;
import io.kvasir.proto.CanonicalForm;
import io.kvasir.proto.Fingerprint;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.ItemComparison;
import io.kvasir.proto.OpaqueItems;
import io.kvasir.proto.PathSelection;
import io.kvasir.proto.StoredForm;
import io.kvasir.proto.internal.v1.Put;
import io.kvasir.proto.internal.v1.WriteOperation;
import io.kvasir.routing.request.EncodedItem;
import io.kvasir.testkit.Seeds;
import io.kvasir.testkit.ValueGenerator;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/// A comparison of the item encoding's writer and of all users of its reader with the generated
/// protobuf classes.
class ItemEncodingTest {
    static Item item(RandomGenerator random) {
        return new ValueGenerator(random).item(8, 4);
    }

    @Test
    void writesTheGeneratedBytesAndReadsThemBack() {
        Seeds.each(
                500,
                seed -> {
                    Item item = item(seed.random("item"));
                    assertRoundTrip(item);
                    assertThat(ItemValidator.requireItem(item)).isEqualTo(ItemSize.of(item));
                });
    }

    @Test
    void writesLengthsOfEveryWidth() {
        for (int boundary : List.of(1 << 7, 1 << 14, 1 << 21)) {
            for (int length = boundary - 24; length <= boundary; length++) {
                assertRoundTrip(
                        Item.of("", nested(AttributeValue.of(Bytes.ofOwned(new byte[length])), 1)));
            }
        }
    }

    @Test
    void storesOnlyCanonicalBytesWithoutDecoding() {
        Item usual =
                Item.of("ä", nested(AttributeValue.of(-120), 3))
                        .with("s", AttributeValue.setOfStrings(List.of("a", "€")));
        ByteString plain = ItemCodec.toBytes(usual);
        assertThat(CanonicalForm.sizeOf(ItemCodec.fromWire(plain))).isEqualTo(ItemSize.of(usual));
        List<ByteString> others =
                new ArrayList<>(
                        List.of(
                                plain.concat(plain),
                                ItemCodec.toBytes(Item.of("", AttributeValue.of(1))),
                                ByteString.fromHex("0a070a016112022002"),
                                ByteString.fromHex("0a070a016112022800"),
                                ByteString.fromHex("0a080a81006112022001"),
                                ByteString.fromHex("0a07120220010a0161")));
        for (String number :
                List.of(
                        "",
                        "-",
                        "-0",
                        "00",
                        "01",
                        "1.",
                        ".5",
                        "1.0",
                        "0.0",
                        "+1",
                        "1E3",
                        "1.5.5",
                        "9".repeat(39))) {
            others.add(
                    field(
                            1,
                            name("n").concat(field(2, field(2, ByteString.copyFromUtf8(number))))));
        }
        for (ByteString set : List.of(ByteString.EMPTY, name("x").concat(name("x")))) {
            others.add(field(1, name("s").concat(field(2, field(8, set)))));
        }
        assertThat(others).allMatch(other -> CanonicalForm.sizeOf(ItemCodec.fromWire(other)) < 0);
    }

    private static void assertRoundTrip(Item item) {
        ByteString bytes = ItemCodec.toBytes(item);
        assertThat(bytes.equals(ItemCodec.toWire(item).toByteString())).isTrue();
        assertThat(ItemCodec.fromBytes(bytes)).isEqualTo(item);
        assertThat(OpaqueItems.of(item).toByteString().equals(bytes)).isTrue();
    }

    private static AttributeValue nested(AttributeValue value, int levels) {
        return levels == 0
                ? value
                : new AttributeValue.MapValue(
                        Item.of("\uFFFD", nested(value, levels - 1)).attributes());
    }

    @Test
    void readsWholeArraysInPlaceAndCopiesOtherStrings() {
        ByteString item = ItemCodec.toBytes(Item.of("a", AttributeValue.of("x".repeat(10_000))));

        assertThat(BackingArray.of(StoredForm.plain(item)).array())
                .isSameAs(BackingArray.of(item).array());
        for (ByteString other :
                List.of(item.substring(1), item.substring(0, 9), item.concat(item))) {
            assertThat(BackingArray.of(other).array()).isEqualTo(other.toByteArray());
        }
        byte[] padded = ByteString.copyFromUtf8("<").concat(item).concat(item).toByteArray();
        ByteString range = UnsafeByteOperations.unsafeWrap(padded, 1, item.size());
        assertThat(BackingArray.reader(range).array()).isSameAs(padded);
        assertThat(json(range)).isEqualTo(json(item));
    }

    @Test
    void limitsNesting() {
        AttributeValue deepest =
                nested(AttributeValue.setOfStrings(List.of("a")), Limits.NESTING_LEVELS_MAX - 1);
        assertRoundTrip(Item.of("a", deepest));
        assertThat(json(ItemCodec.toBytes(Item.of("a", deepest)))).isNotEmpty();
        assertThatThrownBy(() -> ItemCodec.toBytes(Item.of("a", nested(deepest, 1))))
                .hasMessageStartingWith("Nesting Levels");

        ByteString value = field(1, ByteString.EMPTY);
        for (int i = 0; i < 3000; i++) {
            value = field(6, field(1, value));
        }
        assertReadsLikeGenerated(field(1, name("a").concat(field(2, value))));
    }

    @Test
    void readsFieldsInAnyOrderWithTheSameFingerprint() {
        Seeds.each(
                300,
                seed -> {
                    Item item = item(seed.random("item"));
                    ByteString plain = ItemCodec.toBytes(item);
                    ByteString other =
                            new OtherClient(seed.random("order"), false).entries(item.attributes());
                    assertReadsLikeGenerated(other);
                    assertThat(fingerprint(other)).isEqualTo(fingerprint(plain));
                    assertThat(json(other)).isEqualTo(json(ItemCodec.toBytes(generated(other))));
                });
    }

    @Test
    void readsDuplicateKeysAndUnknownFields() {
        Seeds.each(
                500,
                seed ->
                        assertReadsLikeGenerated(
                                new OtherClient(seed.random("order"), true)
                                        .entries(item(seed.random("item")).attributes())));
    }

    @Test
    void rejectsCorruptItemsWithTheGeneratedErrors() {
        Seeds.each(
                2000,
                seed -> {
                    RandomGenerator random = seed.random("item");
                    byte[] bytes =
                            ItemCodec.toBytes(item(random).with("n", AttributeValue.of(1)))
                                    .toByteArray();
                    bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(8));
                    int length =
                            random.nextInt(8) == 0 ? random.nextInt(bytes.length) : bytes.length;
                    assertReadsLikeGenerated(ByteString.copyFrom(bytes, 0, length));
                });
    }

    @Test
    void storesEachNumberOfALargeItemInItsShorterNotation() {
        Seeds.each(
                200,
                seed -> {
                    Item item =
                            item(seed.random("item"))
                                    .with(
                                            "pad",
                                            AttributeValue.of(Bytes.ofOwned(new byte[128 << 10])));
                    for (String edge :
                            List.of("100", "-100", "1000", "-1000", "0.01", "0.001", "-0.001")) {
                        item = item.with(edge, AttributeValue.of(Decimal.parse(edge)));
                    }
                    var plain = ItemCodec.toWire(item);
                    var expected = plain.toBuilder();
                    plain.getAttributesMap()
                            .forEach((name, value) -> expected.putAttributes(name, shorter(value)));

                    ByteString stored = StoredForm.of(item);

                    assertThat(stored.equals(expected.build().toByteString())).isTrue();
                    assertThat(StoredForm.shortened(stored).equals(stored)).isTrue();
                    assertThat(StoredForm.plain(stored).equals(plain.toByteString())).isTrue();
                    assertThat(StoredForm.plainBytes(stored))
                            .isGreaterThanOrEqualTo(plain.getSerializedSize());
                });
    }

    private static io.kvasir.proto.v1.AttributeValue shorter(
            io.kvasir.proto.v1.AttributeValue value) {
        var out = value.toBuilder();
        if (value.hasN()) {
            out.setN(shorter(value.getN()));
        }
        for (int i = 0; i < value.getNs().getElementsCount(); i++) {
            out.getNsBuilder().setElements(i, shorter(value.getNs().getElements(i)));
        }
        for (int i = 0; i < value.getL().getElementsCount(); i++) {
            out.getLBuilder().setElements(i, shorter(value.getL().getElements(i)));
        }
        value.getM()
                .getEntriesMap()
                .forEach((name, entry) -> out.getMBuilder().putEntries(name, shorter(entry)));
        return out.build();
    }

    private static String shorter(String plain) {
        String exponential = Decimal.parse(plain).toExponentialString();
        return exponential.length() < plain.length() ? exponential : plain;
    }

    /// Token records store fingerprints, so they must stay those of release 0.4.0.
    @Test
    void keepsFingerprints() {
        assertThat(fingerprints()).isEqualTo(8160356116339755521L);
    }

    private static long fingerprints() {
        Random random = new Random(1);
        long sum = 0;
        for (int i = 0; i < 300; i++) {
            Item item = item(random);
            ByteString withDuplicates =
                    ItemCodec.toBytes(item(random))
                            .concat(new OtherClient(random, false).entries(item.attributes()));
            sum += fingerprint(withDuplicates);
            for (AttributeValue value : item.attributes().values()) {
                sum += Fingerprint.of(ItemCodec.toWire(value));
            }
        }
        return sum;
    }

    /// Any input must decode to the same attributes in the same order, or fail with the same error.
    static void assertReadsLikeGenerated(ByteString input) {
        Bytes bytes = ItemCodec.fromWire(input);
        Object expected = outcome(() -> generated(input));
        assertThat(outcome(() -> ItemCodec.fromBytes(input))).hasToString(expected.toString());
        int canonicalSize = CanonicalForm.sizeOf(bytes);
        if (canonicalSize >= 0) {
            assertThat(expected).isInstanceOf(Item.class);
            assertThat(ItemCodec.toBytes((Item) expected)).isEqualTo(input);
            assertThat(ItemValidator.requireItem((Item) expected)).isEqualTo(canonicalSize);
        }
        Object opaque = outcome(() -> ItemCodec.fromWire(OpaqueItems.of(input)));
        assertThat(opaque).hasSameClassAs(expected);
        if (expected instanceof Item) {
            assertThat(opaque).hasToString(expected.toString());
        }
        // These skip parts of the input, so they need not notice every fault.
        var _ = outcome(() -> fingerprint(input));
        var _ = outcome(() -> json(input));
        var _ = outcome(() -> AttributeFinder.number(bytes, Bytes.utf8("a1")));
        Item values = Item.of("a1", AttributeValue.of(1000));
        List<Path> paths = List.of(Path.of("a1"), Path.of("a2"));
        Object changed =
                outcome(() ->
                        StoredForm.changed(
                                bytes,
                                PathSelection.of(paths),
                                new UpdateResult(values, 0, paths)));
        if (expected instanceof Item item
                && outcome(() -> ItemCodec.toBytes(item)) instanceof ByteString plain) {
            item.attributes()
                    .forEach((name, value) -> {
                        assertThat(AttributeFinder.find(bytes, name)).isEqualTo(value);
                        assertThat(
                                        AttributeFinder.decode(
                                                AttributeFinder.value(bytes, Bytes.utf8(name))))
                                .isEqualTo(value);
                        assertThat(PathSelection.of(List.of(Path.of(name))).decode(bytes))
                                .isEqualTo(Item.of(name, value));
                        assertSplicesInside(bytes, name, item);
                    });
            assertThat(ItemComparison.areEqual(bytes, ItemCodec.fromWire(plain))).isTrue();
            assertThat(generated(ItemCodec.toWire((Bytes) changed)))
                    .hasToString(item.without("a2").with("a1", values.get("a1")).toString());
        }
    }

    /// Writing back an unchanged part of an attribute must keep the item.
    private static void assertSplicesInside(Bytes bytes, String name, Item expected) {
        for (PathStep step : List.of(new PathStep.Attribute("m1"), new PathStep.Index(1))) {
            List<Path> paths = List.of(new Path(List.of(new PathStep.Attribute(name), step)));
            PathSelection selection = PathSelection.of(paths);
            Bytes spliced =
                    StoredForm.changed(
                            bytes, selection, new UpdateResult(selection.decode(bytes), 0, paths));
            assertThat(generated(ItemCodec.toWire(spliced))).isEqualTo(expected);
        }
    }

    private static Object outcome(Supplier<?> work) {
        try {
            return work.get();
        } catch (InvalidArgumentException | UncheckedIOException rejected) {
            return rejected;
        }
    }

    private static Item generated(ByteString bytes) {
        try {
            return ItemCodec.fromWire(io.kvasir.proto.v1.Item.parseFrom(bytes.toByteArray()));
        } catch (InvalidProtocolBufferException e) {
            throw String.valueOf(e.getMessage()).contains("levels of nesting")
                    ? ItemValidator.nestedTooDeep()
                    : new InvalidArgumentException("Not an item: " + e.getMessage());
        }
    }

    private static long fingerprint(ByteString item) {
        return Fingerprint.of(
                WriteOperation.newBuilder().setPut(Put.newBuilder().setItem(item)).build());
    }

    private static byte[] json(ByteString item) {
        return JsonReply.object(reply -> reply.item("I", EncodedItem.of(item)));
    }

    private static ByteString name(String name) {
        return field(1, ByteString.copyFromUtf8(name));
    }

    private static ByteString field(int number, ByteString content) {
        var field = UnknownFieldSet.Field.newBuilder().addLengthDelimited(content).build();
        return UnknownFieldSet.newBuilder().addField(number, field).build().toByteString();
    }

    /// An encoder that writes entries and their fields in random order.
    ///
    /// @param irregular whether it also adds duplicate keys, repeated fields and unknown fields
    private record OtherClient(RandomGenerator random, boolean irregular) {
        ByteString entries(Map<String, AttributeValue> values) {
            List<ByteString> entries = new ArrayList<>();
            values.forEach((name, value) -> {
                entries.add(entry(name, value));
                if (irregular && random.nextInt(4) == 0) {
                    entries.add(entry(name, new ValueGenerator(random).value(1)));
                }
            });
            return shuffled(entries);
        }

        private ByteString entry(String name, AttributeValue value) {
            return field(1, shuffled(List.of(name(name), field(2, value(value)))));
        }

        private ByteString value(AttributeValue value) {
            ByteString typed =
                    switch (value) {
                        case AttributeValue.MapValue map -> field(7, entries(map.entries()));
                        case AttributeValue.ListValue list ->
                                field(
                                        6,
                                        ByteString.copyFrom(
                                                list.elements().stream()
                                                        .map(each -> field(1, value(each)))
                                                        .toList()));
                        default -> ItemCodec.toWire(value).toByteString();
                    };
            return shuffled(List.of(typed));
        }

        private ByteString shuffled(List<ByteString> fields) {
            List<ByteString> all = new ArrayList<>(fields);
            if (irregular && !all.isEmpty() && random.nextInt(30) == 0) {
                all.add(random.nextBoolean() ? all.getLast() : field(20, name("later")));
            }
            Collections.shuffle(all, random);
            return ByteString.copyFrom(all);
        }
    }

    /// A node serves an item as a range of its stored value.
    @Test
    void doesNotCopyRangeWithoutExponents() {
        ByteString item =
                StoredForm.of(
                        Item.of("v", AttributeValue.of("x".repeat(64_000)))
                                .with("n", AttributeValue.of(7)));
        ByteString range =
                ByteString.copyFrom(ByteString.copyFromUtf8("header").concat(item).toByteArray())
                        .substring("header".length());

        assertThat((Object) StoredForm.plain(range)).isSameAs(range);
        assertThat(StoredForm.plainBytes(range)).isEqualTo(item.size());
    }
}
