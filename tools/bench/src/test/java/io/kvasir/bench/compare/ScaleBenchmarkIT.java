package io.kvasir.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ScaleBenchmarkIT {
    @TempDir Path directory;

    private final CommandRun command = new CommandRun();

    @Test
    @Tag("soak")
    void theSimulatedDisksLimitThroughput() throws IOException {
        Path picture = directory.resolve("scale.svg");

        int status =
                command.run(
                        "bench",
                        "scale",
                        "--seconds=10",
                        "--dir=" + directory,
                        "--picture=" + picture,
                        "--json");

        assertThat(status).as(command.errors()).isZero();
        Map<String, String> result = command.results().getFirst();
        assertThat(Double.parseDouble(result.get("reads_per_second_3_nodes")))
                .isBetween(1.0, 180.0);
        assertThat(picture).content().contains("9 nodes");
        assertThat(directory.resolve("kvasir-scale")).doesNotExist();
    }

    @Test
    void rejectsOptionOutOfRange() {
        assertThat(command.run("bench", "scale", "--disk-reads=0")).isEqualTo(2);
        assertThat(command.errors()).contains("disk-reads is 0");
    }
}
