package io.kvasir.node.partition.format;

import static io.kvasir.node.partition.format.HybridTime.STEP;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class HybridTimeTest {
    private static final long NOW_MS = 1_800_000_000_000L;
    private static final long NOW = HybridTime.next(0, NOW_MS);

    @Test
    void increasesWhenWallClockMovesBackward() {
        assertThat(HybridTime.next(NOW, NOW_MS - 5_000)).isEqualTo(NOW + STEP);
        assertThat(HybridTime.millis(NOW + STEP)).isEqualTo(NOW_MS);
    }

    @Test
    void advancesPastObservedVersion() {
        long received = HybridTime.next(0, NOW_MS + 900);
        assertThat(HybridTime.next(NOW, received, NOW_MS)).isEqualTo(received + STEP);
        assertThat(HybridTime.next(received + 7, received, NOW_MS)).isEqualTo(received + STEP);
        assertThat(HybridTime.next(NOW, 0, NOW_MS + 1)).isEqualTo(NOW + (1 << 16));
    }

    /// JavaScript reads a JSON number as a double.
    @Test
    void issuesVersionsThatADoubleHoldsExactly() {
        for (long nowMs :
                new long[] {NOW_MS, Instant.parse("2100-01-01T00:00:00Z").toEpochMilli()}) {
            // Earlier releases counted in steps of one.
            long last = HybridTime.ofMillis(nowMs) + 7;
            for (int i = 0; i < 5_000; i++) {
                long observed = i % 3 == 0 ? last + 101 : 0;
                long next = HybridTime.next(last, observed, nowMs);

                assertThat(next).isGreaterThan(Math.max(last, observed));
                assertThat((long) (double) next).isEqualTo(next);
                last = next;
            }
        }
    }

    @Test
    void ignoresObservedVersionADayAhead() {
        long received = HybridTime.next(0, NOW_MS + Duration.ofDays(1).toMillis());
        assertThat(HybridTime.next(NOW, received, NOW_MS)).isEqualTo(NOW + STEP);
    }
}
