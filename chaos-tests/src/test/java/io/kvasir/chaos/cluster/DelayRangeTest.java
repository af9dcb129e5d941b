package io.kvasir.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DelayRangeTest {
    @Test
    void printsWhatItParses() {
        assertThat(DelayRange.parse("1ms-20ms"))
                .isEqualTo(new DelayRange(1, 20))
                .hasToString("1ms-20ms");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "1ms", "1-2", "2ms-1ms", "1ms-100ms", "-1ms-2ms"})
    void rejectsAnythingElse(String text) {
        assertThatThrownBy(() -> DelayRange.parse(text))
                .hasMessageStartingWith("zone-delay is '" + text + "'");
    }
}
