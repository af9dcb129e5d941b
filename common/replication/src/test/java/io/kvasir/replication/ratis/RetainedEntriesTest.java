package io.kvasir.replication.ratis;

import static io.kvasir.replication.ratis.RetainedEntries.PIECE_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class RetainedEntriesTest {
    private static final int LARGE = 1 << 20;

    @Test
    void limitsSmallEntriesByCount() {
        RetainedEntries kept = new RetainedEntries(new RatisConfig.Retention(100, 1 << 20));
        assertThat(kept.first(0, Long.MAX_VALUE)).isLessThanOrEqualTo(1);
        for (long index = 1; index <= 1000; index++) {
            kept.applied(index, 10);
        }
        assertThat(kept.first(0, Long.MAX_VALUE)).isEqualTo(901);
    }

    @Test
    void limitsLargeEntriesByBytes() {
        RatisConfig.Retention limits = new RatisConfig.Retention(10_000, 100 * LARGE);
        RetainedEntries kept = new RetainedEntries(limits);
        for (long index = 1; index <= 1000; index++) {
            kept.applied(index, LARGE);
            assertThat(keptBytes(kept, 0, index))
                    .as("kept after %s", index)
                    .isGreaterThanOrEqualTo(Math.min(index * LARGE, limits.bytes()))
                    .isLessThan(limits.bytes() + PIECE_BYTES);
        }
    }

    @Test
    void retainsMoreForLargeState() {
        RetainedEntries kept = new RetainedEntries(new RatisConfig.Retention(10_000, 100 * LARGE));
        for (long index = 1; index <= 1000; index++) {
            kept.applied(index, LARGE);
        }
        assertThat(keptBytes(kept, 2000L * LARGE, 1000)).isBetween(500L * LARGE, 504L * LARGE);
        assertThat(keptBytes(kept, 0, 1000)).isBetween(100L * LARGE, 104L * LARGE);
    }

    @Test
    void retainsMinutesOfSmallEntriesForLargeStateWithinTheHeap() {
        RetainedEntries kept = new RetainedEntries(RatisConfig.Retention.DEFAULT);
        for (long index = 1; index <= 1_000_000; index++) {
            kept.applied(index, 1000);
        }

        assertThat(kept.first(10L << 30, Long.MAX_VALUE)).isLessThan(1_000_000 - 600 * 500);
        assertThat(kept.first(10L << 30, 2000)).isEqualTo(998_001);
    }

    @Test
    void doesNotRetainEntriesSkippedBySnapshot() {
        RetainedEntries kept = new RetainedEntries(new RatisConfig.Retention(100, 1 << 20));
        kept.applied(1, 10);
        kept.applied(5000, 10);
        assertThat(kept.first(0, Long.MAX_VALUE)).isEqualTo(4901);
    }

    private static long keptBytes(RetainedEntries kept, long stateBytes, long last) {
        return (last + 1 - Math.max(1, kept.first(stateBytes, Long.MAX_VALUE))) * LARGE;
    }
}
