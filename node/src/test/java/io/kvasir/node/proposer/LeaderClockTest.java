package io.kvasir.node.proposer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class LeaderClockTest {
    private static final long DAY_MS = TimeUnit.DAYS.toMillis(1);

    private long nanos = 17;
    private long wallMs = 1_000_000;
    private final LeaderClock clock = new LeaderClock(new ProposerClock(() -> nanos, () -> wallMs));

    @Test
    void ignoresWallClockJump() {
        clock.start();
        wallMs += DAY_MS;
        nanos += TimeUnit.MILLISECONDS.toNanos(5);

        assertThat(clock.nowMs()).isEqualTo(1_000_005);
        wallMs -= 2 * DAY_MS;
        assertThat(clock.nowMs()).isEqualTo(1_000_005);
    }

    /// A clock that stayed a day ahead would expire the tokens of earlier leaders at once.
    @Test
    void waitsForTheClusterTime() {
        AtomicBoolean isSet = new AtomicBoolean();
        LeaderClock starting =
                new LeaderClock(new ProposerClock(() -> nanos, () -> wallMs, () -> 0, isSet::get));
        wallMs += DAY_MS;
        starting.start();

        wallMs -= DAY_MS;
        isSet.set(true);
        assertThat(starting.nowMs()).isEqualTo(1_000_000);
        wallMs += DAY_MS;
        assertThat(starting.nowMs()).isEqualTo(1_000_000);
    }

    @Test
    void restartsWithEachLeadership() {
        clock.start();
        nanos += TimeUnit.DAYS.toNanos(1);
        clock.start();
        assertThat(clock.nowMs()).isEqualTo(wallMs + DAY_MS);
        clock.stop();
        clock.start();
        assertThat(clock.nowMs()).isEqualTo(wallMs);
    }
}
