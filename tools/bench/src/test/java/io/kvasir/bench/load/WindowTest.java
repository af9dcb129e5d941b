package io.kvasir.bench.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

class WindowTest {
    @Test
    void roundsAddUp() {
        Window sum = window(1, 100, 50, 2).plus(window(3, 500, 150, 1));

        assertThat(sum.operationsPerSecond()).isEqualTo(150);
        assertThat(sum.operationsPerServerCpuSecond()).isEqualTo(200);
        assertThat(sum.errors()).isEqualTo(200);
        assertThat(sum.percentileMillis(50)).isEqualTo(1);
        assertThat(sum.cancelledPercent()).isEqualTo(12.5);
    }

    @Test
    void warmUpEndsWhenWindowsNoLongerRise() throws InterruptedException {
        int[] second = {0};

        WarmUp.Result result =
                new WarmUp(200, () -> Duration.ZERO)
                        .run(() -> window(1, Math.min(100 + 20 * second[0]++, 1000), 0, 1));

        // Performance is constant from the 45th second on.
        assertThat(result.perSecond()).hasSizeBetween(45, 45 + 2 * WarmUp.STEADY_WINDOWS);
        assertThat(result.perSecond().getLast()).isEqualTo(1000);
        assertThat(result.isSteady()).isTrue();
    }

    /// JIT compilation takes minutes, and the noise between seconds exceeds the gain per second.
    @Test
    void fewSimilarWindowsDoNotEndWarmUp() throws InterruptedException {
        int[] second = {0};

        WarmUp.Result result =
                new WarmUp(200, () -> Duration.ZERO)
                        .run(() -> window(1, second[0]++ < 40 ? 1000 : 1400, 0, 1));

        assertThat(result.perSecond()).hasSizeGreaterThan(80);
        assertThat(result.isSteady()).isTrue();
    }

    /// Half the throughput with half the CPU time is the same store on a busier machine.
    @Test
    void busyMachineDoesNotProlongWarmUp() throws InterruptedException {
        boolean[] slow = {false};

        WarmUp.Result result =
                new WarmUp(100, () -> Duration.ZERO)
                        .run(() -> {
                            slow[0] = !slow[0];
                            return slow[0] ? window(1, 500, 0, 1) : window(1, 1000, 0, 2);
                        });

        assertThat(result.perSecond()).hasSize(2 * WarmUp.STEADY_WINDOWS);
        assertThat(result.isSteady()).isTrue();
    }

    /// On a busy machine, windows may be similar although the servers are still getting faster.
    @Test
    void warmUpContinuesDuringJitCompilation() throws InterruptedException {
        Duration[] compiled = {Duration.ZERO};
        int[] second = {0};

        WarmUp.Result result =
                new WarmUp(200, () -> compiled[0])
                        .run(() -> {
                            compiled[0] = compiled[0].plusMillis(second[0]++ < 100 ? 200 : 10);
                            return window(1, 1000, 0, 1);
                        });

        assertThat(result.perSecond()).hasSizeBetween(101, 100 + WarmUp.STEADY_WINDOWS);
        assertThat(result.isSteady()).isTrue();
    }

    @Test
    void warmUpIsBounded() throws InterruptedException {
        int[] count = {100};

        WarmUp.Result result =
                new WarmUp(6, () -> Duration.ZERO).run(() -> window(1, count[0] *= 2, 0, 1));

        assertThat(result.perSecond()).hasSize(6);
        assertThat(result.isSteady()).isFalse();
    }

    private static Window window(int seconds, int operations, int errors, int cpuSeconds) {
        Histogram latencies = new Histogram(60_000_000, 3);
        latencies.recordValueWithCount(1000, operations);
        return new Window(
                Duration.ofSeconds(seconds),
                latencies,
                errors,
                errors / 2,
                Duration.ofSeconds(cpuSeconds));
    }
}
