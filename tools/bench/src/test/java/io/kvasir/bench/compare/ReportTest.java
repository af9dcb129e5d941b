package io.kvasir.bench.compare;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.Resources;
import io.kvasir.bench.compare.Result.FirstMinute;
import io.kvasir.bench.load.WarmUp;
import io.kvasir.bench.load.Window;
import io.kvasir.bench.workload.Workload;
import io.kvasir.cli.terminal.Screen;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

class ReportTest {
    @Test
    void medianIsMiddleRound() {
        Result rounds =
                result("kvasir", Workload.CART, 1, 900)
                        .plus(result("kvasir", Workload.CART, 1, 10))
                        .plus(result("kvasir", Workload.CART, 1, 50));

        assertThat(rounds.median().total().operationsPerSecond()).isEqualTo(50);
    }

    @Test
    void comparesFirstMinuteAndEachPartitionCountWithBaseline() {
        Optional<FirstMinute> first = Optional.of(new FirstMinute(window(50), true));
        ResultTable table =
                new ResultTable(
                        List.of(
                                result("kvasir", Workload.WRITE, 1, 400).with(1, first),
                                result("etcd", Workload.WRITE, 0, 100),
                                result("kvasir", Workload.WRITE, 3, 200)),
                        "etcd");

        assertThat(table.lines().stream().skip(2).map(line -> line.replaceAll(" *\\| *", "|")))
                .containsExactly(
                        "|write|kvasir, first minute|1|64|50|25|0.50|1.00|1.00|10%|0|",
                        "|write|kvasir|1|64|400|200|4.00|1.00|1.00|10%|0|",
                        "|write|kvasir|3|64|200|100|2.00|1.00|1.00|10%|0|",
                        "|write|etcd||64|100|50|1.00|1.00|1.00|10%|0|");
    }

    @Test
    void printsResultsAsJson() throws IOException {
        var warmUp = new WarmUp.Result(List.of(1.234), List.of(5.0), false, Optional.empty());
        List<Result> results =
                List.of(
                        result("kvasir", Workload.TRANSFER, 0, 30)
                                .with(2, Optional.of(new FirstMinute(window(50), true))),
                        result("kvasir", Workload.TRANSFER_UNCONTENDED, 2, 90),
                        Result.of("etcd", Workload.TRANSFER, 64, window(100), warmUp, "timeout"));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        PrintStream print = new PrintStream(out, true, UTF_8);
        Screen screen = Screen.plain(print, print);

        new OutputOptions().show(screen, true, "etcd", results);
        NamedFigures.print(screen, new LinkedHashMap<>(Map.of("p50_ms", 2.0)), true);

        assertThat(out.toString(UTF_8))
                .isEqualTo(Resources.toString(getClass().getResource("results.jsonl"), UTF_8));
    }

    @Test
    void comparesTransfersWithEqualPartitions() {
        Result contended = result("kvasir", Workload.TRANSFER, 4, 30);
        Result uncontended = result("kvasir", Workload.TRANSFER_UNCONTENDED, 4, 100);
        ResultTable table =
                new ResultTable(
                        List.of(
                                result("kvasir", Workload.TRANSFER_UNCONTENDED, 1, 900),
                                uncontended,
                                contended),
                        "etcd");

        assertThat(table.uncontendedRatio(contended)).contains(0.3);
        assertThat(table.uncontendedRatio(uncontended)).isEmpty();
        assertThat(table.baselineRatio(contended, contended.total())).isEmpty();
        assertThat(table.lines().getLast()).contains("30% of the uncontended rate");
    }

    @Test
    void drawsEachTenfoldGrowthEquallyWide() {
        Result result = result("kvasir", Workload.WRITE, 0, 10);

        String svg =
                SvgChart.ofGrowth(
                        List.of(
                                new Growth.Step(10, 1, result),
                                new Growth.Step(100, 1, result),
                                new Growth.Step(1000, 1, result),
                                new Growth.Step(1000, 3, result)));

        assertThat(svg).containsPattern("points=\"84.0,\\S+ 230.0,\\S+ 376.0,\\S+\"");
    }

    private static Result result(String target, Workload workload, int partitions, int operations) {
        var warmUp = new WarmUp.Result(List.of(), List.of(), true, Optional.empty());
        return Result.of(target, workload, 64, window(operations), warmUp, "")
                .with(partitions, Optional.empty());
    }

    private static Window window(int operations) {
        Histogram latencies = new Histogram(3);
        latencies.recordValueWithCount(1000, operations);
        return new Window(
                Duration.ofSeconds(1),
                latencies,
                0,
                0,
                Duration.ofSeconds(2),
                Duration.ofMillis(200));
    }
}
