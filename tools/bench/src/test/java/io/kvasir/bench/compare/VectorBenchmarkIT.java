package io.kvasir.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VectorBenchmarkIT {
    private final CommandRun command = new CommandRun();

    @Test
    @Tag("soak")
    void measuresDistancesAndSearches(@TempDir Path directory) throws IOException {
        int status =
                command.run(
                        "bench",
                        "vectors",
                        "--nodes=1",
                        "--vectors=500",
                        "--dimensions=16",
                        "--dir=" + directory,
                        "--json");

        assertThat(status).as(command.errors()).isZero();
        Map<String, String> result = command.results().getFirst();
        assertThat(Double.parseDouble(result.get("search_ns_per_vector"))).isPositive();
        assertThat(result).containsKeys("distance_ns", "scalar_distance_ns");
    }

    @Test
    @Tag("soak")
    void saysWhatPgvectorNeeds(@TempDir Path directory) {
        int status =
                command.run(
                        "bench",
                        "vectors",
                        "--nodes=1",
                        "--dir=" + directory,
                        "--pgvector=jdbc:missing:");

        assertThat(status).isEqualTo(1);
        assertThat(command.errors()).contains("CREATE EXTENSION vector").doesNotContain("\tat ");
    }

    @Test
    void rejectsOptionOutOfRange() {
        assertThat(command.run("bench", "vectors", "--dimensions=4097")).isEqualTo(2);
        assertThat(command.errors()).contains("dimensions is 4097");
    }
}
