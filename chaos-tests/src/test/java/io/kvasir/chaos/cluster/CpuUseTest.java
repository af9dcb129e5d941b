package io.kvasir.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CpuUseTest {
    private static final Duration PERIOD = Duration.ofSeconds(15);

    private final List<String> log = new ArrayList<>();
    private int periods;
    private final CpuUse.Meter calming = _ -> new CpuUse(10 * ++periods, 50);

    @Test
    void waitsForAnIdlePeriodAndSaysSo() throws InterruptedException {
        assertThat(calming.awaitIdle(20, PERIOD, log::add).idlePercent()).isEqualTo(20);
        assertThat(log)
                .containsExactly(
                        "  waiting for 20% of the CPU to be idle: 10% idle, 50% used by the servers");
    }

    @Test
    void returnsTheLastMeasurementAfterAMinute() throws InterruptedException {
        assertThat(calming.awaitIdle(50, PERIOD, log::add).idlePercent()).isEqualTo(40);
    }
}
