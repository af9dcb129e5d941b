package io.kvasir.node.partition.format;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class HybridTimeTest {
    private static final long NOW_MS = 1_800_000_000_000L;
    private static final long NOW = HybridTime.next(0, NOW_MS);

    @Test
    void increasesWhenWallClockMovesBackward() {
        assertThat(HybridTime.next(NOW, NOW_MS - 5_000)).isEqualTo(NOW + 1);
        assertThat(HybridTime.millis(NOW + 1)).isEqualTo(NOW_MS);
    }

    @Test
    void advancesPastObservedVersion() {
        long received = HybridTime.next(0, NOW_MS + 900);
        assertThat(HybridTime.next(NOW, received, NOW_MS)).isEqualTo(received + 1);
        assertThat(HybridTime.next(received + 7, received, NOW_MS)).isEqualTo(received + 8);
        assertThat(HybridTime.next(NOW, 0, NOW_MS + 1)).isEqualTo(NOW + (1 << 16));
    }

    @Test
    void ignoresObservedVersionADayAhead() {
        long received = HybridTime.next(0, NOW_MS + Duration.ofDays(1).toMillis());
        assertThat(HybridTime.next(NOW, received, NOW_MS)).isEqualTo(NOW + 1);
    }
}
