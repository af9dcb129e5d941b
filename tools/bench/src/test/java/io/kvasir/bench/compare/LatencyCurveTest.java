package io.kvasir.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.bench.load.Window;
import io.kvasir.bench.servers.EventualReads;
import java.time.Duration;
import java.util.DoubleSummaryStatistics;
import java.util.Optional;
import java.util.function.LongUnaryOperator;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

final class LatencyCurveTest {
    @Test
    void doublesUntilSaturationAndThenBisects() throws Exception {
        LatencyCurve curve = search(rate -> rate <= 2_600 ? 5 : rate / 50, Long.MAX_VALUE);

        assertThat(curve.points())
                .map(LatencyCurve.Point::rate)
                .containsExactly(500L, 1_000L, 2_000L, 2_500L, 3_000L, 4_000L, 8_000L);
        assertThat(curve.highestRate()).isEqualTo(2_500);
    }

    @Test
    void aRateWithErrorsMissesTheGoal() throws Exception {
        assertThat(search(_ -> 1, 1_600).highestRate()).isEqualTo(1_500);
    }

    @Test
    void aSlowTargetHasNoRate() throws Exception {
        LatencyCurve curve = search(_ -> 200, Long.MAX_VALUE);

        assertThat(curve.points()).hasSize(1);
        assertThat(curve.highestRate()).isZero();
    }

    private static LatencyCurve search(LongUnaryOperator writeMillis, long failsFrom)
            throws Exception {
        return new LatencyCurve(
                "store",
                1,
                Optional.empty(),
                LatencyCurve.search(rate ->
                        new LatencyCurve.Point(
                                rate,
                                window(1, rate >= failsFrom ? 1 : 0),
                                window(writeMillis.applyAsLong(rate), 0),
                                Duration.ZERO,
                                Duration.ZERO,
                                Duration.ZERO,
                                new DoubleSummaryStatistics(),
                                EventualReads.NONE)));
    }

    private static Window window(long millis, long errors) {
        Histogram latencies = new Histogram(3);
        latencies.recordValue(millis * 1_000);
        return new Window(
                Duration.ofSeconds(1), latencies, errors, 0, Duration.ZERO, Duration.ZERO);
    }
}
