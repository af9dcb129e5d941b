package io.kvasir.model.item;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class UnpairedSurrogatesTest {
    private static final String BROKEN = "ab\ud83d";
    private static final String END =
            " has half of a surrogate pair (\\ud83d): it was cut inside a character";

    @Test
    void acceptsWellFormedText() {
        for (String text : List.of("", "a", "ä€", "😀", "\ud83d\ude00\ud83d\ude00x", "\uFFFD?")) {
            assertThat(UnpairedSurrogates.reject("it", text)).isSameAs(text);
        }
    }

    @Test
    void rejectsUnpairedSurrogateAtAnyPosition() {
        for (String text :
                List.of("\ud83d", "\ude00", "\ud83d\ud83d\ude00", "\ude00\ud83d", "x\ud83dx")) {
            assertThatThrownBy(() -> UnpairedSurrogates.reject("it", text))
                    .hasMessageStartingWith("it has half of a surrogate pair (\\ud");
        }
    }

    @Test
    void reportsPathOfUnpairedSurrogate() {
        AttributeValue bad = AttributeValue.of(BROKEN);
        assertPlace("/a", bad);
        assertPlace("/a/1", new AttributeValue.ListValue(List.of(AttributeValue.of(1), bad)));
        assertPlace("/a/1", AttributeValue.setOfStrings(List.of("x", BROKEN)));
        assertPlace("/a/b", map("b", bad));
        assertPlace("/a/ab\\ud83d", map(BROKEN, AttributeValue.of(true)));
    }

    @Test
    void acceptsValuesWithoutText() {
        assertThatCode(() ->
                        UnpairedSurrogates.reject(
                                "it", AttributeValue.setOfNumbers(List.of(Decimal.of(1)))))
                .doesNotThrowAnyException();
    }

    private static AttributeValue map(String name, AttributeValue value) {
        return new AttributeValue.MapValue(new LinkedHashMap<>(Map.of(name, value)));
    }

    private static void assertPlace(String place, AttributeValue value) {
        assertThatThrownBy(() -> UnpairedSurrogates.reject(Map.of("a", value)))
                .hasMessage(place + END);
    }
}
