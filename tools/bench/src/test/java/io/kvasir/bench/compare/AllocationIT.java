package io.kvasir.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.SoftAssertions.assertSoftly;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Budgets for the heap bytes of the main operations on one machine, with items of 1 KB. They are
/// about a quarter above what `bench counts` measures for one caller without the optimizing
/// compiler. Several callers keep the idle cost from distorting the counts on a busy computer.
class AllocationIT {
    private static final Map<String, Long> BYTES_MAX =
            Map.of(
                    "dynamodb get", 16_000L,
                    "dynamodb put", 28_000L,
                    "dynamodb update", 44_000L,
                    "dynamodb query", 54_000L,
                    "grpc get", 13_000L,
                    "grpc put", 27_000L,
                    "grpc update", 46_000L,
                    "grpc query", 37_000L);

    /// No request can cost less than its item.
    private static final long BYTES_MIN = 1000;

    @TempDir Path directory;

    private final CommandRun command = new CommandRun();

    @Test
    void mainOperationsKeepTheirBudgets() throws IOException {
        int status =
                command.run(
                        "bench",
                        "counts",
                        "--machines=1",
                        "--items=small",
                        "--operations=get,put,update,query",
                        "--warm-up=3",
                        "--concurrency=4",
                        "--dir=" + directory,
                        "--json");

        assertThat(status).as(command.errors()).isZero();
        Map<String, Long> bytes = new HashMap<>();
        command.results()
                .forEach(row ->
                        bytes.put(
                                row.get("api") + " " + row.get("operation"),
                                Long.valueOf(row.get("bytes"))));
        assertSoftly(softly ->
                BYTES_MAX.forEach((name, max) ->
                        softly.assertThat(bytes.get(name)).as(name).isBetween(BYTES_MIN, max)));
    }

    @Test
    void rejectsUnknownOperation() {
        assertThat(command.run("bench", "counts", "--operations=gte")).isEqualTo(2);
        assertThat(command.errors()).contains("'gte' is none of [get, get-strong");
    }
}
