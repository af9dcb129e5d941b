package io.kvasir.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.bench.workload.Workload;
import io.kvasir.client.KvasirClient;
import io.kvasir.launcher.RunningCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("soak")
class FeatureWorkloadsIT {
    @TempDir Path directory;

    private final CommandRun command = new CommandRun();

    @Test
    void measuresEachWorkloadOnTableWithItsFeature() throws IOException {
        List<String> workloads =
                Arrays.stream(Workload.values())
                        .filter(Workload::needsFeatures)
                        .map(Workload::word)
                        .toList();
        try (RunningCluster cluster = RunningCluster.startNew(directory);
                KvasirClient client =
                        KvasirClient.builder().endpoints(List.of(cluster.endpoint())).build()) {
            int status =
                    command.run(
                            "bench",
                            "run",
                            "--endpoint=" + cluster.endpoint(),
                            "--workload=" + String.join(",", workloads),
                            "--rate=50",
                            "--concurrency=2",
                            "--seconds=1",
                            "--rounds=1",
                            "--warm-up=1",
                            "--items=20",
                            "--json");

            assertThat(status).as(command.errors()).isZero();
            List<Map<String, String>> results = command.results();
            assertThat(results)
                    .extracting(result -> result.get("workload"))
                    .containsExactlyElementsOf(workloads);
            assertThat(results)
                    .allSatisfy(result -> {
                        assertThat(result.get("errors")).isEqualTo("0");
                        assertThat(Long.parseLong(result.get("operations"))).isPositive();
                    });
            assertThat(
                            List.of(
                                    "none",
                                    "global_index",
                                    "two_global_indexes",
                                    "local_index",
                                    "keys_only_index"))
                    .extracting(table -> client.describeTable("Bench-" + table).indexes().size())
                    .containsExactly(0, 1, 2, 1, 1);
            assertThat(List.of("none", "stream_of_keys", "stream_of_images"))
                    .extracting(table -> client.describeTable("Bench-" + table).streams().size())
                    .containsExactly(0, 1, 1);
        }
    }
}
