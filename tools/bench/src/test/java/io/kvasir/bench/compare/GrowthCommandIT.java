package io.kvasir.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvasir.launcher.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("soak")
class GrowthCommandIT {
    @TempDir Path directory;

    private final CommandRun command = new CommandRun();

    @Test
    void measuresClusterWithGrowingItemsAndPartitions() throws IOException {
        int status =
                command.run(
                        "bench",
                        "growth",
                        "--items=500",
                        "--then-items=1000",
                        "--then-partitions=3",
                        "--workload=write",
                        "--rate=50",
                        "--seconds=1",
                        "--rounds=1",
                        "--warm-up=1",
                        "--concurrency=8",
                        "--at-rest",
                        "--picture=" + directory.resolve("steps.svg"),
                        "--dir=" + directory,
                        "--json");

        assertThat(status).as(command.errors()).isZero();
        assertThat(command.results())
                .extracting(result ->
                        "%s items, %s partitions: %s, %s errors"
                                .formatted(
                                        result.get("items"),
                                        result.get("partitions"),
                                        result.get("workload"),
                                        result.get("errors")))
                .containsExactly(
                        "500 items, 1 partitions: write, 0 errors",
                        "1000 items, 1 partitions: write, 0 errors",
                        "1000 items, 3 partitions: write, 0 errors");
        assertThat(command.errors().lines().filter(line -> line.startsWith("compacted after")))
                .hasSize(3);
        assertThat(directory.resolve("steps.svg")).content().contains(">500<", ">1,000<");
        assertThat(directory.resolve("kvasir-growth")).doesNotExist();
    }

    @Test
    @Timeout(120)
    void failsPromptlyWhenANodeDies() {
        var status =
                CompletableFuture.supplyAsync(() ->
                        command.run("bench", "growth", "--items=100000000", "--dir=" + directory));
        Path cluster = directory.resolve("kvasir-growth/kvasir");
        await().atMost(Duration.ofMinutes(1))
                .ignoreExceptions()
                .until(() -> LocalCluster.open(cluster).server("node-1").notReady().isEmpty());

        LocalCluster.open(cluster).server("node-1").kill();

        assertThat(status.join()).isEqualTo(1);
        assertThat(command.errors()).contains("node-1 has exited");
        assertThat(directory.resolve("kvasir-growth")).doesNotExist();
    }

    @Test
    void rejectsNonIncreasingStepsAndOtherStores() {
        assertThat(command.run("bench", "growth", "--then-items=10000")).isEqualTo(2);
        assertThat(command.errors()).contains("then-items").contains("10000");
        Path none = directory.resolve("none");
        assertThat(command.run("bench", "growth", "--target=etcd", "--dir=" + none)).isEqualTo(2);
        assertThat(command.errors()).contains("etcd");
        assertThat(none).doesNotExist();
    }

    @Test
    void rejectsPictureInMissingDirectory() {
        assertThat(
                        command.run(
                                "bench",
                                "growth",
                                "--picture=" + directory.resolve("none/steps.svg")))
                .isEqualTo(2);
        assertThat(command.errors()).contains("its directory must exist");
    }
}
