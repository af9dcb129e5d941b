package io.kvasir.node.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.Bytes;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Decimal;
import io.kvasir.model.item.Item;
import io.kvasir.node.partition.command.WriteCommand;
import io.kvasir.node.partition.command.WriteCommand.RequestToken;
import io.kvasir.proto.Fingerprint;
import io.kvasir.proto.ItemCodec;
import io.kvasir.proto.internal.v1.Put;
import io.kvasir.proto.internal.v1.WriteOperation;
import java.util.LinkedHashMap;
import java.util.List;
import org.junit.jupiter.api.Test;

class CommandDecoderTest {
    private final CommandDecoder commands = new CommandDecoder(new ExpressionBinder());

    /// A retry through a router of another version may omit the option.
    @Test
    void replyPrecisionDoesNotAffectFingerprint() {
        WriteOperation exact = put("a");

        assertThat(token(exact.toBuilder().setBlind(true).build())).isEqualTo(token(exact));
        assertThat(token(put("b"))).isNotEqualTo(token(exact));
    }

    /// Maps are unordered, so a retry may list the attributes in a different order.
    @Test
    void attributeOrderDoesNotAffectFingerprint() {
        AttributeValue one = AttributeValue.of("1");
        AttributeValue two = AttributeValue.of("2");
        AttributeValue list = new AttributeValue.ListValue(List.of(map("a", one, "b", two)));
        AttributeValue same = new AttributeValue.ListValue(List.of(map("b", two, "a", one)));
        AttributeValue set = AttributeValue.setOfStrings(List.of("x", "y"));
        AttributeValue sameSet = AttributeValue.setOfStrings(List.of("y", "x"));

        RequestToken first = token(put(Item.of("l", list).with("s", set)));

        assertThat(token(put(Item.of("s", sameSet).with("l", same)))).isEqualTo(first);
        assertThat(token(put(Item.of("s", set).with("l", map("a", one, "b", two)))))
                .isNotEqualTo(first);
        assertThat(
                        token(
                                put(
                                        Item.of("s", set)
                                                .with(
                                                        "l",
                                                        new AttributeValue.ListValue(
                                                                List.of(
                                                                        map(
                                                                                "a", two, "b",
                                                                                one)))))))
                .isNotEqualTo(first);
    }

    /// DynamoDB counts 56 KB, plain digits take a megabyte: more than an entry of the log has.
    @Test
    void shortensLongNumbersOfLargeItemWithSameFingerprint() {
        LinkedHashMap<String, AttributeValue> numbers = new LinkedHashMap<>();
        for (int i = 0; i < 8_000; i++) {
            numbers.put("a" + i, AttributeValue.of(Decimal.parse("1E125")));
        }
        Item item = new Item(numbers);

        WriteCommand command = commands.of(put(item));

        Bytes stored = ((WriteCommand.Change.Put) command.change()).attributes();
        assertThat(stored.length()).isLessThan(200_000);
        assertThat(ItemCodec.fromBytes(ItemCodec.toWire(stored))).isEqualTo(item);
        assertThat(command.token().orElseThrow().fingerprint())
                .isEqualTo(Fingerprint.of(put(item)));
    }

    @Test
    void storesSmallItemUnchanged() {
        Item item = Item.of("a", AttributeValue.of(Decimal.parse("1E125")));

        Bytes stored = ((WriteCommand.Change.Put) commands.of(put(item)).change()).attributes();

        assertThat(ItemCodec.toWire(stored)).isEqualTo(ItemCodec.toBytes(item));
    }

    private static AttributeValue map(
            String first, AttributeValue one, String second, AttributeValue two) {
        LinkedHashMap<String, AttributeValue> entries = new LinkedHashMap<>();
        entries.put(first, one);
        entries.put(second, two);
        return new AttributeValue.MapValue(entries);
    }

    private RequestToken token(WriteOperation wire) {
        return commands.of(wire).token().orElseThrow();
    }

    private static WriteOperation put(String value) {
        return put(Item.of("v", AttributeValue.of(value)));
    }

    private static WriteOperation put(Item item) {
        return WriteOperation.newBuilder()
                .setKey(ItemCodec.toWire(Bytes.ofHex("01")))
                .setClientRequestToken("t")
                .setPut(Put.newBuilder().setItem(ItemCodec.toBytes(item)).setSizeBytes(2))
                .build();
    }
}
