package io.kvasir.node.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class UtilizationTest {
    private long now;
    private double latest;
    private int requested;
    private final Utilization load = new Utilization(this::latest, () -> now);

    private double latest() {
        requested++;
        return latest;
    }

    private void pass(Duration time) {
        now += time.toNanos();
    }

    @Test
    void skipsSamplingForShortIntervals() {
        assertThat(load.recent()).as("nothing has been measured").isEmpty();
        latest = 0.5;
        pass(Duration.ofSeconds(1));
        assertThat(load.recent()).hasValue(0.5);
        latest = 0;
        pass(Duration.ofSeconds(2));
        assertThat(load.recent()).as("the next heartbeat").hasValue(0.5);
        assertThat(requested).isEqualTo(2);
    }

    @Test
    void shortPauseDoesNotLookIdle() {
        latest = 1;
        pass(Duration.ofSeconds(1));
        load.recent();
        latest = 0;
        pass(Duration.ofSeconds(3));
        assertThat(load.recent().orElseThrow()).isCloseTo(0.741, within(0.001));
        for (int i = 0; i < 30; i++) {
            pass(Duration.ofSeconds(1));
            load.recent();
        }
        assertThat(load.recent().orElseThrow()).isLessThan(0.05);
    }

    @Test
    void reportsNoLoadWithoutValidSample() {
        latest = -1;
        pass(Duration.ofSeconds(1));
        assertThat(load.recent()).isEmpty();
        latest = 0.25;
        pass(Duration.ofSeconds(1));
        assertThat(load.recent()).hasValue(0.25);
        latest = Double.NaN;
        pass(Duration.ofSeconds(3));
        assertThat(load.recent()).hasValue(0.25);
    }
}
