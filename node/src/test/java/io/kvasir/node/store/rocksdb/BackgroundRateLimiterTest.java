package io.kvasir.node.store.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class BackgroundRateLimiterTest {
    private static final long GIGABYTE = 1L << 30;

    @Test
    void rateGrowsWithBacklog() {
        long atRest = BackgroundRateLimiter.bytesPerSecond(0, 0, 0, 1);

        assertThat(atRest).isEqualTo(BackgroundRateLimiter.BYTES_PER_SECOND_MIN);
        assertThat(BackgroundRateLimiter.bytesPerSecond(10 * GIGABYTE, 0, 0, 1))
                .isEqualTo(atRest + GIGABYTE);
        assertThat(BackgroundRateLimiter.bytesPerSecond(0, 64 << 20, 0, 1))
                .isEqualTo(atRest + (64 << 20));
    }

    @Test
    void yieldsToSlowRequestsAsFarAsWritesAllow() {
        long full = BackgroundRateLimiter.bytesPerSecond(10 * GIGABYTE, 0, 0, 1);

        assertThat(BackgroundRateLimiter.bytesPerSecond(10 * GIGABYTE, 0, 0, 1 / 16.0))
                .isEqualTo(full / 16);
        assertThat(BackgroundRateLimiter.bytesPerSecond(10 * GIGABYTE, 0, 10 << 20, 1 / 16.0))
                .isEqualTo(200 << 20);
        assertThat(BackgroundRateLimiter.bytesPerSecond(10 * GIGABYTE, 0, GIGABYTE, 1 / 16.0))
                .isEqualTo(full / 2);
    }

    @Test
    void appliesRateToRocksDbLimiter() {
        NativeLibrary.load();
        try (BackgroundRateLimiter rateLimiter = new BackgroundRateLimiter()) {
            rateLimiter.adapt(10 * GIGABYTE, 0, 0, 1);

            assertThat(rateLimiter.limiter().getBytesPerSecond())
                    .isEqualTo(BackgroundRateLimiter.BYTES_PER_SECOND_MIN + GIGABYTE);
        }
    }

    @Test
    void liftsLimitWhileCallerWaitsForFlush() {
        NativeLibrary.load();
        try (BackgroundRateLimiter rateLimiter = new BackgroundRateLimiter()) {
            rateLimiter.liftLimit();
            rateLimiter.adapt(0, 0, 0, 1);
            assertThat(rateLimiter.limiter().getBytesPerSecond()).isGreaterThan(GIGABYTE);

            rateLimiter.restoreLimit();
            rateLimiter.adapt(0, 0, 0, 1);
            assertThat(rateLimiter.limiter().getBytesPerSecond())
                    .isEqualTo(BackgroundRateLimiter.BYTES_PER_SECOND_MIN);
        }
    }
}
