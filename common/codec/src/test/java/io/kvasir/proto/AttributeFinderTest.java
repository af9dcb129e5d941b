package io.kvasir.proto;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.kvasir.model.Bytes;
import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Decimal;
import io.kvasir.model.item.Item;
import java.util.List;
import org.junit.jupiter.api.Test;

class AttributeFinderTest {
    private static final Item ITEM =
            Item.of("text", AttributeValue.of("x".repeat(1000)))
                    .with("", AttributeValue.of("no name"))
                    .with("number", AttributeValue.of(-15))
                    .with("ä".repeat(70), AttributeValue.of(true))
                    .with("list", new AttributeValue.ListValue(List.of(AttributeValue.of("text"))));

    private static Bytes bytes(ByteString wire) {
        return ItemCodec.fromWire(wire);
    }

    @Test
    void eachAttributeIsFoundByItsName() {
        Bytes item = bytes(ItemCodec.toBytes(ITEM));
        ITEM.attributes()
                .forEach((name, value) ->
                        assertThat(AttributeFinder.find(item, name)).isEqualTo(value));
        assertThat(AttributeFinder.find(item, "tex")).isNull();
        assertThat(AttributeFinder.find(Bytes.EMPTY, "text")).isNull();
        assertThat(AttributeFinder.number(item, Bytes.utf8("number"))).contains(Decimal.of(-15));
        assertThat(AttributeFinder.number(item, Bytes.utf8("text"))).isEmpty();
    }

    @Test
    void lastDuplicateNameWins() {
        ByteString twice =
                ItemCodec.toBytes(Item.of("a", AttributeValue.of("first")))
                        .concat(ItemCodec.toBytes(Item.of("a", AttributeValue.of("last"))));
        assertThat(AttributeFinder.find(bytes(twice), "a")).isEqualTo(AttributeValue.of("last"));
    }

    /// Field 9, a number, before the attributes.
    @Test
    void skipsUnknownFields() {
        ByteString later =
                ByteString.copyFrom(new byte[] {9 << 3, 5}).concat(ItemCodec.toBytes(ITEM));
        assertThat(AttributeFinder.find(bytes(later), "number")).isEqualTo(AttributeValue.of(-15));
    }

    @Test
    void rejectsMalformedItem() {
        ByteString item = ItemCodec.toBytes(ITEM);
        Bytes cut = bytes(item.substring(0, item.size() - 1));
        assertThatThrownBy(() -> AttributeFinder.find(cut, "number"))
                .isInstanceOf(InvalidArgumentException.class);
    }
}
