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
                warmUp(200, () -> window(1, Math.min(100 + 20 * second[0]++, 1000), 0, 1));

        // Performance is constant from the 45th second on.
        assertThat(result.perSecond()).hasSizeBetween(45, 45 + 2 * WarmUp.STEADY_WINDOWS);
        assertThat(result.perSecond().getLast()).isEqualTo(1000);
        assertThat(result.isSteady()).isTrue();
    }

    /// JIT compilation takes minutes, and the noise between seconds exceeds the gain per second.
    @Test
    void fewSimilarWindowsDoNotEndWarmUp() throws InterruptedException {
        int[] second = {0};

        WarmUp.Result result = warmUp(200, () -> window(1, second[0]++ < 40 ? 1000 : 1400, 0, 1));

        assertThat(result.perSecond()).hasSizeGreaterThan(80);
        assertThat(result.isSteady()).isTrue();
    }

    /// Half the throughput with half the CPU time is the same store on a busier machine.
    @Test
    void busyMachineDoesNotProlongWarmUp() throws InterruptedException {
        boolean[] slow = {false};

        WarmUp.Result result =
                warmUp(
                        100,
                        () -> {
                            slow[0] = !slow[0];
                            return slow[0] ? window(1, 500, 0, 1) : window(1, 1000, 0, 2);
                        });

        assertThat(result.perSecond()).hasSize(2 * WarmUp.STEADY_WINDOWS);
        assertThat(result.isSteady()).isTrue();
    }

    /// On a busy machine, windows may be similar although the servers are still getting faster.
    @Test
    void warmUpContinuesDuringJitCompilation() throws InterruptedException {

        int[] second = {0};

        WarmUp.Result result = warmUp(200, () -> compiling(second[0]++ < 100 ? 200 : 10));

        assertThat(result.perSecond()).hasSizeBetween(101, 100 + WarmUp.STEADY_WINDOWS);
        assertThat(result.isSteady()).isTrue();
    }

    @Test
    void warmUpIsBounded() throws InterruptedException {
        int[] count = {100};

        WarmUp.Result result = warmUp(6, () -> window(1, count[0] *= 2, 0, 1));

        assertThat(result.perSecond()).hasSize(6);
        assertThat(result.isSteady()).isFalse();
    }

    @Test
    void idleCompilersShortenWarmUp() throws InterruptedException {
        WarmUp.Result result = warmUp(200, () -> compiling(0));

        assertThat(result.perSecond()).hasSize(2 * WarmUp.IDLE_WINDOWS);
        assertThat(result.isSteady()).isTrue();
        assertThat(result.firstMinute()).isEmpty();
        assertThat(new WarmUp(200).run(() -> compiling(0), true).perSecond()).hasSize(60);
    }

    @Test
    void firstMinuteExcludesLaterWindows() throws InterruptedException {
        int[] second = {0};

        Window minute =
                warmUp(90, () -> compiling(second[0]++ < 60 ? 500 : 100))
                        .firstMinute()
                        .orElseThrow();

        assertThat(minute.operations()).isEqualTo(60_000);
        assertThat(minute.compilerPercent()).isEqualTo(50);
    }

    private static WarmUp.Result warmUp(int windowsMax, WarmUp.Source windows)
            throws InterruptedException {
        return new WarmUp(windowsMax).run(windows, false);
    }

    private static Window compiling(int millis) {
        Window plain = window(1, 1000, 0, 1);
        return new Window(
                plain.time(),
                plain.latencies(),
                0,
                0,
                plain.serverCpu(),
                Duration.ofMillis(millis));
    }

    /// The compilers take 4% of the CPU time: little, but not idle.
    private static Window window(int seconds, int operations, int errors, int cpuSeconds) {
        Histogram latencies = new Histogram(60_000_000, 3);
        latencies.recordValueWithCount(1000, operations);
        return new Window(
                Duration.ofSeconds(seconds),
                latencies,
                errors,
                errors / 2,
                Duration.ofSeconds(cpuSeconds),
                Duration.ofMillis(40L * cpuSeconds));
    }
}
