package io.kvasir.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvasir.bench.workload.Workload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("soak")
class CompareCommandIT {
    @TempDir Path directory;

    private final CommandRun command = new CommandRun();

    /// Also checks that a variant gets its own cluster. [ComparisonIT] covers multiple workloads
    /// and the order of turns.
    @Test
    void measuresAllKvasirTargetsAndCleansUp() throws IOException {
        List<String> kvasirTargets =
                List.of(
                        "kvasir-direct",
                        "kvasir-router",
                        "kvasir-dynamodb",
                        "kvasir-dynamodb-http",
                        "kvasir-dynamodb-http2");
        List<String> targets = new ArrayList<>(kvasirTargets);
        targets.add("kvasir-direct@two");
        Path picture = directory.resolve("picture.svg");

        int status =
                command.run(
                        "bench",
                        "compare",
                        "--targets=" + String.join(",", targets),
                        "--variant=two=-Xmx300m item-cache=1MB",
                        "--workload=transact-4",
                        "--rate=10",
                        "--concurrency=2",
                        "--seconds=3",
                        "--rounds=1",
                        "--warm-up=1",
                        // With fewer items, transactions wait for each other's locks until they
                        // fail.
                        "--items=1000",
                        "--partitions=2",
                        "--dir=" + directory,
                        "--picture=" + picture,
                        "--json");

        assertThat(status).as(command.errors()).isZero();
        List<Map<String, String>> results = command.results();
        assertThat(results)
                .extracting(result -> result.get("workload") + " " + result.get("target"))
                .containsExactlyElementsOf(
                        targets.stream().map(target -> "transact-4 " + target).toList());
        for (Map<String, String> result : results) {
            assertThat(result).containsEntry("errors", "0");
            for (String figure : List.of("ops_per_s", "ops_per_server_cpu_s", "p50_ms", "p99_ms")) {
                assertThat(Double.parseDouble(result.get(figure))).as(figure).isPositive();
            }
        }
        // Once for all targets that share a table.
        assertThat(command.errors().lines().filter(line -> line.endsWith(" partitions")))
                .containsExactly(
                        "kvasir-direct has 2 partitions",
                        "kvasir-dynamodb has 2 partitions",
                        "kvasir-direct@two has 2 partitions");
        assertThat(Files.readString(picture)).startsWith("<svg").contains("kvasir-router");
        assertThat(directory.resolve("kvasir-bench")).doesNotExist();
    }

    @Test
    void runsApplicationAndDocumentWorkloadsWithoutErrors() throws IOException {
        List<String> workloads =
                Arrays.stream(Workload.values())
                        .filter(each -> each.suite() != Workload.Suite.BASIC)
                        .map(Workload::word)
                        .toList();

        int status =
                command.run(
                        "bench",
                        "compare",
                        "--one-by-one",
                        "--targets=kvasir-router",
                        "--workload=" + String.join(",", workloads),
                        "--concurrency=2",
                        "--seconds=0.5",
                        "--rounds=1",
                        "--warm-up=0",
                        "--items=20",
                        "--collections=2",
                        "--dir=" + directory,
                        "--json");

        assertThat(status).as(command.errors()).isZero();
        assertThat(command.results())
                .allSatisfy(result ->
                        assertThat(result)
                                .containsEntry("errors", "0")
                                .doesNotContainEntry("operations", "0"))
                .extracting(result -> result.get("workload"))
                .containsExactlyElementsOf(workloads);
    }

    @Test
    void runsApplicationsOnMachinesThroughEveryApiWithOneStart() throws IOException {
        List<String> targets =
                List.of(
                        "kvasir-router-no-tokens",
                        "kvasir-router",
                        "kvasir-dynamodb",
                        "kvasir-dynamodb-http");

        int status =
                command.run(
                        "bench",
                        "compare",
                        "--machines",
                        "--one-by-one",
                        "--keep-servers",
                        "--targets=" + String.join(",", targets),
                        "--workload=session,cart,feed,order",
                        "--concurrency=2",
                        "--seconds=0.5",
                        "--rounds=1",
                        "--warm-up=0",
                        "--items=20",
                        "--collections=2",
                        "--dir=" + directory,
                        "--json");

        assertThat(status).as(command.errors()).isZero();
        assertThat(command.results())
                .hasSize(4 * targets.size())
                .allSatisfy(result ->
                        assertThat(result)
                                .containsEntry("errors", "0")
                                .doesNotContainEntry("operations", "0")
                                .doesNotContainEntry("server_cpu_s", "0.0"));
        // The index query of `order` is an eventual read.
        assertThat(command.output())
                .containsPattern("\"eventual_reads_by_machine\":\\[\\d+,\\d+,\\d+]");
        // Medians are printed when a cluster stops.
        assertThat(command.errors().indexOf("median of"))
                .isGreaterThan(command.errors().lastIndexOf("is ready"));
        assertThat(directory.resolve("kvasir-bench")).doesNotExist();
    }

    @Test
    void rejectsDirectClientOfMachinesAndKeptServersInTurns() {
        assertThat(command.run("bench", "compare", "--machines", "--targets=kvasir-direct"))
                .isEqualTo(2);
        assertThat(command.run("bench", "compare", "--keep-servers")).isEqualTo(2);
        assertThat(command.errors()).contains("needs separate servers", "needs --one-by-one");
    }

    @Test
    void rejectsUnknownTargetAndListsValidOnes() {
        assertThat(command.run("bench", "compare", "--targets=oracle")).isEqualTo(2);
        assertThat(command.errors()).contains("oracle").contains("etcd");
    }

    @Test
    void rejectsUnknownWorkload() {
        assertThat(command.run("bench", "compare", "--workload=much")).isEqualTo(2);
        assertThat(command.errors()).contains("much").contains("ycsb-a");
    }

    @Test
    void rejectsZeroPartitions() {
        assertThat(command.run("bench", "compare", "--partitions=0")).isEqualTo(2);
        assertThat(command.errors()).contains("partitions is 0");
    }

    @Test
    void rejectsDescendingPartitionsAndUnmeasuredBaseline() {
        assertThat(command.run("bench", "compare", "--partitions=3,2")).isEqualTo(2);
        assertThat(command.run("bench", "compare", "--baseline=etcd")).isEqualTo(2);
        assertThat(command.errors()).contains("partitions has 2 after 3", "baseline is 'etcd'");
    }

    @Test
    void rejectsYcsbEWithOneCollection() {
        assertThat(command.run("bench", "compare", "--workload=ycsb-e", "--collections=1"))
                .isEqualTo(2);
        assertThat(command.errors()).contains("collections is 1").contains("ycsb-e");
    }

    /// The variant's nodes receive its settings, and reject this one.
    @Test
    void passesVariantSettingsToItsNodes() {
        int status =
                command.run(
                        "bench",
                        "compare",
                        "--targets=kvasir-direct@two",
                        "--variant=two=item-cache=much",
                        "--dir=" + directory);
        assertThat(status).isNotZero();
        assertThat(command.errors()).contains("item-cache");
    }

    @Test
    void rejectsUndefinedOrMalformedVariant() {
        assertThat(command.run("bench", "compare", "--targets=kvasir-direct@zgc")).isEqualTo(2);
        assertThat(command.errors()).contains("kvasir-direct@zgc").contains("--variant");
        assertThat(command.run("bench", "compare", "--variant=zgc=UseZGC")).isEqualTo(2);
        assertThat(command.errors()).contains("UseZGC").contains("name=value");
    }
}
