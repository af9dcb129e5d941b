package io.kvasir.replication.ratis.leader;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;

class DiskWatchdogTest {
    private static final long NEVER = Long.MAX_VALUE / 2;

    /// A disk that syncs without a pause. An entry waits for the running sync, and then for its
    /// own.
    private static LongUnaryOperator busy(long syncMs, long phaseMs) {
        return nowMs -> Math.floorDiv(nowMs - phaseMs, syncMs) * syncMs + phaseMs - syncMs;
    }

    private static LongUnaryOperator hung(long fromMs, long untilMs) {
        return nowMs -> nowMs < untilMs ? Math.min(nowMs, fromMs - 1) : nowMs;
    }

    /// An entry is appended each second. A disk maps a time to that up to which it has synced.
    private static long stepDownMs(LongUnaryOperator leader, LongUnaryOperator followers) {
        DiskWatchdog watchdog = new DiskWatchdog(2_000_000_000L);
        for (long now = 0; now < 600_000; now += 100) {
            long replicated = Math.floorDiv(followers.applyAsLong(now), 1000);
            long synced = Math.floorDiv(leader.applyAsLong(now), 1000);
            if (watchdog.stepsDown(now / 1000, synced, () -> replicated, now * 1_000_000)) {
                return now;
            }
        }
        return NEVER;
    }

    @Test
    void stepsDownThreeSecondsAfterTheFollowersHaveSynced() {
        assertThat(stepDownMs(hung(10_000, NEVER), busy(5, 0))).isBetween(13_000L, 13_500L);
        assertThat(stepDownMs(hung(10_000, 12_900), busy(5, 0))).isEqualTo(NEVER);
    }

    @Test
    void keepsLeadingIfAllDisksAreSlow() {
        for (long syncMs = 500; syncMs <= 14_000; syncMs += 500) {
            for (long phaseMs = 0; phaseMs < syncMs; phaseMs += 300) {
                assertThat(stepDownMs(busy(syncMs, phaseMs), busy(syncMs, 0)))
                        .as("syncs of %d ms, %d ms apart", syncMs, phaseMs)
                        .isEqualTo(NEVER);
            }
        }
    }

    @Test
    void keepsLeadingUntilTheFollowersRecover() {
        assertThat(stepDownMs(hung(10_000, NEVER), hung(10_000, 300_000)))
                .isBetween(303_000L, 315_500L);
    }
}
