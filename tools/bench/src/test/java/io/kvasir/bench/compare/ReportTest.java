package io.kvasir.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.archive.json.JsonItems;
import io.kvasir.bench.compare.Result.FirstMinute;
import io.kvasir.bench.load.WarmUp;
import io.kvasir.bench.load.Window;
import io.kvasir.bench.workload.Workload;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

class ReportTest {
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
        assertThat(JsonItems.written(json -> Report.write(json, table)).replaceAll("[\\s\"]", ""))
                .containsOnlyOnce("first_minute:{cold_start:true,ops_per_s:50.0,")
                .contains(
                        "jit_cpu_percent:10.0,baseline_ratio:0.5}",
                        "partitions:3,baseline_ratio:2.0");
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
                Picture.ofGrowth(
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
