package io.kvasir.bench.servers;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class EventualReadsTest {
    private static final EventualReads BEFORE = new EventualReads(List.of(1000L, 0L, 5L));

    @Test
    void sharesOmitEarlierReads() {
        EventualReads served = new EventualReads(List.of(1010L, 20L, 15L)).since(BEFORE);

        assertThat(served.shares()).isEqualTo("25/50/25%");
        assertThat(served.plus(served).countsIfAny()).containsExactly(20L, 40L, 20L);
    }

    @Test
    void showsNothingWithoutReads() {
        assertThat(BEFORE.since(BEFORE).shares()).isEmpty();
        assertThat(BEFORE.since(BEFORE).countsIfAny()).isEmpty();
        assertThat(EventualReads.NONE.since(EventualReads.NONE).shares()).isEmpty();
    }
}
