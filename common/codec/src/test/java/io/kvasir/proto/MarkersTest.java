package io.kvasir.proto;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class MarkersTest {
    private final Markers snapshot = Markers.NONE.with(10).confirming(10);

    @Test
    void laterMarkersDoNotMakeALostOneKnown() {
        Markers reverted = snapshot;
        for (long marker = 30; marker < 1000; marker++) {
            reverted = reverted.confirming(20).with(marker);
        }

        assertThat(reverted.knows(20)).isFalse();
        assertThat(reverted.knows(10)).isTrue();
        assertThat(reverted.pending()).hasSizeLessThan(100);
        assertThat(reverted.confirming(999).knows(20)).isTrue();
    }

    @Test
    void aMergeKnowsWhatBothHalvesKnew() {
        Markers left = snapshot.with(20).confirming(20).with(30).with(40);
        Markers right = snapshot.with(20).with(40).with(50);

        for (Markers merged : new Markers[] {left.and(right), right.and(left)}) {
            assertThat(LongStream.of(10, 15, 20, 30, 40, 50).filter(merged::knows))
                    .containsExactly(10L, 20L, 40L);
        }
    }
}
