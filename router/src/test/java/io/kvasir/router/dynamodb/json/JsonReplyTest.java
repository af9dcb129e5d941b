package io.kvasir.router.dynamodb.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.kvasir.model.Bytes;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Decimal;
import io.kvasir.model.item.Item;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.StoredForm;
import io.kvasir.router.dynamodb.shape.Shape;
import io.kvasir.router.dynamodb.shape.Shapes;
import io.kvasir.routing.request.EncodedItem;
import io.kvasir.testkit.Seeds;
import io.kvasir.testkit.ValueGenerator;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class JsonReplyTest {
    private static final int ATTRIBUTES_MAX = 6;
    private static final int LEVELS = 3;
    private static final Shape.Structure SHAPE =
            Shape.structure("Reply").with("Item", Shapes.ATTRIBUTES);

    @Test
    void writesEncodedItemLikeDecodedItem() {
        Seeds.each(
                300,
                seed -> {
                    Item item =
                            new ValueGenerator(seed.random("item")).item(ATTRIBUTES_MAX, LEVELS);
                    EncodedItem stored = EncodedItem.of(ItemCodec.toBytes(item));

                    Item read = read(JsonReply.object(reply -> reply.item("Item", stored)));

                    assertThat(read).isEqualTo(item);
                    assertThat(List.copyOf(read.attributes().sequencedKeySet()))
                            .isEqualTo(List.copyOf(item.attributes().sequencedKeySet()));
                });
    }

    @Test
    void writesSetsInDynamoDbOrder() {
        Item item =
                Item.of(
                                "s",
                                AttributeValue.setOfStrings(
                                        List.of("b", "\uD83D\uDE00", "\uFF5E", "B", "ab")))
                        .with(
                                "n",
                                AttributeValue.setOfNumbers(
                                        Stream.of("10", "9", "-3", "0.5")
                                                .map(Decimal::parse)
                                                .toList()))
                        .with(
                                "b",
                                new AttributeValue.BinarySet(
                                        new LinkedHashSet<>(
                                                List.of(
                                                        Bytes.ofHex("ff"),
                                                        Bytes.ofHex("0102"),
                                                        Bytes.ofHex("01")))));
        String expected =
                "{\"Item\":{\"s\":{\"SS\":[\"B\",\"ab\",\"b\",\"\uFF5E\",\"\uD83D\uDE00\"]},"
                        + "\"n\":{\"NS\":[\"-3\",\"0.5\",\"9\",\"10\"]},"
                        + "\"b\":{\"BS\":[\"AQ==\",\"AQI=\",\"/w==\"]}}}";

        assertThat(JsonReply.object(reply -> reply.item("Item", item)))
                .asString(StandardCharsets.UTF_8)
                .isEqualTo(expected);
        EncodedItem stored = EncodedItem.of(ItemCodec.toBytes(item));
        assertThat(JsonReply.object(reply -> reply.item("Item", stored)))
                .asString(StandardCharsets.UTF_8)
                .isEqualTo(expected);
    }

    @Test
    void writesNumbersInPlainNotation() {
        Item item = Item.EMPTY;
        for (String number : List.of("1E125", "-12E-128", "1.5E30", "7", "-0.25", "0")) {
            AttributeValue value = AttributeValue.of(Decimal.parse(number));
            List<AttributeValue> many = Collections.nCopies(1_000, value);
            item =
                    item.with("list " + value.hashCode(), new AttributeValue.ListValue(many))
                            .with("set " + value.hashCode(), setOf(number));
        }
        ByteString plain = ItemCodec.toBytes(item);
        ByteString stored = StoredForm.shortened(plain);

        assertThat(stored.size()).isLessThan(plain.size() / 4);
        assertThat(ItemCodec.fromBytes(stored)).isEqualTo(item);
        assertThat(StoredForm.plain(stored)).isEqualTo(plain);
        // The values are megabytes long, so do not print them on failure.
        assertThat(Arrays.equals(json(stored), json(plain))).isTrue();
    }

    private static AttributeValue setOf(String number) {
        return AttributeValue.setOfNumbers(List.of(Decimal.parse(number)));
    }

    private static byte[] json(ByteString item) {
        return JsonReply.object(reply -> reply.item("I", EncodedItem.of(item)));
    }

    private static Item read(byte[] json) {
        return Objects.requireNonNull(RequestReader.read(json, SHAPE).attributes("Item")).item();
    }

    @Test
    void rejectsBytesThatAreNotAnItem() {
        EncodedItem none = EncodedItem.of(ByteString.copyFromUtf8("no item"));

        assertThatThrownBy(() -> JsonReply.object(reply -> reply.item("Item", none)))
                .hasMessageContaining("could not be written");
    }
}
