package io.kvasir.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LatencyCommandIT {
    @TempDir Path directory;

    private final CommandRun command = new CommandRun();

    @Test
    @Tag("soak")
    void drawsACurveForEachApi() throws IOException {
        Path picture = directory.resolve("latency.svg");

        int status =
                command.run(
                        "bench",
                        "latency",
                        "--targets=kvasir-dynamodb-http,kvasir-router",
                        "--rates=50,100",
                        "--seconds=1",
                        "--warm-up=0",
                        "--items=100",
                        "--picture=" + picture,
                        "--dir=" + directory,
                        "--json");

        assertThat(status).as(command.errors()).isZero();
        assertThat(command.results())
                .allMatch(result -> result.containsKey("highest_rate"))
                .map(result -> result.get("target"))
                .containsExactly("kvasir-dynamodb-http", "kvasir-router");
        assertThat(picture).content().contains("kvasir-dynamodb-http", "kvasir-router");
        assertThat(directory.resolve("kvasir-latency")).doesNotExist();
    }

    @Test
    @Tag("soak")
    void measuresEachMixOnMachines() throws IOException {
        int status =
                command.run(
                        "bench",
                        "latency",
                        "--machines",
                        "--targets=kvasir-dynamodb-http",
                        "--mixes=eventual:2,strong:0",
                        "--rates=50",
                        "--seconds=1",
                        "--warm-up=0",
                        "--items=100",
                        "--dir=" + directory,
                        "--json");

        assertThat(status).as(command.errors()).isZero();
        assertThat(command.results())
                .map(result -> result.get("mix"))
                .containsExactly("eventual:2", "strong:0");
        assertThat(command.output()).containsOnlyOnce("eventual_reads_by_machine");
    }

    @Test
    @Tag("soak")
    void noRequestIsFasterThanItsIdealWithDelays() throws IOException {
        int status =
                command.run(
                        "bench",
                        "latency",
                        "--machines",
                        "--targets=kvasir-router",
                        "--round-trips=40",
                        "--syncs=100",
                        "--mixes=strong:50",
                        "--rates=30",
                        "--seconds=4",
                        "--warm-up=0",
                        "--items=100",
                        "--dir=" + directory,
                        "--json");

        assertThat(status).as(command.errors()).isZero();
        assertThat(command.results())
                .allMatch(row -> Double.parseDouble(String.valueOf(row.get("p50_ratio"))) >= 1)
                .map(row -> Double.parseDouble(String.valueOf(row.get("ideal_ms"))))
                .containsExactly(140.0, 180.0, 40.0, 80.0);
    }

    @Test
    void rejectsDelaysWithoutMachines() {
        assertThat(command.run("bench", "latency", "--round-trips=40")).isEqualTo(2);
        assertThat(command.errors()).contains("pass --machines");
    }

    @Test
    void rejectsMalformedMix() {
        assertThat(command.run("bench", "latency", "--mixes=eventual:101")).isEqualTo(2);
        assertThat(command.errors()).contains("mix is 'eventual:101'");
    }

    @Test
    void rejectsOptionOutOfRange() {
        assertThat(command.run("bench", "latency", "--rates=500,0")).isEqualTo(2);
        assertThat(command.errors()).contains("rates is 0");
    }
}
