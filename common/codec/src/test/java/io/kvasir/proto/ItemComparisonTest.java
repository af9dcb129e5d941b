package io.kvasir.proto;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.kvasir.model.Bytes;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Item;
import java.util.List;
import org.junit.jupiter.api.Test;

class ItemComparisonTest {
    private static final Item ITEM =
            Item.of("id", AttributeValue.of("a"))
                    .with("count", AttributeValue.of(15))
                    .with("tags", AttributeValue.setOfStrings(List.of("x", "y")));

    private static Bytes bytes(Item item) {
        return bytes(ItemCodec.toBytes(item));
    }

    private static Bytes bytes(ByteString wire) {
        return ItemCodec.fromWire(wire);
    }

    private static void assertEqual(Bytes item, Bytes other, boolean areEqual) {
        assertThat(ItemComparison.areEqual(item, other)).isEqualTo(areEqual);
        assertThat(ItemComparison.areEqual(other, item)).isEqualTo(areEqual);
    }

    @Test
    void ignoresOrderOfAttributesAndSetElements() {
        Item reordered =
                Item.of("tags", AttributeValue.setOfStrings(List.of("y", "x")))
                        .with("id", AttributeValue.of("a"))
                        .with("count", AttributeValue.of(15));
        assertEqual(bytes(ITEM), bytes(reordered), true);
        assertEqual(bytes(ITEM), bytes(ITEM.with("tags", AttributeValue.of("x"))), false);
        assertEqual(bytes(ITEM), bytes(reordered.with("count", AttributeValue.of(16))), false);
    }

    @Test
    void detectsExtraAttribute() {
        assertEqual(bytes(ITEM), bytes(ITEM.with("more", AttributeValue.of(1))), false);
        assertEqual(bytes(ITEM), bytes(ITEM.without("id")), false);
        assertEqual(bytes(ITEM), Bytes.EMPTY, false);
    }

    /// The last occurrence wins, as in protobuf maps.
    @Test
    void comparesLastOfDuplicateNames() {
        ByteString first = ItemCodec.toBytes(Item.of("id", AttributeValue.of("b")));
        assertEqual(bytes(first.concat(ItemCodec.toBytes(ITEM))), bytes(ITEM), true);
    }

    /// Field 9, a number, before the attributes.
    @Test
    void skipsUnknownFields() {
        ByteString later =
                ByteString.copyFrom(new byte[] {9 << 3, 5}).concat(ItemCodec.toBytes(ITEM));
        assertEqual(bytes(later), bytes(ITEM), true);
        assertEqual(bytes(later), bytes(ITEM.without("id")), false);
    }
}
