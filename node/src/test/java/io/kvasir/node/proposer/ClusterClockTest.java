package io.kvasir.node.proposer;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ClusterClockTest {
    private static final long NOW_MS = 1_800_000_000_000L;
    private static final long DAY_MS = Duration.ofDays(1).toMillis();

    private long nanos;
    private long wallMs = NOW_MS;
    private final ClusterClock clock = new ClusterClock(() -> nanos, () -> wallMs, true);

    private void receive(long clusterMs) {
        clock.update(clusterMs, 0, nanos);
    }

    private void pass(long millis) {
        nanos += TimeUnit.MILLISECONDS.toNanos(millis);
        wallMs += millis;
    }

    @Test
    void wallClockJumpDoesNotAffectVersions() {
        receive(NOW_MS);
        pass(300);
        wallMs += DAY_MS;
        assertThat(clock.millis()).isEqualTo(NOW_MS + 300);
        wallMs -= 2 * DAY_MS;
        pass(300);
        assertThat(clock.millis()).isEqualTo(NOW_MS + 600);
    }

    @Test
    void usesWallClockUntilFirstControlPlaneReport() {
        wallMs += DAY_MS;
        clock.restore(NOW_MS - DAY_MS);
        assertThat(clock.millis()).isEqualTo(NOW_MS + DAY_MS);
        receive(NOW_MS);
        assertThat(clock.millis()).isEqualTo(NOW_MS);
    }

    @Test
    void delayedReportDoesNotMoveTimeBackward() {
        receive(NOW_MS);
        long requested = nanos;
        pass(5_000);
        clock.update(NOW_MS + 10, 0, requested);
        assertThat(clock.millis()).isEqualTo(NOW_MS + 5_000);
    }

    @Test
    void delayedFirstReportKeepsCorrectWallClock() {
        long requested = nanos;
        pass(1_600);
        clock.update(NOW_MS + 10, 0, requested);
        assertThat(clock.millis()).isEqualTo(NOW_MS + 1_600);
    }

    @Test
    void reportThatMayLagDoesNotMoveTimeBackward() {
        for (int report = 0; report < 2; report++) {
            clock.update(NOW_MS - 1_600, 3_000, nanos);
            assertThat(clock.millis()).isEqualTo(NOW_MS);
        }
    }

    @Test
    void reportsThatChangeNothingLoseNoFractionsOfMilliseconds() {
        receive(NOW_MS);
        for (int report = 0; report < 100; report++) {
            nanos += 900_000;
            clock.update(NOW_MS, 250, nanos);
        }
        assertThat(clock.millis()).isEqualTo(NOW_MS + 90);
    }

    @Test
    void wallClockSlightlyAheadOfAFirstReportThatMayLagLosesOnlyItsExcess() {
        wallMs += 5;
        clock.update(NOW_MS - 240, 240, nanos);
        assertThat(clock.millis()).isEqualTo(NOW_MS);
    }

    @Test
    void wrongWallClockStartsAtEarliestPossibleTime() {
        wallMs += DAY_MS;
        clock.update(NOW_MS, 3_000, nanos);
        assertThat(clock.millis()).isEqualTo(NOW_MS);
    }

    @Test
    void eachReportCorrectsFastMonotonicClock() {
        receive(NOW_MS);
        for (long second = 1; second <= 100; second++) {
            pass(1_500);
            assertThat(clock.millis()).isBetween(NOW_MS + second * 1_000, NOW_MS + second * 1_500);
            receive(NOW_MS + second * 1_000);
            assertThat(clock.millis()).isEqualTo(NOW_MS + second * 1_000);
        }
    }

    @Test
    void wallClockADayAheadExpiresNothing() {
        receive(NOW_MS);
        wallMs += DAY_MS;
        nanos += TimeUnit.SECONDS.toNanos(10);
        assertThat(clock.ttlSeconds()).isEqualTo(NOW_MS / 1000 + 10);
    }

    @Test
    void controlPlaneTimeADayAheadExpiresNothing() {
        receive(NOW_MS + DAY_MS);
        assertThat(clock.ttlSeconds()).isEqualTo(NOW_MS / 1000);
    }

    @Test
    void expiresNothingBeforeFirstControlPlaneReport() {
        receive(0);
        assertThat(clock.ttlSeconds()).isZero();
        assertThat(new ClusterClock(() -> nanos, () -> wallMs, false).ttlSeconds())
                .isEqualTo(NOW_MS / 1000);
    }

    @Test
    void restoredTimeBoundsExpiry() {
        clock.restore(NOW_MS - DAY_MS);
        pass(2_000);
        assertThat(clock.ttlSeconds()).isEqualTo((NOW_MS - DAY_MS) / 1000 + 2);
    }
}
