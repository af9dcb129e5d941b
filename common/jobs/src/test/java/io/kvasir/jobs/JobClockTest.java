package io.kvasir.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class JobClockTest {
    private static final long TWO_DAYS = Duration.ofDays(2).toMillis();

    private long wallMs = 5_000_000;
    private long nanos;
    private final JobClock clock = new JobClock(() -> wallMs, () -> nanos);

    @Test
    void isUnconfirmedUntilTheControlPlaneKnowsTheTime() {
        clock.update(0);
        assertThat(clock.millis()).isEqualTo(wallMs);
        assertThat(clock.skewMs()).isEmpty();
    }

    @Test
    void ignoresAWallClockThatJumps() {
        clock.update(wallMs - 200);
        wallMs += TWO_DAYS;
        nanos += 3_000_000;

        assertThat(clock.millis()).isEqualTo(5_000_003);
        assertThat(clock.skewMs()).hasValue(TWO_DAYS - 3);
    }

    @Test
    void correctsAWallClockThatIsWrongFromTheStart() {
        wallMs += TWO_DAYS;
        clock.update(5_000_000);
        assertThat(clock.millis()).isEqualTo(5_000_000);
    }
}
