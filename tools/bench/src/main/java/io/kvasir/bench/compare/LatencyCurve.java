package io.kvasir.bench.compare;

import io.kvasir.bench.load.Window;
import io.kvasir.bench.servers.EventualReads;
import io.kvasir.runtime.json.Json;
import io.kvasir.runtime.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// The latency of one target at rising rates.
///
/// @param partitions 0 if the benchmark does not partition this target
/// @param mix empty if the command names none
record LatencyCurve(String target, int partitions, Optional<RequestMix> mix, List<Point> points) {
    /// The bound of "single-digit milliseconds".
    static final double P99_MILLIS_GOAL = 10;

    static final List<String> HEADINGS =
            List.of(
                    "per second",
                    "read p50",
                    "read p99",
                    "write p50",
                    "write p99",
                    "server µs",
                    "JIT",
                    "client µs",
                    "pauses",
                    "longest",
                    "errors");

    private static final long FIRST_RATE = 500;
    private static final long RATE_MAX = 1_000_000;

    /// Beyond this p99, higher rates only add queueing.
    private static final double SATURATED_MILLIS = 10 * P99_MILLIS_GOAL;

    /// The measurements at one rate.
    ///
    /// @param pauses the collector pauses of all servers, in milliseconds
    record Point(
            long rate,
            Window reads,
            Window writes,
            Duration serverCpu,
            Duration compilerCpu,
            Duration clientCpu,
            DoubleSummaryStatistics pauses,
            EventualReads eventualReads) {

        /// The worse of reads and writes.
        double p99Millis() {
            return Math.max(reads.percentileMillis(99), writes.percentileMillis(99));
        }

        long errors() {
            return reads.errors() + writes.errors();
        }

        boolean meetsGoal() {
            return errors() == 0 && p99Millis() < P99_MILLIS_GOAL;
        }

        private double microsEach(Duration cpu) {
            return cpu.toNanos() / 1e3 / Math.max(1, reads.operations() + writes.operations());
        }

        private double compilerPercent() {
            return 100.0 * compilerCpu.toNanos() / Math.max(1, serverCpu.toNanos());
        }

        private double longestPause() {
            return Math.max(0, pauses.getMax());
        }

        /// The cells under [#HEADINGS].
        List<String> cells() {
            return List.of(
                    Long.toString(rate),
                    millis(reads.percentileMillis(50)),
                    millis(reads.percentileMillis(99)),
                    millis(writes.percentileMillis(50)),
                    millis(writes.percentileMillis(99)),
                    Long.toString(Math.round(microsEach(serverCpu))),
                    Math.round(compilerPercent()) + "%",
                    Long.toString(Math.round(microsEach(clientCpu))),
                    Long.toString(pauses.getCount()),
                    millis(longestPause()),
                    Long.toString(errors()));
        }

        private static String millis(double value) {
            return String.format(Locale.ROOT, "%.1f", value);
        }

        private JsonObject json() {
            return Json.object()
                    .put("rate", rate)
                    .put("read_p50_ms", reads.percentileMillis(50))
                    .put("read_p99_ms", reads.percentileMillis(99))
                    .put("write_p50_ms", writes.percentileMillis(50))
                    .put("write_p99_ms", writes.percentileMillis(99))
                    .put("server_cpu_us_per_request", microsEach(serverCpu))
                    .put("compiler_percent", compilerPercent())
                    .put("client_cpu_us_per_request", microsEach(clientCpu))
                    .put("collector_pauses", pauses.getCount())
                    .put("collector_pause_max_ms", longestPause())
                    .put("errors", errors())
                    .putUnlessEmpty("eventual_reads_by_machine", eventualReads.countsIfAny());
        }
    }

    /// A measurement of one rate.
    interface Probe {
        Point at(long rate) throws Exception;
    }

    /// Doubles the rate until the target is saturated, then halves the gap above the highest rate
    /// that met the goal twice. It continues past a miss, because batching can lower latency at
    /// higher rates.
    ///
    /// @return the points in the order of their rates
    static List<Point> search(Probe probe) throws Exception {
        List<Point> points = new ArrayList<>();
        for (long rate = FIRST_RATE; rate <= RATE_MAX; rate *= 2) {
            Point point = probe.at(rate);
            points.add(point);
            if (point.errors() > 0 || point.p99Millis() > SATURATED_MILLIS) {
                break;
            }
        }
        long good = highestRate(points);
        for (long step : good == 0 ? new long[0] : new long[] {good / 2, good / 4}) {
            points.add(probe.at(highestRate(points) + step));
        }
        points.sort(Comparator.comparingLong(Point::rate));
        return points;
    }

    /// The highest rate that met the goal whenever it was measured; 0 if none did.
    long highestRate() {
        return highestRate(points);
    }

    private static long highestRate(List<Point> points) {
        return points.stream()
                .mapToLong(Point::rate)
                .filter(rate ->
                        points.stream().allMatch(each -> each.rate() != rate || each.meetsGoal()))
                .max()
                .orElse(0);
    }

    /// The target's name, with its partitions if it has several, and with its mix.
    String series() {
        return target
                + (partitions > 1 ? ", " + partitions + " partitions" : "")
                + mix.map(each -> ", " + each.word()).orElse("");
    }

    JsonObject json() {
        return Json.object()
                .put("target", target)
                .putIf(partitions > 0, "partitions", partitions)
                .putIfPresent("mix", mix.map(RequestMix::word))
                .put("highest_rate", highestRate())
                .put("points", points.stream().map(Point::json).toList());
    }
}
