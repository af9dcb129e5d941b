package io.kvasir.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ExpiryCommandTest {
    @TempDir Path folder;

    private final CommandRun command = new CommandRun();

    @Test
    @Tag("long")
    void deletionsAreCountedBesideWritesThatGoOn() throws IOException {
        int status =
                command.run(
                        "bench",
                        "expiry",
                        "--items=1000",
                        "--rate=50",
                        "--seconds=1",
                        "--dir=" + folder,
                        "--json");

        assertThat(status).as(command.errors()).isZero();
        Map<String, String> result = command.results().getFirst();
        assertThat(result).containsEntry("items", "1000");
        assertThat(Integer.parseInt(result.get("deleted_per_s"))).isPositive();
        assertThat(Double.parseDouble(result.get("p50_ms_meanwhile"))).isPositive();
        assertThat(folder.resolve("kvasir-expiry")).doesNotExist();
    }

    @Test
    void whatCannotBeMeasuredIsRefused() {
        assertThat(command.run("bench", "expiry", "--items=0")).isEqualTo(2);
        assertThat(command.errors()).contains("items is 0; it must be 1 to");
    }
}
