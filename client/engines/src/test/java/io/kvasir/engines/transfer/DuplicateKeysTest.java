package io.kvasir.engines.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.model.item.AttributeValue;
import io.kvasir.model.item.Decimal;
import java.util.List;
import org.junit.jupiter.api.Test;

class DuplicateKeysTest {
    @Test
    void reportsBothLinesOfKeysThatAreEqualAsValues() {
        DuplicateKeys keys = withDistinctKeys(1L << 30, 5000);
        keys.add(List.of(AttributeValue.of("ab"), AttributeValue.of("c")), 5001);
        keys.add(List.of(AttributeValue.of("a"), AttributeValue.of("bc")), 5002);
        assertThat(keys.warnings()).isEmpty();

        keys.add(List.of(AttributeValue.of(Decimal.parse("007.0"))), 5003);

        assertThat(keys.warnings())
                .singleElement()
                .asString()
                .contains("line 5003: the key '7' is also on line 7");
    }

    @Test
    void warnsWhenFullAndStillChecksKnownKeys() {
        DuplicateKeys keys = withDistinctKeys(0, 5000);

        keys.add(List.of(AttributeValue.of(1)), 5001);

        assertThat(String.join("\n", keys.warnings()))
                .contains("after the first 768 are not detected", "is also on line 1");
    }

    private static DuplicateKeys withDistinctKeys(long heapBytes, int count) {
        DuplicateKeys keys = new DuplicateKeys(heapBytes);
        for (int line = 1; line <= count; line++) {
            keys.add(List.of(AttributeValue.of(line)), line);
        }
        return keys;
    }
}
