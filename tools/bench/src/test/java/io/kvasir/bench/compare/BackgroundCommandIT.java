package io.kvasir.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackgroundCommandIT {
    @TempDir Path directory;

    private final CommandRun command = new CommandRun();

    @ParameterizedTest
    @CsvSource({"expiry, deleted_per_s", "backfill, indexed_per_s"})
    @Tag("soak")
    void itemsAreCountedBesideWritesThatGoOn(String work, String rate) throws IOException {
        int status =
                command.run(
                        "bench",
                        work,
                        "--items=1000",
                        "--rate=50",
                        "--seconds=1",
                        "--dir=" + directory,
                        "--json");

        assertThat(status).as(command.errors()).isZero();
        Map<String, String> result = command.results().getFirst();
        assertThat(result).containsEntry("items", "1000");
        assertThat(Integer.parseInt(result.get(rate))).isPositive();
        assertThat(Double.parseDouble(result.get("p50_ms_meanwhile"))).isPositive();
        assertThat(directory.resolve("kvasir-" + work)).doesNotExist();
    }

    @Test
    void rejectsInvalidOptions() {
        assertThat(command.run("bench", "expiry", "--items=0")).isEqualTo(2);
        assertThat(command.errors()).contains("items is 0; it must be 1 to");
    }
}
