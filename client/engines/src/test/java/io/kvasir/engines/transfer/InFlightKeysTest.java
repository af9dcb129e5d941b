package io.kvasir.engines.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvasir.model.error.InvalidArgumentException;
import io.kvasir.model.item.AttributeValue.StringValue;
import io.kvasir.model.item.Item;
import io.kvasir.model.key.KeySchema;
import io.kvasir.model.key.KeyType;
import org.junit.jupiter.api.Test;

class InFlightKeysTest {
    private final InFlightKeys keys =
            new InFlightKeys(KeySchema.of("Artist", KeyType.S, "Song", KeyType.S));

    private final Item song = Item.of("Song", new StringValue("Sinnerman"));

    @Test
    void ordersKeyAttributesBySchema() {
        assertThat(keys.keyOf(song.with("Artist", new StringValue("Nina Simone"))))
                .containsExactly(new StringValue("Nina Simone"), new StringValue("Sinnerman"));
    }

    @Test
    void namesTheMissingKeyAttribute() {
        assertThatThrownBy(() -> keys.keyOf(song))
                .isInstanceOf(InvalidArgumentException.class)
                .hasMessage("the key attribute Artist is missing; the record has: Song");
    }
}
